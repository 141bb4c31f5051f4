import Model

extension Plan {
  /// Checks the run and every rollback against the guards. Refuses acts that have no undo.
  mutating func proveSafety() {
    refusals += undoRefusals
    var found = PlanSafety(coverage: undoCoverage, concerns: [], states: 0, isComplete: true)
    // If a guard already refuses the run itself, findings about its rollback are noise.
    if let membership = before?.membership, membership.hasVotes,
      !refusals.contains(where: { $0.verdict != nil })
    {
      var proof = MembershipProof(membershipActs, before: membership)
      proof.prove()
      refusals += proof.refusals
      found.concerns = proof.concerns
      found.states = proof.states
      found.isComplete = proof.isComplete
    }
    safety = found
  }
}
