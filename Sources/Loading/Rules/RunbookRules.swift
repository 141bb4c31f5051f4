import Model

/// Checks one aspect of a runbook. Each rule has its own file.
typealias RunbookRule = (Runbook, RuleContext) -> [Diagnostic]

/// Runs all rules on a runbook.
func checkRules(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  let rules: [RunbookRule] = [
    needsRule, cycleRule, undoRule, roleRule, pollRule, retryRule, batchRule, pauseRule, callRule,
    selectorRule, loopVariableRule, durationRule, dangerRule, commandKeyRule, findingRule, expressionRule,
    lateWhenRule, lateSelectionRule, lateContentRule, builtInActRule,
  ]
  return rules.flatMap { $0(runbook, context) } + runbook.steps.flatMap { checkLoop($0, runbook, context) }
}

/// Checks the steps of a loop like a runbook, with the loop variable as an additional input.
private func checkLoop(_ step: Step, _ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  guard case .loop(let loop) = step.body else { return [] }
  var inner = runbook
  inner.steps = loop.steps
  // Already checked for the whole runbook.
  inner.danger = nil
  inner.findings = []
  inner.inputs.append(
    InputDeclaration(
      name: loop.variable, type: .node(state: nil), help: "", defaultText: nil, location: step.location))
  return checkRules(inner, context.inside(step, of: runbook, repeating: inner))
}

/// Runs all rules on a system.
func checkRules(_ system: ClusterSystem) -> [Diagnostic] {
  let rules: [(ClusterSystem) -> [Diagnostic]] = [
    expressionRule, viewRule, defaultCycleRule, guardRule, beforeRunRule,
  ]
  return rules.flatMap { $0(system) }
}
