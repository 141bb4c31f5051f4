/// A guard whose rule is a runbook of checks. It can ask the nodes, also one whose database is stopped.
package struct GuardRunbook: Sendable {
  /// The inputs that belay gives to such a runbook, if it declares them.
  package enum Input: String, CaseIterable {
    /// The node of the effect.
    case node
    /// The members that may lead next.
    case to
    case effect
    /// `observe.service` of the node; empty if the system has none.
    case unit
    /// `observe.port` of the node; empty if the system has none.
    case port
    /// Whether the node was a healthy member before the run.
    case served
  }

  package var name: String
  package var effects: [Effect.Kind]
  package var use: Located<String>
  package var isOverridable: Bool
  /// The runbooks that this guard does not judge, because they have their own checks for the same danger.
  package var exceptions: [String]
  /// Nil until a runbook with acts is loaded: only such a one needs it.
  package var runbook: Runbook?

  package init(
    name: String, effects: [Effect.Kind], use: Located<String>, isOverridable: Bool, exceptions: [String]
  ) {
    self.exceptions = exceptions
    (self.name, self.effects, self.use, self.isOverridable) = (name, effects, use, isOverridable)
  }
}
