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
        lines.prose([Span("the same for \(names)", .dim)], indent: 5, hang: 7)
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
      lines.prose([Span("members: ", .dim)] + spans(of: first), indent: 2, hang: 4)
      if first.voters != last.voters || first.learners != last.learners {
        lines.prose([Span("afterwards: ", .dim)] + spans(of: last), indent: 2, hang: 4)
      }
      let least = page.membership.min { $0.tolerates < $1.tolerates }
      if let least, least.quorum > 0, least.tolerates < min(first.tolerates, last.tolerates),
        let step = least.step
      {
        lines.prose(
          [Span("meanwhile: ", .dim), Span("\(least.numbers), from \(step) on", .warning)], indent: 2, hang: 4
        )
      }
    }
    guard page.isApplyable, page.steps.contains(where: { $0.role == .act && $0.skipped == nil }) else {
      return
    }
    let final = page.review.pointsOfNoReturn
    let pauses = page.review.rollbacks.contains { $0.finished != nil }
    let start =
      pauses ? "the run pauses; finished nodes stay, the rest" : final.isEmpty ? "everything" : "all"
    let end = final.isEmpty ? "" : " but \(final.map(\.step).commaList)"
    lines.prose(
      [Span("if a step fails: ", .dim), Span("\(start) is undone\(end)", final.isEmpty ? nil : .warning)],
      indent: 2, hang: 4)
  }

  private func outline(_ step: PlanPage.StepPart, _ lines: inout TerminalLines) {
    let places = briefList(ofNodes: step.places)
    Self.head(of: step, &lines, end: places.isEmpty ? [] : [Span("  @\(places)", .quiet)])
    for case .fact(let fact) in step.details where fact.tone == .error {
      lines.prose([Span("\(fact.label): ", .error), Span(fact.text)], indent: 5, hang: 7)
    }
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
      guard let turn = Turn(step) else {
        blocks.append(Block(steps: [step]))
        rest.removeFirst()
        continue
      }
      let steps = Array(rest.prefix { Turn($0)?.isSame(as: turn) == true })
      rest.removeFirst(steps.count)
      if let last = blocks.last, let first = last.steps.first.flatMap(Turn.init), first.loop == turn.loop,
        last.steps.map(Turn.outline) == steps.map(Turn.outline)
      {
        blocks[blocks.count - 1].others.append(turn.node)
      } else {
        blocks.append(Block(steps: steps))
      }
    }
    return blocks
  }

  /// One turn of the outermost loop: `rolling.n2.restart` belongs to the turn of n2.
  private struct Turn {
    var loop: Substring
    var node: String

    init?(_ step: PlanPage.StepPart) {
      let parts = step.id.rawValue.split(separator: ".")
      guard let node = step.loopNode else { return nil }
      loop = parts[0]
      self.node = node
    }

    func isSame(as other: Turn) -> Bool { loop == other.loop && node == other.node }

    /// Equal for steps that differ only in their node.
    static func outline(_ step: PlanPage.StepPart) -> [String] {
      let name = step.id.rawValue.replacing(".\(step.loopNode ?? "").", with: ".", maxReplacements: 1)
      let refusals = step.details.compactMap { detail -> String? in
        if case .fact(let fact) = detail, fact.tone == .error { fact.text } else { nil }
      }
      return [name, step.role.rawValue] + refusals
    }
  }
}
