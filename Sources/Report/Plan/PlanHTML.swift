import Planning
import Model

/// A plan as one HTML file, without scripts and without requests.
package struct PlanHTML {
  private let page: PlanPage

  package init(_ page: PlanPage) { self.page = page }

  package var text: String {
    let title = "Plan: \(page.runbook)" + (page.cluster.map { " on \($0)" } ?? "")
    let graph = StepGraphSVG(page)
    let map = graph.map { "<nav class=\"map\">\n\($0.text)</nav>\n" } ?? ""
    return HTML.document(
      title, .plan,
      """
      \(header)<main>
      <h2>Steps</h2>
      <div class="\(graph?.isNarrow == true ? "beside" : "below")">
      \(map)<div>
      \(page.steps.map(text).joined())</div>
      </div>
      \(membership)\(rollback)\(lists)</main>

      """)
  }

  private var header: String {
    let cluster = page.cluster.map { " <span class=\"soft\">on cluster</span> \(HTML.text($0))" } ?? ""
    let verdict =
      page.isApplyable ? "It may be applied." : "<strong>This plan will not be applied.</strong>"
    return
      "<header>\n<h1>Plan: \(HTML.text(page.runbook))\(cluster)</h1>\n<p>\(HTML.text(page.summary))</p>\n"
      + HTML.facts(page.inputs + page.facts)
      + "<p class=\"verdict\(page.isApplyable ? "" : " stop")\">\(HTML.text(page.counts)). \(verdict)<br>"
      + "<span class=\"soft\">Digest <code>\(HTML.text(page.review.digest))</code></span></p>\n"
      + page.notes.map { note in
        "<p class=\"note \(note.kind.rawValue)\"><strong>\(note.kind.rawValue):</strong> "
          + "\(HTML.text(note.text))</p>\n"
      }.joined() + "</header>\n"
  }

  // MARK: Steps

  private func text(_ step: PlanPage.StepPart) -> String {
    var text = "<section class=\"step \(step.styles)\" id=\"s\(step.number)\">\n<h3>\(step.number). "
    text += "<span class=\"role\">\(step.role.rawValue)</span> <code>\(HTML.text(step.id.rawValue))</code> "
    text += "\(HTML.text(step.title))</h3>\n"
    if let skipped = step.skipped { text += "<p>skipped, <code>\(HTML.text(skipped))</code></p>\n" }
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
    let (on, place) = (
      "<span class=\"soft\">\(action.isUndo ? "undo " : "")on</span>", HTML.text(action.place)
    )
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
    let rows = page.membership.map { standing in
      "<tr><td><code>\(HTML.text(standing.step?.rawValue ?? "now"))</code></td><td>\(HTML.text(standing.names))</td>"
        + "<td>\(HTML.tone(standing.tolerates < 0 ? .error : nil, standing.numbers))</td></tr>\n"
    }
    return "<section>\n<h2>Membership after each act</h2>\n<table>\n"
      + "<tr><th>after</th><th>members</th><th>quorum and reserve</th></tr>\n\(rows.joined())</table>\n</section>\n"
  }

  // MARK: Rollback

  private var rollback: String {
    let last = page.review.rollbacks.count - 1
    let parts = page.review.rollbacks.enumerated().map { index, rollback in
      let failing = rollback.failing.map { HTML.element("code", "", HTML.text($0.rawValue)) }
      let undos = rollback.undos.map { undo in
        let after = undo.membership.map { "<p>then \(HTML.text($0.names)): \(HTML.text($0.numbers))</p>\n" }
        return "<li><code>\(HTML.text(undo.step.rawValue))</code>\n"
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
    guard !parts.isEmpty else { return "" }
    return
      "<section>\n<h2>If a step fails, belay undoes these acts in this order</h2>\n\(parts.joined())</section>\n"
  }

  private var lists: String {
    page.lists.filter { !$0.rows.isEmpty }.map { list in
      let rows = list.rows.map { row in
        "<tr><td><code>\(HTML.tone(row.tone, row.label))</code></td><td>\(HTML.text(row.text))</td></tr>\n"
      }
      return "<section>\n<h2>\(HTML.text(list.title))</h2>\n<table>\n\(rows.joined())</table>\n</section>\n"
    }.joined()
  }
}
