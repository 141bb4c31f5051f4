import Model

/// A loop variable must not have the name of an input or a built-in word.
func loopVariableRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.flatMap { misplacedVariables(in: $0, runbook) }
    + runbook.steps.compactMap { step in
      guard let (key, variable) = step.loopVariable else { return nil }
      let place = context.place(of: key, in: step)
      if let input = runbook.inputs.first(where: { $0.name == variable }) {
        return Diagnostic(
          .error, "reserved-name", "the variable \"\(variable)\" hides the input of that name", at: place,
          help: "choose another name", notes: [.init("the input is here", at: input.location)])
      }
      guard Scope.reservedNames.contains(variable) else { return nil }
      return Diagnostic(
        .error, "reserved-name",
        "the variable cannot be called \"\(variable)\": the name is reserved",
        at: place, help: "choose another name")
    }
}

/// `at:` and `effect:` apply to the whole step, so they cannot use the variable of `each:`.
private func misplacedVariables(in step: Step, _ runbook: Runbook) -> [Diagnostic] {
  guard let each = step.each, !runbook.inputs.contains(where: { $0.name == each.variable }) else { return [] }
  let variable = Selector.reference([each.variable])
  return (innerSelectors(of: step) + effectTargets(of: step)).filter { selector in
    selector.value == variable || parts(of: selector.value).contains(variable)
  }.map { selector in
    Diagnostic(
      .error, "not-a-node", "\(variable) is a different node each time, but this must be the same for all",
      at: selector.location,
      help: "write a loop, for: { \(each.variable): \(each.over.value) }, with this step below its \"steps:\""
    )
  }
}

extension Step {
  /// The variable that the step defines, and the key that defines it.
  fileprivate var loopVariable: (key: String, name: String)? {
    if case .loop(let loop) = body { return ("for", loop.variable) }
    return each.map { ("each", $0.variable) }
  }
}
