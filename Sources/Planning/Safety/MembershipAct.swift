import Model

/// The membership part of an act.
struct MembershipAct {
  var id: StepID
  var effect: PlannedEffect?
  /// The undo's effect on the membership; nil if the undo has none.
  var undo: PlannedEffect?
  /// Whether the act is irreversible and changes the members or their health.
  var isFinal: Bool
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
    for step in steps {
      let needs = step.needs.reduce(into: Set<Int>()) { $0.formUnion(before[$1] ?? []) }
      guard step.isActiveAct, step.effect != nil || step.undo.effect != nil else {
        before[step.id] = needs
        continue
      }
      before[step.id] = [acts.count]
      var isFinal = false
      if case .none = step.undo { isFinal = step.effect.map { $0.kind != .transferLeadership } ?? false }
      acts.append(
        MembershipAct(
          id: step.id, effect: step.effect, undo: step.undo.effect, isFinal: isFinal,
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
}

extension Membership {
  /// How many more healthy voters may fail without the loss of the quorum. Below 0 it is already lost.
  package var tolerance: Int { healthyVoters.count - quorum(of: voters.count) }

  /// Only the parts that guards use. States that differ only in the rest count as the same.
  var asGuardsSeeIt: Membership {
    var asGuardsSeeIt = self
    for index in members.indices {
      asGuardsSeeIt.members[index].index = nil
      asGuardsSeeIt.members[index].record = [:]
    }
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
