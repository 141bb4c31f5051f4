package import Model

internal import Expressions

/// A guard from `system.yaml`, stored in the plan so that the run can check it again.
package struct PlannedGuard: Codable, Hashable, Sendable {
  package var name: String
  package var effects: [Effect.Kind]
  package var require: String
  package var because: String
  package var evidence: [String]
  package var severity: SystemGuard.Severity
  package var isOverridable: Bool

  init(_ declared: SystemGuard) {
    name = declared.name
    effects = Effect.Kind.allCases.filter(declared.isAsked)
    require = declared.require.text
    because = declared.because.text
    evidence = declared.evidence.map(\.text)
    severity = declared.severity
    isOverridable = declared.isOverridable
  }
}

/// An operator's override of a declared guard, with the reason. It is part of the reviewed plan.
package struct GuardOverride: Codable, Hashable, Sendable {
  package var guardName: String
  package var because: String
  /// The checks of the guard's runbook that may fail. Nil accepts one, because a refusal shows only the first.
  package var accepted: [String]?

  package init(guardName: String, because: String, accepted: [String]? = nil) {
    self.guardName = guardName
    self.because = because
    self.accepted = accepted
  }

  func accepts(_ checks: [String]) -> Bool {
    accepted.map { Set(checks).isSubset(of: $0) } ?? (checks.count == 1 && checks != [FailedCheck.all])
  }
}

/// The verdict of a declared guard, with its evidence.
package struct DeclaredVerdict: Codable, Hashable, Sendable {
  package enum Decision: String, Codable, CaseIterable, Sendable {
    case allow, refuse, warn
    /// The guard refused, and the operator overrides it.
    case overridden
  }

  package var guardName: String
  package var decision: Decision
  package var reason: String
  package var evidence: [String]

  /// The verdict for operators, with its evidence.
  package var text: String {
    "\(guardName): \(reason)" + (evidence.isEmpty ? "" : " (\(evidence.joined(separator: "; ")))")
  }
}

/// An effect with the cluster as it is now and as it will be afterwards. All guards of the effect read the same one.
private struct GuardScope {
  let node: NodeName
  let bindings: [String: Value]

  /// `before`: the cluster before the run. An undo may bring back a member that only this one knows.
  init(
    _ effect: PlannedEffect, on membership: Membership, before: Membership?, _ nodes: [NodeName: Value.Object]
  ) {
    func value(_ membership: Membership) -> Value {
      clusterValue(Observation(reports: [], membership: membership, disagreements: []))
    }
    var target = nodes[effect.node] ?? ["name": .string(effect.node.rawValue)]
    target["member"] = membership.member(of: effect.node).map(memberValue) ?? .null
    node = effect.node
    bindings = [
      "cluster": value(membership), "after": value(membership.applying(effect)),
      "before": before.map(value) ?? .null, "target": .object(target),
      "effect": .string(effect.kind.rawValue),
    ]
  }
}

extension PlannedGuard {
  fileprivate func judge(in scope: GuardScope) -> DeclaredVerdict {
    let bindings = scope.bindings
    func verdict(_ decision: DeclaredVerdict.Decision, _ reason: String) -> DeclaredVerdict {
      let seen = evidence.map { query in
        (try? Query.compile(query).firstValue(.null, bindings)).map { $0.asText ?? "null" } ?? "unknown"
      }.filter { !$0.isEmpty }
      return DeclaredVerdict(guardName: name, decision: decision, reason: reason, evidence: seen)
    }
    do {
      if try Query.compile(require).holds(.null, bindings) { return verdict(.allow, "holds") }
    } catch {
      // A guard that fails to evaluate refuses, whatever its severity.
      return verdict(.refuse, "belay could not evaluate this guard: \(error.message)")
    }
    let reason = TextTemplate.parse(because).template.render { reference in
      if reference.path == ["target"] { return scope.node.rawValue }
      return Value.object(Value.Object(bindings.map { ($0.key, $0.value) })).at(reference.path)?.asText ?? ""
    }
    return verdict(severity == .error ? .refuse : .warn, reason)
  }
}

