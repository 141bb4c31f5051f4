import Model

extension Plan {
  /// Checks the run and every rollback against the guards. Refuses acts that have no undo.
  mutating func proveSafety(_ nodes: [NodeName: Value.Object]) {
    refusals += undoRefusals
    let acts = membershipActs
    var found = PlanSafety(coverage: undoCoverage, concerns: [], states: 0, isComplete: acts.isEmpty)
    // If a guard already refuses the run itself, findings about its rollback are noise.
    if let membership = before?.membership,
      !refusals.contains(where: { $0.verdict != nil || $0.declared != nil })
    {
      var proof = MembershipProof(acts, before: membership)
      if guards != nil || membership.groups != nil {
        proof.declaredRefusal = { [self] effect, membership in
          declaredVerdicts(of: effect, on: membership, nodes).first { $0.decision == .refuse }?.text
        }
      }
      proof.prove()
      refusals += proof.refusals
      found.concerns = proof.concerns
      found.states = proof.states
      found.isComplete = proof.isComplete
    }
    safety = found
  }
}
