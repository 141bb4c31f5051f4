package import Model
package import Planning

extension RunMachine {
  /// Whether the act has changed something, or may have.
  package func mayBeUndone(_ key: TaskKey) -> Bool {
    if undos[key] == .undone || ineffective.contains(key) { return false }
    return switch tasks[key] {
    case .done, .failed(_, mayHaveActed: true), .unknown, .running, .retryable, .undecidable: true
    case .pending, .failed(_, mayHaveActed: false), .unnecessary, .postponed, nil: actedBefore(key)
    }
  }

  func stateAfterFailure(of task: TaskKey, _ reason: String) -> TaskState {
    let limit = step(task.step)?.retries?.times ?? 0
    let mayRetry = phase == .forward && retries[task, default: 0] < limit
    return mayRetry ? .retryable(reason: reason) : .failed(reason: reason, mayHaveActed: true)
  }

  mutating func startRollback(_ reason: String) throws(IllegalEvent) {
    try require(
      phase == .forward && running.isEmpty && unknown.isEmpty && retryable.isEmpty && runningUndos.isEmpty,
      "a rollback cannot start while a step is running, while its outcome is unknown, or during a rollback")
    phase = .rollingBack(reason: reason)
    refusedUndos = []
    if pauseAtTheLine() { return }
    let kept = keptTurns
    rollingPause = kept.isEmpty ? nil : .stopping
    for step in plan.steps where step.role == .act && step.undo.acts && wouldUndo(step, keeping: kept) {
      for key in step.taskKeys where mayBeUndone(key) { undos[key] = .pending }
    }
  }

  mutating func finishUndo(_ task: TaskKey, _ outcome: UndoOutcome) throws(IllegalEvent) {
    let wasSent = undos[task] == .running
    let isNeededAgain =
      undos[task] == .undone && undos.contains { $0.value == .pending && earlyStart(for: $0.key) == task }
    if isNeededAgain { earlierUndos[task] = undoAttempts[task] }
    try require(
      wasSent || isNeededAgain || dueActions.contains(.undo(task)),
      "the undo of \(task) was not started and is not due")
    defer { retryStarts(after: task.step) }
    if case .stillToUndo(let reason) = outcome {
      undos[task] = .stillToUndo(reason: reason)
      if !wasSent { refusedUndos.insert(task) }
      // The receipt of a stop must not count as that of the undo.
      if undoSentTo[task].map(seen.strays.contains) == true { earlierUndos[task] = undoAttempts[task] }
      return
    }
    undos[task] = .undone
    // The membership has changed, so a guard may now allow an undo that it refused before.
    guard outcome == .undone, step(task.step)?.undo.effect != nil else { return }
    for refused in refusedUndos { undos[refused] = .pending }
    refusedUndos = []
  }

  /// The undo that starts the member again after this undo stops it, if it has already run. That happens if the member
  /// was down while this undo had to wait.
  func earlyStart(for task: TaskKey) -> TaskKey? {
    guard let stop = step(task.step)?.undo.effect, stop.kind == .stop else { return nil }
    let start = plan.steps.prefix(places[task.step, default: 0]).last {
      $0.undo.effect == PlannedEffect(kind: .start, node: stop.node) && decisions[$0.id] != false
    }
    return start?.taskKeys.first { undos[$0] == .undone }
  }

  /// The undo that must succeed before this one.
  package func undoBefore(_ task: TaskKey, on membership: Membership?) -> TaskKey? {
    guard let step = step(task.step), let node = sentTo[task] else { return nil }
    return stillToUndo.map(\.task).first { other in
      if other.step == task.step { return batch(of: other) > batch(of: task) && undoMayHaveHarmed(other) }
      guard let later = self.step(other.step),
        !downtimes.kept.contains(other) || step.undo.effect?.kind != .start
      else { return false }
      return step.undoWaits(on: node, for: later, on: sentTo[other], in: membership, of: plan)
        && places[other.step, default: 0] > places[task.step, default: 0]
    }
  }

  /// A failed undo that has broken a node would break those of the next batch too.
  private func undoMayHaveHarmed(_ task: TaskKey) -> Bool {
    tasks[task] == .done && undoSentTo[task] != nil && !downtimes.declined.contains(task)
  }

  /// The new members that a rollback of an unfinished run takes out again: those after its last final act.
  package var unprovenMembers: Set<NodeName> {
    guard !hasEndedWell else { return [] }
    let line = lastFinalAct?.id
    let joins = plan.steps.reversed().prefix { $0.id != line }.filter {
      $0.effect?.kind.addsAMember == true && $0.taskKeys.contains(where: mayBeUndone)
    }
    return Set(joins.compactMap(\.effect?.node))
  }

  /// The operator has undone the act by hand (`--settle STEP=undone`).
  mutating func settleUndo(_ task: TaskKey) throws(IllegalEvent) {
    try require(
      reopening != nil && phase == .forward && mayBeSettledAsUndone(task),
      "an operator cannot settle the undo of \(task) now")
    undos[task] = .undone
  }

  /// Whether the act was done and can still be undone by a rollback.
  package func mayBeSettledAsUndone(_ task: TaskKey) -> Bool {
    guard let step = step(task.step) else { return false }
    return step.role == .act && step.undo.acts && mayBeUndone(task) && isDoneOrFailed(task)
  }

  /// Whether a membership change stays, because it is irreversible or because its undo failed.
  var hasChangedMembersForGood: Bool {
    let stillToUndo = Set(stillToUndo.map(\.task.step))
    return plan.steps.contains { step in
      guard step.effect?.kind.changesMembers == true else { return false }
      guard case .none = step.undo else { return stillToUndo.contains(step.id) }
      return step.taskKeys.contains(where: isDoneOrFailed)
    }
  }

  private func isDoneOrFailed(_ task: TaskKey) -> Bool { tasks[task] == .done || failure(of: task) != nil }
}
