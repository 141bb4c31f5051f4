import Model
import Planning

/// A plan for a pull request: acts are open, checks are folded. Foreign text cannot become markup.
package struct PlanMarkdown {
  private let page: PlanPage

  package init(_ page: PlanPage) { self.page = page }

  package var text: String {
    ([header] + [notes, steps, membership, rollback] + lists + [closing]).filter { !$0.isEmpty }
      .joined(separator: "\n")
  }

  private var header: String {
    let place = page.cluster.map { " on cluster \(Markdown.code($0))" } ?? ""
    return "## Plan: \(Markdown.code(page.runbook))\(place)\n\n\(Markdown.words(page.summary))\n"
      + "\n" + Markdown.table(of: page.inputs + page.facts)
  }

  private var notes: String {
    page.notes.map { "- **\($0.kind.rawValue):** \(Markdown.words($0.text))\n" }.joined()
  }

  // MARK: Steps

  private var steps: String {
    "### Steps\n\n"
      + page.steps.map { step in
        let skipped = step.skipped == nil ? "" : " <em>(skipped)</em>"
        let summary =
          "\(step.number). <b>\(step.role.rawValue)</b> \(HTML.code(step.id.rawValue)): "
          + Markdown.htmlWords(step.title) + skipped
        let why = step.skipped.map { "- **skipped:** \(Markdown.code($0))\n" } ?? ""
        let line = step.drawsTheLine ? "---\n\n**\(PlanPage.StepPart.lineText)**\n\n" : ""
        return line
          + Markdown.details(
            summary, isOpen: step.role == .act && step.skipped == nil || step.isRefused,
            why + step.details.map(text).joined())
      }.joined()
  }

  private func text(_ detail: PlanPage.Detail) -> String {
    switch detail {
    case .fact(let fact):
      "- **\(Markdown.words(fact.label)):** "
        + (fact.isCode ? Markdown.code(fact.text) : Markdown.words(fact.text)) + "\n"
    case .action(let action): text(action)
    }
  }

  private func text(_ action: PlanPage.Action) -> String {
    let place = "- \(action.isUndo ? "undo, " : "")on \(Markdown.code(action.place)):"
    if action.isScript {
      let reads = action.input.isEmpty ? "" : "- which reads:\n\n\(Markdown.block(action.input, ""))\n"
      return "\(place)\n\n\(Markdown.block(action.lines, "sh"))\n\(reads)"
    }
    let diff = action.diff?.map { $0.kind == .gap ? "@@ \($0.text) @@" : $0.signed }
    return "\(place) \(Markdown.words(action.lines.joined(separator: " ")))\n"
      + (action.before.map { text(.fact($0)) } ?? "")
      + (diff.map { "\n\(Markdown.block($0, "diff"))\n" } ?? "")
  }

  private var membership: String {
    guard page.membership.count > 1 else { return "" }
    let rows = page.membership.map { [Markdown.htmlWords($0.step?.rawValue ?? "now")] + cells(of: $0) }
    return "### Membership after each act\n\n"
      + HTML.table(["after", "members", "quorum and reserve"], rows)
  }

  private func cells(of standing: TimelineEntry) -> [String] {
    let numbers = Markdown.htmlWords(standing.numbers)
    return [
      HTML.code(standing.names), standing.tolerates < 0 ? HTML.element("b", "", numbers) : numbers,
    ]
  }

  // MARK: Rollback

  private var rollback: String {
    let parts = page.review.rollbacks.map { rollback in
      let failing = rollback.failing.map { HTML.code($0.rawValue) }.commaList
      var body = ""
      for (index, undo) in rollback.undos.enumerated() {
        body += "\(index + 1)) \(Markdown.code(undo.step.rawValue))"
        body +=
          undo.membership.map { ": then \(Markdown.code($0.names)): \(Markdown.words($0.numbers))" } ?? ""
        body += "\n\n" + undo.actions.map { text(PlanPage.Action($0)) }.joined()
      }
      if rollback.more > 0 { body += "- \(rollback.moreText)\n" }
      if !rollback.stays.isEmpty { body += "- **stays:** \(Markdown.words(rollback.staysText))\n" }
      let opening = rollback.opening.isEmpty ? "" : " " + Markdown.htmlWords(rollback.opening)
      return Markdown.details("at \(failing)\(opening)", isOpen: false, body)
    }
    return parts.isEmpty
      ? "" : "### If a step fails, belay undoes these acts in this order\n\n" + parts.joined()
  }

  private var lists: [String] {
    page.lists.map { list in
      "### \(list.title)\n\n"
        + HTML.table([], list.rows.map { [HTML.code($0.label), Markdown.htmlWords($0.text)] })
    }
  }

  private var closing: String {
    let end =
      page.isApplicable
      ? "Digest \(Markdown.code(page.review.digest))." : "**This plan will not be applied.**"
    return "\(page.counts). \(end)\n"
  }
}
