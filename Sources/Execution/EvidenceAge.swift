import Model
import Planning

/// Which evidence of a run is older than its last wait for a person. An approval in the terminal may take as long as
/// a pause, so both count.
struct EvidenceAge {
  private(set) var hasWaited = false
  /// Set from a wait until belay has reviewed the evidence.
  var needsReview = false
  /// The checks that have passed before the wait, and have not been repeated.
  private(set) var oldChecks: Set<StepID> = []

  mutating func note(_ event: RunEvent, in machine: RunMachine) {
    switch event {
    case .resumed, .answered(_, approved: true, _, _):
      (hasWaited, needsReview) = (true, true)
      oldChecks = Set(machine.plan.steps.filter { $0.role == .diagnose && machine.isPassed($0) }.map(\.id))
    case .outdated(let steps): oldChecks.subtract(steps)
    default: break
    }
  }
}
