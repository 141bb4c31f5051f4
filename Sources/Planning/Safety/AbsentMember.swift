package import Model

/// A node that is a member in the inventory but not in the cluster's member list.
package struct AbsentMember: Codable, Hashable, Sendable {
  package var node: NodeName
  /// It may still have a vote, because some clusters drop dead members from the list.
  package var mayVote: Bool
  /// The plan itself adds or removes it, so it does not count as missing.
  package var isPlanned = false
  /// True if another node can connect to its database; nil means false or unknown.
  package var listens: Bool?
}

/// The members that a plan adds or removes. For these, the inventory may differ from the cluster.
package struct MembershipChanges: Hashable, Sendable {
  package var added: Set<NodeName> = []
  package var removed: Set<NodeName> = []
  /// Nodes that the run has already removed. They have no vote any more.
  package var gone: Set<NodeName> = []
  /// Nodes that the run has already added.
  package var joined: Set<NodeName> = []

  package init() {}

  package mutating func note(_ kind: Effect.Kind, of node: NodeName) {
    switch kind {
    case .addLearner, .addVoter, .join: added.insert(node)
    case .remove: removed.insert(node)
    case .promote, .stop, .start, .restart, .wipe, .transferLeadership: break
    }
  }
}

extension Plan {
  package var changes: MembershipChanges {
    var changes = MembershipChanges()
    for step in steps { if let effect = step.effect { changes.note(effect.kind, of: effect.node) } }
    // If a node had already left, the plan skips its removal, so no step has this effect.
    changes.removed.formUnion((before?.membership?.absent ?? []).filter(\.isPlanned).map(\.node))
    return changes
  }

  /// Refuses acts on missing members that may be the real cluster. A join checks its node, and a recovery has a phrase.
  mutating func refuseActsOnAnotherCluster() {
    guard let membership = before?.membership, membership.mayBeAnotherCluster, danger == nil else { return }
    let touched = Set(activeActs.flatMap(\.tasks).compactMap(\.place.name)).subtracting(changes.added)
    for absent in membership.absent ?? [] where touched.contains(absent.node) {
      refuse(membership.textOfAnotherCluster(without: absent.node))
    }
  }
}

extension Observation {
  /// Compares the members in the inventory with the members that the cluster lists.
  package mutating func noteAbsent(
    of expected: [NodeName], except changes: MembershipChanges = MembershipChanges(), listsDead: Bool
  ) {
    guard var membership else { return }
    let ids = Set(membership.members.map(\.id))
    // Nodes that the cluster lists under another name than the inventory.
    let renamed = Set(reports.filter { $0.view.map { ids.contains($0.selfID) } ?? false }.map(\.node))
    let absent = expected.filter { membership.member(of: $0) == nil && !renamed.contains($0) }
    membership.listsDead = listsDead ? true : nil
    let mayVote = membership.hasVotes && membership.isWeighted != true && !listsDead
    let open = Set(reports.filter { $0.listens == true }.map(\.node))
    let found = absent.map {
      AbsentMember(node: $0, mayVote: mayVote, listens: open.contains($0) ? true : nil)
    }
    membership.absent = found.isEmpty ? nil : found
    membership.lacksMost = listsDead && absent.count * 2 > expected.count ? true : nil
    membership.excuse(changes)
    self.membership = membership
  }
}

extension Membership {
  /// Members in the inventory that the cluster does not list, except those that the plan adds or removes.
  package var missing: [NodeName] { (absent ?? []).filter { !$0.isPlanned }.map(\.node) }

  /// Whether a missing member may be dead.
  /// If the list keeps dead members, a missing one was removed on purpose, and only the inventory is out of date.
  package var mayHaveLostAny: Bool { listsDead != true && !missing.isEmpty }

  /// Whether most members of the inventory are not listed. A member that has begun a new cluster on an empty disk looks
  /// the same as one whose peers were removed, and they may have the only copies.
  package var mayBeAnotherCluster: Bool { lacksMost == true }

  /// Missing members that count as voters that are down.
  var absentVoters: [Member] {
    (absent ?? []).filter(\.mayVote).map { absent in
      Member(
        id: MemberID("(missing) \(absent.node)"), node: absent.node, name: absent.node.rawValue,
        isVoter: true,
        health: .unknown, isLeader: false, index: nil, record: [:], isSilent: true)
    }
  }

  package mutating func excuse(_ changes: MembershipChanges) {
    for index in (absent ?? []).indices {
      guard let node = absent?[index].node else { continue }
      if changes.added.contains(node) || changes.gone.contains(node) { absent?[index].mayVote = false }
      if changes.added.contains(node) || changes.removed.contains(node) { absent?[index].isPlanned = true }
    }
  }

  func textOfAnotherCluster(without node: NodeName) -> String {
    let listed = members.map(\.label).joined(separator: ", ")
    return
      "\(node) is missing, like most members of the inventory. If \(listed) began a new cluster without the data, "
      + "stop the database there. If \(node) was removed, add it again, or write `state: spare` for it in the inventory"
  }

  /// One sentence for each missing member, with what to do about it.
  package var absenceTexts: [String] { absenceTexts(afterRecovery: false) }

  /// After a recovery, the operator knows why most members are missing.
  package func absenceTexts(afterRecovery: Bool) -> [String] {
    missing.map { node in
      if mayBeAnotherCluster, !afterRecovery { return textOfAnotherCluster(without: node) }
      let member = absent?.first { $0.node == node }
      if member?.listens == true {
        return "\(node) is missing: the cluster does not list it, but its database accepts connections. "
          + "Clients may read old data there, or write data that the cluster lacks. Repair it, or stop it"
      }
      let why =
        listsDead == true
        ? "it was removed from the cluster"
        : member?.mayVote == true ? "it may be dead, and counts as a voter that is down" : "it may be dead"
      return "\(node) is missing: the inventory calls it a member, but the cluster does not list it; \(why). "
        + "Repair it or add it again, or write `state: spare` for it in the inventory"
    }
  }
}
