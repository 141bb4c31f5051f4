import Model
import Planning

/// A plan as one HTML file, without scripts and without requests.
package struct PlanHTML {
  private let page: PlanPage

  package init(_ page: PlanPage) { self.page = page }

  package var text: String {
    let title = "Plan: \(page.runbook)" + (page.cluster.map { " on \($0)" } ?? "")
    let boxes = page.steps.map {
      StepGraphSVG.Box(
        id: $0.id, number: $0.number, title: $0.title, needs: $0.needs, isAct: $0.role == .act,
        styles: $0.styles, kind: $0.kind)
    }
    let steps = StepGraphSVG.section(boxes, list: page.steps.map(text).joined())
    return HTML.document(title, .plan, "\(header)<main>\n\(steps)\(membership)\(rollback)\(lists)</main>\n")
  }

  private var header: String {
    let cluster = page.cluster.map { " <span class=\"soft\">on cluster</span> \(HTML.text($0))" } ?? ""
    let verdict =
      page.isApplicable ? "It may be applied." : "<strong>This plan will not be applied.</strong>"
    return
      "<header>\n<h1>Plan: \(HTML.text(page.runbook))\(cluster)</h1>\n<p>\(HTML.text(page.summary))</p>\n"
      + HTML.facts(page.inputs + page.facts)
      + "<p class=\"verdict\(page.isApplicable ? "" : " stop")\">\(HTML.text(page.counts)). \(verdict)<br>"
      + "<span class=\"soft\">Digest \(HTML.code(page.review.digest))</span></p>\n"
      + page.notes.map { note in
        "<p class=\"note \(note.kind.rawValue)\"><strong>\(note.kind.rawValue):</strong> "
          + "\(HTML.text(note.text))</p>\n"
      }.joined() + "</header>\n"
  }

  // MARK: Steps

  private func text(_ step: PlanPage.StepPart) -> String {
    var text =
      step.drawsTheLine ? "<p class=\"note danger\"><strong>\(PlanPage.StepPart.lineText)</strong></p>\n" : ""
    text += "<section class=\"step \(step.styles)\" id=\"s\(step.number)\">\n<h3>\(step.number). "
    text += "<span class=\"role\">\(step.role.rawValue)</span> \(HTML.code(step.id.rawValue)) "
    text += "\(HTML.text(step.title))</h3>\n"
    if let skipped = step.skipped { text += "<p>skipped, \(HTML.code(skipped))</p>\n" }
    // Group consecutive facts into one list.
    var open: [PlanPage.Fact] = []
    for detail in step.details {
      switch detail {
      case .fact(let fact): open.append(fact)
      case .action(let action):
        text += HTML.facts(open) + self.text(action)
        open = []
      }
    }
    return text + HTML.facts(open) + "</section>\n"
  }

  private func text(_ action: PlanPage.Action) -> String {
    let on = "<span class=\"soft\">\(action.isUndo ? "undo " : "")on</span>"
    let place = HTML.text(action.place)
    if action.isScript {
      return "<p class=\"at\">\(on) \(place)</p>\n\(HTML.block(action.lines))"
        + (action.input.isEmpty ? "" : "<p class=\"soft\">which reads</p>\n\(HTML.block(action.input))")
    }
    let diff = action.diff?.map { line in
      HTML.element(
        "span", "line \(line.kind.rawValue)",
        "<b class=\"sign\">\(line.style.sign) </b>\(HTML.text(line.text))")
    }
    return
      "<p>\(on) <span class=\"quiet\">\(place)</span>: \(HTML.text(action.lines.joined(separator: " ")))</p>\n"
      + HTML.facts([action.before].compactMap(\.self))
      + (diff.map { "<pre class=\"diff\">\($0.joined())</pre>\n" } ?? "")
  }

  private var membership: String {
    guard page.membership.count > 1 else { return "" }
    let rows = page.membership.map { [HTML.code($0.step?.rawValue ?? "now")] + HTML.cells(of: $0) }
    return HTML.section(
      "Membership after each act", HTML.table(["after", "members", "quorum and reserve"], rows))
  }

  // MARK: Rollback

  private var rollback: String {
    let last = page.review.rollbacks.count - 1
    let parts = page.review.rollbacks.enumerated().map { index, rollback in
      let failing = rollback.failing.map { HTML.code($0.rawValue) }
      let undos = rollback.undos.map { undo in
        let after = undo.membership.map { "<p>then \(HTML.text($0.names)): \(HTML.text($0.numbers))</p>\n" }
        return "<li>\(HTML.code(undo.step.rawValue))\n"
          + undo.actions.map { text(PlanPage.Action($0)) }.joined() + (after ?? "") + "</li>\n"
      }
      let summary = "at \(failing.commaList)<span class=\"soft\">\(HTML.text(rollback.opening))</span>"
      let more = rollback.more > 0 ? "<p>\(HTML.text(rollback.moreText))</p>\n" : ""
      let stays =
        rollback.stays.isEmpty
        ? "" : "<p><span class=\"bad\">stays:</span> \(HTML.text(rollback.staysText))</p>\n"
      guard !undos.isEmpty || !stays.isEmpty else {
        return "<details><summary>\(summary)</summary></details>\n"
      }
      return "<details\(index == last ? " open" : "")><summary>\(summary)</summary>\n<div>\n"
        + (undos.isEmpty ? "" : "<ol>\n\(undos.joined())</ol>\n") + more + stays + "</div>\n</details>\n"
    }
    return HTML.section("If a step fails, belay undoes these acts in this order", parts.joined())
  }

  private var lists: String {
    page.lists.map { list in
      let rows = list.rows.map { ["<code>\(HTML.tone($0.tone, $0.label))</code>", HTML.text($0.text)] }
      return HTML.section(list.title, HTML.table([], rows))
    }.joined()
  }
}
