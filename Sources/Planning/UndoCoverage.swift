import Acts
package import Model

/// How an act is undone, and what the undo restores.
package struct UndoCoverage: Codable, Hashable, Sendable {
  package enum Kind: String, Codable, CaseIterable, Sendable {
    /// By its own undo.
    case undone
    /// By the undo of an earlier act.
    case covered
    /// The act is irreversible.
    case never
    /// No undo is needed, as for a leadership transfer.
    case needless
  }

  package var step: StepID
  package var kind: Kind
  /// The act whose undo covers this one.
  package var by: StepID?
  /// The results of the undo, one phrase each. For an irreversible act: the reason.
  package var restores: [String]
}

extension Plan {
  package var undoCoverage: [UndoCoverage] { activeActs.map(\.coverage) }

  /// Refuses acts whose promised undo would never run.
  var undoRefusals: [Refusal] {
    let byID = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    let unreachable = before?.unreachableNodes ?? []
    func reason(_ step: PlannedStep) -> String? {
      switch step.undo {
      case .covered(let by):
        let why = byID[by] == nil ? "is not in the plan" : byID[by]?.reasonNotToCover(step)
        return why.map { "no step would undo it: \(by), which covers it, \($0)" }
      case .nothing where step.effect?.kind.needsNoUndo != true: return "no step would undo it"
      case .commands(_, .node(let node)?)
      where unreachable.contains(node) && step.tasks.allSatisfy({ $0.place.name != node }):
        return "its undo runs on \(node), which cannot be reached"
      default: return nil
      }
    }
    return activeActs.compactMap { step in
      reason(step).map { Refusal(step: step.id, reason: $0) }
    }
  }
}

extension PlannedStep {
  /// Why the undo of this act cannot cover another act; nil if it can.
  fileprivate func reasonNotToCover(_ other: PlannedStep) -> String? {
    if isSkipped { return "is skipped" }
    // If the act is skipped, its undo does not run, and the covered act would not be undone.
    if case .when = condition { return "may be skipped when its turn comes" }
    // If both wait for the same node, the later act waits for the earlier one.
    let waitsToo = other.unreachable != nil && Set(other.tasks.map(\.place)).isSubset(of: tasks.map(\.place))
    if unreachable != nil, !waitsToo { return "may be done only after the run, when its node answers" }
    // An undo with an effect, or on the controller, may reach other nodes.
    let own = tasks.map { (placeOfUndo(of: $0) ?? $0.place).name }
    if undo.effect == nil, other.effect == nil, !own.contains(nil), !own.contains(.controller),
      let node = other.tasks.compactMap(\.place.name).first(where: { !own.contains($0) })
    {
      return "is not undone on \(node)"
    }
    return undo.acts ? nil : "has no undo of its own"
  }

  fileprivate var coverage: UndoCoverage {
    switch undo {
    case .none(let because): return UndoCoverage(step: id, kind: .never, restores: [because])
    case .covered(let by):
      return UndoCoverage(step: id, kind: .covered, by: by, restores: ["by the undo of \(by)"])
    case .nothing where effect?.kind.needsNoUndo == true:
      return UndoCoverage(step: id, kind: .needless, restores: [])
    case .nothing: return UndoCoverage(step: id, kind: .never, restores: ["it has no undo"])
    case .commands(let effect, _):
      let change = effect.map { "\($0.kind.rawValue) \($0.node), " } ?? ""
      return UndoCoverage(step: id, kind: .undone, restores: [change + "by the runbook's own command"])
    case .restoreFile, .restore:
      let undos = tasks.map { "\($0.act?.undoDisplay ?? "") on \($0.placeText)" }
      return UndoCoverage(step: id, kind: .undone, restores: undos.withoutRepetitions)
    }
  }
}

extension PlannedStep {
  /// Where the undo runs; nil means on the node where the act ran. Only a change of members follows the leader: a file
  /// or a setting stays on its node.
  package func placeOfUndo(of task: PlannedTask) -> PlannedTask.Place? {
    guard case .commands(let effect, let place) = undo else { return nil }
    if place == nil, effect != nil, case .leader = task.place { return task.place }
    return place
  }
}
