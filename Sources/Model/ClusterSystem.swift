/// A kind of clustered software, described in `runbooks/<system>/system.yaml`.
package struct ClusterSystem: Sendable {
  package var name: SystemName
  package var summary: String
  /// Default values for every node of this system; the inventory can override them.
  /// A default may refer to other values of the same node.
  package var nodeDefaults: [NodeDefault]
  package var observe: ObserveRules
  /// The directories in which `wipe:` may delete data.
  package var wipeable: [String]
  package var voting: Voting
  package var guards: [SystemGuard]
  package var guardRunbooks: [GuardRunbook] = []
  package var unsupported: [UnsupportedFeature] = []
  /// More programs that never run their arguments as code, in addition to belay's own list.
  package var dataPrograms: [String] = []
  /// For each program, the arguments with which it changes a member. Empty if it always does.
  package var needsEffect: [String: [String]] = [:]
  /// The files of `include`, then the text of `before_run`.
  package var beforeRunParts: [ScalarText] = []
  /// Shell code at the beginning of every command on a node, such as exported variables and functions.
  package var beforeRun: String? {
    beforeRunParts.isEmpty ? nil : beforeRunParts.map(\.text).joined(separator: "\n")
  }
  /// Whether `beforeRun` has a shell function of this name.
  package func defines(_ function: String) -> Bool {
    beforeRunParts.contains { $0.text.split(separator: "\n").contains { $0.hasPrefix("\(function)()") } }
  }
  /// The versions of the system, if they differ. The first is the default.
  package var dialects: [SystemDialect]
  package var location: SourceLocation

  package init(
    name: SystemName, summary: String, nodeDefaults: [NodeDefault], observe: ObserveRules,
    wipeable: [String] = [], voting: Voting = Voting(), guards: [SystemGuard] = [],
    dialects: [SystemDialect] = [],
    location: SourceLocation
  ) {
    self.dialects = dialects
    self.voting = voting
    self.guards = guards
    self.wipeable = wipeable
    self.name = name
    self.summary = summary
    self.nodeDefaults = nodeDefaults
    self.observe = observe
    self.location = location
  }
}

/// How a cluster decides, how it leads, and which members must confirm its member list.
package struct Voting: Hashable, Sendable {
  package enum Quorum: String, CaseIterable, Sendable {
    /// More than half of the voters.
    case majority
    /// More than half of the weights. A member that stops cleanly takes its weight with it.
    case weighted
    /// Another system decides, or each group does.
    case external
  }

  package enum Leadership: String, CaseIterable, Codable, Sendable {
    /// A command moves leadership, so belay never stops the leader.
    case movable
    /// The others elect a leader when this one stops.
    case elected
    case leaderless = "none"
  }

  package var quorum: Quorum
  package var leadership: Leadership
  /// Whether the leader's member list is enough. It holds a lock elsewhere, or leads only with a majority behind it.
  /// Otherwise a majority of the members must agree.
  package var trustsLeader: Bool

  package init(quorum: Quorum = .majority, leadership: Leadership? = nil, trustsLeader: Bool = false) {
    self.quorum = quorum
    self.leadership = leadership ?? (quorum == .majority || trustsLeader ? .movable : .leaderless)
    self.trustsLeader = trustsLeader
  }

  /// Whether the members decide, so that belay must protect their quorum.
  package var hasVotes: Bool { quorum != .external }
  package var hasLeader: Bool { leadership != .leaderless }
  package var hasTerms: Bool { quorum == .majority && leadership == .movable }
}

package struct NodeDefault: Sendable {
  package var name: String
  package var value: NodeDefaultValue
  /// Where the name is written.
  package var location: SourceLocation?

  package init(name: String, value: NodeDefaultValue, location: SourceLocation? = nil) {
    self.name = name
    self.value = value
    self.location = location
  }
}

package enum NodeDefaultValue: Sendable {
  case text(ScalarText)
  case constant(Value)
}

/// How belay reads one member's view of the cluster: commands over SSH, and one query over their output.
package struct ObserveRules: Sendable {
  package var questions: [Question]
  /// A jq expression that makes a view from `{question: answer}`. The answer is null if its command failed.
  package var view: ScalarText
  /// A jq expression that is true if `$member` of a view is the inventory's `$node`.
  package var identify: ScalarText
  package var timeout: Duration
  /// Whether the member list keeps dead members. If so, a member that it does not name was removed and has no vote.
  package var listsDead = false
  package var agreement = Agreement.majority
  /// A jq expression over one member. Its value must be the same before a run and after its rollback.
  package var compare: ScalarText?
  /// The database's unit, and a TCP port on which every running member listens. Both are texts over a node's values.
  /// With them belay tells a member that is down from one that it cannot ask.
  package var service: ScalarText?
  package var port: ScalarText?

  /// The members that must confirm the member list.
  package enum Agreement: String, CaseIterable, Sendable { case majority, leader }

  package struct Question: Sendable {
    package var name: String
    package var run: ScalarText
    package var parse: OutputFormat
    /// It may fail on a healthy member: the view and the guards expect that.
    package var isOptional: Bool

    package init(name: String, run: ScalarText, parse: OutputFormat, isOptional: Bool = false) {
      self.name = name
      self.run = run
      self.parse = parse
      self.isOptional = isOptional
    }
  }

  package init(questions: [Question], view: ScalarText, identify: ScalarText, timeout: Duration) {
    self.questions = questions
    self.view = view
    self.identify = identify
    self.timeout = timeout
  }

  /// All keys that a view may have.
  package static let viewKeys = [
    "cluster", "self", "leader", "term", "index", "healthy", "members", "groups", "own", "down",
  ]

  /// The keys that a view must have; their value may be null.
  package static func neededViewKeys(_ voting: Voting) -> [String] {
    ["cluster", "self", "healthy", "members"] + (voting.hasLeader ? ["leader"] : [])
      + (voting.hasTerms ? ["term"] : [])
  }
}
