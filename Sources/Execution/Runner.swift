package import Journal
package import Model
package import Planning
package import Transport

/// Performs the actions that `RunMachine` lists, and journals each event. An act's intent is on disk before its node
/// gets the command.
package actor Runner {
  package struct World: Sendable {
    package var run: RunID
    package var transport: any CommandTransport
    /// Nil for a run that touches no cluster.
    package var observer: Observer?
    package var nodes: [NodeName: Value.Object]
    package var rehearsal: Rehearsal?
    package var progress: @Sendable (RunEvent) -> Void
    /// Called after each attempt of a check: why it has not passed yet, and how much work is left.
    package var measured: @Sendable (TaskKey, String, Double?) -> Void = { _, _, _ in }
    /// The values of secrets. belay inserts them only when it sends a file or standard input to a node.
    package var secrets: [String: Secret] = [:]
    package var clock: any RunClock = SystemClock()
    /// Asks the operator to approve a step. By default, there is no operator to ask.
    package var approve: ApprovalDesk = { _, _ in .unanswered }
    /// How long belay waits after a rollback until the cluster is as it was before the run.
    package var comparing = Duration.seconds(30)
    /// How long the run waits while all nodes are unreachable.
    package var offline = Duration.seconds(300)
    /// How many acts and checks may run at the same time.
    package var atOnce = Int.max
    /// The operator's `--settle` answers for unknown outcomes.
    package var rulings: [TaskKey: OperatorRuling] = [:]
    /// The lock whose fencing token the acts carry; nil for a run that locks no cluster.
    package var lock: (any RunLock)?
    /// If the cluster was unlocked before this run: the operator and the reason. Journaled with the fencing token.
    package var lockedAfter: String?
    /// Takes the journal's records for other machines; nil if no store is set.
    package var store: (any SharedJournal)?
    /// The nodes that a recovery gives up.
    package var lost: Set<NodeName> = []
    /// How long an act waits for a store that fails.
    package var delivering = Duration.seconds(60)

    package init(
      run: RunID, transport: any CommandTransport, observer: Observer?, nodes: [NodeName: Value.Object],
      rehearsal: Rehearsal? = nil, progress: @escaping @Sendable (RunEvent) -> Void
    ) {
      self.run = run
      self.transport = transport
      self.observer = observer
      self.nodes = nodes
      self.rehearsal = rehearsal
      self.progress = progress
    }
  }

  private(set) var world: World
  let journal: JournalWriter
  let endReserve: Int
  private(set) var machine: RunMachine
  private(set) var scope: Scope
  var journalFailure: (any Error)?
  /// Whether a sync is about to start. All in `waitingForSync` share it.
  var isSyncDue = false
  var waitingForSync: [CheckedContinuation<Void, Never>] = []
  /// Whether the store did not answer when the last undo began.
  var isStoreLate = false
  /// When the observation in `scope.now` began.
  private var observedAt: ContinuousClock.Instant?
  private(set) var eventCount = 0
  /// The observation of a check that ran alone and has just ended; nil after any further event.
  var freshObservation: Observation?
  /// Whether the journal already says that no node can be reached.
  var isOffline = false
  /// All nodes were unreachable for too long. The run does and records nothing more, as if belay had died.
  private(set) var isCutOff = false
  /// How many actions have a task but have not started yet.
  private(set) var unstartedActions = 0
  private(set) var evidenceAge = EvidenceAge()
  /// The first act may start on many nodes at once. All of them wait for this one answer.
  let planReview = SharedAnswer<String?>()
  var approvalReviews: [StepID: SharedAnswer<String?>] = [:]
  var sharedObservations: [StepID: StepChecker.SharedObservations] = [:]
  /// As `resume` or `rollback` has found them, before its own acts and undos change what they answer.
  private(set) var foreignNodes: [NodeName: String] = [:]
  /// The nodes on which the guards have allowed an effect since this process began.
  var clearedNodes: Set<NodeName> = []

  package init(world: World, machine: RunMachine, journal: JournalWriter) {
    self.world = world
    self.machine = machine
    self.journal = journal
    endReserve = Self.endReserve(of: machine.plan)
    scope = machine.scope(of: world.run, nodes: world.nodes, now: machine.plan.before)
  }

  var plan: Plan { machine.plan }

  /// Its list of expected members includes the changes of this run.
  var observer: Observer? {
    world.observer?.expecting(machine.changes).doubting(
      machine.phase == .forward ? [] : machine.unprovenMembers)
  }

  /// Returns the exit code. Throws if the journal could not be written.
  package func run() async throws -> ExitCode {
    for fence in world.lock?.others ?? [] { record(.locked(fence: fence, after: nil)) }
    if let fence = world.lock?.fence { record(.locked(fence: fence, after: world.lockedAfter)) }
    // These tasks were running when an earlier belay ended. Their receipts will tell the outcome.
    for key in machine.running { finish(key, .unknown(reason: "belay stopped while this step was running")) }
    if let journalFailure { throw journalFailure }
    for key in machine.undecided + machine.waiting { applyRuling(on: key) }
    for (key, settled) in world.rulings.sorted(by: { $0.key < $1.key })
    where settled.ruling == .undone && machine.reopening != nil {
      record(.ruled(task: key, as: .undone, by: settled.by, because: settled.because))
    }
    if machine.reopening != nil || evidenceAge.hasWaited && !machine.deferred.isCatchingUp {
      foreignNodes = await formerMembers?.foreignNodes() ?? [:]
    }
    let exit = await withTaskGroup(of: RunAction.self, returning: ExitCode?.self) { group in
      var inFlight: Set<RunAction> = []
      var running = 0
      rounds: while canAct {
        let resumption = evidenceAge.needsReview ? Resumption(machine: machine, lost: world.lost) : nil
        if let resumption, resumption.isDue, inFlight.isEmpty {
          evidenceAge.needsReview = false
          await review(resumption)
          continue
        }
        for action in machine.actions where resumption?.isDue != true && !inFlight.contains(action) {
          // Only one membership change at a time: two changes may together cost the quorum, even if each alone is safe.
          if isGuarded(action), inFlight.contains(where: isGuarded) { continue }
          // Its reason changes if the operator interrupts the run meanwhile, and it must not begin twice.
          if action.isRollback, inFlight.contains(where: \.isRollback) { continue }
          if action.isStart, running >= max(1, world.atOnce) { continue }
          if case .end(let exit) = action {
            guard inFlight.isEmpty else { continue }
            await observeAtTheEnd(exit)
            // The operator may have stopped the run during that observation.
            guard machine.actions.contains(action) else { continue rounds }
            return end(with: exit)
          }
          inFlight.insert(action)
          if action.isStart { running += 1 }
          unstartedActions += 1
          group.addTask {
            await self.perform(action)
            return action
          }
        }
        guard let finished = await group.next() else {
          return machine.takenOver == nil ? .internalError : .busy
        }
        inFlight.remove(finished)
        if finished.isStart { running -= 1 }
      }
      // Running acts continue on their nodes, and their receipts keep the outcome. So do not wait for an answer.
      if isCutOff { group.cancelAll() }
      return nil
    }
    if let journalFailure { throw journalFailure }
    if exit == .done || exit == .rolledBack { await cleanUpNodes() }
    return exit ?? .interrupted
  }

  /// The first Ctrl-C. The run waits for the running steps, and then rolls back.
  package func interrupt(_ reason: String) {
    if !machine.hasEnded { record(.interrupted(reason: reason)) }
  }

  package func use(_ store: (any SharedJournal)?) { world.store = store }

  package func sign(_ signatures: [PlanSignature]) {
    for signature in signatures { record(.signed(signature: signature)) }
  }

  package func confirm(_ phrases: [String], by operatorName: String) {
    for phrase in phrases { record(.confirmed(phrase: phrase, by: operatorName)) }
  }

  package func resumed(by operatorName: String) {
    record(.resumed(by: operatorName))
  }

  /// Call this after `resumed` or `reopen`, if belay ran on another machine before.
  package func moved(from old: String, to new: String) { record(.moved(from: old, to: new)) }

  /// Leaves out one node of a paused loop. Call it before `resumed`.
  package func skip(_ turn: StepID, by operatorName: String, because: String) {
    record(.skipped(turn: turn, by: operatorName, because: because))
  }

  /// A Ctrl-C that undoes nothing. The run waits for the running steps, then stops, and can be resumed.
  package func pause(_ reason: String) {
    if !machine.hasEnded { record(.paused(reason: reason)) }
  }

  /// From here on the run can only roll back.
  package func reopen(by operatorName: String, why: String) {
    record(.reopened(by: operatorName, why: why))
  }

  /// Stops the run because it lost the lock. It waits for the running steps, starts nothing new and undoes nothing.
  package func takenOver(by reason: String) {
    // A run that has ended cannot lose its lock any more.
    if !machine.hasEnded, machine.takenOver == nil { record(.takenOver(by: reason)) }
  }

  /// Stops the run at once. It can be resumed.
  func cutOff(_ reason: String) {
    pause(reason)
    isCutOff = true
  }

  /// Whether the cluster may be half changed. Then the run keeps the lock until it is resumed.
  package var mustKeepTheLock: Bool { machine.mayBeHalfDone }

  /// The nodes that the run has acted on. They know its fencing token.
  package var touchedNodes: Set<NodeName> {
    Set(machine.sentTo.values).union(machine.undoSentTo.values).subtracting([.controller])
  }

  /// Journals an event and applies it. An intent also needs `syncJournal()` before its command is sent. After a failed
  /// write, the run records and starts nothing more.
  func record(_ event: RunEvent) {
    guard journalFailure == nil, !isCutOff else { return }
    do {
      // Check the event before it is written: a journal that contradicts itself could not be replayed.
      var next = machine
      try next.apply(event)
      let entry = try RunLog.entry(event)
      // Each record is synced at once. Only intents of steps that start together share one sync, and nothing is sent
      // before it.
      try journal.append(entry, durable: !JournalFormat.mayShareSync(entry.kind))
      machine = next
      evidenceAge.note(event, in: machine)
      scope.hasWaited = evidenceAge.hasWaited
      eventCount += 1
      freshObservation = nil
      switch event {
      case .finished(let task, .done, _), .settled(let task, .done, _):
        scope.steps[task.step] = machine.outputs[task.step]
      case .outdated: scope.steps = machine.outputs.ofSteps
      case .observed: scope.before = machine.seen.newStart ?? scope.before
      default: break
      }
      world.progress(event)
    } catch {
      journalFailure = error
    }
  }

  var canAct: Bool { journalFailure == nil && !isCutOff && !Task.isCancelled }

  /// Whether the task may still start. Another task may have failed, or the operator may have interrupted the run.
  func isStillToStart(_ key: TaskKey) -> Bool { canAct && machine.actions.contains(.start(key)) }

  private func isGuarded(_ action: RunAction) -> Bool {
    guard case .start(let key) = action else { return false }
    return machine.step(key.step)?.effect != nil
  }

  /// Keeps the observation that began last. Steps run in parallel, so a slow observation may end after a newer one.
  func remember(_ observation: Observation, from start: ContinuousClock.Instant) {
    guard observedAt.map({ $0 <= start }) ?? true else { return }
    (scope.now, observedAt) = (observation, start)
  }

  func remember(_ attempt: StepChecker.Attempt) {
    if let observation = attempt.observation, let start = attempt.observedAt {
      remember(observation, from: start)
    }
  }

  private func perform(_ action: RunAction) async {
    unstartedActions -= 1
    switch action {
    case .decide(let step): await decide(step)
    case .start(let key): await start(key)
    case .ask(let step): await ask(step)
    case .settle(let key): await settle(key)
    case .retry(let key): await retry(key)
    case .rollBack(let reason): await beginRollback(reason)
    case .undo(let key): await undo(key)
    case .compare: await compare()
    case .end: break
    }
  }

  private func end(with exit: Int) -> ExitCode? {
    let code = ExitCode(rawValue: exit) ?? .internalError
    // An interrupted run has not ended: it can be resumed.
    if code != .interrupted {
      record(.ended(exit: exit, summary: machine.summary(exit: code, run: world.run)))
      journal.releaseReserve()
    }
    return journalFailure == nil ? code : nil
  }
}
