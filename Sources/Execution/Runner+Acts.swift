import Acts
import Expressions
import Model
import Planning
import Transport

/// Runs acts. belay observes the cluster, checks the guards and writes the act's intent to disk. Then the node runs the
/// act once and keeps a receipt of its outcome. If the answer is lost, belay asks for the receipt.
extension Runner {
  func act(_ step: PlannedStep, _ task: PlannedTask, _ key: TaskKey) async {
    if let place = task.place.name, let why = await reasonToWait(step, key, on: place) {
      // The run may have begun to roll back during the request.
      guard isStillToStart(key) else { return }
      return record(.postponed(task: key, node: place, why: why))
    }
    // Wait for the store before observing, or the observation would get too old.
    if let reason = await storeProblem(within: world.delivering) {
      guard isStillToStart(key) else { return }
      return refuse(key, reason)
    }
    if machine.downtime(neededBy: key) != nil, await stopsAgain(before: key) { return }
    if let reason = await obstacle(to: key, of: step) {
      guard isStillToStart(key) else { return }
      return refuse(key, reason)
    }
    let isRefusedOnMembers = task.act?.isRefusedOnMembers == true
    // Starting a member cannot cost the quorum, so it needs no guard and no observation.
    let mustObserve = plan.isJudged(step.effect) || task.isBoundLate || isRefusedOnMembers
    // An act that seemed to fail before a pause may have done its work after all.
    if step.effect == nil, step.landed != nil, machine.restarts[key] != nil, machine.actedBefore(key),
      await hasLanded(key, step, purpose: "before trying \(key) again", checkingTwice: false) == true
    {
      guard isStillToStart(key) else { return }
      return finish(key, .unnecessary(why: "the cluster shows the effect of its first attempt"))
    }
    if let reason = await prepareRestart(by: step.effect, key) {
      guard isStillToStart(key) else { return }
      return refuse(key, reason)
    }
    // If the observation gets too old while the members confirm the lock, everything is checked again.
    for round in 0..<3 {
      let context = mustObserve ? await observe(purpose: "before \(step.id)") : unobserved
      if mustObserve, let outcome = outcomeWithoutAct(step, key, in: context) { return finish(key, outcome) }
      if round == 0, let reason = await refusalByRunbooks(step, key, isUndo: false, in: context) {
        guard isStillToStart(key) else { return }
        return refuse(key, reason)
      }
      guard let node = context.scope.node(at: task.place) else {
        return refuse(key, "the cluster has no leader")
      }
      if isRefusedOnMembers, context.membership?.member(of: node) != nil {
        return refuse(key, "\(node) is a member of the cluster")
      }
      let scope = context.scope.inside(step.locals).at(node, loop: task.loop)
      let prepared: PreparedCommand
      do { prepared = try self.prepare(for: task, key, in: scope) } catch { return refuse(key, "\(error)") }
      guard await holdsLock(or: { refuse(key, $0) }) else { return }
      if isFresh(context) { return await journalAndSend(prepared, to: node, step, key, context) }
    }
    refuse(key, "the nodes are too slow: belay could not check the cluster and its lock within 5 s")
  }

  private func journalAndSend(
    _ prepared: PreparedCommand, to node: NodeName, _ step: PlannedStep, _ key: TaskKey,
    _ context: ActContext
  ) async {
    guard isStillToStart(key) else { return }
    if let reason = diskSpaceProblem() { return refuse(key, reason) }
    record(.intended(task: key, node: node, command: prepared.display, attempt: nextAttempt(key)))
    await syncJournal()
    guard canAct else { return }
    if let reason = await storeProblem(within: .seconds(1)) {
      guard canAct, machine.takenOver == nil else { return }
      finish(key, .unknown(reason: reason))
      return record(.settled(task: key, as: neverStarted(key)))
    }
    if let reason = rehearsed(step, .before) { return finish(key, .failed(reason: reason)) }
    do {
      let sent = try await send(prepared, to: node, for: step, under: receipt(key), context: context)
      if sent.state == .done(exit: 0),
        let reason = await missingRestart(by: step.effect, key, sent.output, within: limit(of: step))
      {
        return finish(key, .failed(reason: reason), sent.output)
      }
      await recordAnswer(key, of: step, with: sent, from: node, context)
    } catch {
      // The transport throws only if the command did not start. But the journal has its intent, so belay checks the
      // receipt to be sure.
      finish(key, .unknown(reason: "\(node): \(error.message)"))
    }
  }

