import Model

extension Membership {
  /// Why the effect is already in place; nil if it is not, or if the member list cannot tell.
  package func hasAlready(_ effect: PlannedEffect) -> String? {
    let now = member(of: effect.node)
    switch effect.kind {
    case .remove: return now == nil ? "\(effect.node) is no longer a member" : nil
    case .addLearner: return now == nil ? nil : "\(effect.node) is a member already"
    case .addVoter, .join, .promote: return now?.isVoter == true ? "\(effect.node) is a voter already" : nil
    case .transferLeadership:
      // Without a leader of the whole cluster, a member may still lead a part of it.
      if !wantsLeader, let now, now.record["leads"] == false { return "\(effect.node) does not lead" }
      guard let leader, leader.node != effect.node else { return nil }
      return "\(leader.label) is the leader already"
    case .stop, .start, .restart, .wipe: return nil
    }
  }

  /// Allows an effect that is already in place, because it changes no vote.
  package func verdictOnNoChange(_ effect: PlannedEffect) -> GuardVerdict? {
    guard hasVotes, effect.kind != .transferLeadership, let why = hasAlready(effect) else { return nil }
    let needed = neededVotes
    return GuardVerdict(
      decision: .allow, reason: "\(why), so no vote changes", voters: voters.count,
      healthy: healthyVoters.count, quorumBefore: needed, quorumAfter: needed, margin: tolerance)
  }
}
