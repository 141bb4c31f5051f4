package import Model
package import Planning

/// The state of a run, computed from its events. Pure logic: no I/O, no clock.
package struct RunMachine: Sendable {
  package enum Phase: Hashable, Sendable {
    case forward
    case rollingBack(reason: String)
    case ended(exit: Int)
  }

  package enum TaskState: Hashable, Sendable {
    case pending, running, done
    /// Its effect was already in place before it ran.
    case unnecessary(reason: String)
    /// A deferred act: its node is unreachable, and the run goes on without it.
    case postponed(reason: String)
    case failed(reason: String, mayHaveActed: Bool)
    case unknown(reason: String)
    /// It failed and has retries left. The runner decides whether a retry is safe.
    case retryable(reason: String)
    /// belay checked an unknown outcome and still cannot tell. An operator must decide.
    case undecidable(reason: String)
  }

  package enum UndoState: Hashable, Sendable {
    case pending, running, undone
    case stillToUndo(reason: String)
  }

  package let plan: Plan
  package internal(set) var phase = Phase.forward
  package internal(set) var tasks: [TaskKey: TaskState] = [:]
  package internal(set) var undos: [TaskKey: UndoState] = [:]
  /// Undos that belay refused and did not send. They are due again after another undo has changed the membership.
  var refusedUndos: Set<TaskKey> = []
  /// Whether each conditional step runs. False: it is skipped.
  package internal(set) var decisions: [StepID: Bool] = [:]
  /// Why the run must roll back: Ctrl-C, a signal, a rehearsed failure or `belay rollback`.
  package private(set) var interruption: String?
  package private(set) var restoration: Restoration?
  /// The node that ran each task's last attempt. The receipt is there, even if the leader has changed since.
  package private(set) var sentTo: [TaskKey: NodeName] = [:]
  package private(set) var attempts: [TaskKey: Int] = [:]
  package internal(set) var retries: [TaskKey: Int] = [:]
  package private(set) var undoAttempts: [TaskKey: Int] = [:]
  /// The node of each undo's last attempt.
  package private(set) var undoSentTo: [TaskKey: NodeName] = [:]
  /// The command of each undo's last attempt.
  package private(set) var undoCommands: [TaskKey: String] = [:]
  /// The approval step that the run has stopped for.
  package private(set) var waitingFor: StepID?
  /// The fencing tokens of the run's locks. The acts carry the one of `plan.cluster`.
  package private(set) var fences: [ClusterName: Fence] = [:]
  /// Why the run lost its lock, if it did. Acts in flight may end, but the run starts nothing new.
  package private(set) var takenOver: String?
  /// The confirmation phrases that the operator has typed.
  package private(set) var confirmed: Set<String> = []
  /// The signatures of the plan's author and approvers.
  package private(set) var signatures: [PlanSignature] = []
  /// Whether any act was started. If not, the run has changed nothing.
  package private(set) var hasActed = false
  /// The machine that took the run over; nil while the run is on its first machine.
  package private(set) var host: String?
  /// Acts that ran `at: controller` on another machine, with that machine's name. Only that machine has their
  /// receipts and files.
  package private(set) var elsewhere: [TaskKey: String] = [:]
  /// Why the run stops without a rollback: the operator keeps the finished acts, or no node is reachable.
  package private(set) var stopReason: String?
  /// The operator's reason for `belay rollback`. After that, the run can only roll back, even when it is resumed.
  package private(set) var reopening: String?
  /// How often each task started again with a new receipt, not counting retries: after `--settle STEP=never`, in a
  /// resumed turn, or as a deferred act that had failed.
  package internal(set) var restarts: [TaskKey: Int] = [:]
  package internal(set) var deferred = DeferredActs()
  /// Set while a rolling change undoes its unfinished turns, or is paused. A turn is all steps for one node.
  package internal(set) var rollingPause: RollingPause?
  /// Set together with `rollingPause` if the run has crossed a line.
  package internal(set) var linePause: LinePause?
  /// Irreversible acts that failed, and whose effect the cluster does not show.
  var ineffective: Set<TaskKey> = []
  /// The reason of each act that has said `not needed`.
  var withoutWork: [TaskKey: String] = [:]
  /// The acts that count as done only because an operator says so.
  var vouchedFor: Set<TaskKey> = []
  var seen = Sightings()
  var downtimes = DowntimeState()
  /// The turns that an operator left out, and why.
  package internal(set) var skippedTurns: [StepID: String] = [:]
  /// The number of undo attempts from before the task's turn began again.
  var earlierUndos: [TaskKey: Int] = [:]
  /// Whether the run has succeeded. belay then deleted the backups on its nodes.
  package private(set) var hasEndedWell = false
  package var lastMembership: Membership? { seen.lastMembership }
  /// The membership when the run ended or paused. A later undo uses it to detect replaced members.
  package internal(set) var membershipAtStop: Membership?
  package internal(set) var outputs = StepOutputs()
  /// The beginning of each finished step's last output, for approval questions.
  private(set) var printed: [StepID: String] = [:]

  /// The index of each step in the plan. It is cached because every event needs it.
  let places: [StepID: Int]

  package init(plan: Plan) {
    self.plan = plan
    places = Dictionary(plan.steps.enumerated().map { ($1.id, $0) }) { first, _ in first }
    for step in plan.steps {
      for task in step.taskKeys { tasks[task] = .pending }
      if step.isSkipped { decisions[step.id] = false }
    }
  }

  func step(_ id: StepID) -> PlannedStep? { places[id].map { plan.steps[$0] } }

  func scope(of run: RunID, nodes: [NodeName: Value.Object], now: Observation?) -> Scope {
    var scope = Scope(nodes: nodes, inputs: plan.inputs, before: seen.newStart ?? plan.before, now: now)
    scope.steps = outputs.ofSteps
    scope.run = run
    return scope
  }

  var hasEnded: Bool { if case .ended = phase { true } else { false } }

  package mutating func apply(_ event: RunEvent) throws(IllegalEvent) {
    try require(!hasEnded || event.isReopening, "the event \(event.kind) comes after the end of the run")
    switch event {
    case .guarded, .judged: break
    case .restarting(let task, let life): downtimes.lives[task] = life
    case .observed(_, let observation): seen.note(observation)
    case .strayed(let node): seen.strays.insert(node)
    case .escaped(let stop): try noteEscape(from: stop)
    case .keeping(let stop, let reason): try keepActs(after: stop, reason)
    case .reopened(_, let why): try reopen(why)
    case .paused(let reason): stopReason = stopReason ?? reason
    case .ruled(let task, .undone, _, _): try settleUndo(task)
    case .ruled(let task, let ruling, let operatorName, let because):
      try settle(task, ruling, "\(operatorName) says so: \(because)")
      if deferred.isCatchingUp, ruling == .never { deferred.wanted.insert(task) }
      if deferred.isCatchingUp || phase == .forward { undoToleratedFailure(task) }
      beginTurnsAgain()
    // An undo that was running is due again. The runner reads its receipt first, so it does not run twice.
    case .resumed:
      retryDeferredActs()
      interruption = reopening
      stopReason = nil
      waitingFor = nil
      takenOver = nil
      for task in runningUndos { undos[task] = .pending }
      resumeRollingChange()
    case .outdated(let steps): try repeatChecks(steps)
    case .moved(let old, let new):
      for (task, node) in sentTo where node == .controller && elsewhere[task] == nil { elsewhere[task] = old }
      elsewhere = elsewhere.filter { $0.value != new }
      host = new
    case .skipped(let turn, let operatorName, let because):
      try skip(turn, "\(operatorName) left it out: \(because)")
    case .locked(let fence, _):
      let known = fences[fence.cluster]?.token ?? 0
      try require(
        plan.lockedClusters.contains(fence.cluster) && fence.token > known,
        "this run cannot have token \(fence.token) of \(fence.cluster) now")
      // The token rises by one each time the lock is taken. A larger gap means that another run had the lock.
      if fence.cluster == plan.cluster, known > 0, fence.token > known + 1 { deferred.hadOtherRuns = true }
      fences[fence.cluster] = fence
    case .takenOver(let reason):
      takenOver = takenOver ?? reason
    case .decided(let step, let runs):
      try require(
        decisions[step] == nil && self.step(step) != nil,
        "step \(step) was decided already, or is not in the plan")
      decisions[step] = runs
    case .awaiting(let step):
      try require(actions.contains(.ask(step)), "\(step) needs no approval now")
      waitingFor = step
    case .answered(let step, let approved, let operatorName, let why):
      try require(actions.contains(.ask(step)), "\(step) needs no approval now")
      let denial = "\(operatorName) did not approve" + (why.isEmpty ? "" : ": \(why)")
      tasks[TaskKey(step, 0)] = approved ? .done : .failed(reason: denial, mayHaveActed: false)
    case .signed(let signature):
      try require(plan.approval != nil && !hasActed, "the plan needs no signature now")
      signatures.append(signature)
    case .confirmed(let phrase, _):
      try require(
        plan.dangerPhrases.contains(phrase) || phrase == lineOfARollback?.phraseToCross,
        "the plan does not ask for this confirmation phrase: \(phrase)")
      confirmed.insert(phrase)
    case .intended(let task, let node, _, _):
      try require(actions.contains(.start(task)), "\(task) cannot start now")
      let isAct = step(task.step)?.role == .act
      if isAct { try requireConsent(to: task.step) }
      try move(task, from: .pending, to: .running)
      sentTo[task] = node
      elsewhere[task] = nil
      vouchedFor.remove(task)
      attempts[task, default: 0] += 1
      if isAct { hasActed = true }
    case .finished(let task, let outcome, let output):
      try finish(task, outcome)
      withoutWork[task] = output.reasonForNoWork
      if outcome == .done { outputs.add(output.out, of: task, on: sentTo[task]) }
      if outcome == .done, !output.stdout.isEmpty { printed[task.step] = String(output.stdout.prefix(2000)) }
      undoToleratedFailure(task)
    case .settled(let task, let settlement, let output):
      try settle(task, settlement)
      withoutWork[task] = output?.reasonForNoWork
      if case .done = settlement, let output { outputs.add(output.out, of: task, on: sentTo[task]) }
      undoToleratedFailure(task)
      beginTurnsAgain()
    case .retried(let task, let again, let why):
      guard dueActions.contains(.retry(task)), case .retryable? = tasks[task] else {
        throw IllegalEvent(reason: "\(task) cannot be retried now")
      }
      retries[task, default: 0] += again ? 1 : 0
      tasks[task] = again ? .pending : .failed(reason: why, mayHaveActed: true)
      undoToleratedFailure(task)
    case .interrupted(let reason) where deferred.isCatchingUp: stopReason = stopReason ?? reason
    case .interrupted(let reason): interruption = interruption ?? reason
    case .postponed(let task, _, let why): try postpone(task, why)
    case .rollingBack(let reason): try startRollback(reason)
    case .undoIntended(let task, let node, let command, _):
      try require(mayHaveBegunUndo(task), "the undo of \(task) is not due")
      undos[task] = .running
      undoAttempts[task, default: 0] += 1
      noteBeginOfUndo(task)
      undoSentTo[task] = node
      undoCommands[task] = command
    case .undoFinished(let task, let outcome, let output):
      try finishUndo(task, outcome)
      downtimes.finishUndo(of: task, outcome, output)
      beginTurnsAgain()
    case .compared(let restoration):
      try require(dueActions.contains(.compare), "there is nothing to compare yet")
      self.restoration = restoration
    case .ended(let exit, _):
      // Earlier versions of belay ended with 5 after an irreversible act too, and their journals must stay readable.
      let isOld = exit == 5 && hasUndoneAll && actions.contains(.end(exit: 6))
      try require(isOld || actions.contains(.end(exit: exit)), "the run cannot end with \(exit) here")
      phase = .ended(exit: exit)
      if exit == 0 { hasEndedWell = true }
    }
  }

  /// Whether the run has acted and not ended, so that the cluster may be half changed.
  package var mayBeHalfDone: Bool {
    !hasEnded && hasActed && !isOnlyWaiting && !isBetweenTurns && !isOnlyUnconfirmed
  }

  /// Makes the run look like an interrupted one. belay checks unknown outcomes again, and then undoes all remaining
  /// acts.
  private mutating func reopen(_ why: String) throws(IllegalEvent) {
    if case .ended(let exit) = phase {
      try require([0, 6].contains(exit), "the run ended with exit code \(exit) and left nothing to undo")
    }
    try require(hasActed || !hasEnded, "the run changed nothing, so there is nothing to undo")
    if hasEnded {
      membershipAtStop = lastMembership
    } else if !mayBeHalfDone {
      membershipAtStop = membershipAtStop ?? lastMembership
    }
    (rollingPause, linePause) = (nil, nil)
    (downtimes.toRedo, downtimes.kept) = ([], [])
    deferred.isCatchingUp = false
    reopening = why
    phase = .forward
    interruption = why
    stopReason = nil
    takenOver = nil
    waitingFor = nil
    restoration = nil
    undos = undos.filter { $0.value == .undone }
    checkOutcomesAgain()
  }

  private mutating func move(_ task: TaskKey, from old: TaskState, to new: TaskState) throws(IllegalEvent) {
    try require(tasks[task] == old, "\(task) is \(tasks[task].map { "\($0)" } ?? "not in the plan")")
    tasks[task] = new
  }

  private mutating func finish(_ task: TaskKey, _ outcome: TaskOutcome) throws(IllegalEvent) {
    switch outcome {
    case .refused(let reason):
      try move(task, from: .pending, to: .failed(reason: reason, mayHaveActed: actedBefore(task)))
    case .done: try move(task, from: .running, to: .done)
    case .unnecessary(let why): try move(task, from: .pending, to: .unnecessary(reason: why))
    case .failed(let reason): try move(task, from: .running, to: stateAfterFailure(of: task, reason))
    case .unknown(let reason): try move(task, from: .running, to: .unknown(reason: reason))
    }
  }

  /// If a step tolerates the failure of an act, belay undoes this act at once.
  private mutating func undoToleratedFailure(_ task: TaskKey) {
    if deferred.isCatchingUp { return deferAgain(task) }
    guard case .failed(_, mayHaveActed: true)? = tasks[task], step(task.step)?.role == .act,
      isTolerated(task), undos[task] == nil
    else { return }
    undos[task] = .pending
  }
}
