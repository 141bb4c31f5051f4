import Acts
package import Model
package import Planning

/// Facts about a plan that no single step shows: the rollbacks, what they restore, late values and the estimated time.
/// It is data, so `--json` and all other formats show the same.
package struct PlanReview: Codable, Hashable, Sendable {
  package var digest: String
  package var rollbacks: [Rollback]
  package var irreversible: [IrreversibleAct]
  package var late: [LateValue]
  /// The changes that a rollback undoes (`restores`), and those that it cannot undo (`keeps`).
  package var restores: [Restoring]
  package var keeps: [Restoring]
  package var estimate: TimeEstimate?

  private enum CodingKeys: String, CodingKey {
    case digest, rollbacks, late, restores, keeps, estimate
    case irreversible = "pointsOfNoReturn"
  }

  /// The undos, in order, when one of these steps fails.
  package struct Rollback: Codable, Hashable, Sendable {
    package var failing: [StepID]
    /// The membership that the failed step may have left; nil without an agreed membership.
    package var membership: TimelineEntry?
    package var undos: [Undoing]
    /// The number of further undos that are not listed.
    package var more: Int
    /// Acts that this rollback does not undo, because they or the act that covers them are irreversible.
    package var stays: [StepID]
    /// Nodes that are finished and stay so: the run pauses instead. Nil if the whole run is rolled back.
    package var finished: [NodeName]?
    /// The final act that the rollback does not cross: the run pauses instead.
    package var line: StepID?
  }

  package struct Undoing: Codable, Hashable, Sendable {
    package var step: StepID
    package var actions: [Action]
    /// Nil if the undo does not change the membership.
    package var membership: TimelineEntry?
  }

  /// The undo on one node, as the plan shows it.
  package struct Action: Codable, Hashable, Sendable {
    package var place: String
    package var lines: [String]
    /// True for shell lines, false for a description of a built-in undo.
    package var isScript: Bool
  }

  package struct IrreversibleAct: Codable, Hashable, Sendable {
    package var step: StepID
    package var because: String
  }

  /// A value that belay looks up again right before it uses it.
  package struct LateValue: Codable, Hashable, Sendable {
    package var path: String
    /// The value at planning time, if known.
    package var now: String?
    package var steps: [StepID]
  }

  package struct Restoring: Codable, Hashable, Sendable {
    package var step: StepID
    package var what: String
  }
}

extension PlanReview {
  /// `past`: the duration of each step in earlier runs of the same runbook, one entry for each run.
  package init(_ plan: Plan, digest: String, past: [[StepID: Double]] = []) {
    self.digest = digest
    rollbacks = plan.rollbacks
    irreversible = plan.irreversibleActs.map { IrreversibleAct(step: $0.step.id, because: $0.because) }
    late = plan.lateValues
    let coverage = plan.safety?.coverage ?? plan.undoCoverage
    func rows(_ act: UndoCoverage) -> [Restoring] { act.restores.map { Restoring(step: act.step, what: $0) } }
    restores = coverage.filter { $0.kind != .never }.flatMap(rows)
    keeps = coverage.filter { $0.kind == .never }.flatMap(rows)
    estimate = TimeEstimate(plan, past: past)
  }
}

extension Plan {
  fileprivate var lateValues: [PlanReview.LateValue] {
    var found: [String: PlanReview.LateValue] = [:]
    for step in steps {
      for (path, now) in step.tasks.flatMap(\.lateValues) {
        var value = found[path] ?? PlanReview.LateValue(path: path, now: nil, steps: [])
        value.now = value.now ?? now
        if value.steps.last != step.id { value.steps.append(step.id) }
        found[path] = value
      }
    }
    return found.values.sorted { $0.path < $1.path }
  }
}
