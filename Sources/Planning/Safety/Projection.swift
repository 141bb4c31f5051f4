package import Model

/// The membership as it will be if an act succeeds. The timeline and the guards use it.
extension Membership {
  package func applying(_ kind: Effect.Kind, to node: NodeName) -> Membership {
    var next = self
    let position = members.firstIndex { $0.node == node }
    if position == nil, kind == .start || kind == .restart,
      let back = absentVoters.first(where: { $0.node == node })
    {
      next.members.append(back)
      next.absent?.removeAll { $0.node == node }
      return next.applying(.start, to: node)
    }
    if [.addLearner, .addVoter, .remove].contains(kind) { next.absent?.removeAll { $0.node == node } }
    switch kind {
    case .addLearner, .addVoter:
      if position == nil {
        next.members.append(
          Member(
            id: MemberID("(new) \(node)"), node: node, name: node.rawValue, isVoter: kind == .addVoter,
            health: .unknown, isLeader: false, index: nil, record: [:]))
      }
    case .promote:
      if let position { next.members[position].isVoter = true }
    case .remove:
      if let position { next.members.remove(at: position) }
    case .start, .restart:
      if let position {
        next.members[position].health = .healthy
        next.groups?.start(members[position].id)
      }
    case .stop, .wipe:
      if let position {
        next.members[position].health = .unhealthy
        next.members[position].isLeader = false
      }
    case .transferLeadership:
      next.moveLeadership(awayFrom: node)
    }
    return next
  }

  func applying(_ effect: PlannedEffect?) -> Membership {
    effect.map { applying($0.kind, to: $0.node) } ?? self
  }

  /// The verdict if the guard will not allow the effect. A plan assumes that a learner catches up.
  func objection(to effect: PlannedEffect) -> GuardVerdict? {
    judge(effect.kind, on: effect.node, learnerCaughtUp: true).flatMap { $0.decision == .allow ? nil : $0 }
  }

  private mutating func moveLeadership(awayFrom node: NodeName) {
    guard leader?.node == node,
      let successor = members.firstIndex(where: { $0.isVoter && $0.health == .healthy && $0.node != node })
    else { return }
    for index in members.indices { members[index].isLeader = index == successor }
  }

  /// The operation that the quorum guard judges for an effect; nil if the effect cannot cost the quorum.
  package func operation(for kind: Effect.Kind, on node: NodeName) -> GuardedOperation? {
    let subject = member(of: node)
    switch kind {
    case .addLearner: return .addLearner
    case .addVoter: return .addVoter
    case .promote: return .promote
    case .remove: return subject?.isVoter == false ? .removeLearner : .remove
    case .stop, .restart, .wipe: return subject == nil ? nil : .stop
    case .start, .transferLeadership: return nil
    }
  }

  /// Judges an effect on this membership; nil if there is nothing to guard.
  package func judge(_ kind: Effect.Kind, on node: NodeName, learnerCaughtUp: Bool? = nil) -> GuardVerdict? {
    guard hasVotes, let operation = operation(for: kind, on: node) else { return nil }
    let isNew = operation == .addVoter || operation == .addLearner
    let guarded = (members + absentVoters.filter { !isNew || $0.node != node }).map {
      GuardedMember(name: $0.label, isVoter: $0.isVoter, health: $0.health, isLeader: $0.isLeader)
    }
    let target = member(of: node)?.label ?? node.rawValue
    return Planning.judge(operation, target: target, among: guarded, learnerCaughtUp: learnerCaughtUp)
  }
}
