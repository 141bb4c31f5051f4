/// A guard that a system declares: a query that must be true before an effect, and the reason.
package struct SystemGuard: Sendable {
  package enum Severity: String, CaseIterable, Codable, Sendable {
    /// Refuses the act.
    case error
    /// Warns, but allows the act.
    case warning
  }

  package var name: String
  /// The effects that the guard judges.
  package var effects: [Effect.Kind]
  /// A jq expression over `$cluster`, `$after`, `$target` and `$effect`.
  package var require: ScalarText
  package var because: ScalarText
  /// Queries whose values are shown as evidence.
  package var evidence: [ScalarText]
  package var severity: Severity
  /// Whether an operator may override it with a reason.
  package var isOverridable: Bool
  package var location: SourceLocation

  package init(
    name: String, effects: [Effect.Kind], require: ScalarText, because: ScalarText, evidence: [ScalarText],
    severity: Severity, isOverridable: Bool = true, location: SourceLocation
  ) {
    self.isOverridable = isOverridable
    self.name = name
    self.effects = effects
    self.require = require
    self.because = because
    self.evidence = evidence
    self.severity = severity
    self.location = location
  }

  package func isAsked(before kind: Effect.Kind) -> Bool { effects.cover(kind) }
}

extension [Effect.Kind] {
  /// Guards of `stop` also judge a restart, because the member is down meanwhile. Guards of `add-voter` also judge a join.
  package func cover(_ kind: Effect.Kind) -> Bool {
    contains(kind) || kind == .restart && contains(.stop) || kind == .join && contains(.addVoter)
  }
}

/// A feature of a database that changes the meaning of its operations, and that the runbooks do not handle.
package struct UnsupportedFeature: Sendable {
  package var name: String
  /// A jq expression over one member. Any result but true or false means that belay could not check.
  package var found: ScalarText
  package var means: ScalarText
  /// The effects that belay refuses while the cluster has this feature.
  package var effects: [Effect.Kind]

  package init(name: String, found: ScalarText, means: ScalarText, effects: [Effect.Kind]) {
    self.name = name
    self.found = found
    self.means = means
    self.effects = effects
  }

  /// A query for the names of the members on which `found` is not false, each with what belay saw.
  package var sightings: String {
    """
    [$cluster.members[] | select(.answered) | .name as $name | [try (\(found.text)
    ) catch null][0] | select(. != false) | if . == true then "found on \\($name)" else "could not check \\($name)" end]
    """
  }

  package var asGuard: SystemGuard {
    SystemGuard(
      name: name, effects: effects, require: ScalarText("\(sightings) == []", at: found.location),
      because: means, evidence: [ScalarText("\(sightings) | join(\", \")", at: found.location)],
      severity: .error,
      isOverridable: false, location: found.location)
  }
}

extension ClusterSystem {
  /// The declared guards, and one for each unsupported feature.
  package var allGuards: [SystemGuard] { unsupported.map(\.asGuard) + guards }
}
