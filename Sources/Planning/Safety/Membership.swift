package import Model

/// Whether a member serves. `unhealthy` needs evidence: a member that belay cannot ask is `unknown`.
package enum Health: String, Codable, CaseIterable, Sendable {
  case healthy, unhealthy, unknown
}

/// One member of the cluster in the agreed observation.
package struct Member: Codable, Hashable, Sendable {
  package var id: MemberID
  /// The inventory's node, if the system's `identify` found one.
  package var node: NodeName?
  package var name: String
  package var isVoter: Bool
  package var health: Health
  package var isLeader: Bool
  /// The member's log index, if it reported one.
  package var index: Int?
  /// Everything else from the system's view, for `${node.member.…}`.
  package var record: Value.Object
  /// Why it is not healthy, if belay knows. For a healthy member: a question that it has not answered.
  package var why: String?
  /// True if the member gave no view; nil means false.
  package var isSilent: Bool?
  /// True if an act of the plan has stopped it; nil in every observation.
  var isStopped: Bool?

  /// The id of a member that exists only in a plan.
  static func plannedID(of node: NodeName) -> MemberID { MemberID("(new) \(node)") }
  var isJoining: Bool { node.map(Self.plannedID) == id }
  /// It has no vote, and is not waiting for one.
  package var isObserver: Bool { !isVoter && record["observer"] == true }
  /// It votes, but has no data and no node.
  package var isArbitrator: Bool { record["arbitrator"] == true }
  /// Whether it leads the cluster or a part of it, such as a shard.
  package var leads: Bool { isLeader || record["leads"] == true }
  /// Nil if the member did not say it.
  var weight: Int? { isJoining ? 1 : record["weight"]?.intValue }

  /// The name to show: the node's name if there is one.
  package var label: String {
    if let node { return node.rawValue }
    return name.isEmpty ? id.rawValue : name
  }
}

/// The membership that enough members agree on.
package struct Membership: Codable, Hashable, Sendable {
  package var cluster: String
  package var term: Int
  package var members: [Member]
  /// False in a system without votes; nil means true.
  package var votes: Bool?
  /// True if the votes have weights; nil means false.
  package var isWeighted: Bool?
  /// Nil means movable in a system with votes, and otherwise none.
  package var ledBy: Voting.Leadership?
  /// Members in the inventory that the cluster does not list; nil if there are none.
  package var absent: [AbsentMember]?
  /// Whether the cluster's list keeps dead members; nil means that it may drop them.
  package var listsDead: Bool?
  /// Whether such a list lacks most members of the inventory; nil means false. Spares that have joined do not count.
  var lacksMost: Bool?
  /// Nil in a system without groups.
  package var groups: MemberGroups?

  package var hasVotes: Bool { votes ?? true }
  /// Whether a healthy cluster of this kind has a leader.
  package var wantsLeader: Bool { leadership != .leaderless }
  var leadership: Voting.Leadership { ledBy ?? (hasVotes ? .movable : .leaderless) }
  /// Includes missing members that may still have a vote.
  package var voters: [Member] { members.filter(\.isVoter) + absentVoters }
  package var learners: [Member] { members.filter { !$0.isVoter } }
  package var healthyVoters: [Member] { voters.filter { $0.health == .healthy } }
  /// Healthy members with a failed question. Facts are missing from their records.
  package var partlyChecked: [Member] { members.filter { $0.health == .healthy && $0.why != nil } }
  package var leader: Member? { members.first(where: \.isLeader) }
  package func member(of node: NodeName) -> Member? { members.first { $0.node == node } }

  /// The members with their ids and votes. A rollback must restore them.
  package var identity: Set<String> {
    Set(members.map { "\($0.id) \($0.label) \($0.isVoter ? "voter" : "learner")" })
  }
}

package func quorum(of voters: Int) -> Int { voters / 2 + 1 }
