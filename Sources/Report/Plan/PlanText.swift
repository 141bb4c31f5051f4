package import Model
import Planning

/// A plan for a terminal of 80 columns. Each command is shown once: under its step, or in the first rollback with it.
package struct PlanText {
  let page: PlanPage
  let paint: Paint

  package init(_ page: PlanPage, paint: Paint) {
    self.page = page
    self.paint = paint
  }

  /// Everything, for a review.
  package var text: String {
    var lines = TerminalLines(paint)
    header(&lines)
    lines.heading("Steps")
    for step in page.steps { write(step, &lines) }
    membership(&lines)
    rollback(&lines)
    for list in page.lists {
      table(list.title, list.rows.map { (Span($0.label, $0.tone), [Span($0.text)]) }, &lines)
    }
    closing(&lines)
    return lines.text
  }

  /// Everything about these steps.
  package func details(of steps: [StepID]) -> String {
    var lines = TerminalLines(paint)
    for step in page.steps where steps.contains(step.id) { write(step, &lines) }
    return lines.text
  }

  func header(_ lines: inout TerminalLines) {
    let place = page.cluster.map { "  on cluster \($0)" } ?? ""
    lines.prose([Span("Plan: \(page.runbook)", .strong), Span(place)], hang: 2)
    lines.prose([Span(page.summary)], indent: 2)
    for input in page.inputs {
      lines.item([Span("\(input.label) = \(input.text)")], indent: 2)
    }
    for fact in page.facts {
      lines.item([Span("\(fact.label): ", .dim), Span(fact.text, fact.tone)], indent: 2)
    }
  }

  // MARK: Steps

  func head(of step: PlanPage.StepPart, _ lines: inout TerminalLines, end: [Span] = []) {
    if step.drawsTheLine {
      lines.prose([Span(String(repeating: "─", count: 76), .error)], indent: 2)
      lines.prose([Span(PlanPage.StepPart.lineText, .error)], indent: 2)
    }
    let number = "\(step.number)"
    let tone: Paint.Tone = step.role == .act ? .warning : .quiet
    lines.prose(
      [
        Span("\(number). "), Span(step.role.rawValue, tone), Span(" "), Span(step.id.rawValue, .strong),
        Span(": \(step.title)"),
      ] + end, indent: max(0, 3 - number.count), hang: 5)
  }

  private func write(_ step: PlanPage.StepPart, _ lines: inout TerminalLines) {
    head(of: step, &lines)
    if let skipped = step.skipped { lines.exact([Span("skipped, ", .dim)], Span(skipped, .dim), indent: 5) }
    for detail in step.details {
      switch detail {
      case .fact(let fact) where fact.isCode:
        lines.exact([Span("\(fact.label): ", fact.tone ?? .dim)], Span(fact.text), indent: 5)
      case .fact(let fact):
        lines.item([Span("\(fact.label): ", fact.tone ?? .dim), Span(fact.text)], indent: 5)
      case .action(let action): write(action, &lines)
      }
    }
  }

  private func write(_ action: PlanPage.Action, _ lines: inout TerminalLines) {
    let head = (action.isUndo ? [Span("undo: ", .dim)] : []) + [Span("@\(action.place)", .quiet)]
    // A script of one line stands on the same line as its node.
    if action.lines.count == 1, action.place.count <= 24 {
      lines.exact(head + [Span(" ")], Span(action.lines[0]), indent: 5)
    } else {
      lines.item(head, indent: 5)
      for line in action.lines { lines.exact([], Span(line), indent: 7) }
    }
    if !action.input.isEmpty { lines.prose([Span("reads:", .dim)], indent: 7) }
    for line in action.input { lines.exact([], Span(line), indent: 9) }
    if let fact = action.before {
      lines.item([Span("\(fact.label): ", .dim), Span(fact.text)], indent: 7)
    }
    for line in action.diff ?? [] {
      lines.exact([], Span((line.kind == .gap ? "  " : "") + line.signed, line.style.tone), indent: 7)
    }
  }

  private func membership(_ lines: inout TerminalLines) {
    guard page.membership.count > 1 else { return }
    let rows = page.membership.map { (Span($0.step?.rawValue ?? "now"), spans(of: $0)) }
    table("Membership after each act", rows, &lines)
  }

  private func table(_ title: String, _ rows: [(label: Span, text: [Span])], _ lines: inout TerminalLines) {
    lines.heading(title)
    let width = labelWidth(rows.map(\.label.text))
    for (label, text) in rows {
      lines.prose([Span("\(label.text.padding(to: width))  ", label.tone)] + text, indent: 2, hang: width + 4)
    }
  }

  func spans(of standing: TimelineEntry) -> [Span] {
    [Span("\(standing.names): "), Span(standing.numbers, standing.tolerates < 0 ? .error : nil)]
  }

  private func labelWidth(_ names: [String]) -> Int { min(20, names.map(columns(of:)).max() ?? 0) }

  // MARK: Rollback

  private func rollback(_ lines: inout TerminalLines) {
    guard page.review.rollbacks.contains(where: { !$0.undos.isEmpty || !$0.stays.isEmpty || $0.line != nil })
    else { return }
    lines.heading("If a step fails, belay undoes these acts in this order")
    let width = labelWidth(page.review.rollbacks.flatMap { $0.undos.map(\.step.rawValue) })
    var shown: Set<StepID> = []
    for rollback in alike(page.review.rollbacks) {
      let steps = rollback.failing.commaList
      lines.item([Span("at \(steps)", .strong), Span((rollback.nothing ?? "") + rollback.pause)], indent: 2)
      var known: [String] = []
      for undo in rollback.undos {
        let isNew = shown.insert(undo.step).inserted
        if !isNew, undo.membership == nil {
          known.append(undo.step.rawValue)
          continue
        }
        write(known: &known, &lines)
        write(undo, isNew: isNew, width, &lines)
      }
      write(known: &known, &lines)
      if rollback.more > 0 { lines.prose([Span(rollback.moreText)], indent: 4) }
      if !rollback.stays.isEmpty {
        lines.item([Span("stays: ", .error), Span(rollback.staysText)], indent: 4)
      }
    }
  }

  /// Groups steps that have the same rollback. The membership after each failed step is already shown above.
  private func alike(_ rollbacks: [PlanReview.Rollback]) -> [PlanReview.Rollback] {
    rollbacks.reduce(into: []) { found, rollback in
      if let last = found.last, last.undos == rollback.undos, last.stays == rollback.stays,
        last.more == rollback.more, last.finished == rollback.finished, last.line == rollback.line
      {
        found[found.count - 1].failing += rollback.failing
      } else {
        found.append(rollback)
      }
    }
  }

  /// Consecutive undos whose commands are already shown above and that do not change the membership.
  private func write(known names: inout [String], _ lines: inout TerminalLines) {
    guard !names.isEmpty else { return }
    let text = names.joined(separator: ", then ")
    lines.item([Span(text), Span(" as above", .dim)], indent: 4)
    names = []
  }

  private func write(_ undo: PlanReview.Undoing, isNew: Bool, _ width: Int, _ lines: inout TerminalLines) {
    let name = Span("\(undo.step.rawValue.padding(to: width))  ")
    let hang = width + 6
    guard isNew else {
      lines.prose([name] + (undo.membership.map(spans) ?? []), indent: 4, hang: hang)
      return
    }
    for (index, action) in undo.actions.enumerated() {
      let label = index == 0 ? name : Span(String(repeating: " ", count: width + 2))
      let place = Span("@\(action.place) ", .quiet)
      if action.place.count > 24 {
        lines.prose([label, place], indent: 4, hang: hang)
        for line in action.lines { lines.exact([], Span(line), indent: hang) }
      } else {
        lines.exact([label, place], Span(action.lines.first ?? ""), indent: 4, hang: hang)
        for line in action.lines.dropFirst() { lines.exact([], Span(line), indent: hang, hang: hang) }
      }
    }
    if let after = undo.membership { lines.prose(spans(of: after), indent: hang) }
  }

  // MARK: Closing

  /// Notes come last, directly above the question whether to apply.
  func closing(_ lines: inout TerminalLines) {
    lines.blank()
    for note in page.notes {
      lines.prose([Span("\(note.kind.rawValue): ", note.tone), Span(note.text)], hang: 2)
    }
    let end =
      page.isApplicable
      ? Span("Digest \(page.review.digest.prefix(16)).") : Span("This plan will not be applied.", .error)
    lines.prose([Span("\(page.counts). "), end])
  }
}
