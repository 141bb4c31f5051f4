import Expressions
import Model

/// Checks that every act has a rollback that can work.
func undoRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  let acts = runbook.steps.filter {
    $0.role == .act && !$0.isComposite && !context.isBrokenComposite($0)
  }
  return acts.flatMap { act -> [Diagnostic] in
    switch act.rollback {
    case .covered(let cover): return checkCover(cover, of: act, runbook, context)
    case .command, .none?, .implied: return []
    case nil where act.effect?.kind.needsNoUndo == true: return []
    case nil:
      guard !(bodyKeys.dropFirst() + ["rollback"]).contains(where: { context.isUnreadable($0, in: act) })
      else { return [] }
      return [
        Diagnostic(
          .error, "missing-rollback", "the act \"\(act.id)\" does not say how it is undone", at: act.location,
          help: "add \"rollback: { run: … }\", \"rollback: { covered-by: STEP }\", or "
            + "\"rollback: none\" with \"because: …\"")
      ]
    }
  }
}

private func checkCover(
  _ cover: Located<StepID>, of act: Step, _ runbook: Runbook, _ context: RuleContext
) -> [Diagnostic] {
  guard context.isWritten(cover.value) else { return [unknownStep(cover, besides: act.id, context)] }
  guard let covering = runbook.steps.first(where: { $0.id == cover.value }) else { return [] }

  func refuse(_ message: String, _ help: String) -> [Diagnostic] {
    [
      Diagnostic(
        .error, "bad-cover", message, at: cover.location, help: help,
        notes: [.init("the step \"\(covering.id)\" is here", at: covering.location)])
    ]
  }
  guard !covering.isComposite else {
    return refuse(
      "\"\(covering.id)\" is a loop or a call: each of its steps has its own undo", "name a single act")
  }
  guard covering.role == .act else {
    return refuse(
      "\"\(covering.id)\" is not an act, so it has no undo", "name an act above this one")
  }
  guard context.graph.ancestors(of: act.id).contains(covering.id), covering.id != act.id else {
    return refuse(
      "\"\(covering.id)\" is not certain to be done before \"\(act.id)\"",
      "name an act that this step needs, directly or through other steps")
  }
  if case .none? = covering.rollback {
    return refuse(
      "\"\(covering.id)\" is irreversible: it undoes nothing",
      "give \"\(act.id)\" a rollback of its own, or \"rollback: none\" with \"because: …\"")
  }
  if case .covered? = covering.rollback {
    return refuse(
      "\"\(covering.id)\" is covered by another act and has no undo of its own", "name the act that covers it"
    )
  }
  if let when = covering.when, context.followsAnAct(covering.id), !isSettledWhilePlanning(when) {
    return refuse(
      "\"\(covering.id)\" may be skipped when its turn comes, and then nothing undoes \"\(act.id)\"",
      "give \"\(act.id)\" a rollback of its own")
  }
  return []
}

/// Whether `when:` uses only values that no act can change.
private func isSettledWhilePlanning(_ when: ScalarText) -> Bool {
  guard let query = try? Query.compile(when.text) else { return true }
  return query.variables.allSatisfy { ["before", "inputs"].contains($0.name) }
}
