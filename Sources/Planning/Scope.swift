import Acts
package import Model

/// Everything that a step's references and queries can see at one moment.
package struct Scope: LateValues {
  package var nodes: [NodeName: Value.Object]
  package var inputs: [String: InputValue]
  package var before: Observation?
  package var now: Observation? {
    didSet { members = Scope.members(of: now) }
  }
  /// The `out:` values of finished steps.
  package var steps: [StepID: Value.Object] = [:]
  package var here: NodeName?
  package var loop: LoopBinding?
  package var run: RunID?
  /// Whether the run has waited for a person. `before` may then be days old.
  package var hasWaited = false
  /// Extra variables for the findings of `belay diagnose`: `$it`, `$nodes` and `$steps`.
  package var additions: [String: Value] = [:]
  private(set) var stepNames: [String: StepID] = [:]
  /// The members by node. Cached because every task looks its own node up.
  private var members: [NodeName: Member]

  package init(
    nodes: [NodeName: Value.Object], inputs: [String: InputValue], before: Observation?, now: Observation?
  ) {
    self.nodes = nodes
    self.inputs = inputs
    self.before = before
    self.now = now
    members = Scope.members(of: now)
  }

  private static func members(of observation: Observation?) -> [NodeName: Member] {
    let known = observation?.membership?.members.compactMap { member in member.node.map { ($0, member) } }
    return Dictionary(known ?? []) { first, _ in first }
  }

  package func at(_ here: NodeName?, loop: LoopBinding?) -> Scope {
    var scope = self
    scope.here = here
    scope.loop = loop
    return scope
  }

  /// The scope of a step in a loop or in a called runbook.
  package func inside(_ locals: StepLocals?) -> Scope {
    guard let locals else { return self }
    var scope = self
    scope.inputs = locals.inputs
    scope.stepNames = locals.steps
    return scope
  }

  /// The scope of the system's `before_run`. It has no inputs, so `${node}` is always the node that runs the command.
  package var forBeforeRun: Scope {
    var scope = Scope(nodes: nodes, inputs: [:], before: nil, now: nil)
    scope.here = here
    return scope
  }

  /// The step that a name means here. In a loop or a called runbook, its own steps come first.
  func stepID(_ name: String) -> StepID { stepNames[name] ?? StepID(name) }

  // MARK: Names

  /// Resolves a name. Selectors, effects, texts and queries all use this function, so a name always means the
  /// same node. The order is: variables of findings, loop variables, inputs, built-in names.
  private func meaning(of name: String) -> InputValue? {
    if let value = additions[name] { return .value(value) }
    if let loop, name == loop.variable { return .node(loop.node) }
    return inputs[name] ?? builtIn(name)
  }

  private static let builtInNames = [
    "node", "here", "leader", "each", "cluster", "before", "inputs", "steps", "run",
  ]

  private func builtIn(_ name: String) -> InputValue? {
    switch name {
    case "node", "here": here.map { .node($0) }
    case "leader": now?.membership?.leader?.node.map { .node($0) }
    case "each": loop.map { .node($0.node) }
    case "cluster": now.map { .value(clusterValue($0)) }
    case "before": before.map { .value(clusterValue($0)) }
    case "inputs": .value(.object(Value.Object(inputs.map { ($0.key, value(of: $0.value)) })))
    case "steps": .value(.object(stepValues))
    case "run": run.map { .value(["id": .string($0.rawValue), "has_waited": .bool(hasWaited)]) }
    default: nil
    }
  }

  /// `${inputs.name.rest}` always means the input, even if something else has the same name.
  private func find(_ path: [String]) -> (meaning: InputValue, rest: ArraySlice<String>)? {
    guard let root = path.first else { return nil }
    let depth = Scope.depthOfRoot(path)
    let found = depth == 2 ? inputs[path[1]] : meaning(of: root)
    return found.map { ($0, path.dropFirst(depth)) }
  }

  /// How many parts of a path name the variable: two for `inputs.NAME`, otherwise one.
  static func depthOfRoot(_ path: [String]) -> Int { path.first == "inputs" && path.count > 1 ? 2 : 1 }

  /// The value of `${path}`; nil if there is none yet.
  package func value(at path: [String]) -> Value? {
    find(path).flatMap { value(of: $0.meaning).at($0.rest) }
  }

  /// `${path}` as text in a command or a file. A node becomes its name; several nodes become names separated by commas.
  package func text(at path: [String]) -> String? {
    guard let (meaning, rest) = find(path) else { return nil }
    if rest.isEmpty, let nodes = meaning.nodes { return nodes.map(\.rawValue).joined(separator: ",") }
    return value(of: meaning).at(rest)?.asText
  }

  /// The nodes that a name stands for; nil if it is another kind of value.
  func nodes(at path: [String]) -> [NodeName]? {
    guard path.count == 1, let name = path.first else { return nil }
    return meaning(of: name)?.nodes
  }

  /// Whether the path is an optional input that holds no node.
  func isNoNode(at path: [String]) -> Bool {
    guard path.count == 1, let value = meaning(of: path[0]) else { return false }
    return value == .nodes([]) || value == .value(.null)
  }

  /// Whether the path is a whole node or its `.member`. Such a value changes with the cluster.
  package func needsObservation(_ path: [String]) -> Bool {
    guard let (meaning, rest) = find(path), meaning.nodes != nil else { return false }
    return rest.first ?? "member" == "member"
  }

  /// The name of the secret input that `${path}` refers to.
  func secret(at path: [String]) -> String? {
    guard let (meaning, rest) = find(path), rest.isEmpty, case .secret = meaning else { return nil }
    return path.last
  }

  /// The variables that queries see.
  package var bindings: [String: Value] {
    let loops = loop.map { [$0.variable] } ?? []
    let names = Scope.builtInNames + inputs.keys + loops + additions.keys
    return Dictionary(names.map { ($0, meaning(of: $0).map { value(of: $0) } ?? .null) }) { first, _ in first
    }
  }

  private var stepValues: Value.Object {
    var values = Value.Object(steps.map { ($0.key.rawValue, .object($0.value)) })
    for (name, id) in stepNames { values[name] = steps[id].map { .object($0) } }
    return values
  }

  private func value(of input: InputValue) -> Value {
    switch input {
    case .node(let name): nodeValue(name)
    case .nodes(let names): .array(names.map(nodeValue))
    case .value(let value): value
    case .secret: .string(Secret.shown)
    }
  }

  /// A node's values, with its member record as last observed.
  private func nodeValue(_ name: NodeName) -> Value {
    var values = nodes[name] ?? ["name": .string(name.rawValue)]
    values["member"] = members[name].map(memberValue) ?? .null
    return .object(values)
  }
}

