import Model
import Planning

/// The facts on which one act or undo is judged and prepared. Steps that run beside it cannot change them.
struct ActContext {
  let scope: Scope
  /// When belay last checked that the act is safe.
  let time: ContinuousClock.Instant
  /// Nil if belay did not observe the cluster for this act.
  let observation: Observation?

  init(_ shared: Scope, time: ContinuousClock.Instant, observation: Observation? = nil) {
    var own = shared
    if let observation { own.now = observation }
    (scope, self.time, self.observation) = (own, time, observation)
  }

  var membership: Membership? { observation?.membership }
  var reasonForNoMembership: String { Observation.reasonForNoMembership(scope.now) }
}
