import Expressions
package import Model

/// The results of checks that a plan depends on. The run repeats these checks, and may get other results.
package struct Premises: Codable, Hashable, Sendable {
  var conditions: [Condition] = []
  /// The values in the commands and files of acts.
  var values: [FixedValue] = []

  /// A `when` that the plan has decided.
  struct Condition: Codable, Hashable, Sendable {
    var step: StepID
    var when: String
    var isTrue: Bool
    var locals: StepLocals
  }

  struct FixedValue: Codable, Hashable, Sendable {
    var check: StepID
    var path: [String]
    var value: Value
  }

  /// Why the plan does not fit the results of the run. Leaves out the checks that have yet to finish.
  package func failure(in run: Scope, isFinished: (StepID) -> Bool) -> String? {
    for condition in conditions {
      var scope = run.inside(condition.locals)
      scope.now = scope.before
      guard let query = try? Query.compile(condition.when) else { continue }
      let checks = query.namesOfSteps.map(scope.stepID)
      if checks.allSatisfy(isFinished), (try? query.isTrue(.null, scope.bindings)) != condition.isTrue {
        return "the plan \(condition.isTrue ? "runs" : "skips") \(condition.step), but the result of "
          + "\(checks.map(\.rawValue).joined(separator: " or ")) has changed since. Plan again"
      }
    }
    for fixed in values where isFinished(fixed.check) {
      let found = run.value(at: ["steps", fixed.check.rawValue] + fixed.path) ?? .null
      guard found != fixed.value else { continue }
      let (name, new, old) = (fixed.path.joined(separator: "."), found.json(), fixed.value.json())
      return new.count + old.count <= 120
        ? "\(fixed.check) now gives \(new) for \(name), but the plan uses \(old). Plan again"
        : "\(fixed.check) now gives another value for \(name) than the plan uses. Plan again"
    }
    return nil
  }
}

extension Query {
  var namesOfSteps: [String] {
    variables.filter { $0.name == "steps" }.compactMap(\.path.first).withoutRepetitions
  }
}
