import Acts
package import Model
package import Planning

/// Judges the evidence of a resumed run. A check shows only the moment in which it ran, and a pause may take days.
struct Resumption {
  let machine: RunMachine
  /// The nodes that a recovery gives up.
  let lost: Set<NodeName>

  /// Whether every open outcome is settled, and the run is about to go forward.
  var isDue: Bool {
    machine.phase == .forward && machine.rollingPause == nil && machine.unknown.isEmpty
      && machine.interruption == nil && machine.firstFailure == nil && machine.stopReason == nil
      && machine.takenOver == nil && !machine.deferred.isCatchingUp
  }

  /// The act that gives up data, if it has failed and is due again. Only its checks have chosen which data that is.
  var failedLine: TaskKey? {
    guard let line = machine.plan.steps.first(where: { $0.isFinal == true && usesTheChecks($0) }),
      machine.plan.isRecovery || line.effect?.kind == .wipe
    else { return nil }
    let tried = line.taskKeys.filter(machine.mayBeUndone)
    return tried.allSatisfy { machine.tasks[$0] == .pending } ? tried.first : nil
  }

  /// The passed checks between the last act and the next one. An earlier check cannot be repeated, because the run
  /// itself may have changed its answer. The act `failed` counts as the next one.
  func outdatedChecks(repeating failed: StepID?) -> [StepID] {
    let open = Set(machine.unfinishedTurns)
    let rest = machine.plan.steps.reversed().filter { machine.decisions[$0.id] != false }
      .prefix { $0.id == failed || !usesTheChecks($0) }
      .drop { $0.role != .act || $0.taskKeys.allSatisfy(machine.isPassed) }
    return rest.reversed().filter { step in
      (step.role == .diagnose || step.role == .verify) && machine.isPassed(step)
        && (step.turn.map(open.contains) ?? true)
    }.map(\.id)
  }

  /// The last approval that no act has followed, and the passed checks between it and the act before it.
  var openApproval: (step: StepID, checks: [PlannedStep])? {
    let sinceLastAct = machine.plan.steps.reversed().filter {
      machine.decisions[$0.id] != false && !$0.isSkipped
    }
    .prefix { $0.role != .act || !$0.taskKeys.contains(where: machine.mayBeUndone) }
    .filter { $0.role != .act && machine.isPassed($0) }.drop { $0.role != .approve }
    return sinceLastAct.first.map { ($0.id, sinceLastAct.reversed().filter { $0.role != .approve }) }
  }

  /// The checks that have allowed a spare to start or to join. The acts between them only prepare it, so they must
  /// still pass. `units`: the unit of the database on each node.
  func checksOfTheSpare(before step: PlannedStep, units: [NodeName: String]) -> [PlannedStep] {
    let plan = machine.plan
    func activates(_ act: PlannedStep) -> Bool {
      plan.changes.added.contains { act.activates($0, unit: units[$0]) }
    }
    guard activates(step), !plan.isRecovery, !step.taskKeys.contains(where: machine.mayBeUndone) else {
      return []
    }
    return plan.steps.prefix { $0.id != step.id }.filter {
      machine.decisions[$0.id] != false && !$0.isSkipped
    }
    .reversed().prefix { $0.role != .act || prepares($0) && !activates($0) }
    .reversed().filter { $0.role == .diagnose && machine.isPassed($0) }
  }

  private func prepares(_ act: PlannedStep) -> Bool {
    let removed = machine.plan.steps.filter { $0.effect?.kind == .remove && machine.isDoneAct($0) }
    return act.effect == nil && act.isFinal != true
      && !act.tasks.contains { task in removed.contains { $0.effect?.node == task.place.name } }
  }

  /// An act on a lost node changes nothing that the remaining nodes could show. An approver has seen the old answers.
  private func usesTheChecks(_ step: PlannedStep) -> Bool {
    if step.role == .approve { return step.needs.compactMap(machine.step).allSatisfy(machine.isPassed) }
    return step.role == .act
      && step.taskKeys.contains { machine.mayBeUndone($0) && machine.sentTo[$0].map(lost.contains) != true }
  }

  /// The members that make the rest of a recovery needless and harmful: with them, the cluster works again.
  func returned(in now: Observation) -> [NodeName] {
    guard now.works, let before = machine.plan.before, let line = machine.plan.line, !machine.isPassed(line)
    else { return [] }
    // The final act itself may have started a node.
    return now.returned(since: before).filter { machine.firstFinalAct == nil || lost.contains($0) }
  }
}