  private func recordAnswer(
    _ key: TaskKey, of step: PlannedStep, with sent: Sent, from node: NodeName, _ context: ActContext
  ) async {
    switch sent.state {
    case .done(exit: 124) where machine.mustKnowOutcome(of: step):
      finish(key, .unknown(reason: timeout(of: step, sent)), sent.output)
    case .done(exit: 124): finish(key, .failed(reason: timeout(of: step, sent)), sent.output)
    case .done(let exit):
      var judged = checker.judge(step, step.tasks[key.index], sent.ended(exit), in: context.scope)
      if let reason = rehearsed(step, .at), judged.outcome == .done {
        judged.outcome = .failed(reason: reason)
      }
      if exit != 0, let effect = step.effect, effect.kind.startsAServer,
        effect.node == node, let log = await observer?.liveness.lastLog(on: node)
      {
        judged.outcome = .failed(reason: "\(judged.reason)\n\(log)")
      }
      finish(key, judged.outcome, judged.output)
      if let reason = rehearsed(step, .after), judged.outcome == .done {
        record(.interrupted(reason: reason))
      }
    case .unknown(let reason): finish(key, .unknown(reason: reason), sent.output)
    case .notStarted(let reason):
      finish(key, .unknown(reason: reason), sent.output)
      // The node could not write a receipt, so there is none to ask for.
      record(.settled(task: key, as: .without(effect: "\(node) started nothing: \(reason)")))
    case .never: finish(key, .unknown(reason: "the node gave an unexpected answer"), sent.output)
    case .outranked(let token, let run):
      finish(key, .unknown(reason: await outranked(by: token, of: run, on: node)))
    }
  }

  func finish(_ key: TaskKey, _ outcome: TaskOutcome, _ output: TaskOutput = TaskOutput()) {
    record(.finished(task: key, outcome: outcome, output: output))
    if let node = machine.brokenNode(ofCleanUp: key), let why = machine.failure(of: key) {
      record(.postponed(task: key, node: node, why: why))
    }
  }

  func refuse(_ key: TaskKey, _ reason: String) { finish(key, .refused(reason: reason)) }

  /// The outcome of an act that must not run: it is unsafe, or its effect is already there. Nil if it may run.
  private func outcomeWithoutAct(_ step: PlannedStep, _ key: TaskKey, in context: ActContext) -> TaskOutcome?
  {
    guard let membership = context.membership else { return .refused(reason: context.reasonForNoMembership) }
    guard let effect = step.effect else { return nil }
    let landed = context.scope.hasLanded(step, step.tasks[key.index])
    // After a pause, an act that seemed to fail may have brought its node in after all.
    let hasJoined =
      effect.kind.addsAMember && machine.restarts[key] != nil
      && membership.member(of: effect.node)?.health == .healthy
    if landed ?? hasJoined, let why = membership.hasAlready(effect) { return .unnecessary(why: why) }
    let leaves = effect.kind == .remove || effect.kind == .stop && plan.changes.removed.contains(effect.node)
    if leaves, let trouble = machine.expectation.troubleOfANewMember(replacing: effect.node, in: membership) {
      return .refused(
        reason: "belay keeps \(effect.node), because clients cannot use the new member \(trouble)")
    }
    if leaves, machine.hasReturned(effect.node, in: membership) {
      return .refused(
        reason:
          "\(effect.node) is healthy again, but this plan removes it before a new member joins. Plan again")
    }
    guard let reason = guardReason(effect, on: membership, key: key, isUndo: false, landed: landed) else {
      return nil
    }
    // The node is reachable, and its member is known to be down.
    if landed == true, effect.kind == .stop, let report = context.observation?.report(of: effect.node),
      case .noView = report.answer, report.state == .down
    {
      return .unnecessary(why: "\(effect.node) is stopped already")
    }
    return .refused(reason: reason)
  }

  private func rehearsed(_ step: PlannedStep, _ moment: Rehearsal.Moment) -> String? {
    guard world.rehearsal == Rehearsal(step: step.id, moment: moment) else { return nil }
    return "a failure was rehearsed \(moment.rawValue) \(step.id)"
  }

  func prepare(for task: PlannedTask, _ key: TaskKey, in scope: Scope) throws -> PreparedCommand {
    guard let act = task.act else { throw MissingValue(description: "an act without a command") }
    var site = site(key)
    (site.values, site.readFile) = (scope, readFileToCopy)
    return try act.prepare(in: site).run(as: task.become)
  }

  func site(_ key: TaskKey) -> ActSite { ActSite(run: world.run, task: "\(key)", secrets: world.secrets) }

