import Acts
package import Model

/// One use of a guard's runbook. This file decides which are due; `Survey` runs them.
package struct GuardCall: Sendable {
  package var declared: GuardRunbook
  package var effect: PlannedEffect
  /// `$before` of the runbook.
  package var observation: Observation?

  package var inputs: [String: InputValue] {
    let others = observation?.membership?.healthyVoters.compactMap(\.node).filter { $0 != effect.node }
    let all: [GuardRunbook.Input: InputValue] = [
      .node: .node(effect.node), .to: .nodes(effect.other.map { [$0] } ?? others ?? []),
      .effect: .value(.string(effect.kind.rawValue)),
    ]
    return Dictionary(uniqueKeysWithValues: all.map { ($0.key.rawValue, $0.value) })
      .filter { declared.runbook?.inputs.map(\.name).contains($0.key) == true }
  }
}

extension Plan {
  /// The calls that are due right before an act or an undo with this effect.
  package func calls(of guards: [GuardRunbook], before effect: PlannedEffect, now: Observation?)
    -> [GuardCall]
  {
    guards.compactMap { declared in
      // A start must be possible without a quorum, so it is judged by the cluster before the run.
      if declared.effects.contains(.start), leadsToAStart(effect) {
        return GuardCall(declared: declared, effect: effect, observation: before)
      }
      let member = now?.membership?.member(of: effect.node)
      let changesAMember =
        effect.kind == .transferLeadership ? member?.leads == true : member != nil || effect.kind.addsAMember
      guard effect.kind != .start, declared.effects.cover(effect.kind), changesAMember else { return nil }
      return GuardCall(declared: declared, effect: effect, observation: now)
    }
  }

  /// The calls whose answer does not depend on an act of this plan, once for each guard and node.
  package func earlyCalls(of guards: [GuardRunbook]) -> [(step: StepID, call: GuardCall)] {
    var seen: Set<[String]> = []
    return steps.flatMap { step -> [(step: StepID, call: GuardCall)] in
      guard let effect = step.effect, effect.lateOther == nil, !getsOtherData(effect.node, before: step.id)
      else { return [] }
      return calls(of: guards, before: effect, now: before)
        .filter { seen.insert([$0.declared.name, effect.node.rawValue]).inserted }.map { (step.id, $0) }
    }
  }

  /// `problem`: why the guard's runbook has failed; nil if it has passed.
  package func verdict(on call: GuardCall, problem: String?) -> DeclaredVerdict {
    overriding(
      DeclaredVerdict(
        guardName: call.declared.name, decision: problem == nil ? .allow : .refuse,
        reason: problem ?? "holds",
        evidence: []))
  }

  package mutating func note(_ call: GuardCall, of step: StepID, problem: String?) {
    let verdict = verdict(on: call, problem: problem)
    note([verdict], on: call.effect, of: step)
    applyable = isApplicable
    guard let index = timeline.firstIndex(where: { $0.step == step }) else { return }
    timeline[index].declared = (timeline[index].declared ?? []) + [verdict]
  }

  /// Whether a member starts again with its own data. belay does not stop a member that it could not start afterwards.
  private func leadsToAStart(_ effect: PlannedEffect) -> Bool {
    let own = steps.compactMap(\.effect).filter { $0.node == effect.node }.map(\.kind)
    guard !own.contains(where: { $0.addsAMember || $0 == .wipe }) else { return false }
    guard effect.kind == .stop else { return effect.kind.startsAServer }
    // A rollback would start it. A broken member must stay removable, though.
    let mayBeUndone =
      !own.contains(.remove) && before?.membership?.member(of: effect.node)?.health == .healthy
      && steps.contains { $0.effect == effect && $0.undo.acts }
    return (mayBeUndone || own.contains(where: \.startsAServer)) && !getsOtherData(effect.node)
  }

  /// Whether the node is new, or an act takes its data away. `end`: the last step that counts.
  private func getsOtherData(_ node: NodeName, before end: StepID? = nil) -> Bool {
    let last = steps.firstIndex { $0.id == end } ?? steps.count
    return steps.prefix(last + 1).contains { step in
      step.effect?.node == node && step.effect?.kind.addsAMember == true
        || step.tasks.contains { if case .moveAside = $0.kind { $0.place.name == node } else { false } }
    }
  }
}

extension PlannedStep {
  /// The real effect of an undo. The undo of a `service:` act starts the unit only if it ran before.
  package func effectOfUndo(_ task: PlannedTask) -> PlannedEffect? {
    guard case .restore(let implied) = undo, let effect, implied?.kind != .stop else { return undo.effect }
    return task.act?.undoStartsAUnit == true ? PlannedEffect(kind: .start, node: effect.node) : nil
  }
}
