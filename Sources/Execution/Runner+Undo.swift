import Acts
import Journal
import Model
import Planning
import Transport

/// The rollback. Each undo is guarded and journaled like an act.
extension Runner {
  /// Finds out first how far the run has come, because that decides what the rollback may undo.
  func beginRollback(_ reason: String) async {
    for key in machine.failedIrreversibly {
      guard let step = plan.step(key.step), step.landed != nil,
        await hasLanded(key, step, purpose: "after \(key) failed", checkingTwice: true) == false
      else { continue }
      record(.settled(task: key, as: .without(effect: "the cluster does not show its effect")))
    }
    if machine.lastFinalAct != nil, machine.reopening == nil {
      _ = await observe(purpose: "before the pause")
    }
    // Meanwhile, the operator may have stopped the run.
    guard canAct, machine.takenOver == nil, machine.stopReason == nil else { return }
    record(.rollingBack(reason: reason))
  }

  func undo(_ key: TaskKey) async {
    guard let step = plan.step(key.step) else { return }
    if let host = machine.elsewhere[key] { return leavePending(key, Self.mustBeUndone(on: host)) }
    if machine.downtimes.toRedo.contains(key) { return await redo(key, step) }
    if let why = machine.reasonToNeedNoUndo(key) {
      return await finishUndo(key, step, .nothingToUndo(why: why))
    }
    if await holdsBackAStray(key, step) { return }
    if let output = await outputOfInterruptedUndo(step, key) {
      return await finishUndo(key, step, outcome(ofSuccessfulUndo: key, step, output))
    }
    var first = machine.undoBefore(key, on: machine.lastMembership)
    // An old observation must not keep a member from starting.
    if first != nil, step.undo.effect?.kind == .start {
      let now = await observe(purpose: "before undoing \(step.id)").membership
      guard machine.actions.contains(.undo(key)) else { return }
      first = machine.undoBefore(key, on: now)
    }
    if let first {
      let name = first.step == key.step ? "\(first)" : "\(first.step)"
      return cannotUndo(key, "the undo of \(name) must succeed first")
    }
    if await stopsAgain(beforeUndoing: key, step) { return }
    guard machine.actions.contains(.undo(key)) else { return }
    var context = unobserved
    if let outcome = await outcomeWithoutUndo(key, step, &context) {
      return await finishUndo(key, step, outcome)
    }
    var refusal = await refusalOfAHiddenStop(step, key)
    if refusal == nil, step.tasks[key.index].movesData {
      refusal = await foreignStarts?.reasonAgainst(key, of: step)
    }
    if refusal == nil { refusal = await refusalByRunbooks(step, key, isUndo: true, in: context) }
    if refusal == nil { refusal = await prepareRestart(by: step.undo.effect, key) }
    if let reason = refusal {
      guard machine.actions.contains(.undo(key)) else { return }
      return cannotUndo(key, reason)
    }
    guard let node = preparation(in: context).node(of: key, step) else {
      return leavePending(key, "belay does not know on which node to undo it")
    }
    if let reason = foreignNodes[node] { return leavePending(key, reason) }
    let prepared: PreparedCommand
    do {
      prepared = try preparation(in: context).prepare(for: key, step, on: node)
    } catch {
      return leavePending(key, "\(error)")
    }
    if machine.actions.contains(.undo(key)), let start = machine.earlyStart(for: key) {
      let again = UndoOutcome.stillToUndo(reason: "it must run again after the undo of \(step.id)")
      record(.undoFinished(task: start, outcome: again, output: TaskOutput()))
    }
    let readers = await readers(of: key, step, on: node)
    guard case (let outcome, var output)? = await journalAndSendUndo(prepared, to: node, step, key, context)
    else {
      return
    }
    if let reader = await reader(among: readers, of: step.tasks[key.index], on: node) {
      output.out[DowntimeState.reader] = .string(reader)
    }
    await finishUndo(key, step, outcome, output)
  }

  /// Nil if the undo was not sent, or if the run may record nothing more.
  func journalAndSendUndo(
    _ prepared: PreparedCommand, to node: NodeName, _ step: PlannedStep, _ key: TaskKey, _ context: ActContext
  ) async -> (UndoOutcome, TaskOutput)? {
    guard await holdsLock(or: { leavePending(key, $0) }), await !hasLostTheStore() else { return nil }
    // Meanwhile, the operator may have stopped the run.
    guard machine.actions.contains(.undo(key)) else { return nil }
    if let reason = diskSpaceProblem(forUndo: true) {
      leavePending(key, reason)
      return nil
    }
    record(
      .undoIntended(
        task: key, node: node, command: prepared.display, attempt: (machine.undoAttempts[key] ?? 0) + 1))
    guard canAct else { return nil }
    var result = await carryOutUndo(prepared, on: node, step: step, key: key, context)
    if result.0 == .undone { result.0 = await outcome(ofSuccessfulUndo: key, step, result.1) }
    return canAct && machine.takenOver == nil ? result : nil
  }

