import Model

/// Reports each concern once.
extension MembershipProof {
  /// Keeps only the first concern of its kind for the same step and undo.
  private mutating func report(_ concern: SafetyConcern) {
    let isReported = concerns.contains {
      $0.kind == concern.kind && $0.step == concern.step && $0.undo == concern.undo
    }
    if !isReported { concerns.append(concern) }
  }

  mutating func note(_ index: Int, from old: Membership, to new: Membership) {
    guard let kind = loss(from: old, to: new) else { return }
    let isMeanwhile = acts[index].effect?.kind == .restart
    let end = isMeanwhile ? nil : recovery(from: new, by: \.effect, of: acts[(index + 1)...])
    let when =
      isMeanwhile
      ? "while \(acts[index].id) runs" : "from \(acts[index].id) " + (end.map { "until \($0)" } ?? "on")
    report(
      SafetyConcern(
        kind: kind, step: acts[index].id, until: end,
        text: "\(when), \(new.serving): \(kind.consequence)"))
  }

  mutating func noteInTheRollback(
    _ index: Int, from old: Membership, to new: Membership, left: Set<Int>
  ) {
    guard let kind = loss(from: old, to: new) else { return }
    let end = recovery(from: new, by: \.undo, of: left.sorted(by: >).map { acts[$0] })
    report(
      SafetyConcern(
        kind: kind, step: nil, until: end, undo: acts[index].id,
        text: "during a rollback, once \(acts[index].id) is undone"
          + (end.map { " and until \($0) is" } ?? "") + ", \(new.serving): \(kind.consequence)"))
  }

  private func loss(from old: Membership, to new: Membership) -> SafetyConcern.Kind? {
    guard old.hasVotes else { return nil }
    if old.tolerance >= 0, new.tolerance < 0 { return .noQuorum }
    return old.tolerance >= 1 && new.tolerance == 0 ? .noSpare : nil
  }

  /// The first of these acts whose effect, or undo, raises the tolerance again.
  private func recovery(
    from membership: Membership, by change: (MembershipAct) -> PlannedEffect?,
    of acts: some Sequence<MembershipAct>
  ) -> StepID? {
    var next = membership
    for act in acts {
      next = next.applying(change(act))
      if next.tolerance > membership.tolerance { return act.id }
    }
    return nil
  }

  mutating func noteOrder(_ index: Int, after done: Set<Int>, _ reason: String) {
    let last = done.max().map { acts[$0].id.rawValue }
    report(
      SafetyConcern(
        kind: .unluckyOrder, step: acts[index].id,
        text:
          "`needs` allows \(acts[index].id) to run \(last.map { "right after \($0)" } ?? "first"), but then a guard "
          + "refuses it: \(reason)"))
  }

  mutating func noteRefusedUndo(
    of index: Int, failed: Failed?, since start: State, _ reason: String, hadNoEffect: Bool
  ) {
    let after = start.done.max().map { acts[$0].id }
    guard !hadNoEffect else {
      let id = acts[index].id
      return report(
        SafetyConcern(
          kind: .undoRefused, step: id, undo: id,
          text: "if \(id) fails without any effect, its undo is refused and stays pending (\(reason)); "
            + "add `landed:` to the step, so that belay sees that there is nothing to undo"))
    }
    let names = names(of: failed, in: start.membership)
    let known = concerns.indices.filter { at in
      concerns[at].kind == .undoRefused && concerns[at].undo == acts[index].id
    }
    // A concern that exists without any failure is reported once, not again for each failure.
    let isReported = known.contains { at in
      let failing = concerns[at].failing
      return failing.isEmpty || !names.isEmpty && names.allSatisfy(failing.contains)
    }
    if isReported { return }
    if let same = known.first(where: { concerns[$0].step == after && !names.isEmpty }) {
      concerns[same].failing = Set(concerns[same].failing + names).sorted()
      concerns[same].text = undoText(concerns[same], reason)
    } else {
      var concern = SafetyConcern(
        kind: .undoRefused, step: after, undo: acts[index].id, failing: names.sorted(), text: "")
      concern.text = undoText(concern, reason)
      concerns.append(concern)
    }
  }

  /// The members that a simulated failure represents. One bystander represents all of them.
  private func names(of failed: Failed?, in membership: Membership) -> [String] {
    guard let failed else { return [] }
    return failed.isBystander ? bystanders(of: membership).map(\.label) : [failed.label]
  }

  private func undoText(_ concern: SafetyConcern, _ reason: String) -> String {
    let after = concern.step.map { "after \($0)" } ?? "at the start"
    let failure = concern.failing.isEmpty ? "" : ", if \(oneOf(concern.failing)) also fails"
    return
      "\(after)\(failure): the undo of \(concern.undo?.rawValue ?? "") is refused and stays pending (\(reason))"
  }

  mutating func refuse(_ index: Int, since start: State, _ verdict: GuardVerdict) {
    guard !refusals.contains(where: { $0.step == acts[index].id }) else { return }
    let after = start.done.max().map { acts[$0].id.rawValue } ?? ""
    refusals.append(
      Plan.Refusal(
        step: acts[index].id,
        reason: "after \(after), a guard would refuse the undo of \(acts[index].id): \(verdict.reason)",
        verdict: verdict))
  }

  /// Reports members that are missing or left over after a rollback of the whole run.
  mutating func noteWhatIsLeftAtTheEnd() {
    // No automatic rollback crosses a final act, and the plan shows that line.
    guard before.hasVotes, !acts.contains(where: \.isFinal) else { return }
    var membership = acts.reduce(before) { $0.applying($1.effect) }
    for undo in acts.reversed().compactMap(\.undo) where objection(to: undo, on: membership)?.verdict == nil {
      membership = membership.applying(undo)
    }
    let missing = before.seatNames.subtracting(membership.seatNames).sorted()
    let extra = membership.seatNames.subtracting(before.seatNames).sorted()
    let renewed = before.identity != membership.identity && missing.isEmpty && extra.isEmpty
    guard !missing.isEmpty || !extra.isEmpty || renewed else { return }
    let changes =
      missing.map { "without \($0)" } + extra.map { "with \($0)" } + (renewed ? ["with new member ids"] : [])
    concerns.append(
      SafetyConcern(
        kind: .notRestored, step: acts.first(where: \.isIrreversible)?.id ?? acts.last?.id,
        text: "a rollback at the end leaves the cluster \(changes.joined(separator: ", ")): "
          + "\(membership.voters.count) voters, quorum \(membership.neededVotes)"))
  }
}

extension SafetyConcern.Kind {
  fileprivate var consequence: String {
    self == .noQuorum ? "the cluster has no quorum and stops working" : "one more failure stops the cluster"
  }
}

extension Membership {
  var serving: String {
    let down = voters.filter { $0.health != .healthy }.map(\.label)
    let all = "\(healthyVoters.count) of \(voters.count) voters serve"
    return down.isEmpty
      ? "all \(voters.count) voters are needed" : "\(all) (\(down.joined(separator: ", ")) not)"
  }

  fileprivate var seatNames: Set<String> {
    Set(members.map { $0.isVoter ? $0.label : "the learner \($0.label)" })
  }
}

/// "n1, n2 or n3", or only their number if there are more than six.
private func oneOf(_ names: [String]) -> String {
  guard names.count > 1, let last = names.last else { return names.first ?? "" }
  if names.count > 6 { return "one of \(names.count) voters" }
  return names.dropLast().joined(separator: ", ") + " or " + last
}
