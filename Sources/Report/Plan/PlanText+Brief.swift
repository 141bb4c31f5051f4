import Model
import Planning

/// The plan on one screen: what changes, what could go wrong, and one line for each step.
extension PlanText {
  package var brief: String {
    var lines = TerminalLines(paint)
    header(&lines)
    outlook(&lines)
    lines.blank()
    for block in blocks {
      for step in block.steps { outline(step, &lines) }
      if !block.others.isEmpty {
        let names = TimelineEntry.shortened(block.others)
        lines.item([Span("the same for \(names)", .dim)], indent: 5)
      }
    }
    let skipped = page.steps.count { $0.skipped != nil }
    if skipped > 0 {
      lines.prose([Span("\(counted(skipped, "step is", plural: "steps are")) not needed", .dim)], indent: 5)
    }
    closing(&lines)
    return lines.text
  }

  /// The membership at the end, the least reserve on the way, and what cannot be undone.
  private func outlook(_ lines: inout TerminalLines) {
    if let first = page.membership.first, let last = page.membership.last, page.membership.count > 1 {
      lines.item([Span("members: ", .dim)] + spans(of: first), indent: 2)
      if first.voters != last.voters || first.learners != last.learners {
        lines.item([Span("afterwards: ", .dim)] + spans(of: last), indent: 2)
      }
      let least = page.membership.min { $0.tolerates < $1.tolerates }
      if let least, least.quorum > 0, least.tolerates < min(first.tolerates, last.tolerates),
        let step = least.step
      {
        lines.item(
          [Span("meanwhile: ", .dim), Span("\(least.numbers), from \(step) on", .warning)], indent: 2)
      }
    }
    guard page.isApplicable, page.steps.contains(where: { $0.role == .act && $0.skipped == nil }) else {
      return
    }
    if let line = page.steps.first(where: \.drawsTheLine) {
      let text = "belay rolls back before \(line.id); from there on, the run pauses"
      return lines.item([Span("if a step fails: ", .dim), Span(text, .warning)], indent: 2)
    }
    let final = page.review.irreversible
    let pauses = page.review.rollbacks.contains { $0.finished != nil }
    let start =
      pauses ? "the run pauses; finished nodes stay, the rest" : final.isEmpty ? "everything" : "all"
    let moves = page.facts.contains { $0.label == PlanPage.Fact.newLeaderLabel }
    let end =
      (final.isEmpty ? "" : " but \(final.map(\.step).commaList)") + (moves ? "; leadership stays moved" : "")
    lines.item(
      [Span("if a step fails: ", .dim), Span("\(start) is undone\(end)", final.isEmpty ? nil : .warning)],
      indent: 2)
  }

  private func outline(_ step: PlanPage.StepPart, _ lines: inout TerminalLines) {
    let places = briefList(ofNodes: step.places)
    head(of: step, &lines, end: places.isEmpty ? [] : [Span("  @\(places)", .quiet)])
    for fact in step.alarms { lines.item([Span("\(fact.label): ", .error), Span(fact.text)], indent: 5) }
  }

  private struct Block {
    var steps: [PlanPage.StepPart]
    /// Nodes for which a loop repeats the same steps.
    var others: [String] = []
  }

  /// The steps, with each loop written out for its first node only. Repetitions that differ are written out too.
  private var blocks: [Block] {
    var blocks: [Block] = []
    var rest = page.steps.filter { $0.skipped == nil }[...]
    while let step = rest.first {
      let steps =
        step.loopNode == nil
        ? [step] : Array(rest.prefix { $0.loop == step.loop && $0.loopNode == step.loopNode })
      rest.removeFirst(steps.count)
      if let node = step.loopNode, let last = blocks.last?.steps, last[0].loop == step.loop,
        last.map(\.outline) == steps.map(\.outline)
      {
        blocks[blocks.count - 1].others.append(node)
      } else {
        blocks.append(Block(steps: steps))
      }
    }
    return blocks
  }
}

extension PlanPage.StepPart {
  /// The outermost loop: `rolling` for `rolling.n2.restart`.
  fileprivate var loop: Substring? { loopNode == nil ? nil : id.rawValue.prefix { $0 != "." } }

  /// Refusals, dangers and irreversible acts.
  fileprivate var alarms: [PlanPage.Fact] {
    details.compactMap { if case .fact(let fact) = $0, fact.tone == .error { fact } else { nil } }
  }

  /// Equal for steps that differ only in their node.
  fileprivate var outline: [String] {
    let name = id.rawValue.replacing(".\(loopNode ?? "").", with: ".", maxReplacements: 1)
    return [name, role.rawValue] + alarms.map(\.text)
  }
}
