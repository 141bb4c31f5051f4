import Model
import Planning

/// The facts from its observations that a run needs later.
struct Sightings: Sendable {
  private(set) var lastMembership: Membership?
  /// Members that have started as a cluster of their own, until they are healthy members again.
  var strays: Set<NodeName> = []
  /// The nodes that have served in any observation of this run.
  private(set) var served: Set<NodeName> = []
  /// Set when the turns begin again after a pause, until the next observation.
  var needsANewStart = false
  /// That observation. Other runs may have replaced members, so it is `$before` for the remaining turns.
  private(set) var newStart: Observation?

  mutating func note(_ observation: Observation) {
    lastMembership = observation.membership ?? lastMembership
    served.formUnion(observation.reports.filter { $0.state == .serves }.map(\.node))
    if needsANewStart, observation.membership != nil { newStart = observation }
    needsANewStart = false
    strays = strays.filter { observation.membership?.member(of: $0)?.health != .healthy }
  }
}
