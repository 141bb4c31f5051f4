import Acts
package import Model

extension Plan {
  /// The acts that are not skipped.
  var activeActs: [PlannedStep] { steps.filter(\.isActiveAct) }

  /// The acts that are undone when `step` fails, in order: every act that may have run before it,
  /// and the step itself if it is an act. Finished turns, and what came before them, stay done. After a final
  /// act, only half-finished work is undone; `membership` is what the failed step leaves.
  package func rollback(whenFailing step: StepID, on membership: Membership? = nil) -> [StepID] {
    guard let position = steps.firstIndex(where: { $0.id == step }) else { return [] }
    if let line = steps[...position].last(where: { $0.isFinal == true }) {
      let failing = steps[position]
      var open = halfFinished(after: line, openTurns: failing.turn.map { [$0] } ?? [], on: membership)
      if undoesFailure(of: failing, after: line.id) { open.insert(step) }
      return steps[...position].filter { $0.isActiveAct && $0.undo.acts && open.contains($0.id) }.map(\.id)
        .reversed()
    }
    let finished = finishedTurns(before: step)
    let done = steps[...position].filter { $0.isActiveAct && !$0.isKept(after: finished) }
    return rollbackOrder(of: Set(done.filter(\.undo.acts).map(\.id)), in: steps.map(\.id))
  }

  /// The turns with acts that are certainly finished when `step` starts.
  package func finishedTurns(before step: StepID) -> [PlannedTurn] {
    guard let own = self.step(step)?.turn else { return [] }
    let before = StepGraph(steps.map { ($0.id, $0.needs) }).ancestors(of: step)
    let acting = activeActs.compactMap(\.turn)
    let unfinished = Set(steps.filter { !before.contains($0.id) }.compactMap(\.turn))
    return acting.filter { $0 != own && !unfinished.contains($0) }.withoutRepetitions
  }

  package var changesSomething: Bool { steps.contains(where: \.isActiveAct) }

  /// Whether the plan changes the cluster or a node, and not only the controller.
  package var changesNodes: Bool {
    activeActs.contains { $0.effect != nil || $0.tasks.contains { $0.place != .node(.controller) } }
  }

  /// The acts with `rollback: none`, each with its reason.
  package var irreversibleActs: [(step: PlannedStep, because: String)] {
    activeActs.compactMap { if case .none(let because) = $0.undo { ($0, because) } else { nil } }
  }
}

extension PlannedStep {
  /// The check of an undo as a step, which sees the same names as its act.
  package func polling(_ check: UndoCheck) -> PlannedStep {
    var step = self
    (step.role, step.expect, step.out) = (.verify, check.expect, [:])
    step.poll = PlannedPoll(withinSeconds: check.withinSeconds, everySeconds: 1, steady: 1)
    return step
  }

  /// Whether this undo waits for the undo of a later act on the same node. A member that still runs needs its files.
  /// A start or stop with a check keeps its place in the order, so that a second rollback can go on from there.
  /// And while a removed member cannot come back, the node that took its place stays. Every undo waits for that of a
  /// final act. A new member that is still listed needs all that was prepared for it, also on the other nodes.
  /// No guard judges the undos of a recovery, so on each node they stop at the first one that fails.
  package func undoWaits(
    on node: NodeName?, for step: PlannedStep, on other: NodeName?, in membership: Membership?, of plan: Plan
  ) -> Bool {
    if step.isFinal == true { return true }
    if node == other, plan.isRecovery || waitsForData(from: step, on: node) { return true }
    if undo.effect == nil, effect == nil, node != .controller, let new = step.effect, new.kind.addsAMember,
      let member = membership?.member(of: new.node), member.health != .unhealthy
    {
      return true
    }
    if waitsForAHelper(step, isOnSameNode: node == other, in: membership) { return true }
    let later = step.undo.effect
    if let later, later.kind.addsAMember, let effect, effect.node != later.node {
      return undo.effect?.endsTheMember == true || effect.kind == .start
    }
    guard let own = undo.effect else { return later?.endsTheMember == true && later?.node == node }
    // The start would do nothing now, and would be missing when a second rollback stops the member.
    if own.kind == .start, later?.kind == .stop, later?.node == own.node,
      membership?.member(of: own.node)?.health == .healthy
    {
      return true
    }
    return [.start, .stop].contains(own.kind) && undoCheck != nil && (later?.node ?? other) == own.node
  }

  /// A server that starts before its data is back would be empty, or serve the copy that the run has made.
  private func waitsForData(from step: PlannedStep, on node: NodeName?) -> Bool {
    guard let node, step.setsDataAside(on: node) else { return false }
    return undo.effect?.node == node && undo.effect?.kind.startsAServer == true
      || tasks.contains { $0.place.name == node && $0.act?.undoStartsAUnit == true }
  }

  /// A helper is a unit that the members need and no guard knows, such as FlareDB's placement driver. While a member runs on
  /// with its new files, so do the helpers that were restarted before it, and the members before those.
  private func waitsForAHelper(_ step: PlannedStep, isOnSameNode: Bool, in membership: Membership?) -> Bool {
    if step.undoStopsAHelper {
      return undoStopsAHelper || undo.effect?.kind == .stop || isOnSameNode && effect == nil
    }
    guard undoStopsAHelper, let later = step.undo.effect, later.kind == .stop else { return false }
    return membership?.member(of: later.node)?.health != .unhealthy
  }

  private var undoStopsAHelper: Bool {
    effect == nil && tasks.contains { $0.act?.unitStoppedByUndo != nil && $0.act?.before?.isForecast == true }
  }

  /// Whether a failure leaves the step done. A loop that pauses is the last step, so everything outside of it came first.
  package func isKept(after finished: [PlannedTurn]) -> Bool {
    !finished.isEmpty && turn.map(finished.contains) ?? true
  }
}

extension PlannedUndo {
  /// Whether the undo runs anything itself.
  package var acts: Bool {
    switch self {
    case .commands, .restoreFile, .restore: true
    case .nothing, .covered, .none: false
    }
  }
}

extension PlannedEffect {
  package var endsTheMember: Bool { kind == .stop || kind == .remove }
}

/// The order in which finished acts are undone: the last one first.
package func rollbackOrder(of done: Set<StepID>, in order: [StepID]) -> [StepID] {
  order.reversed().filter(done.contains)
}
