import Acts
package import Model
package import Planning

/// Judges the nodes that a run adds or removes, when the run goes on after a pause. The guards protect only members,
/// and such a node may have got another job meanwhile.
struct FormerMembers {
  let machine: RunMachine
  let observer: Observer
  let clock: any RunClock

  private var plan: Plan { machine.plan }

  /// Why an act must not touch a node that the run has removed, or has stopped for that.
  func reasonAgainst(_ task: PlannedTask, of step: PlannedStep) async -> String? {
    let target = step.effect?.node ?? task.place.name
    for node in plan.changes.removed.sorted() {
      if node == target, let reason = await restart(of: node, before: task) { return reason }
      // Guards judge an act with an effect, and deferred acts have their own rule.
      guard step.effect == nil, !machine.deferred.isCatchingUp else { continue }
      // An act on another node may clean up after this one too, unless the operator has left that out.
      if node == target || machine.skippedTurns.isEmpty, let reason = await rejoin(of: node) { return reason }
    }
    return nil
  }

  private func rejoin(of node: NodeName) async -> String? {
    guard
      let removal = plan.steps.last(where: {
        $0.effect?.node == node && $0.effect?.kind.changesMembers == true && machine.isDoneAct($0)
      }), removal.effect?.kind == .remove
    else { return nil }
    // The members need a moment to learn of a removal.
    for _ in 0..<5 {
      guard servesAsAMember(node, in: await observer.observeSettled()) else { return nil }
      await clock.sleep(for: Runner.membershipDelay)
    }
    return "\(node) is a member again, although \(removal.id) has removed it. Only a new plan can remove it"
  }

  private func servesAsAMember(_ node: NodeName, in now: Observation) -> Bool {
    guard let report = now.report(of: node), report.state != .down else { return false }
    // Some systems list a removed node for a while. One that does not answer may serve, unless its machine is off.
    guard report.state != .unreachable || report.listens == true else { return false }
    if let membership = now.membership {
      return membership.member(of: node).map { $0.health == .healthy || !report.state.isKnown } ?? false
    }
    return now.reports.contains { $0.node != node && $0.view?.members?.contains { $0.node == node } == true }
  }

  private func restart(of node: NodeName, before task: PlannedTask) async -> String? {
    guard let unit = observer.liveness.service(on: node), task.act?.stops(unit) != true else { return nil }
    let acts = plan.steps.flatMap { zip($0.taskKeys, $0.tasks) }
      .filter { machine.sentTo[$0.0] == node && machine.mayBeUndone($0.0) }
    guard
      let (stop, last) = acts.last(where: { $1.act?.stops(unit) == true || $1.act?.starts(unit) == true }),
      last.act?.starts(unit) == false
    else { return nil }
    return switch await observer.liveness.isActive(on: node) {
    case false?: nil
    case true?: "\(node) runs again, although \(stop.step) has stopped it. Only a stopped node can leave"
    // A machine that was switched off must stay removable.
    case nil: task.place.name == node ? "belay could not check whether \(node) is still stopped" : nil
    }
  }

  /// The nodes on which belay must undo nothing, with the reason.
  func foreignNodes(in seen: Observation? = nil) async -> [NodeName: String] {
    let open = plan.changes.added.union(plan.changes.removed).sorted().compactMap { node in
      plan.steps.last { step in
        step.undo.acts && step.taskKeys.contains { machine.sentTo[$0] == node && machine.mayBeUndone($0) }
      }.map { (node, $0) }
    }
    guard !open.isEmpty else { return [:] }
    let now = if let seen { seen } else { await observer.observe() }
    var found: [NodeName: String] = [:]
    for (node, step) in open where !now.unreachableNodes.contains(node) {
      found[node] = await otherJob(of: node, undoing: step, now: now)
    }
    if now.membership == nil,
      let node = await ForeignStarts(machine: machine, observer: observer).memberThatJoinedByHand(in: now)
    {
      found[node] = "belay could not check whether \(node) has joined without this run"
    }
    return found
  }