extension Runner {
  /// Before a run goes on after a wait: stops a recovery whose reasons are gone, and makes outdated checks due again.
  func review(_ resumption: Resumption) async {
    if plan.isRecovery, machine.hasActed, let reason = await reasonAgainstRecovery(resumption) {
      return pause("\(reason). End this run: belay rollback \(world.run)")
    }
    if let node = await foreignStarts?.memberThatJoinedByHand() {
      return pause(
        "\(node) may have joined without this run. See how to end the run: belay rollback \(world.run)"
      )
    }
    if machine.skippedTurns.isEmpty, let node = plan.changes.added.intersection(foreignNodes.keys).min() {
      return pause("\(foreignNodes[node] ?? ""). To end this run: belay rollback \(world.run)")
    }
    if machine.seen.needsANewStart { _ = await observe(purpose: "after the pause") }
    if let spare = machine.nextToJoin,
      let change = await observer?.observe().membership.flatMap(machine.foreignChange)
    {
      return pause(
        "\(change), so \(spare) needs a new plan. See how to end this run: belay rollback \(world.run)")
    }
    var failed = resumption.failedLine
    if let key = failed, let step = plan.step(key.step), step.landed != nil,
      await hasLanded(key, step, purpose: "before trying \(key) again", checkingTwice: false) == true
    {
      failed = nil
    }
    let steps = resumption.outdatedChecks(repeating: failed?.step)
    if !steps.isEmpty { record(.outdated(steps: steps)) }
  }

  /// Why an act must not run, for a cause that no guard can see.
  func obstacle(to key: TaskKey, of step: PlannedStep) async -> String? {
    let task = step.tasks[key.index]
    if let reason = await reasonNotToStop(step) { return reason }
    if let reason = await refusalOfASecondStop(step, key) { return reason }
    if let reason = await reasonToEndRecovery(before: step) { return reason }
    if evidenceAge.hasWaited {
      if let reason = await reasonAgainstAnOldPlan() { return reason }
      if let reason = await reasonAgainstAnOldApproval() { return reason }
      if let reason = await reasonAgainstAnOldSpare(step) { return reason }
      if let reason = await formerMembers?.reasonAgainst(task, of: step) { return reason }
    }
    guard machine.firstFinalAct == nil, !machine.actedBefore(key),
      evidenceAge.hasWaited || task.movesData || step.isFinal == true
    else { return nil }
    return await foreignStarts?.reasonAgainst(key, of: step)
  }

  /// Why the first act must not run after a pause or an approval. Its checks have read `$before`, which is old by now.
  private func reasonAgainstAnOldPlan() async -> String? {
    guard !machine.hasActed, machine.skippedTurns.isEmpty, !machine.deferred.isCatchingUp, plan.before != nil
    else { return nil }
    return await planReview.value {
      let now = await self.observe(purpose: "before the first act")
      return await self.survey.refusalOfANewPlan(for: self.machine, in: now.scope)
    }
  }

  /// Why the first act after an approval must not run. The run keeps the results that the operator has seen.
  private func reasonAgainstAnOldApproval() async -> String? {
    guard let (step, passed) = Resumption(machine: machine, lost: world.lost).openApproval else { return nil }
    // Before the first act, `reasonAgainstAnOldPlan` has repeated each diagnosis.
    let checks = passed.filter { machine.hasActed || $0.role == .verify }
    guard !checks.isEmpty, !machine.deferred.isCatchingUp else { return nil }
    let review = approvalReviews[step] ?? SharedAnswer()
    approvalReviews[step] = review
    return await review.value {
      let scope = await self.observe(purpose: "after \(step)").scope
      return await self.survey.refusal(by: checks, in: scope, expecting: self.machine.changes)
    }
  }

  /// Why a spare that was prepared before a pause must not start or join now.
  private func reasonAgainstAnOldSpare(_ step: PlannedStep) async -> String? {
    let checks = Resumption(machine: machine, lost: world.lost).checksOfTheSpare(
      before: step, units: observer?.units ?? [:])
    guard checks.contains(where: { evidenceAge.oldChecks.contains($0.id) }) else { return nil }
    var scope = await observe(purpose: "before \(step.id)").scope
    if !plan.steps.contains(where: { $0.effect != nil && $0.taskKeys.contains(where: machine.mayBeUndone) }) {
      scope.before = scope.now
    }
    return await survey.refusal(by: checks, in: scope, expecting: machine.changes)
  }

