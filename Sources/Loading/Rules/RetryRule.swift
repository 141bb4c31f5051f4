import Model

/// `retries:` needs an act that may run twice, or a way to ask the cluster whether the act happened.
func retryRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.compactMap { step in
    guard step.role == .act, step.retries != nil, !step.idempotent, step.landed == nil,
      !context.isUnreadable("landed", in: step), !context.isUnreadable("idempotent", in: step)
    else { return nil }
    return Diagnostic(
      .error, "unsafe-retry", "belay cannot tell whether the act \"\(step.id)\" may be retried",
      at: context.place(of: "retries", in: step),
      help:
        "add \"landed:\" with a query that tells whether it happened, or \"idempotent: true\" if it is safe to run it twice"
    )
  }
}
