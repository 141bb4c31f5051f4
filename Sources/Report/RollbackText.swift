package import Execution
import Model
import Planning

/// A rollback as shown to the operator for confirmation.
package struct RollbackText {
  private let rollback: RollbackPlan
  private let state: String
  private let paint: Paint

  /// `state`: the state of the run, as in `belay runs`.
  package init(_ rollback: RollbackPlan, state: String, paint: Paint) {
    self.rollback = rollback
    self.state = state
    self.paint = paint
  }

  package var text: String {
    var lines = TerminalLines(paint)
    lines.prose([
      Span("Rollback of run \(rollback.run)", .strong),
      Span(
        "  \(rollback.plan.runbook)" + (rollback.plan.cluster.map { " on cluster \($0)" } ?? "")
          + ", which is: \(state)"),
    ])
    if let observation = rollback.observation { lines.prose([Span(seen(observation))], indent: 2) }
    for change in rollback.changes {
      lines.prose([Span("changed since the run: ", .warning), Span(change)], indent: 2, hang: 4)
    }
    lines.blank()
    lines.prose([Span(rollback.undos.isEmpty ? "Nothing is left to undo" : "To undo, in this order", .strong)]
    )
    for (index, undo) in rollback.undos.enumerated() { add(undo, number: index + 1, to: &lines) }
    list("Nothing to undo", rollback.needless, &lines)
    list("Undone with another", rollback.covered, &lines)
    list("Cannot be undone", rollback.irreversible, &lines)
    lines.blank()
    lines.prose([Span(closing)])
    return lines.text
  }

  private func add(_ undo: RollbackPlan.Undo, number: Int, to lines: inout TerminalLines) {
    lines.prose(
      [Span("\(number). undo "), Span("\(undo.task.step)", .strong), Span(": \(undo.title)")], indent: 2,
      hang: 5)
    lines.exact(
      [Span(undo.node.map { "@\($0) " } ?? "")], Span(shellLine(undo.command), .dim), indent: 5)
    if let note = undo.note { lines.prose([Span(note)], indent: 5, hang: 7) }
    if let obstacle = undo.obstacle {
      lines.prose([Span("cannot be undone now: ", .error), Span(obstacle)], indent: 5, hang: 7)
    } else if let verdict = undo.verdict, let effect = undo.effect {
      lines.prose(
        [Span("guard: \(effect.kind.rawValue) \(effect.node): \(verdict.reason)")], indent: 5, hang: 7)
    }
    for verdict in undo.declared where verdict.decision != .refuse {
      lines.prose([Span("guard: \(verdict.text)")], indent: 5, hang: 7)
    }
    if let after = undo.membership { lines.prose([Span("after it: " + numbers(after))], indent: 5, hang: 7) }
  }

  private func list(_ title: String, _ remarks: [RollbackPlan.Remark], _ lines: inout TerminalLines) {
    guard !remarks.isEmpty else { return }
    lines.prose([Span(title, .strong)])
    for remark in remarks { lines.prose([Span("\(remark.task.step): \(remark.why)")], indent: 2, hang: 4) }
  }

  private var closing: String {
    let blocked = rollback.undos.count { $0.obstacle != nil }
    var text = counted(rollback.undos.count, "undo")
    if blocked > 0 { text += "; \(blocked) cannot be undone now" }
    if !rollback.undone.isEmpty { text += "; \(rollback.undone.count) done before" }
    return text + ". belay checks the guards again before each one, and then compares the cluster with "
      + "its state before the run."
  }

  private func seen(_ observation: Observation) -> String {
    guard let membership = observation.membership else {
      return observation.reasonForNoMembership
    }
    return "seen now: " + numbers(membership)
  }

  private func numbers(_ membership: Membership) -> String {
    let voters = membership.voters.map(label).joined(separator: " ")
    let learners = membership.learners.map { " + learner \(label($0))" }.joined()
    guard membership.hasVotes else { return membership.members.map(label).joined(separator: " ") }
    return "\(voters)\(learners): \(TimelineEntry(membership, after: nil).numbers)"
  }

  private func label(_ member: Member) -> String {
    (member.isLeader ? "\(member.label) (leader)" : member.label)
      + (member.health == .healthy ? "" : " \(member.health.rawValue)")
  }

  package var json: String {
    jsonLine([
      "format": 1, "run": rollback.run, "state": state, "undos": rollback.undos.map(json),
      "nothing_to_undo": remarks(rollback.needless), "covered": remarks(rollback.covered),
      "irreversible": remarks(rollback.irreversible), "changed_since": rollback.changes,
    ])
  }

  private func json(_ undo: RollbackPlan.Undo) -> Value {
    Value(fields: [
      "step": undo.task.step, "task": undo.task.index, "node": undo.node, "command": undo.command,
      "effect": undo.effect.map { "\($0.kind.rawValue) \($0.node)" },
      "guard": undo.verdict.map { Value(fields: ["verdict": $0.decision.rawValue, "reason": $0.reason]) },
      "voters_after": undo.membership?.voters.map(\.label), "obstacle": undo.obstacle, "note": undo.note,
    ])
  }

  private func remarks(_ remarks: [RollbackPlan.Remark]) -> Value {
    .array(remarks.map { ["step": .string($0.task.step.rawValue), "why": .string($0.why)] })
  }
}
