import Acts
import Model
import Planning

/// The guards that an act and an undo both pass.
extension Runner {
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
    return refusal(
      of: effect, among: plan.declaredVerdicts(of: effect, on: membership, world.nodes), key, isUndo)
  }

  /// The same for the guards that ask the nodes.
  func refusalByRunbooks(_ step: PlannedStep, _ key: TaskKey, isUndo: Bool, in context: ActContext) async
    -> String?
  {
    guard let observer else { return nil }
    let task = step.tasks[key.index]
    var declared = isUndo ? step.effectOfUndo(task) : step.effect
    if let path = declared?.lateOther {
      declared?.other = context.scope.inside(step.locals).text(at: path).map { NodeName($0) }
    }
    if let reason = declared.flatMap({ context.membership?.reasonAgainstHeir(of: $0) }) { return reason }
    guard !observer.system.guardRunbooks.isEmpty else { return nil }
    let start = isUndo ? nil : undeclaredStart(key, step, on: context.scope.node(at: task.place))
    let removal = context.membership.flatMap { now in
      declared.flatMap { stop in
        guard isUndo else { return plan.removal(after: stop, of: step, on: now) }
        // A member that has never passed its checks may fail these too, and must still leave.
        return machine.hasEndedWell ? machine.removal(after: stop, on: now) : nil
      }
    }
    for effect in [declared, start, removal].compactMap(\.self) {
      // The guards that judge both effects have just passed for the stop.
      let guards = observer.system.guardRunbooks.filter { effect != removal || !$0.effects.contains(.stop) }
      var calls = plan.calls(
        of: guards, before: effect, since: machine.seen.newStart, now: context.scope.now, isUndo: isUndo)
      // The new member of a successful run has served like any other since.
      if effect.kind == .remove, machine.hasEndedWell {
        for index in calls.indices { calls[index].hasServed = true }
      }
      if let reason = refusal(of: effect, among: await verdicts(of: calls), key, isUndo) { return reason }
      if !calls.isEmpty, effect != removal, effect.kind != .stop || !isUndo {
        clearedNodes.insert(effect.node)
      }
    }
    return nil
  }

  /// A final start begins a new cluster on purpose. So only the plan judges it, before the run changes the node's settings.
  private func undeclaredStart(
    _ key: TaskKey, _ step: PlannedStep, on node: NodeName?, units: [NodeName: String]? = nil
  ) -> PlannedEffect? {
    guard let observer, step.isFinal != true else { return nil }
    return plan.undeclaredStart(by: step.tasks[key.index], of: step, on: node, units ?? observer.units)
  }

  /// It reads every act of the run, which would be too slow for each check.
  func expectationAtTheEnd() -> Expectation {
    let units = observer?.units
    var expectation = machine.expectation
    expectation.otherStarts = plan.steps.flatMap { step in
      step.taskKeys.filter { machine.isDone($0) && machine.undos[$0] == nil }
        .compactMap { undeclaredStart($0, step, on: machine.sentTo[$0], units: units)?.node }
    }
    let acts = plan.steps.filter { $0.role == .act }.flatMap { zip($0.taskKeys, $0.tasks) }
      .compactMap { key, task in machine.sentTo[key].map { (node: $0, act: task.act) } }
    // Only an allowance of the author lets such a stop run. So a member that stays stopped is wanted.
    var stopped: Set<NodeName> = []
    for case (let node, let act?) in acts {
      guard let unit = units?[node] else { continue }
      if act.starts(unit) { stopped.remove(node) }
      if act.stops(unit) { stopped.insert(node) }
    }
    if stopped.isEmpty { expectation.touched = Set(acts.map(\.node)) }
    return expectation
  }

  /// The calls for a start that must also pass on the cluster as it is now. `belay rollback` may come days later.
  /// And this process knows nothing about a member that has failed by itself, or that was stopped before a resume.
  private func repetitions(of calls: [GuardCall]) async -> [GuardCall] {
    let isLate = machine.reopening != nil
    var starts = calls.filter {
      $0.declared.effects.contains(.start)
        && (isLate || $0.hasServed && !clearedNodes.contains($0.effect.node))
    }
    guard !starts.isEmpty, let now = await observer?.observe(), let membership = now.membership else {
      return []
    }
    for index in starts.indices { starts[index].observation = now }
    return starts.filter { isLate || membership.member(of: $0.effect.node)?.health != .healthy }
  }

  private func verdicts(of calls: [GuardCall]) async -> [DeclaredVerdict] {
    var verdicts: [DeclaredVerdict] = []
    // If another member has failed since the stop, each second that a start waits for it is an outage.
    let hurry = calls.first { $0.effect.kind == .start }.map {
      ImpatientTransport(world.transport, except: $0.effect.node)
    }
    for call in await calls + repetitions(of: calls) {
      var found = await survey(hurrying: hurry).problems(in: call, of: plan)
      if !found.isEmpty, hurry?.hasGivenUpANode == true { found = await survey.problems(in: call, of: plan) }
      while !found.isEmpty, canAct, await hadNoNetwork() { found = await survey.problems(in: call, of: plan) }
      verdicts.append(plan.verdict(on: call, problems: found))
    }
    return verdicts
  }

  /// Stops a member that has started as a cluster of its own, in place of the undo. It may have taken writes, so only the
  /// operator may start it again. Returns false if the undo concerns no such member.
  func holdsBackAStray(_ key: TaskKey, _ step: PlannedStep) async -> Bool {
    guard let effect = step.effect ?? undeclaredStart(key, step, on: machine.sentTo[key]),
      [.start, .restart, .stop, .transferLeadership].contains(effect.kind),
      let observer
    else {
      return false
    }
    let node = effect.node
    let run = Expectation(before: plan.before?.membership, effects: [PlannedEffect(kind: .start, node: node)])
    guard machine.seen.strays.contains(node) || observer.stray(in: scope.now, after: run) != nil else {
      return false
    }
    let now = await observer.observe()
    record(.observed(purpose: "before undoing \(step.id)", observation: now))
    if observer.stray(in: now, after: run) != nil, let unit = observer.units[node] {
      record(.strayed(node: node))
      let stop = PreparedCommand(stopping: unit).run(as: step.become)
      guard let (outcome, _) = await journalAndSendUndo(stop, to: node, step, key, unobserved) else {
        return true
      }
      guard outcome == .undone else {
        leavePending(key, "\(node) serves as a cluster of its own, and belay could not stop it. Stop it now")
        return true
      }
    }
    guard machine.seen.strays.contains(node) else { return false }
    if machine.undos[key] == .running || machine.actions.contains(.undo(key)) {
      leavePending(
        key,
        "\(node) has served as a cluster of its own, so belay does not start it. Save what clients wrote there, correct its "
          + "settings, and start it yourself")
    }
    return true
  }

  /// A stop needs no effect after an earlier one. But if the member serves again, the guards must judge it.
  func refusalOfASecondStop(_ step: PlannedStep, _ key: TaskKey) async -> String? {
    guard step.effect == nil, let node = step.tasks[key.index].place.name,
      let stop = plan.steps.prefix(while: { $0.id != step.id }).last(where: { $0.effect?.node == node })?
        .effect,
      stop.kind == .stop, let unit = observer?.liveness.service(on: node),
      step.tasks[key.index].act?.stops(unit) == true, await observer?.serves(node) != false
    else { return nil }
    let now = await observe(purpose: "before \(step.id)")
    guard let membership = now.membership else { return now.reasonForNoMembership }
    return guardReason(stop, on: membership, key: key, isUndo: false)
  }

  /// Why an undo without an effect must not stop a member that the run found down, and that runs now.
  func refusalOfAHiddenStop(_ step: PlannedStep, _ key: TaskKey) async -> String? {
    guard step.undo.effect == nil, let node = machine.sentTo[key], let before = plan.before,
      let report = before.report(of: node), report.state != .serves, report.isSpare != true,
      !plan.steps.contains(where: { $0.effect?.kind.changesMembers == true })
    else { return nil }
    let act = step.tasks[key.index].act
    // If the run has stopped the unit itself, an earlier undo starts it again.
    let stopsTheUnit = act?.unitStoppedByUndo.map {
      $0 == observer?.units[node] && act?.before?.isForecast != true
    }
    guard stopsTheUnit ?? (step.effect == PlannedEffect(kind: .start, node: node)),
      let now = await observe(purpose: "before undoing \(step.id)").observation, now.mayRun(node)
    else { return nil }
    guard now.works else {
      // If the others still run, this member may be the cause, and its stop is the remedy.
      return before.reports.first { before.works && $0.state == .serves && !now.mayRun($0.node) }
        .map { "\($0.node) has failed since, and the cluster may need \(node). So belay leaves it running" }
    }
    guard let membership = now.membership, let member = membership.member(of: node) else { return nil }
    guard before.works else {
      return member.health == .healthy
        ? "the cluster works again with \(node), so belay leaves it running" : nil
    }
    if machine.reopening == nil, step.effect?.kind == .restart, member.health == .healthy {
      // It has brought other data. The guards cannot tell whose is right, but the cluster agreed without it.
      if membership.divergedMembers.contains(member), before.membership?.divergedMembers == [],
        before.reports.allSatisfy({ $0.state != .serves || now.report(of: $0.node)?.state == .serves })
      {
        return nil
      }
      return "\(node) serves since its restart, so belay leaves it running"
    }
    let stop = PlannedEffect(kind: .stop, node: node)
    if let reason = guardReason(stop, on: membership, key: key, isUndo: true) { return reason }
    let guards = (observer?.system.guardRunbooks ?? []).filter { !$0.effects.contains(.start) }
    return refusal(
      of: stop, among: await verdicts(of: plan.calls(of: guards, before: stop, now: now)), key, true)
  }

  var survey: Survey { survey(hurrying: nil) }

  private func survey(hurrying hurry: ImpatientTransport?) -> Survey {
    Survey(
      transport: hurry ?? world.transport, observer: hurry.map { observer?.asking(through: $0) } ?? observer,
      secrets: world.secrets, clock: world.clock, atOnce: world.atOnce)
  }

  private func refusal(
    of effect: PlannedEffect, among verdicts: [DeclaredVerdict], _ key: TaskKey, _ isUndo: Bool
  ) -> String? {
    for verdict in verdicts {
      record(.judged(task: key, isUndo: isUndo, verdict: verdict))
      if verdict.decision == .refuse {
        return "\(effect.kind.rawValue) \(effect.node) is unsafe: \(verdict.text)"
      }
    }
    return nil
  }
}