  private func otherJob(of node: NodeName, undoing step: PlannedStep, now: Observation) async -> String? {
    let member = now.membership?.member(of: node)
    guard member?.health != .healthy else { return nil }
    do {
      guard let view = try await observer.view(of: node), view.members?.count ?? 0 > 1 || !mayRunAlone(node),
        let stranger = plan.stranger(in: view, of: step, now: now)
      else { return nil }
      return "\(node) serves another cluster now, with \(stranger). If that is a mistake, stop its database"
    } catch {
      // A node that is still joining gives no answer either.
      guard machine.hasEndedWell || machine.changes.gone.contains(node), now.membership != nil, member == nil
      else { return nil }
      return "\(node) is no longer a member, but may still serve, with writes of its own (\(error.why)). "
        + "Check that, and stop its database"
    }
  }

  /// Whether the run itself may have left the node as a cluster of one: before its join, or after its removal.
  private func mayRunAlone(_ node: NodeName) -> Bool {
    guard let unit = observer.liveness.service(on: node), !plan.changes.removed.contains(node) else {
      return true
    }
    return plan.steps.prefix { $0.effect?.node != node || $0.effect?.kind.addsAMember != true }
      .flatMap(\.tasks).contains { $0.place.name == node && $0.act?.starts(unit) == true }
  }
}

extension Observer {
  /// A sentence for each lost node that a recovery has still to stop, and that runs. belay does not observe a spare. As a
  /// member it may have joined the new cluster, unless only lost nodes serve.
  package func lostNodesThatRun(after runs: [RunLog.Replay], in now: Observation?) async -> [String] {
    let serving = Set(now?.reports.filter { $0.state == .serves }.map(\.node) ?? [])
    let waiting = runs.filter(\.machine.plan.isRecovery).flatMap { run in
      let lost = cluster.nodes.filter { !run.machine.waiting(on: $0.name).isEmpty }
      let isOldCluster = run.machine.firstFinalAct != nil && serving.isSubset(of: lost.map(\.name))
      return lost.filter { $0.state == .spare || isOldCluster && serving.contains($0.name) }.map { node in
        let remedy =
          node.state == .spare
          ? "Stop it: belay resume \(run.start.run)"
          : "Only the nodes that the recovery has kept have the writes since. If their data is intact, stop this one, and start them"
        return (node: node.name, remedy: remedy)
      }
    }
    return await inParallel(waiting) { node, remedy in
      await liveness.isActive(on: node) != true
        ? [] : ["\(node) runs again with its old data, and may be part of a second cluster. \(remedy)"]
    }.flatMap(\.self)
  }

  /// For the preview of a rollback: the nodes on which it would undo nothing, with the reason.
  package func foreignNodes(of machine: RunMachine, in now: Observation?) async -> [NodeName: String] {
    await FormerMembers(machine: machine, observer: self, clock: SystemClock()).foreignNodes(in: now)
  }
}

extension Runner {
  var formerMembers: FormerMembers? {
    observer.map { FormerMembers(machine: machine, observer: $0, clock: world.clock) }
  }
}

extension Plan {
  /// The name of a member that this cluster has never had. A machine may get a new job before its deferred acts run.
  func stranger(in view: MemberView, of step: PlannedStep, now: Observation?) -> String? {
    guard view.isHealthy || view.doubt != nil else { return nil }
    let formerNodes = nodes.filter { $0.state == .member }.map(\.name)
    // The node that is back may spoil the agreement, so ask those that have stayed.
    let stayed = formerNodes.filter { node in !step.tasks.contains { $0.place == .node(node) } }
    let witnesses = stayed.compactMap { now?.report(of: $0)?.view }
    // A new cluster may use the same names.
    let ids = ((before?.reports.compactMap(\.view) ?? []) + witnesses).map(\.cluster)
    if !ids.isEmpty, !ids.contains(view.cluster) {
      return view.members?.first { $0.id == view.selfID }?.name ?? view.reporter.rawValue
    }
    let members = (before?.membership?.members ?? []) + (now?.membership?.members ?? [])
    let names = members.map(\.name) + witnesses.flatMap { $0.members ?? [] }.map(\.name)
    return view.members?.first { other in
      if other.id == view.selfID || names.contains(other.name) { return false }
      // Before a recovery, only the inventory may know the members. Otherwise it is no evidence: ids repeat among clusters.
      return before?.works == true || other.node.map(formerNodes.contains) != true
    }?.name
  }
}
