/// Builds GitHub Markdown in which foreign text cannot become markup, a mention or a link. Text goes in as words, as
/// code, or escaped inside an HTML block, where Markdown has no effect.
enum Markdown {
  /// Prose. Plain words stay as they are. Any other word (a path, an address, `@name`, `#1`,
  /// markup) becomes a code span.
  static func words(_ text: String) -> String { words(text, code) }

  /// The same inside an HTML block, such as a table or a summary.
  static func htmlWords(_ text: String) -> String { words(text, HTML.code) }

  private static func words(_ text: String, _ code: (String) -> String) -> String {
    visible(text).split(separator: " ").enumerated().map { index, word in
      isPlain(word, first: index == 0) ? String(word) : code(String(word))
    }.joined(separator: " ")
  }

  /// An exact text as a code span, with more backticks around it than it contains in a row.
  static func code(_ text: String) -> String {
    let body = visible(text)
    guard !body.isEmpty else { return "" }
    let fence = String(repeating: "`", count: longestRun(of: "`", in: body) + 1)
    let pad = ["`", " "].contains { body.hasPrefix($0) || body.hasSuffix($0) } ? " " : ""
    return fence + pad + body + pad + fence
  }

  /// Exact lines as a fenced code block.
  static func block(_ lines: [String], _ language: String) -> String {
    let body = lines.map(visible)
    let run = body.map { longestRun(of: "`", in: $0) }.max() ?? 0
    let fence = String(repeating: "`", count: max(3, run + 1))
    return "\(fence)\(language)\n" + body.map { "\($0)\n" }.joined() + "\(fence)\n"
  }

  static func table(of facts: [PlanPage.Fact]) -> String {
    HTML.table([], facts.map { [htmlWords($0.label), htmlWords($0.text)] })
  }

  /// A section that the reader can open. The summary is HTML, the body Markdown.
  static func details(_ summary: String, isOpen: Bool, _ body: String) -> String {
    "<details\(isOpen ? " open" : "")>\n<summary>\(summary)</summary>\n\n\(body)\n</details>\n"
  }

  private static func isPlain(_ word: Substring, first isFirst: Bool) -> Bool {
    let opening: Set<Character> = ["(", "\"", "'"]
    let closing: Set<Character> = [",", ".", ";", ":", "!", "?", ")", "\"", "'"]
    let body = word.drop(while: opening.contains)
    let core = body[..<(body.lastIndex { !closing.contains($0) }.map(body.index(after:)) ?? body.startIndex)]
    guard let first = core.first, first != "-",
      core.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "-" || $0 == "'" })
    else { return false }
    // GitHub links what looks like a commit hash, and turns a line that starts with `1.` or `1)` into a list.
    let isHash = core.count >= 7 && core.allSatisfy(\.isHexDigit)
    return !isHash && !(isFirst && first.isNumber && body.count != core.count)
  }

  private static func longestRun(of character: Character, in text: String) -> Int {
    text.split { $0 != character }.map(\.count).max() ?? 0
  }
}