  private func outcome(ofSuccessfulUndo key: TaskKey, _ step: PlannedStep, _ output: TaskOutput) async
    -> UndoOutcome
  {
    await missingRestart(by: step.undo.effect, key, output, within: limit(of: step, isUndo: true))
      .map { .stillToUndo(reason: $0) } ?? .undone
  }

  /// Journals the outcome. An undo with `verify:` is done only when the cluster shows its effect.
  private func finishUndo(
    _ key: TaskKey, _ step: PlannedStep, _ outcome: UndoOutcome, _ output: TaskOutput = TaskOutput()
  ) async {
    guard outcome == .undone, let check = step.undoCheck else {
      return record(.undoFinished(task: key, outcome: outcome, output: output))
    }
    var task = step.tasks[key.index]
    task.kind = .query
    task.place = machine.undoSentTo[key].map { .node($0) } ?? task.place
    // A first Ctrl-C asks for this rollback, so it must not end the check.
    let attempt = await checker.check(step.polling(check), task, in: scope) {
      !self.canAct || self.machine.takenOver != nil
    }
    guard canAct, machine.takenOver == nil else { return }
    remember(attempt)
    if let observation = attempt.observation {
      record(.observed(purpose: "after undoing \(step.id)", observation: observation))
    }
    var reason = attempt.reason
    if let effect = step.undo.effect, effect.kind == .start,
      let report = attempt.observation?.report(of: effect.node),
      report.state != .serves, let why = report.why
    {
      reason =
        report.state == .down
        ? "\(effect.node) does not serve (\(why))" : "could not check \(effect.node): \(why)"
    }
    let failure = UndoOutcome.stillToUndo(reason: "the undo ran, but its check failed: \(reason)")
    record(.undoFinished(task: key, outcome: attempt.outcome == .done ? .undone : failure, output: output))
  }

  /// Observes the cluster and checks the guards. A guard may refuse only because a member that this run restarted is
  /// not healthy yet. Then belay retries for a while, because a failed undo needs an operator.
  /// Returns the outcome of an undo that must not run, and nil if it may run.
  private func outcomeWithoutUndo(_ key: TaskKey, _ step: PlannedStep, _ context: inout ActContext) async
    -> UndoOutcome?
  {
    // Starting a member cannot cost the quorum, so it must be possible even if the members do not agree.
    let isJudged = plan.isJudged(step.undo.effect)
    let mustObserve =
      step.landed != nil || isJudged || step.tasks[key.index].undo?.dependsOnTheCluster == true
    // Long after the run, the member may have been removed or replaced.
    let mayBeReplaced =
      machine.reopening != nil
      && (step.undo.effect != nil || plan.isRecovery || step.tasks[key.index].act?.undoStartsAUnit == true)
    let needsTheLeader =
      if case .leader? = step.placeOfUndo(of: step.tasks[key.index]) { true } else { false }
    guard mustObserve || mayBeReplaced || needsTheLeader, observer != nil else { return nil }
    var deadline = AwakeDeadline(world.comparing, clock: world.clock)
    var isSure = false
    while true {
      context = await observe(purpose: "before undoing \(step.id)")
      let membership = context.membership
      let standing = preparation(in: context).standing(of: key, step)
      if membership == nil, mustObserve, standing == .due,
        !machine.needsNoQuorum(undoing: step, seeing: context.observation, world.nodes)
      {
        return .stillToUndo(reason: context.reasonForNoMembership)
      }
      switch standing {
      case .blocked(let why): return .stillToUndo(reason: why)
      case .notYet where canAct && !deadline.isOver: await deadline.pause(Self.membershipDelay)
      case .nothing(let why), .notYet(let why):
        // Members may not have heard of the change yet, so observe twice.
        if isSure || !canAct { return .nothingToUndo(why: why) }
        isSure = true
        await deadline.pause(Self.membershipDelay)
      case .due:
        guard let effect = step.undo.effect, let membership,
          let reason = guardReason(effect, on: membership, key: key, isUndo: true)
            ?? machine.reasonToKeepRunning(despite: effect, undoing: step.id, on: membership, world.nodes)
        else { return nil }
        let restarted = Set(machine.sentTo.values).union(machine.undoSentTo.values)
          .reduce(membership) { $0.applying(.start, to: $1) }
        let isStarting =
          restarted != membership && plan.refusal(of: effect, on: restarted, world.nodes) == nil
        // A member may serve a moment before all others reach it.
        let isConnecting =
          machine.undone.contains { plan.step($0.step)?.undo.effect?.kind.startsAServer == true }
          && plan.before?.membership.map(membership.outages)?.isEmpty == false
        guard canAct, machine.actions.contains(.undo(key)), !deadline.isOver, isStarting || isConnecting
        else { return .stillToUndo(reason: reason) }
        await deadline.pause(.milliseconds(500))
      }
    }
  }

