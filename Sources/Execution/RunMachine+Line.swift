package import Model
package import Planning

/// A run that has paused after a final act.
package struct LinePause: Hashable, Sendable {
  /// The half-finished steps. belay undoes them, and begins them again when the run is resumed.
  var again: Set<StepID>
  /// The node that each remaining step outside of a loop is about. The operator may leave out a node.
  var turns: [StepID: PlannedTurn]
  /// The node whose join is not finished.
  package var joining: NodeName?
}

/// Irreversible acts. An automatic rollback never crosses a final one: the run pauses instead.
extension RunMachine {
  private func mayHaveRun(_ step: PlannedStep) -> Bool { step.taskKeys.contains(where: mayBeUndone) }

  /// The first and the last final act that may have run.
  package var firstFinalAct: PlannedStep? { plan.steps.first { $0.isFinal == true && mayHaveRun($0) } }
  var lastFinalAct: PlannedStep? { plan.steps.last { $0.isFinal == true && mayHaveRun($0) } }

  /// The last final act that lies behind the run. It may be deferred or needless, if an earlier one may have run.
  private var lastLine: PlannedStep? {
    guard lastFinalAct != nil else { return nil }
    return plan.steps.last { $0.isFinal == true && (mayHaveRun($0) || isPassed($0)) }
  }

  /// The act across which `belay rollback` needs a phrase. A run that has replaced data has one even without a final act,
  /// once it has succeeded: clients have written since.
  var lineOfARollback: PlannedStep? {
    firstFinalAct ?? (hasEndedWell && plan.danger != nil ? plan.steps.last(where: isDoneAct) : nil)
  }

  /// A member that this run has removed for good, and that the cluster still counts as healthy, as during a drain.
  package func leavingMember(of now: Membership?) -> NodeName? {
    let removals = plan.steps.filter { $0.isFinal == true && $0.effect?.kind == .remove && isDoneAct($0) }
    return removals.compactMap(\.effect?.node).first { node in
      let member = now?.member(of: node)
      return member?.health == .healthy && member?.id == plan.before?.membership?.member(of: node)?.id
    }
  }

  /// The irreversible acts that may have run.
  package var irreversible: [(task: TaskKey, because: String)] {
    plan.irreversibleActs.compactMap { step, because in
      if let done = step.taskKeys.first(where: { tasks[$0] == .done }) { return (done, because) }
      return step.taskKeys.first(where: mayBeUndone).map {
        ($0, "it may have done a part of its work; \(because)")
      }
    }
  }

  /// Irreversible or final acts that failed, and may have changed something.
  var failedIrreversibly: [TaskKey] {
    plan.steps.filter { $0.isIrreversible || $0.isFinal == true }.flatMap(\.taskKeys)
      .filter { failure(of: $0) != nil && mayBeUndone($0) }
  }

  /// Whether a resume would repeat this act after a failure, although it can be neither undone nor repeated safely.
  /// So a timeout is not a failure of it: the act may have done its work.
  func mustKnowOutcome(of step: PlannedStep) -> Bool {
    step.isIrreversible && !step.isIdempotent && lastFinalAct != nil && reopening == nil
  }

  /// The steps that a failure undoes now, besides the failed one; nil if the run has not crossed a line.
  package var halfFinished: Set<StepID>? {
    guard reopening == nil, let line = lastLine else { return nil }
    return plan.halfFinished(after: line, openTurns: Set(unfinishedTurns), on: lastMembership)
  }

  /// Begins to undo the half-finished work. False if the run has not crossed a line.
  mutating func pauseAtTheLine() -> Bool {
    guard let again = halfFinished, let line = lastLine else { return false }
    let join = plan.join(after: line.id).flatMap { $0.steps.isSubset(of: again) ? $0 : nil }
    let needingTheJoin = join.map { plan.steps(needing: $0) } ?? []
    var turns: [StepID: PlannedTurn] = [:]
    for step in plan.steps where step.turn == nil && decisions[step.id] != false {
      let places = Set(step.tasks.map(\.place.name))
      let own = step.effect?.node ?? (places.count == 1 ? places.first ?? nil : nil)
      let isOpen = step.role == .act && !step.taskKeys.allSatisfy(isDone)
      let node = needingTheJoin.contains(step.id) ? join?.node : isOpen ? own : nil
      turns[step.id] = node.map { PlannedTurn(id: StepID($0.rawValue), node: $0) }
    }
    for step in plan.steps where step.role == .act && step.undo.acts {
      for key in step.taskKeys where mayBeUndone(key) {
        let hasFailed = !isPassed(key) && plan.undoesFailure(of: step, after: line.id)
        if again.contains(step.id) || hasFailed { undos[key] = .pending }
      }
    }
    linePause = LinePause(again: again, turns: turns, joining: join?.node)
    rollingPause = .stopping
    return true
  }

  /// The acts that a run which has paused after a final act has still to do.
  var actsAfterTheLine: [PendingWork] {
    guard let pause = linePause else { return [] }
    return plan.steps.filter { $0.role == .act && decisions[$0.id] != false }.flatMap { step in
      step.taskKeys.filter { pause.again.contains(step.id) || !isDone($0) }.map {
        PendingWork(kind: .later, task: $0, node: step.tasks[$0.index].place.name, why: step.title)
      }
    }
  }

  /// A node that the run has removed, and on which the clean-up has failed. It must not hold up its replacement.
  private var brokenFormerMember: NodeName? {
    let removed = plan.steps.filter { $0.effect?.kind == .remove && isDoneAct($0) }.compactMap(\.effect?.node)
    return plan.steps.filter { $0.taskKeys.contains { failure(of: $0) != nil || undecided.contains($0) } }
      .compactMap { linePause?.turns[$0.id]?.node }.first(where: removed.contains)
  }

  func summaryAtTheLine(_ reason: String, undone: [String], run: RunID) -> RunSummary {
    let resume = "belay resume \(run)"
    let without =
      brokenFormerMember.map {
        ". Or make sure that \($0) cannot join again, and leave it as it is: "
          + "\(resume) --skip \($0) --because \"…\""
      }
      ?? linePause?.joining.map {
        ". For another spare: \(resume) --skip \($0) --because \"…\", then belay add-node SPARE"
      }
    let left = actsAfterTheLine.compactMap(\.task?.step.rawValue).withoutRepetitions.joined(separator: ", ")
    let rulings = undecided.map {
      "find out how \(plan.name(of: $0)) ended. Then add \(plan.settling([$0], as: .done)) (or failed, or never) --because \"…\""
    }
    return RunSummary(
      happened:
        "paused: \(reason); belay does not roll back across \(firstFinalAct?.id.rawValue ?? "a final act")",
      undone: undone, stillToUndo: pendingWork.filter { $0.kind != .later }.map(\.text),
      todo: rulings + (left.isEmpty ? [] : ["the run has still to do: \(left)"]),
      next: resume + (without ?? ""))
  }
}
