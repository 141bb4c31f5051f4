import Acts
import Model

/// Reports keys that a step's role needs or does not support.
func roleRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.filter { !context.isBrokenComposite($0) }.flatMap { step in
    step.isComposite
      ? misplacedInComposite(step, context) : misplaced(in: step, context) + absent(from: step, context)
  }
}

/// A loop or a call supports only the keys that control when and for which nodes it runs.
private func misplacedInComposite(_ step: Step, _ context: RuleContext) -> [Diagnostic] {
  var own = ["for", "empty", "serial", "on_failure", "steps", "needs", "when"]
  var kind = "for"
  if case .call = step.body {
    kind = "use"
    own = ["use", "with", "out", "needs", "when"]
  }
  return context.keys(of: step).filter { !own.contains($0) }.map { key in
    Diagnostic(
      .error, "misplaced-key", "\"\(key)\" is not allowed in a step with \"\(kind)\"",
      at: context.place(of: key, in: step),
      help: "such a step has \(own.joined(separator: ", ")); the rest belongs to the steps that it runs")
  }
}

private func misplaced(in step: Step, _ context: RuleContext) -> [Diagnostic] {
  let ownUndo = step.body.builtInAct.map { type(of: $0).key }
  var hasBody = true
  if case .query = step.body { hasBody = false }
  let hasOwnUndo = if case .implied? = step.rollback { false } else { step.rollback != nil }

  let acting = [
    ("effect", step.effect != nil), ("rollback", hasOwnUndo), ("landed", step.landed != nil),
    ("idempotent", step.idempotent), (ownUndo ?? "file", ownUndo != nil), ("retries", step.retries != nil),
    ("unreachable", step.unreachable != nil),
  ]
  let asking = [("within", step.poll != nil)]
  let running = [
    ("run", hasBody && ownUndo == nil), ("expect", step.expect != nil), ("out", !step.out.isEmpty),
    ("each", step.each != nil),
  ]
  func refuse(_ parts: [(key: String, isThere: Bool)], _ help: String) -> [Diagnostic] {
    parts.filter(\.isThere).map { part in
      Diagnostic(
        .error, "wrong-role",
        "\"\(part.key)\" is not allowed in the \(step.role.rawValue) step \"\(step.id)\"",
        at: context.place(of: part.key, in: step), help: help)
    }
  }
  if step.mayBeEmpty, step.at == nil, step.each == nil {
    return [
      Diagnostic(
        .error, "misplaced-key", "\"empty\" belongs to a step with \"at\", \"each\" or \"for\"",
        at: context.place(of: "empty", in: step), help: "remove it: this step selects no nodes")
    ]
  }
  switch step.role {
  case .act:
    return refuse(asking, "an act runs once; poll in a verify step after it")
      + refuse(
        [("rollback", ownUndo != nil && hasOwnUndo && !step.mayForgoItsUndo)],
        ownUndo == "file"
          ? "\"file\" is undone by putting the old file back; remove \"rollback\""
          : "\"\(ownUndo ?? "")\" brings its own undo; remove \"rollback\"")
  case .diagnose, .verify:
    return refuse(acting, "a \(step.role.rawValue) step only reads; make it an act")
  case .approve:
    let polling = [
      ("at", step.at != nil), ("every", step.poll?.every != nil), ("steady", (step.poll?.steady ?? 1) > 1),
    ]
    return refuse(acting + polling + running, "an approve step only waits for an approval")
  }
}

private func absent(from step: Step, _ context: RuleContext) -> [Diagnostic] {
  func missing(_ key: String, _ message: String, _ help: String) -> [Diagnostic] {
    guard !context.isUnreadable(key, in: step) else { return [] }
    return [
      Diagnostic(
        .error, "missing-\(key)", "the \(step.role.rawValue) step \"\(step.id)\" \(message)",
        at: step.location, help: help)
    ]
  }
  var hasBody = bodyKeys.contains { context.isUnreadable($0, in: step) }
  if case .query = step.body {} else { hasBody = true }

  switch step.role {
  case .approve:
    return []
  case .act where !hasBody:
    return missing("run", "does nothing", "add \"run:\" with a command, or \"file:\"")
  case .verify where step.expect == nil && !hasBody:
    return missing("expect", "does not say what must be true", "add \"expect:\" with a jq query, or \"run:\"")
  case .diagnose where !hasBody && step.expect == nil && step.out.isEmpty:
    return missing("run", "asks nothing", "add \"run:\" with a command, or \"expect:\" with a query")
  case _ where hasBody && step.at == nil:
    return missing(
      "at", "runs something but does not say where",
      "add \"at:\" with nodes such as ${node}, leader or members, or with controller")
  default: return []
  }
}

/// The keys that define what a step does.
let bodyKeys = ["run"] + builtInActs.map { $0.key }

extension Step {
  /// True if an earlier act's undo covers it, or if the act itself is irreversible.
  fileprivate var mayForgoItsUndo: Bool {
    switch rollback {
    case .covered?: true
    case .none?: body.builtInAct?.reasonForNoUndo != nil
    default: false
    }
  }
}