  /// Why a recovery must not go on with this act. The lost nodes may return at any time, so belay looks for them before
  /// the first act, each stop and each final act, until the new cluster serves.
  private func reasonToEndRecovery(before step: PlannedStep) async -> String? {
    guard let observer, !world.lost.isEmpty, plan.isRecovery, !machine.deferred.isCatchingUp,
      let before = plan.before
    else { return nil }
    func hasBegunAnew(_ now: Observation?) -> Bool {
      machine.firstFinalAct != nil
        && now?.reports.contains { $0.state == .serves && !world.lost.contains($0.node) } == true
    }
    let stops = step.tasks.contains { task in
      task.place.name.flatMap(observer.liveness.service).map { task.act?.stops($0) == true } ?? false
    }
    guard !machine.hasActed || stops || step.isFinal == true, !hasBegunAnew(scope.now) else { return nil }
    let now = await observer.observe()
    guard !hasBegunAnew(now) else { return nil }
    let back = now.works ? now.returned(since: before).filter(world.lost.contains) : []
    if !back.isEmpty {
      return "the cluster works again, with \(back.map(\.rawValue).joined(separator: ", "))"
    }
    // One of them may not be enough for a quorum, because the run has stopped the others.
    guard machine.firstFinalAct == nil else { return nil }
    return before.unreachableNodes.intersection(world.lost).filter(now.wasReached).min().map {
      "\($0) is reachable again, and may have newer data. Only a new plan can check it"
    }
  }

  private func reasonAgainstRecovery(_ resumption: Resumption) async -> String? {
    guard let observer else { return nil }
    let hasCrossed = machine.firstFinalAct != nil
    let now = hasCrossed ? await observer.observe() : await observer.observeSettled()
    let back = resumption.returned(in: now)
    if !back.isEmpty {
      return "the cluster works again, with \(back.map(\.rawValue).joined(separator: ", "))"
    }
    // The nodes may have served and stopped again during the pause. Then another one may have the newest data.
    guard hasCrossed, now.reports.allSatisfy({ $0.state != .serves }) else { return nil }
    return await survey.changedCheck(of: machine, run: world.run, nodes: world.nodes, now: now).map {
      "the check \($0.id) (\($0.title)) has another result now"
    }
  }
}

extension RunMachine {
  /// A spare that has yet to join. The plan prepares it for the members that it has seen, as with a list of its peers.
  package var nextToJoin: NodeName? {
    guard skippedTurns.isEmpty, !plan.isRecovery else { return nil }
    return plan.steps.first {
      !$0.isSkipped && $0.effect?.kind.addsAMember == true && !$0.taskKeys.contains(where: mayBeUndone)
    }?.effect?.node
  }

  /// Whether a member is healthy again that leaves before its replacement joins, because the plan found it down.
  func hasReturned(_ node: NodeName, in now: Membership) -> Bool {
    guard let before = plan.before?.membership, firstFinalAct == nil, nextToJoin != nil else { return false }
    return before.member(of: node)?.health != .healthy && now.member(of: node)?.health == .healthy
  }

  /// How somebody else has changed the members since the plan was made.
  package func foreignChange(in now: Membership) -> String? {
    guard let before = plan.before?.membership else { return nil }
    let expected = plan.changes.added.union(plan.changes.removed).union(before.missing).map(\.rawValue)
    let old = Set(before.members.map(\.label)).subtracting(expected)
    let new = Set(now.members.map(\.label)).subtracting(expected)
    if let joined = new.subtracting(old).min() { return "\(joined) has joined meanwhile" }
    return now.listsDead == true ? old.subtracting(new).min().map { "\($0) has left meanwhile" } : nil
  }

  /// Makes passed checks due again, and the conditions that may have used their answers.
  mutating func repeatChecks(_ ids: [StepID]) throws(IllegalEvent) {
    let checks = ids.compactMap(step).filter { ($0.role == .diagnose || $0.role == .verify) && isPassed($0) }
    try require(
      phase == .forward && checks.count == ids.count, "only checks that have passed can be repeated")
    for check in checks {
      for task in check.taskKeys { tasks[task] = .pending }
      outputs.remove(check.id)
    }
    guard skippedTurns.isEmpty else { return }
    for step in plan.steps.drop(while: { $0.id != ids.first })
    where step.taskKeys.allSatisfy({ tasks[$0] == .pending }) {
      if case .when = step.condition { decisions[step.id] = nil }
    }
  }
}
