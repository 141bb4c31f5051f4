import Model
package import Planning

extension RunMachine {
  /// All actions that may be done now. An action stays in the list until its events have been applied.
  package var actions: [RunAction] {
    if takenOver != nil { return [] }
    // A paused run starts nothing new.
    return stopReason == nil ? dueActions : afterOpenTasks([.end(exit: ExitCode.interrupted.rawValue)])
  }

  /// The actions that are due if the run is not paused.
  var dueActions: [RunAction] { afterOpenTasks(phase == .forward ? forwardActions : rollbackActions) }

  /// Unknown outcomes are settled before anything else. Approval questions, the rollback, the comparison and the end also
  /// wait until no act, check or undo is running, because its outcome decides what follows.
  private func afterOpenTasks(_ next: @autoclosure () -> [RunAction]) -> [RunAction] {
    if hasEnded { return [] }
    let unknown = unknown
    if !unknown.isEmpty { return unknown.map { .settle($0) } }
    let isBusy = tasks.values.contains(.running) || undos.values.contains(.running)
    return isBusy ? next().filter { !$0.waitsForRunningTasks } : next()
  }

  private var forwardActions: [RunAction] {
    let retries = retryable.map(RunAction.retry)
    if let reason = interruption ?? firstFailure {
      if !retries.isEmpty { return retries }
      guard hasActed else { return [.end(exit: interruption == nil || reopening != nil ? 4 : 7)] }
      let kept = keptTurns.map(\.node.rawValue).joined(separator: ", ")
      return [.rollBack(reason: reason + (kept.isEmpty ? "" : "; what is finished stays: \(kept)"))]
    }
    // Computed once for all steps.
    let passed = Set(plan.steps.filter { isPassed($0) }.map(\.id))
    if plan.steps.allSatisfy({ passed.contains($0.id) }) {
      return [.end(exit: waiting.isEmpty ? 0 : ExitCode.interrupted.rawValue)]
    }
    let dueUndos = undos.sortedKeys { $0 == .pending }.map(RunAction.undo)
    let due = plan.steps.filter { !passed.contains($0.id) && $0.needs.allSatisfy(passed.contains) }
    // The steps after a repeated stop wait for it, even if they need only one that has passed since.
    let stops = due.filter { downtimes.escapes[$0.id] != nil }
    return holdingBackApprovals(retries + dueUndos + (stops.isEmpty ? due : stops).flatMap(actions))
  }

  private func actions(of step: PlannedStep) -> [RunAction] {
    if case .when = step.condition, decisions[step.id] == nil { return [.decide(step.id)] }
    if step.role == .approve { return [.ask(step.id)] }
    let open = step.taskKeys.filter { !isPassed($0) }
    let batch = open.map { step.tasks[$0.index].batch }.min()
    return open.filter { step.tasks[$0.index].batch == batch }
      .filter { tasks[$0] == .pending && !followsRetriedDeferredAct(step, $0) }.map { .start($0) }
  }

  /// Undoes one step at a time, because the guards must see the cluster as the previous undo left it. Batches of
  /// `serial:` are undone one after the other, the last one first.
  private var rollbackActions: [RunAction] {
    let open = undosOfCurrentStep
    if !open.isEmpty {
      let batch = open.map(batch).max()
      return open.filter { undos[$0] == .pending && self.batch(of: $0) == batch }.map { .undo($0) }
    }
    if rollingPause != nil { return [.end(exit: ExitCode.interrupted.rawValue)] }
    guard restoration != nil else { return [.compare] }
    return [.end(exit: hasUndoneAll && irreversible.isEmpty && possibleLoss == nil ? 5 : 6)]
  }

  /// Why data may be lost: a check with `finds_loss` has failed, or has not run since the act above it.
  var possibleLoss: String? {
    for (place, check) in plan.steps.enumerated()
    where check.findsLoss == true && decisions[check.id] != false && !check.taskKeys.allSatisfy(isDone) {
      if check.taskKeys.contains(where: { failure(of: $0) != nil }) { return "data may be lost" }
      let act = plan.steps[..<place].last { $0.role == .act && decisions[$0.id] != false }
      // A switchover that fails halfway has still demoted the leader.
      let hasRun = act?.taskKeys.contains {
        tasks[$0] == .done ? withoutWork[$0] == nil : failure(of: $0) != nil && hasNewTerm
      }
      if hasRun == true {
        return "the check \(check.id) has not run, so data may be lost"
      }
    }
    return nil
  }

  private var hasNewTerm: Bool {
    guard let before = plan.before?.membership, let now = lastMembership else { return false }
    return now.term != before.term || now.leader?.label != before.leader?.label
  }

  /// Whether all undos have succeeded, and the members are as before.
  var hasUndoneAll: Bool { restoration == .restored && stillToUndo.isEmpty && undecided.isEmpty }

