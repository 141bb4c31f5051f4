package import Model

/// Whether a member serves. An unreachable member is `unknown` and never counts as healthy.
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
  /// True if another system chooses the leader; nil means false.
  package var isLedFromElsewhere: Bool?
  /// Members in the inventory that the cluster does not list; nil if there are none.
  package var absent: [AbsentMember]?
  /// Whether the cluster's list keeps dead members; nil means that it may drop them.
  package var listsDead: Bool?
  /// Nil in a system without groups.
  package var groups: MemberGroups?

  package var hasVotes: Bool { votes ?? true }
  /// Whether a healthy cluster of this kind has a leader.
  package var wantsLeader: Bool { hasVotes || isLedFromElsewhere == true }
  /// Includes missing members that may still have a vote.
  package var voters: [Member] { members.filter(\.isVoter) + absentVoters }
  package var learners: [Member] { members.filter { !$0.isVoter } }
  package var healthyVoters: [Member] { voters.filter { $0.health == .healthy } }
  package var leader: Member? { members.first(where: \.isLeader) }
  package func member(of node: NodeName) -> Member? { members.first { $0.node == node } }

  /// The members with their ids and votes. A rollback must restore them.
  package var identity: Set<String> {
    Set(members.map { "\($0.id) \($0.label) \($0.isVoter ? "voter" : "learner")" })
  }
}

package func quorum(of voters: Int) -> Int { voters / 2 + 1 }