extension Plan {
  package func declaredVerdicts(
    of effect: PlannedEffect, on membership: Membership, _ nodes: [NodeName: Value.Object]
  ) -> [DeclaredVerdict] {
    // A guard must hold whether an unknown member serves or not. For a removal, the operator has named it as lost.
    let hopeful = effect.kind.givesUpAMember ? membership : membership.ifUnknownMembersServe
    let asked = (guards ?? []).filter { $0.effects.contains(effect.kind) }
    // The proof judges many memberships, and few guards need the one before the run.
    let earlier = asked.contains { $0.require.contains("$before") } ? before?.membership : nil
    let known = GuardScope(effect, on: membership, before: earlier, nodes)
    let ifAllServe = hopeful == membership ? nil : GuardScope(effect, on: hopeful, before: earlier, nodes)
    let declared = asked.map { declared in
      var verdict = declared.judge(in: known)
      if verdict.decision == .allow, let ifAllServe {
        verdict = declared.judge(in: ifAllServe)
        if verdict.decision != .allow { verdict.evidence = membership.uncheckedTexts }
      }
      return declared.isOverridable ? overriding(verdict) : verdict
    }
    let groups = membership.groups?.judge(effect, on: membership).map(overriding)
    let unanswered = verdictOnReturn(effect, on: membership) ?? membership.verdictOnAnswers
    let answers = effect.kind == .start ? nil : unanswered.map(overriding)
    let listed = verdictOnListing(effect, on: membership).map(overriding)
    return declared + [groups, verdictOnData(effect, on: membership), answers, listed].compactMap(\.self)
  }

  /// The checks before a restart compare a member with what it says now. They would skip one that says nothing.
  private func verdictOnReturn(_ effect: PlannedEffect, on membership: Membership) -> DeclaredVerdict? {
    guard danger == nil, effect.kind == .restart || effect.kind == .stop,
      let planned = before?.membership?.member(of: effect.node), planned.health == .unknown,
      !planned.isJoining, membership.member(of: effect.node)?.health == .unknown
    else { return nil }
    let kinds = steps.filter { !$0.isSkipped }.compactMap(\.effect).filter { $0.node == effect.node }.map(
      \.kind)
    guard effect.kind == .restart || kinds.contains(.start), !kinds.contains(where: \.givesUpAMember)
    else { return nil }
    return DeclaredVerdict(
      guardName: Membership.answersGuardName, decision: .refuse,
      reason: "\(effect.node) may still serve, and belay cannot check that it would come back. "
        + "Mend the cause. If it hangs, stop it on its node, and run this again",
      evidence: [planned.why].compactMap(\.self))
  }

  /// The other guards let any node stop that is not a member. But the cluster may list it under another address.
  private func verdictOnListing(_ effect: PlannedEffect, on membership: Membership) -> DeclaredVerdict? {
    let strangers = membership.members.filter { $0.node == nil && !$0.isArbitrator }
    guard [.stop, .restart, .wipe, .remove].contains(effect.kind), !strangers.isEmpty,
      membership.member(of: effect.node) == nil, before?.membership?.member(of: effect.node) == nil,
      let report = before?.report(of: effect.node), report.down == nil, report.state != .unreachable,
      report.isSpare != true, !changes.added.contains(effect.node)
    else { return nil }
    return DeclaredVerdict(
      guardName: Membership.listedGuardName, decision: .refuse,
      reason: "the cluster lists a member that the inventory lacks, and that may be \(effect.node). "
        + "Write the address of this member into the inventory",
      evidence: strangers.map(\.label))
  }