  private var undosOfCurrentStep: [TaskKey] {
    if let next = downtimes.toRedo.first { return [next] }
    let open = undos.filter { $0.value == .pending || $0.value == .running }.keys
    let step = rollbackOrder(of: Set(open.map(\.step)), in: plan.steps.map(\.id)).first
    return open.filter { $0.step == step }.sorted()
  }

  /// Whether this undo may begin at this point of a journal. Earlier versions of belay undid all batches of a step at
  /// once, and their journals must stay readable.
  func mayHaveBegunUndo(_ task: TaskKey) -> Bool {
    if actions.contains(.undo(task)) { return true }
    guard case .rollingBack = phase, stopReason == nil, takenOver == nil else { return false }
    return undos[task] == .pending && undosOfCurrentStep.contains(task)
  }

  func batch(of task: TaskKey) -> Int { step(task.step)?.tasks[task.index].batch ?? 0 }

  private func isPassed(_ step: StepID) -> Bool { self.step(step).map { isPassed($0) } ?? false }

  package func isPassed(_ step: PlannedStep) -> Bool {
    // A skipped step counts as done, but only after the steps in its `needs`.
    if decisions[step.id] == false { return step.needs.allSatisfy(isPassed) }
    if case .when = step.condition, decisions[step.id] == nil { return false }
    // A loop over no nodes gives a step without tasks.
    return step.tasks.indices.allSatisfy { isPassed(TaskKey(step.id, $0)) }
  }

  /// Whether the task is done, or its step tolerates its failure and it was undone.
  func isPassed(_ task: TaskKey) -> Bool {
    switch tasks[task] {
    case .done, .unnecessary, .postponed: true
    case .failed(_, let mayHaveActed):
      isTolerated(task) && (!mayHaveActed || step(task.step)?.role != .act || undos[task] == .undone)
    default: false
    }
  }

  /// Whether the step tolerates this task's failure. It does not if the task's undo has failed.
  func isTolerated(_ task: TaskKey) -> Bool {
    guard let step = step(task.step), step.tolerates > 0 else { return false }
    if case .stillToUndo? = undos[task] { return false }
    return step.taskKeys.count { failure(of: $0) != nil } <= step.tolerates
  }

  func failure(of task: TaskKey) -> String? {
    if case .failed(let reason, _)? = tasks[task] { reason } else { nil }
  }

  /// Failures that their steps tolerated.
  package var tolerated: [(task: TaskKey, reason: String)] {
    plan.steps.filter { $0.tolerates > 0 }.flatMap(\.taskKeys).compactMap { key in
      failure(of: key).map { (key, $0) }
    }
  }

  /// Why the run has failed, or nil.
  package var firstFailure: String? {
    // A shortcut: belay computes this after every event, and usually nothing has failed.
    guard tasks.values.contains(where: \.isFailure) else { return nil }
    for step in plan.steps where decisions[step.id] != false {
      for key in step.taskKeys {
        switch tasks[key] {
        case .failed(let reason, _) where !isTolerated(key): return "\(step.id): \(reason)"
        case .undecidable(let reason): return "\(step.id): its outcome is unknown: \(reason)"
        default: continue
        }
      }
    }
    return nil
  }

  package var stillToUndo: [(task: TaskKey, reason: String)] {
    undos.compactMap { key, state in
      if case .stillToUndo(let reason) = state { (key, reason) } else { nil }
    }.sorted { $0.task < $1.task }
  }

  /// Confirmation phrases that the operator must still type before the run may go on.
  package var unconfirmed: [String] {
    phase == .forward ? plan.dangerPhrases.filter { !confirmed.contains($0) } : []
  }

  package var undone: [TaskKey] { undos.sortedKeys { $0 == .undone } }
  package var runningUndos: [TaskKey] { undos.sortedKeys { $0 == .running } }
  package var running: [TaskKey] { tasks.sortedKeys { $0 == .running } }
  package var undecided: [TaskKey] { tasks.sortedKeys { if case .undecidable = $0 { true } else { false } } }
  var unknown: [TaskKey] { tasks.sortedKeys { if case .unknown = $0 { true } else { false } } }
  var retryable: [TaskKey] { tasks.sortedKeys { if case .retryable = $0 { true } else { false } } }
}

extension Dictionary where Key == TaskKey {
  fileprivate func sortedKeys(where test: (Value) -> Bool) -> [Key] {
    filter { test($0.value) }.keys.sorted()
  }
}

extension RunAction {
  fileprivate var waitsForRunningTasks: Bool {
    switch self {
    case .ask, .rollBack, .compare, .end: true
    case .decide, .start, .settle, .retry, .undo: false
    }
  }
}

extension RunMachine.TaskState {
  fileprivate var isFailure: Bool {
    switch self {
    case .failed, .undecidable: true
    case .pending, .running, .done, .unnecessary, .postponed, .unknown, .retryable: false
    }
  }
}
