import Expressions
import Model

/// Collects the problems of one planning. After an error there is no plan. A refused plan is shown, but not applied.
final class PlanProblems {
  private(set) var errors: [Diagnostic] = []
  private(set) var refusals: [Plan.Refusal] = []
  /// What would be a problem if the run found it otherwise.
  var premises = Premises()

  var hasErrors: Bool { !errors.isEmpty }

  func report(_ found: [Diagnostic]) { errors += found }

  func report(_ code: String, _ message: String, at place: SourceLocation, help: String? = nil) {
    errors.append(Diagnostic(.error, code, message, at: place, help: help))
  }

  func report(
    _ text: String, for input: InputDeclaration, _ expected: String, at place: SourceLocation,
    help: String? = nil
  ) {
    report("bad-argument", "\"\(input.name)\" must be \(expected), found \"\(text)\"", at: place, help: help)
  }

  func reportMissing(_ reference: Reference, in local: Scope, at text: ScalarText) {
    // A refused step has no values, and its refusal says why.
    if reference.path.first == "steps", !refusals.isEmpty { return }
    let parent = local.value(at: Array(reference.path.dropLast()))?.objectValue?.keys ?? []
    let near = didYouMean(reference.path.last ?? "", among: parent)
    report(
      "missing-value", "nothing is at ${\(reference.text)}", at: text.location,
      help: near ?? "give it a value in the inventory or in the system's `node:` defaults")
  }

  func refuse(_ step: StepID, _ reason: String) { refusals.append(Plan.Refusal(step: step, reason: reason)) }
}
