/// The nodes that `at:`, `each:` or `effect:` selects.
package indirect enum Selector: Hashable, Sendable, CustomStringConvertible {
  case leader, followers, members, spares, controller
  /// The members that were healthy when the plan was made.
  case healthy
  /// The members that gave a view when the plan was made, healthy or not.
  case answering
  /// The healthy follower with the least lag when the plan was made.
  case freshest
  /// A node, or a group of the inventory.
  case name(NodeName)
  /// For example `db-[1-3]`.
  case range(NodeRange)
  /// `${node}`: an input or loop variable that holds nodes.
  case reference([String])
  /// The first of the selected nodes that is reachable.
  case any(Selector)
  case minus(Selector, Selector)
  /// `members & zone-a`: nodes that both sides select.
  case both(Selector, Selector)
  /// `[n1, zone-b]`: all of them in this order, each once.
  case list([Selector])

  package var description: String {
    switch self {
    case .leader: "leader"
    case .followers: "followers"
    case .members: "members"
    case .spares: "spares"
    case .healthy: "healthy"
    case .answering: "answering"
    case .freshest: "freshest"
    case .controller: "controller"
    case .name(let name): name.rawValue
    case .reference(let path): "${\(path.joined(separator: "."))}"
    case .any(let inner): "any(\(inner))"
    case .minus(let a, let b): "\(a) - \(b)"
    case .range(let range): range.description
    case .both(let a, let b): "\(a) & \(b)"
    case .list(let parts): "[\(parts.map(\.description).joined(separator: ", "))]"
    }
  }
}
