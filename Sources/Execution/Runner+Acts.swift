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
    // Wait here and not behind the intent: the observation must not get old.
    if let reason = await lackOfStore(within: world.delivering) {
      guard isStillToStart(key) else { return }
      return refuse(key, reason)
    }
    guard let (order, node, context) = await readyAct(step, task, key), isStillToStart(key) else { return }
    if let reason = lackOfRoom() { return refuse(key, reason) }
    record(.intended(task: key, node: node, command: order.display, attempt: nextAttempt(key)))
    await secure()
    guard canAct else { return }
    if let reason = await lackOfStore(within: .seconds(1)) {
      guard canAct, machine.takenOver == nil else { return }
      record(.finished(task: key, outcome: .unknown(reason: reason), output: TaskOutput()))
      return record(.settled(task: key, as: neverStarted(key), output: nil))
    }
    if let reason = rehearsed(step, .before) {
      return record(.finished(task: key, outcome: .failed(reason: reason), output: TaskOutput()))
    }
    let sent = await carryOut(
      order, on: node, receipt: receipt(key), step: step, task: task, context: context)
    var (outcome, output) = (sent.outcome, sent.output)
    if let reason = rehearsed(step, .at), outcome == .done { outcome = .failed(reason: reason) }
    record(.finished(task: key, outcome: outcome, output: output))
    // The node could not write a receipt, so there is none to ask for.
    if let why = sent.notStarted { record(.settled(task: key, as: .without(effect: why), output: nil)) }
    if let reason = rehearsed(step, .after), outcome == .done { record(.interrupted(reason: reason)) }
  }

  /// The act's command, its node, and its context; nil after a refusal. If the observation gets too old
  /// while the members confirm the lock, everything is checked again.
  private func readyAct(
    _ step: PlannedStep, _ task: PlannedTask, _ key: TaskKey
  ) async -> (NodeOrder, NodeName, ActContext)? {
    for _ in 0..<3 {
      guard let ready = await judgedAct(step, task, key),
        await stillHolds(or: { refuse(key, $0) })
      else { return nil }
      if isFresh(ready.2) { return ready }
    }
    refuse(key, "the nodes are too slow: belay could not check the cluster and its lock within 5 s")
    return nil
  }

  private func judgedAct(
    _ step: PlannedStep, _ task: PlannedTask, _ key: TaskKey
  ) async -> (NodeOrder, NodeName, ActContext)? {
    func refused(_ reason: String) -> (NodeOrder, NodeName, ActContext)? {
      refuse(key, reason)
      return nil
    }
    func skipped(_ why: String) -> (NodeOrder, NodeName, ActContext)? {
      skip(key, why)
      return nil
    }
    var context = unobserved
    // Starting a member cannot cost the quorum, so it needs no guard and no observation.
    let isJudged = plan.isJudged(step.effect)
    let act = task.act
    if isJudged || task.isBoundLate || act?.isRefusedOnMembers == true {
      context = await look(purpose: "before \(step.id)")
      guard let observation = context.observation, let membership = observation.membership else {
        return refused(context.reasonForNoMembership)
      }
      if let effect = step.effect {
        let landed = context.scope.hasLanded(step, task)
        if landed == true, let why = membership.hasAlready(effect) { return skipped(why) }
        if let reason = guardReason(effect, on: membership, key: key, isUndo: false, landed: landed) {
          let isStopped = landed == true && effect.kind == .stop && observation.isSilent(effect.node)
          return isStopped ? skipped("\(effect.node) is stopped already") : refused(reason)
        }
      }
    }
    guard let node = context.scope.node(at: task.place) else { return refused("the cluster has no leader") }
    if act?.isRefusedOnMembers == true, context.membership?.member(of: node) != nil {
      return refused("\(node) is a member of the cluster")
    }
    do {
      let scope = context.scope.inside(step.locals).at(node, loop: task.loop)
      return (try order(for: task, key, in: scope), node, context)
    } catch {
      return refused("\(error)")
    }
  }

  func refuse(_ key: TaskKey, _ reason: String) {
    record(.finished(task: key, outcome: .refused(reason: reason), output: TaskOutput()))
  }

  /// The act's effect is already there. Running the act again would be wrong, but the cluster is fine.
  private func skip(_ key: TaskKey, _ why: String) {
    record(.finished(task: key, outcome: .unnecessary(why: why), output: TaskOutput()))
  }

  private func rehearsed(_ step: PlannedStep, _ moment: Rehearsal.Moment) -> String? {
    guard world.rehearsal == Rehearsal(step: step.id, moment: moment) else { return nil }
    return "a failure was rehearsed \(moment.rawValue) \(step.id)"
  }

  /// Why a guard refuses the effect, or nil. Journals each verdict. `landed`: the result of the step's `landed:`.
  func guardReason(
    _ effect: PlannedEffect, on membership: Membership, key: TaskKey, isUndo: Bool, landed: Bool? = nil
  ) -> String? {
    // If the members are already as the undo would leave them, it changes no vote. The same holds for the rest of a
    // half-done removal.
    let changesNothing = isUndo || landed == false && effect.kind == .remove
    if let verdict = (changesNothing ? membership.verdictOnNoChange(effect) : nil) ?? membership.judge(effect)
    {
      record(.guarded(task: key, isUndo: isUndo, verdict: verdict))
      guard verdict.decision == .allow else {
        return "\(effect.kind.rawValue) \(effect.node) is unsafe: \(verdict.reason)"
      }
    }
    for verdict in plan.declaredVerdicts(of: effect, on: membership, world.nodes) {
      record(.judged(task: key, isUndo: isUndo, verdict: verdict))
      if verdict.decision == .refuse {
        return "\(effect.kind.rawValue) \(effect.node) is unsafe: \(verdict.text)"
      }
    }
    return nil
  }

  private func order(for task: PlannedTask, _ key: TaskKey, in scope: Scope) throws -> NodeOrder {
    guard let act = task.act else { throw MissingValue(description: "an act without a command") }
    var site = site(key)
    (site.values, site.readFile) = (scope, readFileToCopy)
    return try act.order(in: site).run(as: task.become)
  }

  func site(_ key: TaskKey) -> ActSite { ActSite(run: world.run, task: "\(key)", secrets: world.secrets) }

  private func carryOut(
    _ order: NodeOrder, on node: NodeName, receipt: Receipt, step: PlannedStep, task: PlannedTask,
    context: ActContext
  ) async -> (outcome: TaskOutcome, output: TaskOutput, notStarted: String?) {
    do {
      let sent = try await send(order, to: node, for: step, under: receipt, context: context)
      switch sent.state {
      case .done(exit: 124):
        return (.failed(reason: timeout(of: step)), sent.output, nil)
      case .done(let exit):
        let judged = checker.judge(step, task, sent.ended(exit), in: scope)
        return (judged.outcome, judged.output, nil)
      case .unknown(let reason): return (.unknown(reason: reason), sent.output, nil)
      case .notStarted(let reason):
        return (.unknown(reason: reason), sent.output, "\(node) started nothing: \(reason)")
      case .never: return (.unknown(reason: "the node gave an unexpected answer"), sent.output, nil)
      case .outranked(let token, let run):
        return (.unknown(reason: await outranked(by: token, of: run, on: node)), TaskOutput(), nil)
      }
    } catch {
      // The transport throws only if the command did not start. But the journal has its intent, so belay checks the
      // receipt to be sure.
      return (.unknown(reason: "\(node): \(error.message)"), TaskOutput(), nil)
    }
  }

  /// Resolves an unknown outcome: first from the act's receipt, then from its effect on the cluster.
  func settle(_ key: TaskKey) async {
    guard let step = plan.step(key.step) else { return }
    guard step.role == .act else { return record(.settled(task: key, as: .neverStarted)) }
    let node = machine.sentTo[key]
    // Ask the receipt first: it waits until the act has ended. Only then is an observation conclusive.
    let elsewhere = machine.elsewhere[key]
    let answer = elsewhere == nil ? await ask(receipt(key), of: step, on: node) : nil
    var landed = await look(purpose: "settling \(key)").scope.hasLanded(step, step.tasks[key.index])
    if landed == false, case .unknown? = answer?.state {
      landed = await hasLandedSince(key, step, "settling \(key)")
    }
    var output: TaskOutput?
    let settlement: Settlement =
      switch (answer?.state, landed) {
      case (.done(exit: 0)?, _): judged(answer, step, key, &output)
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
    record(.settled(task: key, as: settlement, output: output))
    applyRuling(on: key)
  }

  /// An operator's `--settle` counts only if belay cannot find out the outcome.
  func applyRuling(on key: TaskKey) {
    guard let word = world.rulings[key], word.ruling != .undone, machine.mayBeRuled(key) else { return }
    record(.ruled(task: key, as: word.ruling, by: word.by, because: word.because))
  }

  /// Judges the saved output in the same way as if belay had seen the act end.
  private func judged(
    _ answer: Receipt.Answer?, _ step: PlannedStep, _ key: TaskKey, _ output: inout TaskOutput?
  ) -> Settlement {
    let result = CommandResult(
      exit: .status(0), stdout: answer?.stdout ?? .init())
    let attempt = checker.judge(step, step.tasks[key.index], result, in: scope)
    guard attempt.outcome == .done else { return .failed(reason: attempt.reason) }
    output = attempt.output
    return .done(how: "its receipt says so")
  }

  /// The act never started, so it may be sent again. Limits the attempts, because a node that cannot keep receipts
  /// would give this answer each time.
  private func neverStarted(_ key: TaskKey) -> Settlement {
    let attempts = (machine.attempts[key] ?? 0) - machine.fresh(key)
    guard attempts >= 3, case .unknown(let why)? = machine.tasks[key] else { return .neverStarted }
    return .without(effect: "it could not be started in \(attempts) attempts: \(why)")
  }

  /// Asks for the outcome. If the node is unreachable, retries for as long as the step may take.
  func ask(_ receipt: Receipt, of step: PlannedStep, on node: NodeName?) async -> Receipt.Answer? {
    guard let node else { return nil }
    let limit = Duration.seconds(max(45, step.timeoutSeconds, step.undoTimeoutSeconds ?? 0) + 15)
    var patience = Patience(limit, clock: world.clock)
    while canAct {
      let request = CommandRequest(
        node: node, command: receipt.askCommand, timeout: limit, rootFor: step.become)
      let start = patience.now
      if let result = try? await world.transport.run(request), case .status = result.exit {
        return Receipt.read(result)
      }
      patience.forgive(patience.now - start, instead: limit)
      if patience.isOver {
        // If no node at all answers, belay's own network may be down.
        guard await hadNoNetwork() else { return nil }
        patience = Patience(limit, clock: world.clock)
      }
      await patience.pause(.seconds(1))
    }
    return nil
  }

  /// Members may learn of a change late. So belay observes them once more before it relies on a missing effect.
  func hasLandedSince(_ key: TaskKey, _ step: PlannedStep, _ purpose: String) async -> Bool? {
    await world.clock.sleep(for: Self.membershipDelay)
    return await look(purpose: purpose).scope.hasLanded(step, step.tasks[key.index])
  }

  /// How long the members may need to learn of a change.
  static let membershipDelay = Duration.seconds(1)
}
