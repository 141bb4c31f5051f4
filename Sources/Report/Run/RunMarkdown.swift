import Model
import Planning

/// A run for a ticket or a pull request: outputs are folded. Foreign text cannot become markup.
package struct RunMarkdown {
  private let page: RunPage

  package init(_ page: RunPage) { self.page = page }

  package var text: String {
    [
      header, timeline, membership, "### Steps\n\n" + page.steps.map(text).joined(),
      section("Approvals and decisions", page.approvals),
      "### Log\n\n"
        + Markdown.details("\(page.log.count) lines", isOpen: false, Markdown.block(page.log, "")),
      section("Journal", page.journal),
    ].filter { !$0.isEmpty }.joined(separator: "\n")
  }

  private var header: String {
    let state = page.state.prefix(1).uppercased() + page.state.dropFirst()
    var text = "## \(Markdown.words(page.title))\n\n\(Markdown.words(page.summary))\n\n"
    text += "**\(Markdown.words(state)).** \(Markdown.words(page.happened))\n\n"
    if !page.undone.isEmpty {
      text += "- **undone:** \(page.undone.map(Markdown.code).joined(separator: ", then "))\n"
    }
    for left in page.left {
      text += "- **left to do:** \(Markdown.words(left.text))\n"
      if let command = left.command { text += "\n\(Markdown.block(command.scriptLines, "sh"))\n" }
    }
    for todo in page.todo { text += "- **to do:** \(Markdown.words(todo))\n" }
    if let next = page.next { text += "- **next:** \(Markdown.code(next))\n" }
    return text + "\n" + Markdown.table(of: page.facts)
  }

  private func section(_ title: String, _ facts: [RunPage.Fact]) -> String {
    facts.isEmpty ? "" : "### \(title)\n\n\(Markdown.table(of: facts))"
  }

  /// Bars of text: GitHub shows no drawing inside a file.
  private var timeline: String {
    let rows = page.timeline.rows
    guard !rows.isEmpty else { return "" }
    let names = rows.map { "\($0.step)" + ($0.place.isEmpty ? "" : " @\($0.place)") }
    let width = min(40, names.map(columns(of:)).max() ?? 0)
    let lines = zip(names, rows).map { name, row in
      var cells = [Character](repeating: "·", count: 40)
      for bar in row.bars {
        for cell in (bar.from * 40 / 1000)...min(39, max(bar.from, bar.to - 1) * 40 / 1000) {
          cells[cell] = ["ok": "█", "undone": "↺", "open": "?"][bar.style] ?? "✗"
        }
      }
      return "\(cut(name, to: width).padding(to: width))  \(String(cells))  \(row.took)"
    }
    return "### Timeline\n\n" + Markdown.block(lines, "")
      + "\n`█` done, `✗` failed, `↺` undo, `?` outcome unknown\n"
  }

  private var membership: String {
    guard !page.membership.isEmpty else { return "" }
    let rows = page.membership.map { change in
      [
        "\(change.time) " + HTML.code(change.after), HTML.code(change.standing.names),
        Markdown.htmlWords(change.standing.numbers),
      ]
    }
    return "### Members during the run\n\n" + HTML.table(["after", "members", "quorum and reserve"], rows)
  }

  private func text(_ part: RunPage.StepPart) -> String {
    let summary =
      "\(part.number). <b>\(part.step.role.rawValue)</b> \(HTML.code(part.step.id.rawValue)): "
      + "\(Markdown.htmlWords(part.step.title)): <b>\(Markdown.htmlWords(part.outcome))</b>"
    var body = part.facts.map { "- **\($0.label):** \(Markdown.words($0.text))\n" }.joined()
    for attempt in part.attempts {
      body += "- \(Markdown.words(attempt.title))\n"
      for (label, lines) in attempt.blocks {
        body += "\n\(label):\n\n\(Markdown.block(lines, label == "command" ? "sh" : ""))\n"
      }
    }
    if part.more > 0 { body += "- and \(part.more) more that were done\n" }
    return Markdown.details(summary, isOpen: part.tone == .error, body)
  }
}
