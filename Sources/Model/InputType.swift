/// The type of a runbook's input.
package enum InputType: Hashable, Sendable {
  case string, int, bool, duration
  /// An amount of data, stored in bytes.
  case size
  case percent
  case choice([String])
  /// A node of the cluster. `state` limits it to members or to spares.
  case node(state: NodeState?)
  /// Several nodes of the cluster, each at most once.
  case nodes(state: NodeState?)
  /// The cluster that the runbook runs on.
  case cluster
  /// A text that belay never stores or shows.
  case secret

  /// The type's name after `type:`.
  package var name: String {
    switch self {
    case .string: "string"
    case .int: "int"
    case .bool: "bool"
    case .duration: "duration"
    case .size: "size"
    case .percent: "percent"
    case .choice: "choice"
    case .node: "node"
    case .nodes: "nodes"
    case .cluster: "cluster"
    case .secret: "secret"
    }
  }

  /// Nil if the input takes any node, or no node.
  package var nodeState: NodeState? {
    switch self {
    case .node(let state), .nodes(let state): state
    default: nil
    }
  }

  /// Whether it takes a node that the inventory gives this state.
  package func takes(_ state: NodeState) -> Bool { isOfNodes && (nodeState ?? state) == state }

  package var isOfNodes: Bool {
    switch self {
    case .node, .nodes: true
    default: false
    }
  }

  /// Whether the input may be given without its name on the command line, like `n4` in `belay add-node n4`.
  package var isPositional: Bool { isOfNodes || self == .cluster }

  package var isChoice: Bool {
    if case .choice = self { true } else { false }
  }
}

package struct InputDeclaration: Sendable {
  package var name: String
  package var type: InputType
  package var limits = InputLimits()
  package var help = ""
  /// `leads: true`: the operator must name a leader, and gets the cluster's leader by naming none.
  package var mustLead = false
  /// As an operator would type it on the command line.
  package var defaultText: String?
  package var location: SourceLocation

  /// The value of an input that holds no node.
  package static let noNode = "none"
  /// `default: none`: the operator may leave the nodes out.
  package var isOptional: Bool { type.isOfNodes && defaultText == Self.noNode }
  package var isNode: Bool { if case .node = type { true } else { false } }
  package var isNodes: Bool { if case .nodes = type { true } else { false } }

  package init(name: String, type: InputType, location: SourceLocation) {
    self.name = name
    self.type = type
    self.location = location
  }
}

/// Limits for a value besides its type.
package struct InputLimits: Hashable, Sendable {
  /// A regular expression that must match the whole value.
  package var pattern: String?
  package var min: Bound?
  package var max: Bound?

  /// A limit such as `10GiB`, as written and as a number to compare.
  package struct Bound: Hashable, Sendable {
    package var text: String
    package var number: Value

    package init(_ text: String, _ number: Value) {
      self.text = text
      self.number = number
    }
  }
}
