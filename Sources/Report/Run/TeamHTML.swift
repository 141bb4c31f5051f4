import Model
package import Platform

/// The first page of `belay serve`: what needs an operator, the queue, and the latest runs. All links are relative, so a
/// reverse proxy can put it under any path.
package struct TeamHTML {
  /// Something that waits for an operator.
  package struct Task: Sendable {
    var title: String
    var text: String
    var command: String
    var link: String

    package init(_ title: String, _ text: String, command: String, link: String) {
      (self.title, self.text, self.command, self.link) = (title, text, command, link)
    }
  }

  package var warning: String?
  package var tasks: [Task] = []
  package var queue: RunsTable?
  /// Newest first.
  package var runs: [RunRow] = []
  /// Set if the page shows only this cluster.
  package var cluster: String?
  package var hasOlder = false
  private let now: Timestamp

  package init(at now: Timestamp) { self.now = now }

  package var text: String {
    let title = "belay" + (cluster.map { ": \($0)" } ?? "")
    let notes = tasks.map { task in
      "<div class=\"note\">\(Self.link(task.link, task.title)): \(HTML.text(task.text))\(HTML.block([task.command]))</div>\n"
    }
    let older = runs.last.map { "?before=\($0.run)" + (cluster.map { "&cluster=\($0)" } ?? "") }
    let sections = [
      ("Waiting for an operator", notes.joined()), ("Queue", queue.map(table) ?? ""),
      ("Runs", runs.isEmpty ? "<p>No runs.</p>\n" : table(RunsTable(runs, at: now, width: nil))),
    ]
    return HTML.document(
      title, .team,
      "<header>\n<h1>\(HTML.text(title))</h1>\n<p class=\"soft\">As of \(clock(now)) UTC. These pages change nothing.</p>\n"
        + (warning.map { "<p class=\"note danger\">\(HTML.text($0))</p>\n" } ?? "") + "</header>\n<main>\n"
        + sections.filter { !$1.isEmpty }.map { "<h2>\($0)</h2>\n\($1)" }.joined()
        + (hasOlder ? "<p>\(Self.link(older ?? "", "Older runs"))</p>\n" : "") + "</main>\n")
  }

  private func table(_ table: RunsTable) -> String {
    let rows = table.rows.map { zip($0, table.heading).map(Self.cell) }
    return rows.isEmpty ? "" : "<div class=\"wide\">\(HTML.table(table.heading, rows).dropLast())</div>\n"
  }

  private static func cell(_ text: String, in column: String) -> String {
    switch column {
    case "run": HTML.element("code", "", link("?run=\(text)", text))
    case "cluster" where text != "-": link("?cluster=\(text)", text)
    case "state":
      HTML.tone(text == "done" ? .good : text.hasPrefix("not rolled back") ? .error : .warning, text)
    case "took": "<span class=\"soft\">\(HTML.text(text))</span>"
    default: HTML.text(text)
    }
  }

  private static func link(_ query: String, _ text: String) -> String {
    "<a href=\"./\(HTML.text(query))\">\(HTML.text(text))</a>"
  }

  /// A page with one sentence.
  package static func page(saying text: String) -> String {
    HTML.document(
      "belay", .team, "<header>\n<h1>belay</h1>\n</header>\n<main><p>\(HTML.text(text))</p></main>\n")
  }

  /// Puts links and a note above any page of belay.
  package static func framed(_ page: String, links: [(query: String, text: String)], task: Task?) -> String {
    let note = task.map {
      "<div class=\"note\"><strong>\(HTML.text($0.text))</strong>\(HTML.block([$0.command]))</div>\n"
    }
    return
      page
      .replacing(
        "<header>\n", with: "<header>\n<p class=\"soft\">\(links.map(link).joined(separator: " · "))</p>\n",
        maxReplacements: 1
      )
      .replacing("</h1>\n", with: "</h1>\n\(note ?? "")", maxReplacements: 1)
  }
}