/// A member as queries see it: the fields from the view in system.yaml, plus its id, name, role and health.
package func memberValue(_ member: Member) -> Value {
  var value = member.record
  value["id"] = .string(member.id.rawValue)
  value["name"] = .string(member.label)
  value["voter"] = .bool(member.isVoter)
  value["learner"] = .bool(!member.isVoter)
  value["leader"] = .bool(member.isLeader)
  value["healthy"] = .bool(member.health == .healthy)
  value["health"] = .string(member.health.rawValue)
  value["why"] = member.why.map { .string($0) } ?? .null
  value["leads"] = .bool(member.leads)
  value["answered"] = .bool(member.isSilent != true)
  value["joining"] = .bool(member.isJoining)
  value["index"] = member.index.map { .integer($0) } ?? .null
  return .object(value)
}

/// `$cluster`. It is healthy if the members agree, all are healthy, and there is a leader (if the system has one).
/// An outage makes it unhealthy, and so does a missing member, unless the system has `lists_dead`.
package func clusterValue(_ observation: Observation) -> Value {
  let listed = Dictionary(grouping: observation.reports.flatMap { $0.view?.members ?? [] }, by: \.node)
  let nodes = observation.reports.map { report -> Value in
    [
      "name": .string(report.node.rawValue), "state": .string(report.state.rawValue),
      "why": report.why.map { .string($0) } ?? .null, "listens": report.listens.map { .bool($0) } ?? .null,
      "spare": .bool(report.isSpare == true), "listed": .bool(listed[report.node] != nil),
      "learner": .bool(listed[report.node]?.allSatisfy(\.isLearner) == true),
    ]
  }
  let unknown = observation.unchecked.map { Value.string($0.node.rawValue) }
  guard let membership = observation.membership else {
    return [
      "healthy": false, "agreed": false, "members": [], "voters": [], "learners": [], "missing": [],
      "diverged": [],
      "leader": .null, "groups": [], "nodes": .array(nodes), "unknown": .array(unknown),
      "problems": .array(observation.disagreements.map { .string($0) }),
    ]
  }
  let outages = membership.outages
  let isHealthy =
    (membership.leader != nil || !membership.wantsLeader) && outages.isEmpty
    && membership.members.allSatisfy { $0.health == .healthy } && !membership.mayHaveLostAny
    && membership.partlyChecked.isEmpty
  return [
    "healthy": .bool(isHealthy), "agreed": true, "id": .string(membership.cluster),
    "term": .integer(membership.term),
    "leader": membership.leader.map { .string($0.label) } ?? .null,
    "members": .array(membership.members.map(memberValue)),
    "voters": .array(membership.voters.map(memberValue)),
    "learners": .array(membership.learners.map(memberValue)),
    "groups": membership.groups?.value(in: membership) ?? [],
    "nodes": .array(nodes), "unknown": .array(unknown),
    "missing": .array(membership.missing.map { .string($0.rawValue) }),
    "diverged": .array(membership.diverged.map { .string($0) }),
    "problems": .array((observation.disagreements + outages).map { .string($0) }),
  ]
}
