import Planning

/// Builds HTML. All text goes through `text`, which escapes markup.
enum HTML {
  static func text(_ text: String) -> String {
    var result = ""
    for character in visible(text) {
      switch character {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      case "'": result += "&#39;"
      default: result.append(character)
      }
    }
    return result
  }

  /// `content` is HTML already.
  static func element(_ name: String, _ style: String = "", _ content: String) -> String {
    "<\(name)\(style.isEmpty ? "" : " class=\"\(style)\"")>\(content)</\(name)>"
  }

  /// A whole page. `body` is HTML already.
  static func document(_ title: String, _ style: HTMLStyle, _ body: String) -> String {
    """
    <!DOCTYPE html>
    <html lang="en">
    <head>
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="\(style.policy)">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="referrer" content="no-referrer">
    <title>\(HTML.text(title))</title>
    <style>\(style.text)</style>
    </head>
    <body>
    \(body)</body>
    </html>

    """
  }

  /// Empty if `content` is.
  static func section(_ title: String, _ content: String) -> String {
    content.isEmpty ? "" : "<section>\n<h2>\(text(title))</h2>\n\(content)</section>\n"
  }

  /// The cells are HTML already. Markdown uses this too, because a `|` in a cell would break its own tables.
  static func table(_ head: [String], _ rows: [[String]]) -> String {
    func row(_ cells: [String], _ name: String) -> String {
      "<tr>" + cells.map { element(name, "", $0) }.joined() + "</tr>\n"
    }
    return "<table>\n\(head.isEmpty ? "" : row(head, "th"))\(rows.map { row($0, "td") }.joined())</table>\n"
  }

  static func code(_ code: String) -> String { element("code", "", text(code)) }

  static func cells(of members: TimelineEntry) -> [String] {
    [text(members.names), tone(members.tolerates < 0 ? .error : nil, members.numbers)]
  }

  static func facts(_ facts: [PlanPage.Fact]) -> String {
    guard !facts.isEmpty else { return "" }
    return "<dl class=\"facts\">\n"
      + facts.map { fact in
        let text = fact.isCode ? code(fact.text) : tone(fact.tone, fact.text)
        return "<dt>\(HTML.text(fact.label))</dt><dd>\(text)</dd>\n"
      }.joined() + "</dl>\n"
  }

  /// Exact lines.
  static func block(_ lines: [String]) -> String {
    "<pre>" + lines.map { "<span class=\"line\">\(HTML.text($0))</span>" }.joined() + "</pre>\n"
  }

  static func tone(_ tone: Paint.Tone?, _ text: String) -> String {
    tone.flatMap { classes[$0] }.map { element("span", $0, HTML.text(text)) } ?? HTML.text(text)
  }

  private static let classes: [Paint.Tone: String] = [
    .error: "bad", .warning: "warn", .good: "good", .strong: "strong", .quiet: "quiet", .dim: "dim",
  ]
}
