import Acts
package import Model

extension Plan {
  /// Walks the acts in order. Judges each effect on the membership that the earlier acts leave.
  mutating func judgeTimeline(_ nodes: [NodeName: Value.Object]) {
    guard var membership = before?.membership else {
      if cluster != nil, steps.contains(where: { $0.effect != nil }) {
        let reason = Observation.reasonForNoMembership(before)
        refusals.removeAll { $0.reason.hasSuffix(reason) }  // steps that have failed for the same reason
        refusals.append(Refusal(step: nil, reason: reason, verdict: nil))
      }
      return
    }
    timeline = [TimelineEntry(membership, after: nil)]
    let observed = membership
    for (index, step) in steps.enumerated() {
      guard let effect = step.effect, !step.isSkipped else { continue }
      for task in step.tasks where effect.kind == .stop || effect.kind == .restart {
        guard case .service = task.kind, let place = task.place.name, place != effect.node,
          membership.member(of: place) != nil
        else { continue }
        let reason =
          "it changes a service on \(place), but the guards would judge \(effect.node). Correct `at` or `effect`"
        refusals.append(Refusal(step: step.id, reason: reason, verdict: nil))
      }
      // A planned stop does not settle whether a member serves now.
      var seen = membership
      if observed.member(of: effect.node)?.health == .unknown,
        let position = seen.members.firstIndex(where: { $0.node == effect.node && !$0.isJoining })
      {
        seen.members[position].health = .unknown
      }
      var phrases = seen.phrases(for: effect)
      // A node that the cluster no longer lists may still serve clients.
      if effect.kind.givesUpAMember, observed.member(of: effect.node) == nil,
        before?.unchecked.contains(where: { $0.node == effect.node }) == true
      {
        phrases.append(effect.node.lostPhrase)
      }
      if !phrases.isEmpty { steps[index].danger = (step.danger ?? []) + phrases }
      let verdict = membership.judge(effect.kind, on: effect.node, learnerCaughtUp: true)
      if let verdict, verdict.decision != .allow {
        refusals.append(
          Refusal(
            step: step.id, reason: "\(effect.kind.rawValue) \(effect.node): \(verdict.reason)",
            verdict: verdict))
      }
      let declared = judgeDeclared(effect, of: step.id, on: membership, nodes)
      membership = membership.applying(effect)
      var entry = TimelineEntry(membership, after: step.id, verdict: verdict)
      entry.declared = declared.isEmpty ? nil : declared
      timeline.append(entry)
    }
    if membership.hasVotes, membership.isWeighted != true, let first = timeline.first,
      let last = timeline.last,
      last.voters.count != first.voters.count,
      last.voters.count > 0, last.voters.count.isMultiple(of: 2)
    {
      warnings.append(
        "\(last.voters.count) voters tolerate no more failures than \(last.voters.count - 1): "
          + "an odd number is as safe with one machine less")
    }
  }
}

extension TimelineEntry {
  package init(_ membership: Membership, after step: StepID?, verdict: GuardVerdict? = nil) {
    let voters = membership.voters
    self.init(
      step: step, voters: voters.map(\.label), learners: membership.learners.map(\.label),
      quorum: membership.hasVotes ? membership.neededVotes : 0,
      tolerates: membership.hasVotes ? membership.tolerance : 0, verdict: verdict)
  }
}
