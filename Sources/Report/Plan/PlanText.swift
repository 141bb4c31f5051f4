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
    lines.blank()
    lines.prose([Span("Steps", .strong)])
    for step in page.steps { Self.write(step, of: page, &lines) }
    membership(&lines)
    rollback(&lines)
    lists(&lines)
    closing(&lines)
    return lines.text
  }

  /// Everything about these steps.
  package func details(of steps: [StepID]) -> String {
    var lines = TerminalLines(paint)
    for step in page.steps where steps.contains(step.id) { Self.write(step, of: page, &lines) }
    return lines.text
  }

  func header(_ lines: inout TerminalLines) {
    let place = page.cluster.map { "  on cluster \($0)" } ?? ""
    lines.prose([Span("Plan: \(page.runbook)", .strong), Span(place)], hang: 2)
    lines.prose([Span(page.summary)], indent: 2)
    for input in page.inputs {
      lines.prose([Span("\(input.label) = \(input.text)")], indent: 2, hang: 4)
    }
    for fact in page.facts {
      lines.prose([Span("\(fact.label): ", .dim), Span(fact.text, fact.tone)], indent: 2, hang: 4)
    }
  }

  // MARK: Steps

  /// Writes a single step; `belay diff` compares these texts.
  static func write(_ step: PlanPage.StepPart, of page: PlanPage, _ lines: inout TerminalLines) {
    head(of: step, &lines)
    body(of: step, &lines)
  }

  static func head(of step: PlanPage.StepPart, _ lines: inout TerminalLines, end: [Span] = []) {
    let number = "\(step.number)"
    let tone: Paint.Tone = step.role == .act ? .warning : .quiet
    lines.prose(
      [
        Span("\(number). "), Span(step.role.rawValue, tone), Span(" "), Span(step.id.rawValue, .strong),
        Span(": \(step.title)"),
      ] + end, indent: max(0, 3 - number.count), hang: 5)
  }

  static func body(of step: PlanPage.StepPart, _ lines: inout TerminalLines) {
    if let skipped = step.skipped { lines.exact([Span("skipped, ", .dim)], Span(skipped, .dim), indent: 5) }
    for detail in step.details {
      switch detail {
      case .fact(let fact) where fact.isCode:
        lines.exact([Span("\(fact.label): ", fact.tone ?? .dim)], Span(fact.text), indent: 5)
      case .fact(let fact):
        lines.prose([Span("\(fact.label): ", fact.tone ?? .dim), Span(fact.text)], indent: 5, hang: 7)
      case .action(let action): write(action, &lines)
      }
    }
  }

  private static func write(_ action: PlanPage.Action, _ lines: inout TerminalLines) {
    let head = (action.isUndo ? [Span("undo: ", .dim)] : []) + [Span("@\(action.place)", .quiet)]
    // A script of one line stands on the same line as its node.
    if action.lines.count == 1, action.place.count <= 24 {
      lines.exact(head + [Span(" ")], Span(action.lines[0]), indent: 5)
    } else {
      lines.prose(head, indent: 5, hang: 7)
      for line in action.lines { lines.exact([], Span(line), indent: 7) }
    }
    if !action.input.isEmpty { lines.prose([Span("reads:", .dim)], indent: 7) }
    for line in action.input { lines.exact([], Span(line), indent: 9) }
    if let fact = action.before {
      lines.prose([Span("\(fact.label): ", .dim), Span(fact.text)], indent: 7, hang: 9)
    }
    for line in action.diff ?? [] {
      lines.exact([], Span((line.kind == .gap ? "  " : "") + line.signed, line.style.tone), indent: 7)
    }
  }

  private func membership(_ lines: inout TerminalLines) {
    guard page.membership.count > 1 else { return }
    lines.blank()
    lines.prose([Span("Membership after each act", .strong)])
    let names = page.membership.map { $0.step?.rawValue ?? "now" }
    let width = labelWidth(names)
    for (name, standing) in zip(names, page.membership) {
      lines.prose(
        [Span("\(name.padding(to: width))  ")] + spans(of: standing), indent: 2, hang: width + 4)
    }
  }

  func spans(of standing: TimelineEntry) -> [Span] {
    [Span("\(standing.names): "), Span(standing.numbers, standing.tolerates < 0 ? .error : nil)]
  }

  private func labelWidth(_ names: [String]) -> Int { min(20, names.map(columns(of:)).max() ?? 0) }

  // MARK: Rollback

  private func rollback(_ lines: inout TerminalLines) {
    guard page.review.rollbacks.contains(where: { !$0.undos.isEmpty || !$0.stays.isEmpty }) else { return }
    lines.blank()
    lines.prose([Span("If a step fails, belay undoes these acts in this order", .strong)])
    let width = labelWidth(page.review.rollbacks.flatMap { $0.undos.map(\.step.rawValue) })
    var shown: Set<StepID> = []
    for rollback in alike(page.review.rollbacks) {
      let steps = rollback.failing.commaList
      lines.prose(
        [Span("at \(steps)", .strong), Span((rollback.nothing ?? "") + rollback.pause)], indent: 2, hang: 4)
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
        lines.prose([Span("stays: ", .error), Span(rollback.staysText)], indent: 4, hang: 6)
      }
    }
  }

  /// Groups steps that have the same rollback. The membership after each failed step is already shown above.
  private func alike(_ rollbacks: [PlanReview.Rollback]) -> [PlanReview.Rollback] {
    rollbacks.reduce(into: []) { found, rollback in
      if let last = found.last, last.undos == rollback.undos, last.stays == rollback.stays,
        last.more == rollback.more, last.finished == rollback.finished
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
    lines.prose([Span(text), Span(" as above", .dim)], indent: 4, hang: 6)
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

  private func lists(_ lines: inout TerminalLines) {
    for list in page.lists {
      lines.blank()
      lines.prose([Span(list.title, .strong)])
      let width = labelWidth(list.rows.map(\.label))
      for row in list.rows {
        lines.prose(
          [Span("\(row.label.padding(to: width))  ", row.tone), Span(row.text)], indent: 2, hang: width + 4)
      }
    }
  }

  /// Notes come last, directly above the question whether to apply.
  func closing(_ lines: inout TerminalLines) {
    lines.blank()
    for note in page.notes {
      lines.prose([Span("\(note.kind.rawValue): ", note.tone), Span(note.text)], hang: 2)
    }
    let end =
      page.isApplyable
      ? Span("Digest \(page.review.digest.prefix(16)).") : Span("This plan will not be applied.", .error)
    lines.prose([Span("\(page.counts). "), end])
  }
}