  /// Resolves an unknown outcome: first from the act's receipt, then from its effect on the cluster.
  func settle(_ key: TaskKey) async {
    guard let step = plan.step(key.step) else { return }
    guard step.role == .act else { return record(.settled(task: key, as: .neverStarted)) }
    let node = machine.sentTo[key]
    // Ask the receipt first: it waits until the act has ended. Only then is an observation conclusive.
    let elsewhere = machine.elsewhere[key]
    let answer = elsewhere == nil ? await ask(receipt(key), of: step, on: node) : nil
    let hasDied = if case .unknown? = answer?.state { true } else { false }
    let landed = await hasLanded(key, step, purpose: "settling \(key)", checkingTwice: hasDied)
    var output: TaskOutput?
    var settlement: Settlement =
      switch (answer?.state, landed) {
      case (.done(exit: 0)?, _): judged(answer, step, key, &output)
      case (.done(exit: 124)?, nil) where machine.mustKnowOutcome(of: step):
        .undecidable(reason: timeout(of: step))
      case (.done(exit: 124)?, true?) where machine.mustKnowOutcome(of: step):
        .done(how: "the cluster shows its effect")
      case (.done(exit: 124)?, _): .failed(reason: timeout(of: step))
      case (.done(let exit)?, _): .failed(reason: "its receipt says exit status \(exit)")
      case (.never?, _): neverStarted(key)
      case (_, true?): .done(how: "the cluster shows its effect")
      // The act no longer runs, so an effect that is missing now will not appear later.
      case (.unknown(let why)?, false?): .without(effect: "it had no effect: \(why)")
      // Retrying is safe: the act is idempotent.
      case (.unknown(let why)?, nil) where step.isIdempotent && step.retries != nil:
        .failed(reason: "its outcome is unknown: \(why)")
      case (.unknown(let why)?, nil): .undecidable(reason: why)
      case (.outranked?, _), (.notStarted?, _): .undecidable(reason: "the node gave an unexpected answer")
      case (nil, _):
        .undecidable(
          reason: elsewhere.map { "it ran on \($0), and this is another machine" }
            ?? "\(node?.rawValue ?? "its node") is unreachable")
      }
    if answer?.state == .done(exit: 0), case .done = settlement,
      let reason = await missingRestart(by: step.effect, key, output, within: limit(of: step))
    {
      settlement = .failed(reason: reason)
    }
    record(.settled(task: key, as: settlement, output: output))
    applyRuling(on: key)
  }

  /// An operator's `--settle` counts only if belay cannot find out the outcome.
  func applyRuling(on key: TaskKey) {
    guard let settled = world.rulings[key], settled.ruling != .undone, machine.mayBeRuled(key) else { return }
    record(.ruled(task: key, as: settled.ruling, by: settled.by, because: settled.because))
  }

  /// Judges the saved output in the same way as if belay had seen the act end.
  private func judged(
    _ answer: Receipt.Answer?, _ step: PlannedStep, _ key: TaskKey, _ output: inout TaskOutput?
  ) -> Settlement {
    let result = CommandResult(exit: .status(0), stdout: answer?.stdout ?? .init())
    let attempt = checker.judge(step, step.tasks[key.index], result, in: scope)
    guard attempt.outcome == .done else { return .failed(reason: attempt.reason) }
    output = attempt.output
    return .done(how: "its receipt says so")
  }

  /// The act never started, so it may be sent again. Limits the attempts, because a node that cannot keep receipts
  /// would give this answer each time.
  private func neverStarted(_ key: TaskKey) -> Settlement {
    let attempts = (machine.attempts[key] ?? 0) - machine.laterReceipts(of: key)
    guard attempts >= 3, case .unknown(let why)? = machine.tasks[key] else { return .neverStarted }
    return .without(effect: "it could not be started in \(attempts) attempts: \(why)")
  }

  /// Asks for the outcome. If the node is unreachable, retries for as long as the step may take.
  func ask(_ receipt: Receipt, of step: PlannedStep, on node: NodeName?) async -> Receipt.Answer? {
    guard let node else { return nil }
    let limit = Duration.seconds(max(45, step.timeoutSeconds, step.undoTimeoutSeconds ?? 0) + 15)
    var deadline = AwakeDeadline(limit, clock: world.clock)
    while canAct {
      let request = CommandRequest(
        node: node, command: receipt.askCommand, timeout: limit, rootFor: step.become)
      let start = deadline.now
      if let result = try? await world.transport.run(request), case .status = result.exit {
        return Receipt.read(result)
      }
      deadline.exclude(deadline.now - start, instead: limit)
      if deadline.isOver {
        // If no node at all answers, belay's own network may be down.
        guard await hadNoNetwork() else { return nil }
        deadline = AwakeDeadline(limit, clock: world.clock)
      }
      await deadline.pause(.seconds(1))
    }
    return nil
  }

  /// Observes whether the act had its effect. Members may learn of a change late, so check twice before you rely on a
  /// missing effect.
  func hasLanded(_ key: TaskKey, _ step: PlannedStep, purpose: String, checkingTwice: Bool) async -> Bool? {
    let landed = await observe(purpose: purpose).scope.hasLanded(step, step.tasks[key.index])
    guard landed == false, checkingTwice else { return landed }
    await world.clock.sleep(for: Self.membershipDelay)
    return await hasLanded(key, step, purpose: purpose, checkingTwice: false)
  }

  /// How long the members may need to learn of a change.
  static let membershipDelay = Duration.seconds(1)
}
