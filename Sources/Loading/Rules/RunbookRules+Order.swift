import Model
import YAML

/// The order of steps, and their undos.
extension RunbookRules {
  func checkNeeds(_ step: Step) {
    for need in step.needs ?? [] where !isWritten(need.value) { reportUnknownStep(need, in: step) }
  }

  private func reportUnknownStep(_ name: Located<StepID>, in step: Step) {
    let names = stepNames.filter { $0 != step.id }.map(\.rawValue)
    problems.error(
      "unknown-step", "there is no step \(quoted(name.value.rawValue))", at: name.location,
      help: didYouMean(name.value.rawValue, among: names) ?? "the steps are: \(names.joined(separator: ", "))"
    )
  }

  func checkCycles() {
    // The search for a shortest cycle takes quadratic time, so first check whether there is one.
    guard graph.order == nil else { return }
    for cycle in cycles(among: runbook.steps.map(\.id), graph.needs) {
      problems.error(
        "cycle", "these steps wait for each other: \(cycle.text)",
        at: runbook.steps.first { $0.id == cycle.start }?.location,
        help: "change \"needs\" of one of them; a step without \"needs\" waits for the step above it")
    }
  }

  /// Every act needs an undo that can work.
  func checkUndo(_ act: Step) {
    guard act.role == .act, !act.isComposite, !isBrokenComposite(act) else { return }
    if case .covered(let cover) = act.rollback { return checkCover(cover, of: act) }
    guard act.rollback == nil, act.effect?.kind.needsNoUndo != true,
      !(kindKeys.dropFirst() + ["rollback"]).contains(where: { isUnreadable($0, in: act) })
    else { return }
    problems.error(
      "missing-rollback", "the act \"\(act.id)\" does not say how it is undone", at: act.location,
      help: "add \"rollback: { run: … }\", \"rollback: { covered-by: STEP }\", or "
        + "\"rollback: none\" with \"because: …\"")
  }

  private func checkCover(_ cover: Located<StepID>, of act: Step) {
    guard isWritten(cover.value) else { return reportUnknownStep(cover, in: act) }
    guard let covering = runbook.steps.first(where: { $0.id == cover.value }) else { return }

    func refuse(_ reason: String, _ help: String) {
      problems.error(
        "bad-cover", "\"\(covering.id)\" \(reason)", at: cover.location, help: help,
        notes: [.init("the step \"\(covering.id)\" is here", at: covering.location)])
    }
    if covering.isComposite {
      refuse("is a loop or a call: each of its steps has its own undo", "name a single act")
    } else if covering.role != .act {
      refuse("is not an act, so it has no undo", "name an act above this one")
    } else if covering.id == act.id || !graph.ancestors(of: act.id).contains(covering.id) {
      refuse(
        "is not certain to be done before \"\(act.id)\"",
        "name an act that this step needs, directly or through other steps")
    } else if case .none? = covering.rollback {
      refuse(
        "is irreversible: it undoes nothing",
        "give \"\(act.id)\" a rollback of its own, or \"rollback: none\" with \"because: …\"")
    } else if case .covered? = covering.rollback {
      refuse("is covered by another act and has no undo of its own", "name the act that covers it")
    } else if let when = covering.when, followsAnAct(covering.id), !when.lateVariables.isEmpty {
      refuse(
        "may be skipped when its turn comes, and then nothing undoes \"\(act.id)\"",
        "give \"\(act.id)\" a rollback of its own")
    }
  }

  /// A loop that pauses must be the last step of its runbook: the steps after it could not be undone without the finished
  /// nodes.
  func checkPause(_ step: Step) {
    func refuse(_ reason: String, _ help: String, at inner: SourceLocation? = nil) {
      problems.error(
        "misplaced-key", "\"on_failure\" \(reason)", at: inner ?? place(of: "on_failure", in: step),
        help: help)
    }
    if !step.isComposite, keys(of: step).contains("on_failure") {
      refuse("belongs to a step with \"for\"", "remove it")
    }
    for inner in step.loop?.steps ?? [] where inner.loop?.onFailure != nil {
      refuse("has no effect in a loop within a loop", "move it to the outer loop", at: inner.location)
    }
    if step.loop?.onFailure != nil, graph.ancestors(of: step.id).count < runbook.steps.count - 1 {
      refuse(
        "belongs to the last step of a runbook",
        "check each node inside the loop, and end the runbook with it")
    }
  }
}
