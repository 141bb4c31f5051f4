import Acts
package import Model

/// One use of a guard's runbook. This file decides which are due; `Survey` runs them.
package struct GuardCall: Sendable {
  package var declared: GuardRunbook
  package var effect: PlannedEffect
  /// `$before` of the runbook.
  package var observation: Observation?
  /// Whether the node was a healthy member before the run, or was a member and is healthy now.
  package var hasServed: Bool

  package func inputs(unit: String?, port: String?) -> [String: InputValue] {
    let others = observation?.membership?.healthyVoters.compactMap(\.node).filter { $0 != effect.node }
    let all: [GuardRunbook.Input: InputValue] = [
      .node: .node(effect.node), .to: .nodes(effect.other.map { [$0] } ?? others ?? []),
      .effect: .value(.string(effect.kind.rawValue)), .unit: .value(.string(unit ?? "")),
      .port: .value(.string(port ?? "")),
      .served: .value(.bool(hasServed)),
    ]
    return Dictionary(uniqueKeysWithValues: all.map { ($0.key.rawValue, $0.value) })
      .filter { declared.runbook?.inputs.map(\.name).contains($0.key) == true }
  }
}

/// Why the runbook of a guard refuses.
package struct FailedCheck: Hashable, Sendable {
  /// Stands for all checks of a runbook that could not run.
  static let all = "all"

  var name: String
  var reason: String

  package init(_ refusal: Plan.Refusal) {
    name = refusal.step?.rawValue ?? "members"
    reason = refusal.reason
  }

  package init(allBecause reason: String) {
    name = Self.all
    self.reason = reason
  }
}

extension Plan {
  /// The calls that are due right before an act or an undo with this effect. `start` replaces the cluster before the run.
  package func calls(
    of guards: [GuardRunbook], before effect: PlannedEffect, since start: Observation? = nil,
    now: Observation?,
    isUndo: Bool = false
  ) -> [GuardCall] {
    let before = start ?? before
    let member = now?.membership?.member(of: effect.node)
    // The undos after this one repair what has kept the member from starting. Its next start is judged then.
    let endsAFailedStart =
      isUndo && effect.kind == .stop
      && (member?.health != .healthy
        || now?.membership?.hasNewOutage(at: effect.node, since: before?.membership) == true)
    let old = before?.membership?.member(of: effect.node)
    let servesNow = !isUndo && effect.kind != .start && old != nil && member?.health == .healthy
    let hasServed = old?.health == .healthy || servesNow
    return guards.filter { !$0.exceptions.contains(runbook.rawValue) }.compactMap { declared in
      // A start must be possible without a quorum. So the cluster before the run judges it, unless the member still serves.
      if declared.effects.contains(.start), leadsToAStart(effect), !endsAFailedStart {
        return GuardCall(
          declared: declared, effect: effect, observation: servesNow ? now : before, hasServed: hasServed)
      }
      // The undo of a transfer may restart the member, also if it does not lead.
      let changesAMember =
        effect.kind == .transferLeadership
        ? member?.leads == true || isUndo && member?.health == .healthy
        : member != nil || effect.kind.addsAMember
      guard effect.kind != .start, declared.effects.cover(effect.kind), changesAMember else { return nil }
      let isAWipe = declared.effects.contains(.wipe) && effect.kind == .stop && swapsData(of: effect.node)
      return GuardCall(
        declared: declared, effect: isAWipe ? PlannedEffect(kind: .wipe, node: effect.node) : effect,
        observation: now, hasServed: hasServed)
    }
  }

  /// The calls whose answer does not depend on an act of this plan, once for each guard and node.
  /// `units`: the unit of the database on each node.
  package func earlyCalls(of guards: [GuardRunbook], units: [NodeName: String]) -> [(
    step: StepID, call: GuardCall
  )] {
    var seen: Set<[String]> = []
    // These judge the new node and not the cluster. A dead member may be removed for good before that node joins.
    // Some systems move leadership by a restart, so a guard of the start judges that too.
    let forNewNodes = guards.filter { rule in
      rule.effects.allSatisfy {
        $0.addsAMember || $0 == .start || $0 == .transferLeadership && rule.effects.contains(.start)
      }
    }
    return steps.flatMap { step in
      let declared = step.effect.flatMap {
        $0.lateOther == nil && !getsOtherData($0.node, before: step.id) ? $0 : nil
      }
      let starts = step.tasks.map { undeclaredStart(by: $0, of: step, on: $0.place.name, units) }
      let joins = step.effect.flatMap {
        $0.kind.addsAMember ? calls(of: forNewNodes, before: $0, now: before) : nil
      }
      let others = ([declared] + starts).compactMap(\.self).flatMap {
        calls(of: guards, before: $0, now: before)
      }
      return (others + (joins ?? []) + callsWithOtherData(of: forNewNodes, at: step, units))
        .filter { seen.insert([$0.declared.name, $0.effect.node.rawValue]).inserted }.map { (step.id, $0) }
    }
  }

