package import Model

/// The membership as it will be if an act succeeds. The timeline and the guards use it.
extension Membership {
  /// `other`: the new leader, or the member whose groups a joining one gets.
  package func applying(_ kind: Effect.Kind, to node: NodeName, other: NodeName? = nil) -> Membership {
    var next = self
    let position = members.firstIndex { $0.node == node }
    if position == nil, kind == .start || kind == .restart,
      let back = absentVoters.first(where: { $0.node == node })
    {
      next.members.append(back)
      next.absent?.removeAll { $0.node == node }
      return next.applying(.start, to: node)
    }
    if kind.addsAMember || kind == .remove { next.absent?.removeAll { $0.node == node } }
    guard let position else {
      guard kind.addsAMember else { return next }
      let id = Member.plannedID(of: node)
      next.members.append(
        Member(
          id: id, node: node, name: node.rawValue, isVoter: kind != .addLearner,
          health: kind == .join ? .healthy : .unknown, isLeader: false, index: nil, record: [:],
          isSilent: true))
      if kind == .join { next.groups?.grow(by: id, like: other.flatMap(member)?.id, in: self) }
      return next
    }
    if leadership == .elected, [.stop, .wipe, .remove].contains(kind) { next.moveLeadership(awayFrom: node) }
    switch kind {
    case .addLearner, .addVoter: break
    case .promote, .join: next.members[position].isVoter = true
    case .remove:
      next.members.remove(at: position)
      next.groups?.remove(members[position].id)
    case .start, .restart:
      next.members[position].health = .healthy
      (next.members[position].isStopped, next.members[position].why) = (nil, nil)
      next.groups?.start(members[position].id)
    case .stop, .wipe:
      next.members[position].health = .unhealthy
      next.members[position].isLeader = false
      if isWeighted == true { next.members[position].isStopped = true }
    case .transferLeadership:
      if members[position].record["leads"] == true { next.members[position].record["leads"] = false }
      next.moveLeadership(awayFrom: node, to: other)
    }
    return next
  }

  package func applying(_ effect: PlannedEffect?) -> Membership {
    effect.map { applying($0.kind, to: $0.node, other: $0.other) } ?? self
  }

  /// The membership if all members that belay could not ask do serve.
  package var ifUnknownMembersServe: Membership {
    var next = self
    for index in members.indices where members[index].health == .unknown && !members[index].isJoining {
      next.members[index].health = .healthy
    }
    return next
  }

  private mutating func moveLeadership(awayFrom node: NodeName, to wanted: NodeName? = nil) {
    let able = members.indices.filter {
      members[$0].isVoter && members[$0].health == .healthy && members[$0].node != node
    }
    guard leader?.node == node,
      let successor = able.first(where: { members[$0].node == wanted }) ?? able.first
    else { return }
    for index in members.indices { members[index].isLeader = index == successor }
  }

  /// The operation that the quorum guard judges for an effect; nil if the effect cannot cost the quorum.
  package func operation(for kind: Effect.Kind, on node: NodeName) -> GuardedOperation? {
    let subject = member(of: node)
    switch kind {
    case .addLearner: return .addLearner
    case .addVoter: return .addVoter
    case .join: return .join
    case .promote: return .promote
    case .remove: return subject?.isVoter == false ? .removeLearner : .remove
    case .stop, .restart, .wipe: return subject == nil ? nil : .stop
    case .start, .transferLeadership: return nil
    }
  }

  /// Judges an effect on this membership; nil if there is nothing to guard.
  package func judge(_ kind: Effect.Kind, on node: NodeName, learnerCaughtUp: Bool? = nil) -> GuardVerdict? {
    guard hasVotes, let operation = operation(for: kind, on: node) else { return nil }
    if isWeighted == true { return judgeByWeight(operation, on: node) }
    let guarded = (members + absentVoters.filter { !operation.addsAMember || $0.node != node }).map {
      // Its removal may be the only cure for what makes it unhealthy.
      let votesToLeave = operation == .remove && $0.node == node && $0.record["votes"] == .bool(true)
      return GuardedMember(
        name: $0.label, isVoter: $0.isVoter, health: votesToLeave ? .healthy : $0.health,
        isLeader: $0.isLeader,
        isObserver: $0.isObserver)
    }
    let target = member(of: node)?.label ?? node.rawValue
    return Planning.judge(
      operation, target: target, among: guarded, learnerCaughtUp: learnerCaughtUp, leadership: leadership)
  }

  /// A member that stops cleanly takes its weight with it. So the others go on if they have any weight at all.
  private func judgeByWeight(_ operation: GuardedOperation, on node: NodeName) -> GuardVerdict? {
    let isMember = member(of: node) != nil
    guard isMember || operation.addsAMember else { return nil }
    let after = applying(operation.addsAMember ? .join : .remove, to: node)
    let others = healthyVoters.filter { $0.node != node }
    let weight = others.reduce(0) { $0 + ($1.weight ?? 0) }
    func verdict(_ decision: GuardVerdict.Decision, _ reason: String) -> GuardVerdict {
      GuardVerdict(
        decision: decision, reason: reason, voters: voters.count, healthy: healthyVoters.count,
        quorumBefore: neededVotes, quorumAfter: after.neededVotes, margin: after.tolerance)
    }
    if isMember, operation.addsAMember { return verdict(.refuse, "\(node) is a member already") }
    if let unknown = others.first(where: { $0.weight == nil }) {
      return verdict(.refuse, "belay could not read the weight of \(unknown.label)")
    }
    guard others.contains(where: { !$0.isArbitrator }) else {
      return verdict(.refuse, "no other member with data is healthy")
    }
    guard weight > 0 else {
      return verdict(
        .refuse, "the other healthy members have no weight, so they have no quorum without \(node)")
    }
    return verdict(.allow, "the other healthy members have a weight of \(weight)")
  }
}
