import Planning

/// Decides when a step that waits for the members gives up, because the run may have caused an outage.
struct OutageWatch {
  let limit: Duration
  let run: Expectation
  let clock: any RunClock
  private var deadline: AwakeDeadline?
  private var hasLostQuorum = false

  init(limit: Duration, run: Expectation, clock: any RunClock) {
    (self.limit, self.run, self.clock) = (limit, run, clock)
  }

  /// The problem, once it has lasted too long.
  mutating func lastingProblem(in observation: Observation?) -> String? {
    guard let observation, let problem = run.harm(in: observation) else {
      // A joiner can end the quorum again and again, each time for a few seconds. So that time does not begin anew.
      if !hasLostQuorum { deadline = nil }
      return nil
    }
    deadline = deadline ?? AwakeDeadline(limit, clock: clock)
    hasLostQuorum = hasLostQuorum || observation.membership == nil
    return deadline?.isOver == true ? problem : nil
  }
}
