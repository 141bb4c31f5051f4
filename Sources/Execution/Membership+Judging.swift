import Acts
import Model
import Planning

extension Plan {
  /// Why a guard would refuse the effect; nil if all allow it.
  func refusal(of effect: PlannedEffect, on membership: Membership, _ nodes: [NodeName: Value.Object])
    -> String?
  {
    if let verdict = membership.judge(effect), verdict.decision != .allow { return verdict.reason }
    return declaredVerdicts(of: effect, on: membership, nodes).first { $0.decision == .refuse }?.text
  }
}

extension RunMachine {
  /// The removal that a later undo will do, if this undo stops a healthy new voter. Its guards must judge before the
  /// stop: a voter that is stopped and still listed costs the cluster one failure that it tolerates now.
  func removal(after effect: PlannedEffect, on membership: Membership) -> PlannedEffect? {
    let removal = PlannedEffect(kind: .remove, node: effect.node)
    guard effect.kind == .stop, membership.hasVotes,
      membership.healthyVoters.contains(where: { $0.node == effect.node }),
      plan.steps.contains(where: { $0.undo.effect == removal && $0.taskKeys.contains(where: mayBeUndone) })
    else { return nil }
    return removal
  }

  /// Why the undo of this step must not stop or remove a healthy member, although its own guards allow it.
  func reasonToKeepRunning(
    despite effect: PlannedEffect, undoing step: StepID, on membership: Membership,
    _ nodes: [NodeName: Value.Object]
  ) -> String? {
    if let act = actWithOldData(behind: effect, undoing: step, on: membership, nodes) {
      return
        "belay leaves \(effect.node) running: the undo of \(act.id) would give it data that is out of date"
    }
    let removal = removal(after: effect, on: membership)
    if let refusal = removal.flatMap({ plan.refusal(of: $0, on: membership.applying(effect), nodes) }) {
      return "belay leaves \(effect.node) running, because it could not remove it afterwards: \(refusal)"
    }
    guard !hasEndedWell, effect.kind == .remove || removal != nil,
      let lost = lostMember(replacedBy: effect.node, in: membership)
    else { return nil }
    return
      "\(lost.label) has failed since, and the cluster needs \(effect.node). So belay leaves it running until \(lost.label) is back"
  }

  /// Whether an undo may run although the members do not agree, because it can only help them.
  func needsNoQuorum(undoing step: PlannedStep, seeing now: Observation?, _ nodes: [NodeName: Value.Object])
    -> Bool
  {
    stopsOnlyADeadMember(undoing: step, seeing: now, nodes) || stopsOnlyAJoiner(undoing: step, seeing: now)
  }

  /// Whether the undo of this join runs only on the new node, which has never served and may be why the others have
  /// lost their quorum.
  private func stopsOnlyAJoiner(undoing step: PlannedStep, seeing now: Observation?) -> Bool {
    guard let effect = step.undo.effect, effect.kind == .remove, step.landed == nil, reopening == nil,
      let now, let before = plan.before?.membership, before.member(of: effect.node) == nil,
      !seen.served.contains(effect.node), now.wasReached(effect.node),
      now.report(of: effect.node)?.state == .down, now.showsLostQuorum(of: before)
    else { return false }
    return step.tasks.allSatisfy {
      (step.placeOfUndo(of: $0) ?? $0.place) == .node(effect.node) && $0.undo?.dependsOnTheCluster != true
    }
  }

  /// Whether the undo of this start only stops a member that its own node reports as down. That needs no quorum, and the
  /// next undos may bring the quorum back. Without one, no member may get old data.
  private func stopsOnlyADeadMember(
    undoing step: PlannedStep, seeing now: Observation?, _ nodes: [NodeName: Value.Object]
  ) -> Bool {
    guard let effect = step.undo.effect, effect.kind == .stop, step.landed == nil,
      !step.tasks.contains(where: { $0.undo?.dependsOnTheCluster == true }),
      now?.isStopped(effect.node) == true,
      let downtime = downtime(of: effect.node, around: step.id), downtime.start.id == step.id
    else { return false }
    return downtime.actWithOldData(on: nodes) == nil
  }

  /// The act whose undo would come after this stop of a member that may serve: see `Downtime.actWithOldData`.
  func actWithOldData(
    behind effect: PlannedEffect, undoing step: StepID, on membership: Membership,
    _ nodes: [NodeName: Value.Object]
  ) -> PlannedStep? {
    guard effect.kind == .stop, let health = membership.member(of: effect.node)?.health, health != .unhealthy,
      let downtime = downtime(of: effect.node, around: step), downtime.start.id == step,
      let act = downtime.actWithOldData(on: nodes), act.taskKeys.contains(where: mayBeUndone)
    else { return nil }
    // After a successful start, a member whose state is unknown may take part in the cluster as well.
    return health == .healthy || isPassed(downtime.start) ? act : nil
  }

  /// A member that has failed by itself during the run, if this node is healthy and has a copy of its data.
  private func lostMember(replacedBy node: NodeName, in now: Membership) -> Member? {
    guard let new = now.member(of: node), new.health == .healthy, new.isVoter,
      new.record["trouble"]?.stringValue == nil
    else { return nil }
    let changed = plan.steps.filter { $0.taskKeys.contains { attempts[$0] != nil } }.compactMap(
      \.effect?.node)
    return plan.before?.membership?.members.first { old in
      guard let name = old.node, old.health == .healthy, !changed.contains(name) else { return false }
      return old.record["shard"] == new.record["shard"]
        && (now.member(of: name)?.health ?? .unhealthy) == .unhealthy
    }
  }
}

extension Membership {
  func judge(_ effect: PlannedEffect) -> GuardVerdict? {
    judge(effect.kind, on: effect.node, learnerCaughtUp: hasCaughtUp(effect.node))
  }

  /// An earlier step has chosen the next leader, perhaps days ago.
  func reasonAgainstHeir(of effect: PlannedEffect) -> String? {
    guard effect.kind == .transferLeadership, member(of: effect.node)?.leads == true, let heir = effect.other,
      member(of: heir)?.health != .healthy
    else { return nil }
    return "\(heir) is to take over from \(effect.node), but is not a healthy member. "
      + "Repair it, or choose another one with belay move-leader"
  }

  /// etcd promotes a learner only if its log has at least 90% of the leader's.
  func hasCaughtUp(_ node: NodeName) -> Bool? {
    guard let own = member(of: node)?.index, let leading = leader?.index else { return nil }
    return own * 10 >= leading * 9
  }
}
