package import Model

/// The operations that the quorum guard distinguishes.
package enum GuardedOperation: String, Codable, CaseIterable, Sendable {
  case remove, stop, promote, join
  case addVoter = "add-voter"
  case addLearner = "add-learner"
  case removeLearner = "remove-learner"

  var addsAMember: Bool { [.addVoter, .addLearner, .join].contains(self) }
}

/// A guard's verdict, with the numbers behind it.
package struct GuardVerdict: Codable, Hashable, Sendable {
  package enum Decision: String, Codable, CaseIterable, Sendable {
    case allow, refuse
    /// Allowed after another member has become leader.
    case transferFirst = "transfer-first"
  }

  package var decision: Decision
  package var reason: String
  package var voters: Int
  package var healthy: Int
  package var quorumBefore: Int
  package var quorumAfter: Int
  /// Healthy voters after the act minus the quorum needed then. Below 0 the quorum is lost.
  package var margin: Int
}

/// One member, as the quorum guard sees it.
package struct GuardedMember: Hashable, Sendable {
  package var name: String
  package var isVoter: Bool
  package var health: Health
  package var isLeader: Bool
  /// It has no vote, and is not waiting for one.
  package var isObserver: Bool

  package init(name: String, isVoter: Bool, health: Health, isLeader: Bool, isObserver: Bool = false) {
    self.isObserver = isObserver
    self.name = name
    self.isVoter = isVoter
    self.health = health
    self.isLeader = isLeader
  }
}

/// Judges one operation on the agreed membership. The cluster needs a quorum before the operation, to commit the
/// change, and after it, to keep working.
package func judge(
  _ operation: GuardedOperation, target: String, among members: [GuardedMember],
  learnerCaughtUp: Bool? = nil, leadership: Voting.Leadership = .movable
) -> GuardVerdict {
  let voters = members.filter(\.isVoter)
  let healthy = voters.filter { $0.health == .healthy }
  let subject = members.first { $0.name == target }
  let isLost = healthy.contains { $0.name == target }
  let votersAfter: Int
  let healthyAfter: Int
  switch operation {
  case .remove: (votersAfter, healthyAfter) = (voters.count - 1, healthy.count - (isLost ? 1 : 0))
  case .stop: (votersAfter, healthyAfter) = (voters.count, healthy.count - (isLost ? 1 : 0))
  case .addVoter: (votersAfter, healthyAfter) = (voters.count + 1, healthy.count)
  case .promote, .join: (votersAfter, healthyAfter) = (voters.count + 1, healthy.count + 1)
  case .addLearner, .removeLearner: (votersAfter, healthyAfter) = (voters.count, healthy.count)
  }
  let before = quorum(of: voters.count)
  let after = quorum(of: max(votersAfter, 0))

  func verdict(_ decision: GuardVerdict.Decision, _ reason: String) -> GuardVerdict {
    GuardVerdict(
      decision: decision, reason: reason, voters: voters.count, healthy: healthy.count,
      quorumBefore: before, quorumAfter: after, margin: healthyAfter - after)
  }
  if let reason = refusalOfView(members, voters: voters, leadership) { return verdict(.refuse, reason) }
  if let reason = refusalOfTarget(operation, target: target, subject: subject, voters: voters) {
    return verdict(.refuse, reason)
  }
  if let reason = refusalForChangeInFlight(operation, members: members) { return verdict(.refuse, reason) }
  if operation == .addVoter, voters.count == 1, healthy.count == 1 {
    return verdict(.allow, "a single healthy voter may add a second one")
  }
  guard healthy.count >= before || operation == .stop else {
    return verdict(
      .refuse, "only \(healthy.count) of \(voters.count) voters are healthy, and a quorum needs \(before)")
  }
  if operation == .promote {
    guard subject?.health == .healthy else {
      return verdict(.refuse, "the learner is unhealthy or unreachable")
    }
    guard learnerCaughtUp == true else { return verdict(.refuse, "the learner has not caught up") }
  }
  guard healthyAfter >= after else {
    return verdict(
      .refuse,
      "it would leave \(healthyAfter) healthy of \(votersAfter) voters, and a quorum needs \(after)")
  }
  if leadership == .movable, subject?.isLeader == true, operation == .remove || operation == .stop {
    return verdict(.transferFirst, "\(target) is the leader: first make another member the leader")
  }
  return verdict(
    .allow, "\(healthyAfter) healthy of \(votersAfter) voters after it, and a quorum needs \(after)")
}

private func refusalOfView(
  _ members: [GuardedMember], voters: [GuardedMember], _ leadership: Voting.Leadership
) -> String? {
  if Set(members.map(\.name)).count != members.count { return "two members have the same name" }
  if voters.isEmpty { return "the cluster has no voter" }
  if leadership == .leaderless { return nil }
  let leaders = members.filter(\.isLeader)
  if leaders.isEmpty { return "the cluster has no leader" }
  if leaders.count > 1 { return "the cluster has \(leaders.count) leaders, so it may be split" }
  return leaders[0].isVoter ? nil : "the leader is not a voter"
}

private func refusalOfTarget(
  _ operation: GuardedOperation, target: String, subject: GuardedMember?, voters: [GuardedMember]
) -> String? {
  guard let subject else { return operation.addsAMember ? nil : "\(target) is not a member" }
  switch operation {
  case .join where subject.isObserver: return nil
  case .addVoter, .addLearner, .join: return "\(target) is a member already"
  case .remove where !subject.isVoter: return "\(target) is a learner, not a voter"
  case .remove: return voters.count > 1 ? nil : "\(target) is the last voter"
  case .stop: return nil
  case .promote, .removeLearner: return subject.isVoter ? "\(target) is a voter already, not a learner" : nil
  }
}

/// Allows only one membership change at a time. While there is a learner, a change is not finished.
private func refusalForChangeInFlight(_ operation: GuardedOperation, members: [GuardedMember]) -> String? {
  guard operation == .remove || operation.addsAMember,
    let learner = members.first(where: { !$0.isVoter && !$0.isObserver })
  else { return nil }
  return "an earlier change is not finished: \(learner.name) is still a learner; promote or remove it first"
}