  /// A member that starts with other data meets the guards that also judge a new node, because these do not read its data.
  private func callsWithOtherData(
    of guards: [GuardRunbook], at step: PlannedStep, _ units: [NodeName: String]
  )
    -> [GuardCall]
  {
    let due = guards.filter {
      $0.effects.contains(.start) && $0.effects.contains(where: \.addsAMember)
        && !$0.exceptions.contains(runbook.rawValue)
    }
    return step.tasks.flatMap { task -> [GuardCall] in
      guard step.isActiveAct, let node = task.place.name, let unit = units[node],
        task.act?.starts(unit) == true,
        before?.report(of: node)?.isSpare != true, getsOtherData(node, before: step.id)
      else { return [] }
      let start = PlannedEffect(kind: .start, node: node)
      return due.map { GuardCall(declared: $0, effect: start, observation: before, hasServed: true) }
    }
  }

  /// The removal that follows this stop of a healthy member. Its guards must judge before the stop, because they let a
  /// member that is down leave.
  package func removal(after effect: PlannedEffect, of step: PlannedStep, on membership: Membership)
    -> PlannedEffect?
  {
    guard effect.kind == .stop, membership.member(of: effect.node)?.health == .healthy else { return nil }
    let next = steps.drop { $0.id != step.id }.dropFirst().compactMap(\.effect).first {
      $0.node == effect.node
    }
    return next?.kind == .remove ? next : nil
  }

  /// The start of a member that the act's `effect` does not name. An effect names only one node.
  package func undeclaredStart(
    by task: PlannedTask, of step: PlannedStep, on node: NodeName?, _ units: [NodeName: String]
  ) -> PlannedEffect? {
    guard step.isActiveAct, let node, let unit = units[node], let report = before?.report(of: node),
      step.effect?.node != node || step.effect?.kind.startsAServer == false
    else { return nil }
    // The inventory may still call the last member a spare.
    let isMember =
      report.isSpare != true
      || before?.membership.map { $0.member(of: node) != nil } ?? (step.isFinal == true)
    guard isMember, task.act?.starts(unit) == true, !getsOtherData(node, before: step.id) else { return nil }
    return PlannedEffect(kind: .start, node: node)
  }

  package func verdict(on call: GuardCall, problems: [FailedCheck]) -> DeclaredVerdict {
    let name = call.declared.name
    let reasons = problems.map(\.reason).withoutRepetitions
    let list = reasons.enumerated().map { "(\($0 + 1)) \($1)" }.joined(separator: " ")
    var verdict = DeclaredVerdict(
      guardName: name, decision: problems.isEmpty ? .allow : .refuse,
      reason: reasons.count > 1 ? list : reasons.first ?? "holds", evidence: [])
    guard let override = override(of: name), !problems.isEmpty else { return verdict }
    let checks = problems.map(\.name).withoutRepetitions
    if override.accepts(checks) { return overriding(verdict) }
    let all = ((override.accepted ?? []) + checks).withoutRepetitions.joined(separator: ",")
    let risks = reasons.count > 1 ? "all of these risks" : "this risk"
    verdict.reason += ". To accept \(risks), write --override \(name):\(all)"
    return verdict
  }

  package mutating func note(_ call: GuardCall, of step: StepID, problems: [FailedCheck]) {
    let verdict = verdict(on: call, problems: problems)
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

  /// Whether a member keeps its vote, and starts with other data. It may then lack writes that it has confirmed.
  private func swapsData(of node: NodeName) -> Bool {
    !changes.added.contains(node) && !changes.removed.contains(node)
      && steps.contains { $0.isActiveAct && $0.setsDataAside(on: node) }
  }

  /// Whether the node is new, or an act takes its data away. `end`: the last step that counts.
  private func getsOtherData(_ node: NodeName, before end: StepID? = nil) -> Bool {
    let last = steps.firstIndex { $0.id == end } ?? steps.count
    return steps.prefix(last + 1).contains { step in
      step.effect?.node == node && step.effect?.kind.addsAMember == true
        || step.setsDataAside(on: node)
    }
  }
}

extension PlannedStep {
  func setsDataAside(on node: NodeName) -> Bool {
    tasks.contains { if case .moveAside = $0.kind { $0.place.name == node } else { false } }
  }

  /// The real effect of an undo. The undo of a `service:` act starts the unit only if it ran before.
  package func effectOfUndo(_ task: PlannedTask) -> PlannedEffect? {
    guard case .restore(let implied) = undo, let effect, implied?.kind != .stop else { return undo.effect }
    return task.act?.undoStartsAUnit == true ? PlannedEffect(kind: .start, node: effect.node) : nil
  }
}
