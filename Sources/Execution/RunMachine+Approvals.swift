import Model
import Planning

extension RunMachine {
  /// belay asks for an approval only when no other step can run. So the operator sees all results, and if the run stops
  /// to wait for the answer, no step is half done.
  func holdingBackApprovals(_ ready: [RunAction]) -> [RunAction] {
    let questions = ready.filter { if case .ask = $0 { true } else { false } }
    guard let first = questions.first else { return ready }
    if questions.count < ready.count { return ready.filter { !questions.contains($0) } }
    return waitingFor == nil ? [first] : [.end(exit: ExitCode.interrupted.rawValue)]
  }

  /// An act needs its confirmation phrases, and the approvals of the plan.
  func requireConsent(to step: StepID) throws(IllegalEvent) {
    for phrase in plan.dangerPhrases(of: step) {
      try require(confirmed.contains(phrase), "this confirmation phrase is missing: \(phrase)")
    }
    if let approval = plan.approval, !ApprovalTally(approval, signatures).isEnough {
      throw IllegalEvent(reason: "the plan is not approved by \(approval.required) besides its author")
    }
  }
}
