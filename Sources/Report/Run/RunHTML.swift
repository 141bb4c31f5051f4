import Model
import Planning

/// A run as one HTML file for an incident review, without scripts and without requests.
package struct RunHTML {
  private let page: RunPage

  package init(_ page: RunPage) { self.page = page }

  package var text: String {
    let boxes = page.steps.map { part in
      StepGraphSVG.Box(
        id: part.step.id, number: part.number, title: "\(part.step.title): \(part.outcome)",
        needs: part.step.needs, isAct: part.step.role == .act, styles: part.style, kind: part.outcome)
    }
    let sections = [
      timeline, membership, StepGraphSVG.section(boxes, list: page.steps.map(text).joined()),
      HTML.section("Approvals and decisions", HTML.facts(page.approvals)),
      HTML.section("Log", details("\(page.log.count) lines", HTML.block(page.log))),
      HTML.section("Journal", HTML.facts(page.journal)),
    ]
    return HTML.document(page.title, .run, "\(header)<main>\n\(sections.joined())</main>\n")
  }

  private var header: String {
    let style = [Paint.Tone.good: "", .warning: " partly"][page.tone] ?? " stop"
    let state = page.state.prefix(1).uppercased() + page.state.dropFirst()
    var text = "<header>\n<h1>\(HTML.text(page.title))</h1>\n<p>\(HTML.text(page.summary))</p>\n"
    text +=
      "<p class=\"verdict\(style)\"><strong>\(HTML.text(state)).</strong> \(HTML.text(page.happened))</p>\n"
    if !page.progress.isEmpty { text += HTML.block(page.progress) }
    if !page.undone.isEmpty {
      text +=
        "<p class=\"note\"><strong>undone:</strong> \(HTML.text(page.undone.joined(separator: ", then ")))</p>\n"
    }
    for left in page.left {
      let command = left.command.map { HTML.block($0.scriptLines) } ?? ""
      text +=
        "<div class=\"note danger\"><strong>left to do:</strong> \(HTML.text(left.text))\(command)</div>\n"
    }
    for todo in page.todo { text += "<p class=\"note\"><strong>to do:</strong> \(HTML.text(todo))</p>\n" }
    if let next = page.next {
      text += "<p class=\"note\"><strong>next:</strong> \(HTML.code(next))</p>\n"
    }
    return text + HTML.facts(page.facts) + "</header>\n"
  }

  // MARK: Timeline

  private var timeline: String {
    let timeline = page.timeline
    guard !timeline.rows.isEmpty else { return "" }
    let breaks = timeline.breaks.map {
      "<rect class=\"pause\" x=\"\($0)\" y=\"0\" width=\"2\" height=\"10\"/>"
    }
    let rows = timeline.rows.map { row in
      let bars = row.bars.map { bar in
        "<rect class=\"\(bar.style)\" x=\"\(bar.from)\" y=\"0\" width=\"\(bar.to - bar.from)\" height=\"10\"/>"
      }
      return "<li><a href=\"#s\(row.number)\">\(HTML.code(row.step.rawValue)) "
        + "<span class=\"soft\">\(HTML.text(row.place))</span></a>"
        + "<svg viewBox=\"0 0 1000 10\" preserveAspectRatio=\"none\" aria-hidden=\"true\">"
        + breaks.joined() + bars.joined() + "</svg><span class=\"took\">\(HTML.text(row.took))</span></li>\n"
    }
    return "<section>\n<h2>Timeline</h2>\n<ul class=\"bars\">\n\(rows.joined())</ul>\n"
      + "<p class=\"soft key\"><i class=\"ok\"></i>done <i class=\"failed\"></i>failed <i class=\"undone\"></i>undo "
      + "<i class=\"open\"></i>outcome unknown</p>\n</section>\n"
  }

  private var membership: String {
    guard !page.membership.isEmpty else { return "" }
    let picture = MembershipSVG(page.membership)
    let rows = page.membership.enumerated().map { index, change in
      let number = picture == nil ? "" : "\(index + 1). "
      return ["\(number)\(change.time) \(HTML.code(change.after))"] + HTML.cells(of: change.standing)
    }
    return HTML.section(
      "Members during the run",
      (picture?.text ?? "") + HTML.table(["after", "members", "quorum and reserve"], rows))
  }

  // MARK: Steps

  private func text(_ part: RunPage.StepPart) -> String {
    let step = part.step
    var text =
      "<section class=\"step \(step.role == .act ? "act" : "check") \(part.style)\" id=\"s\(part.number)\">\n"
    text += "<h3>\(part.number). <span class=\"role\">\(step.role.rawValue)</span> "
    text += "\(HTML.code(step.id.rawValue)) \(HTML.text(step.title)): "
    text += "\(HTML.tone(part.tone, part.outcome))</h3>\n\(HTML.facts(part.facts))"
    text += part.attempts.map(self.text).joined()
    if part.more > 0 { text += "<p class=\"soft\">and \(part.more) more that were done</p>\n" }
    return text + "</section>\n"
  }

  private func text(_ attempt: Attempt) -> String {
    let title = HTML.tone(attempt.tone, attempt.title)
    let body = attempt.blocks.map { "<p class=\"soft\">\($0.label)</p>\n\(HTML.block($0.lines))" }.joined()
    return body.isEmpty ? "<p>\(title)</p>\n" : details(title, body)
  }

  private func details(_ summary: String, _ body: String) -> String {
    "<details><summary>\(summary)</summary>\n<div>\n\(body)</div>\n</details>\n"
  }
}