  private func preparation(in context: ActContext) -> UndoPreparation {
    UndoPreparation(machine: machine, scope: context.scope, run: world.run, secrets: world.secrets)
  }

  /// Nil unless an undo that was interrupted has succeeded, according to its receipt.
  private func outputOfInterruptedUndo(_ step: PlannedStep, _ key: TaskKey) async -> TaskOutput? {
    guard let attempt = machine.undoAttempt(of: key) else { return nil }
    // The node answers for all requests up to this number. After the answer, none of them can start.
    var receipt = receipt(key, undoAttempt: attempt)
    receipt.attempt = 99
    guard let answer = await ask(receipt, of: step, on: machine.undoSentTo[key]),
      answer.state == .done(exit: 0)
    else { return nil }
    return TaskOutput(stdout: answer.stdout.text)
  }

  static func mustBeUndone(on host: String) -> String { "it ran on \(host), and must be undone there" }

  /// Whether a colleague has continued this run on another machine. A store that fails costs a second once, because
  /// undos must not wait for it.
  private func hasLostTheStore() async -> Bool {
    guard let store = world.store else { return false }
    switch await store.deliver(within: isStoreLate ? .zero : .seconds(1)) {
    case .refused(let why):
      takenOver(by: why)
      return true
    case .late: isStoreLate = true
    case .done: isStoreLate = false
    }
    return false
  }

  func leavePending(_ key: TaskKey, _ reason: String) {
    record(.undoFinished(task: key, outcome: .stillToUndo(reason: reason), output: TaskOutput()))
  }

  private func carryOutUndo(
    _ prepared: PreparedCommand, on node: NodeName, step: PlannedStep, key: TaskKey, _ decided: ActContext
  ) async -> (UndoOutcome, TaskOutput) {
    var context = decided
    var receipt = receipt(key, undoAttempt: machine.undoAttempts[key] ?? 1)
    var reason = "its node is unreachable"
    var mayHaveBegun = false
    // If the connection breaks, the undo is sent again. The receipt prevents a second run.
    var tries = 0
    while tries < 3, canAct {
      if !isFresh(context) {
        // The observation is too old. If the undo has not started, it is judged again, and it is sent only if its
        // command is still the same.
        switch mayHaveBegun ? await ask(receipt, of: step, on: node)?.state : .never {
        case .never: receipt.attempt += mayHaveBegun ? 1 : 0
        case .done(exit: 0): return (.undone, TaskOutput())
        case .done(let exit):
          return (.stillToUndo(reason: "its receipt says exit status \(exit)"), TaskOutput())
        case .unknown(let why), .notStarted(let why): return (.stillToUndo(reason: why), TaskOutput())
        case .outranked, nil: return (.stillToUndo(reason: reason), TaskOutput())
        }
        context = unobserved
        if let outcome = await outcomeWithoutUndo(key, step, &context) { return (outcome, TaskOutput()) }
        guard (try? preparation(in: context).prepare(for: key, step, on: node).command) == prepared.command
        else {
          return (.stillToUndo(reason: "the cluster changed before belay could undo it"), TaskOutput())
        }
        guard await holdsLock(or: { reason = $0 }) else { break }
        mayHaveBegun = false
      }
      do {
        let sent = try await send(
          prepared, to: node, for: step, under: receipt, context: context, isUndo: true)
        switch sent.state {
        case .done(exit: 0): return (.undone, sent.output)
        case .done(exit: 124):
          return (.stillToUndo(reason: timeout(of: step, sent, isUndo: true)), sent.output)
        case .done(let exit): return (.stillToUndo(reason: sent.ended(exit).failureText), sent.output)
        case .unknown(let why):
          reason = why
          mayHaveBegun = true
        case .notStarted(let why): reason = why
        case .never: reason = "the node gave an unexpected answer"
        case .outranked(let token, let run):
          return (.stillToUndo(reason: await outranked(by: token, of: run, on: node)), TaskOutput())
        }
      } catch {
        reason = "\(node): \(error.message)"
      }
      if await !hadNoNetwork() { tries += 1 }
    }
    return (.stillToUndo(reason: reason), TaskOutput())
  }
}
