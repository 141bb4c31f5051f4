import Acts
import Expressions
import Model
import Planning

/// Starts steps. Checks are polled until they pass. Acts run once, after their guards have allowed them.
extension Runner {
  func decide(_ id: StepID) async {
    guard let step = plan.step(id), case .when(let text) = step.condition else { return }
    let scope = await observe(purpose: "when of \(id)").scope.inside(step.locals)
    var problem = scope.reasonForNoAnswer(to: [text])
    do {
      let runs = try Query.compile(text).answer(.null, scope.bindings)
      if problem == nil { return record(.decided(step: id, runs: runs)) }
    } catch {
      problem = problem ?? error.message
    }
    // belay cannot tell whether to run or to skip the step, so it refuses the step.
    record(.decided(step: id, runs: true))
    for key in step.taskKeys { refuse(key, "when: \(problem ?? "")") }
  }

  func start(_ key: TaskKey) async {
    guard let step = plan.step(key.step) else { return }
    let task = step.tasks[key.index]
    if let reason = failedPremise, isStillToStart(key) { return refuse(key, reason) }
    if let node = task.place.name, step.tasks.count > 1, machine.wasReplaced(node) {
      return finish(key, .unnecessary(why: "\(node) is no longer a member"))
    }
    if step.role == .act {
      await act(step, task, key)
    } else {
      await check(step, task, key)
    }
  }

  /// After an act, a check that `resume` repeats may find what the run itself has changed.
  private var failedPremise: String? {
    guard !machine.hasActed else { return nil }
    return plan.premises?.failure(in: scope) { machine.step($0).map(machine.isPassed) ?? false }
  }

  /// For an act that needs no observation of its own.
  var unobserved: ActContext { ActContext(scope, time: world.clock.now) }

  /// Observes the cluster, and journals the observation.
  func observe(purpose: String) async -> ActContext {
    guard let observer else { return unobserved }
    var observation: Observation
    var start: ContinuousClock.Instant
    var count = 0
    repeat {
      start = world.clock.now
      observation = await observer.observeSettled()
      count += 1
      // An observation takes this long only if the machine slept. Then its first answers are too old.
      let isRecent = world.clock.now - start < .seconds(30) || count > 2
      if observation.reachedNoNode {
        guard await hadNoNetwork(isKnown: true) else { return unobserved }
      } else if isRecent {
        break
      }
    } while canAct
    remember(observation, from: start)
    record(.observed(purpose: purpose, observation: observation))
    return ActContext(scope, time: world.clock.now, observation: observation)
  }

  /// Observes the cluster before the run reports success, because a member may have failed since the last observation.
  func observeAtTheEnd(_ exit: Int) async {
    let isFinished =
      exit == ExitCode.done.rawValue || machine.isOnlyWaiting && machine.stopReason == nil
      || machine.isBetweenTurns
    guard isFinished, machine.hasActed, let observer else { return }
    // Other runs may have changed the members while this one waited.
    let isJudged =
      (exit == ExitCode.done.rawValue || machine.isOnlyWaiting) && !machine.deferred.isCatchingUp
      && !machine.deferred.hadOtherRuns
    let isLast = exit == ExitCode.done.rawValue && !machine.deferred.isCatchingUp
    var deadline = AwakeDeadline(world.comparing, clock: world.clock)
    var fresh = freshObservation
    let expectation = expectationAtTheEnd()
    while canAct {
      let start = world.clock.now
      let observation = if let fresh { fresh } else { await observer.observe() }
      var unmet = isJudged ? observation.membership.map(expectation.unmet) ?? [] : []
      if isJudged, let stray = observer.stray(in: observation, after: expectation) {
        unmet.append(Expectation.text(forStray: stray))
      }
      var doubts = isJudged || isLast ? expectation.doubts(in: observation) : []
      if isJudged, let now = observation.membership { doubts += expectation.vanished(from: now) }
      if unmet.isEmpty && doubts.isEmpty || deadline.isOver || isStopping {
        remember(observation, from: start)
        record(.observed(purpose: "at the end", observation: observation))
        if !unmet.isEmpty { interrupt("every step has passed, but \(unmet.joined(separator: ", and "))") }
        // These may have another cause than the run, so they are no reason to undo it.
        if !doubts.isEmpty, !isStopping {
          pause("every step has passed, but \(doubts.joined(separator: "; "))")
        }
        return
      }
      fresh = nil
      await deadline.pause(.milliseconds(500))
    }
  }

  private func check(_ step: PlannedStep, _ task: PlannedTask, _ key: TaskKey) async {
    guard isStillToStart(key) else { return }
    if let reason = diskSpaceProblem() { return refuse(key, reason) }
    let scope = scope
    record(
      .intended(
        task: key, node: scope.node(at: task.place), command: task.act?.display ?? "",
        attempt: nextAttempt(key)))
    await syncJournal()
    let eventsBefore = eventCount
    var checker = checker
    checker.shared = sharedObservations[step.id] ?? checker.shared
    sharedObservations[step.id] = checker.shared
    if machine.hasActed { checker.outageLimit = (world.comparing, machine.expectation) }
    checker.tried = { [world] in world.measured(key, $0.found ?? $0.reason, $0.left) }
    var attempt = await checker.check(step, task, in: scope) { self.isStopping }
    while attempt.outcome != .done, !isStopping,
      await hadNoNetwork(isKnown: attempt.observation?.reachedNoNode == true)
    {
      attempt = await checker.check(step, task, in: scope) { self.isStopping }
    }
    // An interrupted check proves nothing.
    guard canAct, machine.takenOver == nil else { return }
    remember(attempt)
    finish(key, attempt.outcome, attempt.output)
    if task.kind == .query, eventCount == eventsBefore + 1 { freshObservation = attempt.observation }
  }

  func nextAttempt(_ key: TaskKey) -> Int { (machine.attempts[key] ?? 0) + 1 }

  var isStopping: Bool {
    !canAct || machine.interruption != nil || machine.stopReason != nil || machine.takenOver != nil
  }

  var checker: StepChecker {
    StepChecker(
      transport: world.transport, observer: observer, secrets: world.secrets, clock: world.clock)
  }
}