  /// Nil if the effect gives up no data.
  private func verdictOnData(_ effect: PlannedEffect, on membership: Membership) -> DeclaredVerdict? {
    let hasNeverJoined =
      membership.member(of: effect.node) == nil
      && steps.contains { $0.effect?.kind.addsAMember == true && $0.effect?.node == effect.node }
    guard !hasNeverJoined, let loss = membership.groups?.loss(by: effect, on: membership) else { return nil }
    let planned = before?.membership.flatMap { $0.groups?.loss(by: effect, on: $0) }
    let isConfirmed =
      dangerPhrases.contains(loss.phrase) && planned?.phrase != loss.phrase
      || planned.map { dangerPhrases.contains($0.phrase) && $0.includes(loss) } == true
    return DeclaredVerdict(
      guardName: MemberGroups.dataGuardName, decision: isConfirmed ? .warn : .refuse,
      reason: "\(effect.node) has the only available copy of \(loss.names)", evidence: [])
  }

  package func override(of name: String) -> GuardOverride? { overrides?.last { $0.guardName == name } }

  func overriding(_ verdict: DeclaredVerdict) -> DeclaredVerdict {
    guard verdict.decision == .refuse, let override = override(of: verdict.guardName) else { return verdict }
    var verdict = verdict
    verdict.decision = .overridden
    verdict.reason += "; overridden: \(override.because)"
    return verdict
  }

  /// Whether any guard judges this effect. Only declared guards judge a start, because it cannot cost the quorum.
  package func isJudged(_ effect: PlannedEffect?) -> Bool {
    guard let effect else { return false }
    return effect.kind != .start || (guards ?? []).contains { $0.effects.contains(.start) }
  }

  /// Applies the declared guards while planning, on the membership that the earlier acts leave.
  mutating func judgeDeclared(
    _ effect: PlannedEffect, of step: StepID, on membership: Membership, _ nodes: [NodeName: Value.Object]
  ) -> [DeclaredVerdict] {
    let verdicts = declaredVerdicts(of: effect, on: membership, nodes)
    note(verdicts, on: effect, of: step)
    return verdicts
  }

  mutating func note(_ verdicts: [DeclaredVerdict], on effect: PlannedEffect, of step: StepID) {
    for verdict in verdicts {
      switch verdict.decision {
      case .allow: break
      case .warn, .overridden: warnings.append("\(step): \(verdict.text)")
      case .refuse:
        refusals.append(
          Refusal(
            step: step, reason: "\(effect.kind.rawValue) \(effect.node): \(verdict.text)", verdict: nil,
            declared: verdict))
      }
    }
  }
}

extension NodeName {
  /// The phrase that gives up a node whose state is unknown.
  var lostPhrase: String { "\(self) is lost" }
}

extension Membership {
  package static let answersGuardName = "answers"
  package static let listedGuardName = "listed"

  /// A guard would read a missing fact as "nothing found". Nil if no fact is missing.
  fileprivate var verdictOnAnswers: DeclaredVerdict? {
    guard !partlyChecked.isEmpty else { return nil }
    return DeclaredVerdict(
      guardName: Self.answersGuardName, decision: .refuse,
      reason: "a question to a healthy member has failed, so the other guards may miss a danger",
      evidence: partlyChecked.map { "\($0.label): \($0.why ?? "")" })
  }

  /// One sentence for each member whose health is unknown.
  var uncheckedTexts: [String] {
    members.filter { $0.health == .unknown && !$0.isJoining }.map { member in
      "could not check \(member.label)" + (member.why.map { ": \($0)" } ?? "")
    }
  }

  /// The confirmation phrases for what an effect gives up: a member that may still serve, and last copies of data.
  func phrases(for effect: PlannedEffect) -> [String] {
    let target = member(of: effect.node)
    guard effect.kind.givesUpAMember, target?.isJoining != true else { return [] }
    let lost = target?.health == .unknown ? effect.node.lostPhrase : nil
    return [lost, groups?.loss(by: effect, on: self)?.phrase].compactMap(\.self)
  }
}
