import Model
import Planning

extension Plan {
  /// For larger plans show only the longest rollback: the others are parts of it.
  private static let stepLimit = 250
  private static let memberLimit = 5000
  private static let undoLimit = 100

  /// The rollback after a failure at each step. Steps with the same rollback are grouped.
  var rollbacks: [PlanReview.Rollback] {
    let byID = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    let members = before?.membership?.members.count ?? 0
    let isLarge = steps.count > Self.stepLimit || steps.count * members > Self.memberLimit
    let last = steps.last { !$0.isSkipped }?.id
    var membership = before?.membership
    var acts: [PlannedStep] = []
    var found: [PlanReview.Rollback] = []
    for step in steps where !step.isSkipped {
      // An act that failed may still have changed something.
      if step.role == .act { acts.append(step) }
      membership = membership?.applying(step.effect)
      guard !isLarge || step.id == last else { continue }
      let rollback = rollback(from: step, membership, after: acts, byID)
      if let last = found.last, last.isSame(as: rollback) {
        found[found.count - 1].failing.append(step.id)
      } else {
        found.append(rollback)
      }
    }
    return found
  }

  private func rollback(
    from failing: PlannedStep, _ start: Membership?, after acts: [PlannedStep], _ byID: [StepID: PlannedStep]
  ) -> PlanReview.Rollback {
    var membership = start
    let order = rollback(whenFailing: failing.id, on: start)
    var undos: [PlanReview.Undoing] = []
    for id in order.prefix(Self.undoLimit) {
      guard let step = byID[id] else { continue }
      let effect = step.undo.effect
      membership = membership?.applying(effect)
      undos.append(
        PlanReview.Undoing(
          step: id, actions: step.undoActions,
          membership: effect == nil ? nil : membership.map { TimelineEntry($0, after: id) }))
    }
    let undone = Set(order)
    let finished = finishedTurns(before: failing.id)
    let line = acts.first { $0.isFinal == true }
    let stale = staleStarts(after: Set(acts.map(\.id)), undoing: undone).map(\.start)
    let stays = acts.filter {
      line == nil && ($0.stays(whenUndoing: undone) || stale.contains($0.id)) && !$0.isKept(after: finished)
    }
    return PlanReview.Rollback(
      failing: [failing.id], membership: start.map { TimelineEntry($0, after: failing.id) },
      undos: undos,
      more: order.count - undos.count, stays: stays.map(\.id),
      finished: finished.isEmpty ? nil : finished.map(\.node), line: line?.id)
  }
}

extension PlannedStep {
  func stays(whenUndoing undone: Set<StepID>) -> Bool {
    switch undo {
    case .covered(let by): !undone.contains(by)
    case .nothing: effect?.kind.needsNoUndo != true
    case .commands, .restoreFile, .restore, .none: !undone.contains(id)
    }
  }
}

extension PlanReview.Rollback {
  fileprivate func isSame(as other: PlanReview.Rollback) -> Bool {
    var a = self
    var b = other
    // Compare the rollbacks without the name of the failing step.
    a.failing = b.failing
    a.membership?.step = nil
    b.membership?.step = nil
    return a == b
  }
}

extension TimelineEntry {
  /// For example `3 voters, quorum 2, tolerates 1 more failure`.
  var numbers: String {
    guard quorum > 0 else { return counted(voters.count, "member") }
    let reserve = tolerates < 0 ? "no quorum" : "tolerates \(counted(tolerates, "more failure"))"
    return "\(counted(voters.count, "voter")), quorum \(quorum), \(reserve)"
  }

  static func shortened(_ names: [String]) -> String {
    let shown = names.count > 24 ? names.prefix(20) + ["and \(names.count - 20) more"] : names[...]
    return shown.joined(separator: " ")
  }

  /// For example `n1 n2 n3 + learner n4`.
  var names: String {
    return Self.shortened(voters)
      + (learners.isEmpty ? "" : " + learner \(learners.joined(separator: " "))")
  }
}
