import Acts
import Model

/// Checks built-in acts, as far as their texts contain no references.
func builtInActRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.flatMap {
    $0.body.builtInAct?.problems(wipeable: context.known.system?.wipeable, \.text) ?? []
  }
}
