import Acts
import Model

/// Reports `stdin:` in a step without a command, and `become:` in a step that does nothing on a node.
func commandKeyRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.flatMap { step -> [Diagnostic] in
    if case .run = step.body { return [] }
    if context.isUnreadable("run", in: step) { return [] }
    let keys = [("stdin", step.stdin != nil), ("become", step.become != nil && step.body.builtInAct == nil)]
    return keys.filter(\.1).map { key, _ in
      let message = "\"\(key)\" of the step \"\(step.id)\" belongs to a command"
      let help = "add \"run:\", or remove \"\(key)\""
      return Diagnostic(.error, "misplaced-key", message, at: context.place(of: key, in: step), help: help)
    }
  }
}
