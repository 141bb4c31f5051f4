import Model
import Planning

/// The guards that an act and an undo both pass.
extension Runner {
  /// Why a guard refuses the effect, or nil. Journals each verdict. `landed`: the result of the step's `landed:`.
  func guardReason(
    _ effect: PlannedEffect, on membership: Membership, key: TaskKey, isUndo: Bool, landed: Bool? = nil
  ) -> String? {
    // If the members are already as the undo would leave them, it changes no vote. The same holds for the rest of a
    // half-done removal.
    let changesNothing = isUndo || landed == false && effect.kind == .remove
    if let verdict = (changesNothing ? membership.verdictOnNoChange(effect) : nil) ?? membership.judge(effect)
    {
      record(.guarded(task: key, isUndo: isUndo, verdict: verdict))
      guard verdict.decision == .allow else {
        return "\(effect.kind.rawValue) \(effect.node) is unsafe: \(verdict.reason)"
      }
    }
    return refusal(
      of: effect, among: plan.declaredVerdicts(of: effect, on: membership, world.nodes), key, isUndo)
  }

  /// The same for the guards that ask the nodes.
  func refusalByRunbooks(_ step: PlannedStep, _ key: TaskKey, isUndo: Bool, in context: ActContext) async
    -> String?
  {
    guard var effect = isUndo ? step.effectOfUndo(step.tasks[key.index]) : step.effect, let observer else {
      return nil
    }
    if let path = effect.lateOther {
      effect.other = context.scope.inside(step.locals).text(at: path).map { NodeName($0) }
    }
    var verdicts: [DeclaredVerdict] = []
    for call in plan.calls(of: observer.system.guardRunbooks, before: effect, now: context.scope.now) {
      var problem = await survey.problem(in: call)
      while problem != nil, canAct, await hadNoNetwork() { problem = await survey.problem(in: call) }
      verdicts.append(plan.verdict(on: call, problem: problem))
    }
    return refusal(of: effect, among: verdicts, key, isUndo)
  }

  var survey: Survey {
    Survey(
      transport: world.transport, observer: observer, secrets: world.secrets, clock: world.clock,
      atOnce: world.atOnce)
  }

  private func refusal(
    of effect: PlannedEffect, among verdicts: [DeclaredVerdict], _ key: TaskKey, _ isUndo: Bool
  ) -> String? {
    for verdict in verdicts {
      record(.judged(task: key, isUndo: isUndo, verdict: verdict))
      if verdict.decision == .refuse {
        return "\(effect.kind.rawValue) \(effect.node) is unsafe: \(verdict.text)"
      }
    }
    return nil
  }
}
