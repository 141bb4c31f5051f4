package import Model

/// One node's view, or why there is none.
package struct NodeReport: Hashable, Codable, Sendable {
  package enum Answer: Hashable, Codable, Sendable, SchemaCases {
    case view(MemberView)
    case unreachable(why: String, help: String?)
    /// The node was reached but gave no view.
    case noView(String)

    private enum CodingKeys: String, CodingKey {
      case view, unreachable
      case noView = "silent"
    }

    package static let caseNames = ["view", "unreachable", "silent"]
  }

  /// Whether the database serves on a node. A failed question is never evidence that it does not.
  package enum State: String, Sendable {
    case serves, down
    /// The node answers or its database accepts connections, but belay could not ask it.
    case unknown
    case unreachable

    package var isKnown: Bool { self == .serves || self == .down }
  }

  package var node: NodeName
  package var answer: Answer
  /// The evidence that the database does not serve there; nil if belay has none.
  package var down: String?
  /// Whether another node can connect to the database's port; nil if belay did not find out.
  package var listens: Bool?
  /// True if the inventory calls the node a spare; nil means false.
  package var isSpare: Bool?

  package init(node: NodeName, answer: Answer, down: String? = nil) {
    self.node = node
    self.answer = answer
    self.down = down
  }

  package var view: MemberView? { if case .view(let view) = answer { view } else { nil } }

  package var state: State {
    if view?.isHealthy == true { return .serves }
    if down != nil { return .down }
    return switch answer {
    case .view(let view): view.doubt == nil ? .down : .unknown
    case .noView: .unknown
    case .unreachable: listens == true ? .unknown : .unreachable
    }
  }

  /// Why the node does not serve, or why belay cannot tell.
  package var why: String? {
    switch answer {
    case .view(let view): down ?? view.doubt
    case .noView(let why): down ?? why
    case .unreachable(let why, _):
      why + (down.map { "; \($0)" } ?? (listens == true ? "; but its database accepts connections" : ""))
    }
  }
}

/// All reports of one moment, and the membership if enough of them agree on it.
package struct Observation: Codable, Hashable, Sendable {
  package var reports: [NodeReport]
  package var membership: Membership?
  /// Why there is no agreed membership, and other contradictions.
  package var disagreements: [String]

  package var unreachableNodes: Set<NodeName> {
    Set(reports.filter { if case .unreachable = $0.answer { true } else { false } }.map(\.node))
  }

  package func report(of node: NodeName) -> NodeReport? { reports.first { $0.node == node } }

  package func wasReached(_ node: NodeName) -> Bool {
    report(of: node) != nil && !unreachableNodes.contains(node)
  }

  /// A member that is not healthy may still vote, or confirm the writes of its leader.
  package func mayRun(_ node: NodeName) -> Bool {
    report(of: node).map { $0.view != nil || $0.state == .unknown } ?? false
  }

  /// Whether the node itself says that its database is down, and gives no view.
  package func isStopped(_ node: NodeName) -> Bool { wasReached(node) && !mayRun(node) }

  /// Whether these members are all still there, and at least half of them say that they do not serve.
  package func showsLostQuorum(of before: Membership) -> Bool {
    let nodes = before.healthyVoters.compactMap(\.node)
    let down = nodes.count { report(of: $0)?.state == .down }
    return before.hasVotes && nodes.allSatisfy(wasReached) && down * 2 >= max(nodes.count, 1)
  }

  /// The members whose state belay could not find out.
  package var unchecked: [NodeReport] {
    reports.filter { !$0.state.isKnown && ($0.isSpare != true || membership?.member(of: $0.node) != nil) }
  }

  /// Also those that serve, but have not answered every question.
  package var incomplete: [NodeReport] {
    let nodes = Set(unchecked.map(\.node) + (membership?.partlyChecked ?? []).compactMap(\.node))
    return reports.filter { nodes.contains($0.node) }
  }

  package var reasonForNoMembership: String { Self.reasonForNoMembership(self) }

  package static func reasonForNoMembership(_ observation: Observation?) -> String {
    let reasons = observation?.disagreements ?? ["the cluster was not observed"]
    return "the members do not agree on the membership: "
      + (reasons.isEmpty ? "no member answered" : reasons.joined(separator: "; "))
  }
}
