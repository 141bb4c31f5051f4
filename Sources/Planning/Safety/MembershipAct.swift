package import Model

/// The membership part of an act.
struct MembershipAct {
  var id: StepID
  var effect: PlannedEffect?
  /// The undo's effect on the membership; nil if the undo has none.
  var undo: PlannedEffect?
  /// Whether the act is irreversible and changes the members or their health.
  var isIrreversible: Bool
  /// Whether an automatic rollback stops at this act.
  var isFinal = false
  /// For an act of a join after a final act: the node that joins.
  var joins: NodeName?
  /// Whether the cluster shows if the act had an effect. If it had none, belay does not need to undo it.
  var hasLandedCheck: Bool
  /// The last membership acts that must be done before it.
  var needs: Set<Int>
}

extension Plan {
  /// The acts whose effect or undo changes the membership, in the plan's order.
  var membershipActs: [MembershipAct] {
    var acts: [MembershipAct] = []
    // For each step, the last membership act on each path of `needs` before it.
    var before: [StepID: Set<Int>] = [:]
    var join: PlannedJoin?
    for step in steps {
      let needs = step.needs.reduce(into: Set<Int>()) { $0.formUnion(before[$1] ?? []) }
      guard step.isActiveAct, step.effect != nil || step.undo.effect != nil || step.isFinal == true else {
        before[step.id] = needs
        continue
      }
      before[step.id] = [acts.count]
      if step.isFinal == true { join = self.join(after: step.id) }
      acts.append(
        MembershipAct(
          id: step.id, effect: step.effect, undo: step.undo.effect,
          isIrreversible: step.isIrreversible && step.effect.map { $0.kind != .transferLeadership } == true,
          isFinal: step.isFinal == true, joins: join.flatMap { $0.steps.contains(step.id) ? $0.node : nil },
          hasLandedCheck: step.landed != nil, needs: needs))
    }
    return acts
  }
}

extension PlannedUndo {
  /// The undo's effect on the membership.
  package var effect: PlannedEffect? {
    switch self {
    case .commands(let effect, _), .restore(let effect): effect
    case .nothing, .restoreFile, .covered, .none: nil
    }
  }
}

extension Observation {
  /// How many more voters may fail before the cluster stops those that depend on it. Below 0 it has no quorum.
  package var spareVotes: Int {
    guard let membership, !membership.wantsLeader || membership.leader != nil else { return -1 }
    return membership.hasVotes ? membership.tolerance : 1
  }

  /// Whether the cluster has a quorum, a leader if it needs one, and a healthy member.
  package var works: Bool {
    spareVotes >= 0 && membership?.members.contains { $0.health == .healthy } == true
  }

  /// The healthy members that gave no view in an earlier observation.
  package func returned(since earlier: Observation) -> [NodeName] {
    (membership?.members ?? []).filter { $0.health == .healthy }.compactMap(\.node)
      .filter { earlier.report(of: $0)?.view == nil }
  }
}

extension Membership {
  /// How many more healthy voters may fail without the loss of the quorum. Below 0 it is already lost. Without votes,
  /// one healthy member is enough.
  package var tolerance: Int {
    guard hasVotes else { return healthyVoters.count - 1 }
    guard isWeighted == true else { return healthyVoters.count - neededVotes }
    // The heaviest members fail first.
    var left = healthyVoters.map { $0.weight ?? 0 }.sorted()
    var failures = -1
    while left.reduce(0, +) >= neededVotes {
      left.removeLast()
      failures += 1
    }
    return failures
  }

  /// How many votes, or how much weight, a quorum needs.
  package var neededVotes: Int {
    guard isWeighted == true else { return quorum(of: voters.count) }
    return quorum(of: voters.filter { $0.isStopped != true }.reduce(0) { $0 + max(0, $1.weight ?? 1) })
  }

  /// Without what changes all the time. States that differ only in that count as the same.
  var asGuardsSeeIt: Membership {
    var asGuardsSeeIt = self
    for index in members.indices { asGuardsSeeIt.members[index].index = nil }
    return asGuardsSeeIt
  }

  /// The membership after `member` failed. If it led, a bystander becomes leader if possible.
  func failing(_ member: MemberID, bystanders: Set<MemberID>) -> Membership {
    var next = self
    guard let index = members.firstIndex(where: { $0.id == member }) else { return self }
    next.members[index].health = .unhealthy
    guard next.members[index].isLeader else { return next }
    next.members[index].isLeader = false
    let successors = next.members.indices.filter {
      next.members[$0].isVoter && next.members[$0].health == .healthy
    }
    if let successor = successors.first(where: { bystanders.contains(next.members[$0].id) })
      ?? successors.first
    {
      next.members[successor].isLeader = true
    }
    return next
  }

  /// The members and their votes, without their ids.
  var seats: Set<String> { Set(members.map { "\($0.label) \($0.isVoter)" }) }
}
