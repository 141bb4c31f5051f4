import Expressions
package import Model

/// A `when` that the plan has decided from the results of checks. The run repeats these checks, and may find others.
package struct Premise: Codable, Hashable, Sendable {
  var step: StepID
  var when: String
  var isTrue: Bool
  var locals: StepLocals

  /// Why the plan no longer fits. Nil if it does, or if a check that the condition reads has yet to finish.
  package func failure(in run: Scope, isFinished: (StepID) -> Bool) -> String? {
    var scope = run.inside(locals)
    scope.now = scope.before
    guard let query = try? Query.compile(when),
      query.namesOfSteps.allSatisfy({ isFinished(scope.stepID($0)) }),
      (try? query.isTrue(.null, scope.bindings)) != isTrue
    else { return nil }
    let checks = query.namesOfSteps.map { scope.stepID($0).rawValue }.joined(separator: " or ")
    return "the result of \(checks) has changed since the plan, which \(isTrue ? "runs" : "skips") \(step) "
      + "because of it. Plan again"
  }
}

extension Query {
  var namesOfSteps: [String] {
    variables.filter { $0.name == "steps" }.compactMap(\.path.first).withoutRepetitions
  }
}
