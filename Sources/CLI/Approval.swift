import Execution
import Model
import Planning
import Platform
import Report

extension Flag {
  static let approve = Flag(
    name: "approve", value: "STEP", isRepeatable: true,
    help: "say yes to an approve step in advance; --yes does not")
  static let deny = Flag(
    name: "deny", value: "STEP", isRepeatable: true, help: "say no to an approve step in advance")
}

/// Answers approval steps: from the command line, or by asking the operator at the terminal.
struct Approvals: Sendable {
  private let session: Session
  private let approved: Set<StepID>
  private let denied: Set<StepID>

  init(_ arguments: Arguments, _ plan: Plan, _ session: Session) throws {
    self.session = session
    approved = Set(arguments.values(.approve).map { StepID($0) })
    denied = Set(arguments.values(.deny).map { StepID($0) })
    let steps = plan.steps.filter { $0.role == .approve && !$0.isSkipped }.map(\.id)
    for step in approved.union(denied) where !steps.contains(step) {
      let near = suggestion(for: step.rawValue, among: steps.map(\.rawValue)).map { "; did you mean \($0)?" }
      let all = steps.isEmpty ? "; it has none" : "; it has \(steps.commaList)"
      throw UsageError("the plan has no approve step \"\(step)\"\(near ?? all)")
    }
    if let both = approved.intersection(denied).min() {
      throw UsageError("--approve and --deny both name \(both)")
    }
  }

  /// `waits`: called if no flag has answered the question.
  func answer(
    _ question: ApprovalQuestion, isStopping: @Sendable () async -> Bool, waits: () -> Void
  ) async -> ApprovalAnswer {
    if approved.contains(question.step) { return .approved(by: session.operatorName) }
    if denied.contains(question.step) {
      return .denied(by: session.operatorName, why: "said on the command line")
    }
    waits()
    say(question)
    guard session.canAsk else { return .unanswered }
    let clock = ContinuousClock()
    let deadline = question.withinSeconds.map { clock.now + .seconds($0) }
    prompt(question)
    while await !isStopping() {
      if let deadline, clock.now >= deadline {
        session.endQuestion()
        return .denied(by: "the operator", why: "there was no answer within \(question.withinSeconds ?? 0) s")
      }
      // Do not block in `readLine`: Ctrl-C must still work.
      guard StandardStream.input.isReadable else {
        try? await clock.sleep(for: .milliseconds(100))
        continue
      }
      switch readLine(strippingNewline: true) {
      case "yes": return .approved(by: session.operatorName)
      case "no": return .denied(by: session.operatorName, why: "")
      case nil: return .unanswered
      default: prompt(question)
      }
    }
    return .stopped
  }

  private func say(_ question: ApprovalQuestion) {
    session.say(
      session.paint("waits for an approval: ", .warning) + "\(question.step): \(visible(question.title))")
    for line in question.evidence { session.say("  \(visibleLines(line, indent: 4))") }
  }

  private func prompt(_ question: ApprovalQuestion) {
    session.write("Approve \(question.step)? Type yes or no: ")
  }
}
