package import Model

/// Compares the members at the end of a run with the effects of its acts.
package struct Expectation: Sendable {
  private let before: Membership?
  /// The effects of the acts that were done, in their order.
  private let effects: [PlannedEffect]
  /// A recovery has no effects that the members could contradict, but it must leave one cluster.
  private let isRecovery: Bool
  /// Members that acts have started without an effect that says so.
  package var otherStarts: [NodeName] = []
  /// The nodes on which acts have run. A command may break a member without any effect that says so.
  package var touched: Set<NodeName> = []

  package init(before: Membership?, effects: [PlannedEffect], isRecovery: Bool = false) {
    self.isRecovery = isRecovery
    self.before = before
    self.effects = effects
  }

  /// What keeps the run from ending well, although the members contradict none of its effects.
  package func doubts(in now: Observation) -> [String] {
    if let membership = now.membership { return outages(in: membership) }
    let needsMembers =
      isRecovery && now.reports.count { $0.state == .serves } > 1
      || before != nil && effects.contains { $0.kind.changesMembers || $0.kind == .restart }
      || before != nil && !touched.isEmpty && !leavesAMemberStopped
    return needsMembers ? ["belay could not check the result: \(now.reasonForNoMembership)"] : []
  }

  /// Members that have left, although no act has removed them. One may have begun a new cluster, or removed another one.
  package func vanished(from now: Membership) -> [String] {
    guard let before, before.listsDead == true, !effects.isEmpty else { return [] }
    let removed = effects.filter { $0.kind == .remove }.map(\.node)
    return now.missing.filter { before.member(of: $0) != nil && !removed.contains($0) }
      .map { "\($0) is no longer a member" }
  }

  /// A new outage that waiting does not end: a new or restarted member may be its cause.
  package func harm(in observation: Observation) -> String? {
    guard let before else { return nil }
    let hasAdded = effects.contains(where: \.kind.addsAMember)
    guard let now = observation.membership else {
      return hasAdded && observation.showsLostQuorum(of: before) ? "the members have lost their quorum" : nil
    }
    if hasAdded { return now.outages(since: before).first }
    guard effects.contains(where: { $0.kind == .start || $0.kind == .restart }) else { return nil }
    // The copies of a restarted member need their time.
    var members = now
    members.groups = nil
    return members.outages(since: before).first
  }

  /// Why a member that the run has added cannot take the place of this one. A dead member must stay removable.
  package func troubleOfANewMember(replacing node: NodeName, in now: Membership) -> String? {
    let old = before?.members.compactMap { $0.record["trouble"]?.stringValue } ?? []
    return added.filter { $0 != node }.compactMap { name in
      let new = now.member(of: name)
      if new?.health != .healthy, now.member(of: node)?.health == .healthy {
        return "\(name): \(new?.why ?? "it is not a healthy member")"
      }
      return new?.record["trouble"]?.stringValue.flatMap { old.contains($0) ? nil : "\(name): \($0)" }
    }.first
  }

  /// The nodes that the run has added and started, and has left running.
  private var added: [NodeName] {
    effects.filter(\.kind.addsAMember).map(\.node).filter { node in
      let own = effects.filter { $0.node == node && $0.kind != .transferLeadership }.map(\.kind)
      return own.contains(where: \.startsAServer) && ![.stop, .wipe, .remove].contains(own.last)
    }
  }

  /// A member that the run has started, and that serves as a cluster of its own while the others go on without it.
  /// No check can foresee every setting that causes this. Some systems restart a leader to move leadership.
  package func stray(in now: Observation, voting: Voting) -> NodeName? {
    guard let before else { return nil }
    let started = effects.filter { [.start, .restart, .transferLeadership].contains($0.kind) }.map(\.node)
    return (started + otherStarts).first { node in
      // A new node may be alone for a while. With another identifier, it will never join.
      let isNew = effects.contains { $0.node == node && $0.kind.addsAMember }
      guard let own = now.report(of: node)?.view, own.isHealthy,
        before.member(of: node) != nil || isNew && own.cluster != before.cluster,
        own.leader == own.selfID || !voting.hasLeader
      else { return false }
      let rest = agree(now.reports.filter { $0.node != node }, voting: voting)
      let isAlone = own.members?.allSatisfy { $0.id == own.selfID || $0.isLearner } == true
      // With a wrong name or weight, it lists the others and still leads beside their leader.
      let isASecondLeader =
        voting.hasLeader && rest.membership?.leader?.health == .healthy
        && effects.contains { $0.node == node && $0.kind != .transferLeadership }
      return (isAlone || isASecondLeader) && rest.works && rest.membership?.cluster == before.cluster
        && rest.membership?.healthyVoters.contains { $0.node.flatMap(before.member) != nil } == true
    }
  }

  package static func text(forStray node: NodeName) -> String {
    "\(node) has started as a cluster of its own, and may have taken writes"
  }

  /// The effects that the members contradict. With one of them, the run has not done its work.
  package func unmet(by now: Membership) -> [String] {
    effects.map(\.node).withoutRepetitions.compactMap { node in
      let own = effects.filter { $0.node == node }.map(\.kind)
      let member = now.member(of: node)
      if own.last(where: \.changesMembers) == .remove {
        return member == nil ? nil : "\(node) is still a member"
      }
      let mustBeListed =
        own.last != .stop && own.last != .wipe && own.contains { $0.addsAMember || $0 == .restart }
      return mustBeListed && member == nil ? "\(node) is not a member" : nil
    }
  }

  private var leavesAMemberStopped: Bool {
    let removed = Set(effects.filter { $0.kind == .remove }.map(\.node))
    let last = Dictionary(effects.filter { !removed.contains($0.node) }.map { ($0.node, $0.kind) }) { $1 }
      .values
    return last.contains(.stop) || last.contains(.wipe)
  }

  /// Why clients cannot work now, although they could before. A run that leaves a member stopped was judged for that.
  private func outages(in now: Membership) -> [String] {
    guard let before, !effects.isEmpty || !touched.isEmpty, !leavesAMemberStopped else { return [] }
    let hasLostItsLeader =
      before.leader != nil && now.leader == nil && now.members.allSatisfy { $0.health != .unknown }
    // The failure of another member is only a task for the operator: the run has not caused it, and clients go on.
    let needed = failed(in: now).filter { member in
      // A leader counts even if its health is unknown: a server that crashes after each start gives no answer.
      member.record["leads"] == true
        || member.health == .unhealthy
          && (effects.isEmpty ? Array(touched) : effects.map(\.node)).contains { $0 == member.node }
    }
    return (hasLostItsLeader ? ["the cluster has no leader"] : []) + needed.map(failure)
      + now.outages(since: before)
  }

  /// Members that were healthy or have been started, and are not healthy now, although the run has not stopped them.
  package func failures(in now: Membership) -> [String] { failed(in: now).map(failure) }

  private func failed(in now: Membership) -> [Member] {
    now.members.filter { member in
      let last = effects.last { $0.node == member.node && $0.kind != .transferLeadership }?.kind
      return member.health != .healthy && ![.stop, .wipe, .remove].contains(last)
        && (wasHealthy(member) || last?.startsAServer == true || member.node.map(added.contains) == true)
    }
  }

  private func wasHealthy(_ member: Member) -> Bool {
    before?.members.contains { $0.id == member.id && $0.health == .healthy } == true
  }

  private func failure(of member: Member) -> String {
    "\(member.label) \(wasHealthy(member) ? "was healthy" : "has been started"), and is \(member.health.rawValue) now"
      + (member.why.map { ": \($0)" } ?? "")
  }
}
