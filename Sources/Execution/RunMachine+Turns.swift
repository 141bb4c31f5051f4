package import Model
package import Planning

/// Loops with `on_failure: pause`. The steps for one node are a turn. If a step fails, or at Ctrl-C, the run undoes
/// only the turns that are not finished, and pauses. `belay resume` begins these turns again.
extension RunMachine {
  package enum RollingPause: Hashable, Sendable {
    /// The run undoes the unfinished turns, and then stops.
    case stopping
    /// An operator has resumed the run. When everything is undone, the unfinished turns begin again.
    case goingOn
  }

  /// The turns that have such a step, in the order of the plan.
  private func turns(withStep matches: (PlannedStep) -> Bool) -> [PlannedTurn] {
    let found = Set(plan.steps.filter { $0.turn != nil && matches($0) }.map(\.turn))
    return plan.steps.compactMap(\.turn).withoutRepetitions.filter(found.contains)
  }

  /// If an act was undone, its turn is not finished, even if all its checks have passed.
  var unfinishedTurns: [PlannedTurn] {
    turns { step in !isPassed(step) || step.taskKeys.contains { tasks[$0] == .done && undos[$0] != nil } }
  }

  /// The nodes that a paused run has still to work on. The operator may leave out each of them.
  package var openTurns: [PlannedTurn] {
    plan.steps.compactMap { linePause?.turns[$0.id] }.withoutRepetitions + unfinishedTurns
  }

  private func turn(of step: PlannedStep) -> PlannedTurn? { step.turn ?? linePause?.turns[step.id] }

  /// The finished turns. They stay done after a failure or Ctrl-C. Only `belay rollback` undoes them.
  package var keptTurns: [PlannedTurn] {
    guard reopening == nil else { return [] }
    let open = Set(unfinishedTurns)
    return turns(withStep: isDoneAct).filter { !open.contains($0) }
  }

  /// Whether the step is an act that was done on at least one node. False if the operator left out its turn.
  func isDoneAct(_ step: PlannedStep) -> Bool {
    step.role == .act && decisions[step.id] != false && step.taskKeys.contains { tasks[$0] == .done }
  }

  /// Whether a failure now undoes the step's acts. `finished`: the turns that are kept.
  package func wouldUndo(_ step: PlannedStep, keeping finished: [PlannedTurn]) -> Bool {
    let isLeftOut = reopening == nil && step.turn.map { skippedTurns[$0.id] != nil } == true
    return !isLeftOut && !step.isKept(after: finished)
  }

  /// Whether the run is paused and no turn is half done. Other runs may then lock the cluster.
  package var isBetweenTurns: Bool {
    rollingPause == .stopping && running.isEmpty && undecided.isEmpty
      && undos.values.allSatisfy { $0 == .undone }
  }

  /// Nodes whose turn is still to come, but that were replaced or removed while the run was paused.
  package func replacedNodes(in now: Membership) -> [NodeName] {
    let turns = unfinishedTurns.filter { skippedTurns[$0.id] == nil }.map(\.node).filter { node in
      guard let then = lastMembership?.member(of: node) else { return false }
      return now.member(of: node).map { $0.id != then.id } ?? (now.listsDead == true)
    }
    // After a line, the remaining acts are for nodes that have left or are still to join. A list without dead members
    // may also show one that has come back by itself.
    guard let then = lastMembership, now.listsDead == true else { return turns }
    return turns
      + actsAfterTheLine.compactMap(\.node).filter { node in
        now.member(of: node).map { $0.id != then.member(of: node)?.id } ?? false
      }
  }

  /// Whether the operator has left out a node that is no longer a member. The other turns may have tasks on it too.
  func wasReplaced(_ node: NodeName) -> Bool {
    guard let now = seen.newStart?.membership, now.member(of: node) == nil else { return false }
    return plan.steps.contains { $0.turn.map { $0.node == node && skippedTurns[$0.id] != nil } == true }
  }

  /// The operator has resumed a paused run, so belay retries failed undos and checks unknown outcomes again.
  mutating func resumeRollingChange() {
    guard rollingPause != nil else { return }
    rollingPause = .goingOn
    (downtimes.toRedo, downtimes.kept) = ([], [])
    for (task, state) in undos { if case .stillToUndo = state { undos[task] = .pending } }
    checkOutcomesAgain()
    beginTurnsAgain()
  }

  /// Leaves out a turn. Its node stays as it is, even if an undo has failed there.
  mutating func skip(_ turn: StepID, _ why: String) throws(IllegalEvent) {
    try require(
      rollingPause != nil && openTurns.contains(where: { $0.id == turn }), "\(turn) cannot be left out now")
    skippedTurns[turn] = why
    for step in plan.steps where self.turn(of: step)?.id == turn {
      for task in step.taskKeys {
        if undos[task] != .undone { undos[task] = nil }
        deferred.tasks.remove(task)
        if case .undecidable? = tasks[task] { tasks[task] = .failed(reason: why, mayHaveActed: true) }
      }
    }
  }

  /// Goes forward again once nothing is left to undo.
  mutating func beginTurnsAgain() {
    guard rollingPause == .goingOn else { return }
    for (task, state) in undos where state == .pending && !mayBeUndone(task) { undos[task] = nil }
    guard unknown.isEmpty, undecided.isEmpty, undos.values.allSatisfy({ $0 == .undone }) else { return }
    let open = Set(openTurns)
    for step in plan.steps where !step.isSkipped {
      let turn = turn(of: step).flatMap { open.contains($0) ? $0 : nil }
      if let turn, skippedTurns[turn.id] != nil {
        decisions[step.id] = false
      } else if linePause?.again.contains(step.id) ?? (turn != nil) {
        decisions[step.id] = nil
        for task in step.taskKeys { startOver(task) }
      } else if linePause != nil, decisions[step.id] != false {
        let failed = step.taskKeys.filter { failure(of: $0) != nil && !isPassed($0) }
        if failed.count == step.tasks.count { decisions[step.id] = nil }
        for task in failed { startOver(task) }
      }
    }
    seen.needsANewStart = linePause == nil && plan.changes.added.isEmpty && plan.changes.removed.isEmpty
    (rollingPause, linePause) = (nil, nil)
    phase = .forward
  }

  /// The task gets new receipts. belay must not confuse its next undo with the earlier one.
  private mutating func startOver(_ task: TaskKey) {
    // A failed irreversible act may have done a part of its work. This part stays done.
    if failedIrreversibly.contains(task) { deferred.doubtful.insert(task) }
    ineffective.remove(task)
    downtimes.escapes[task.step] = nil
    downtimes.served.remove(task.step)
    tasks[task] = .pending
    undos[task] = nil
    if attempts[task] != nil { restarts[task, default: 0] += 1 + (retries[task] ?? 0) }
    retries[task] = nil
    earlierUndos[task] = undoAttempts[task]
  }

  /// The number of the last undo since the task last began; nil if there was none.
  package func undoAttempt(of task: TaskKey) -> Int? {
    undoAttempts[task].flatMap { $0 > earlierUndos[task, default: 0] ? $0 : nil }
  }
}
