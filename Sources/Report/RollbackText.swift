package import Execution
import Model
import Planning

/// A rollback as shown to the operator for confirmation.
extension RollbackPlan {
  /// `state`: the state of the run, as in `belay runs`.
  package func text(state: String, paint: Paint) -> String {
    var lines = TerminalLines(paint)
    let subject = "\(plan.runbook)" + (plan.cluster.map { " on cluster \($0)" } ?? "")
    lines.prose([Span("Rollback of run \(run)", .strong), Span("  \(subject), which is: \(state)")])
    if let observation {
      let members = observation.membership.map { "seen now: " + numbers($0) }
      lines.prose([Span(members ?? observation.reasonForNoMembership)], indent: 2)
    }
    for change in changes {
      lines.item([Span("changed since the run: ", .warning), Span(change)], indent: 2)
    }
    lines.heading(undos.isEmpty ? "Nothing is left to undo" : "To undo, in this order")
    for (index, undo) in undos.enumerated() { add(undo, number: index + 1, to: &lines) }
    list("Nothing to undo", needless, &lines)
    list("Undone with another", covered, &lines)
    list("Cannot be undone", irreversible, &lines)
    lines.blank()
    if let line, !undos.isEmpty {
      let left = membershipAtTheEnd.map { "It leaves " + numbers($0) } ?? "belay cannot tell what it leaves"
      let text =
        line.isIrreversible
        ? "This rollback crosses \(line.id), which stays done. \(left)."
        : "This rollback undoes \(line.id). What clients have written since may be lost."
      lines.prose([Span(text, .error)])
    }
    if let overtaken { lines.prose([Span("The later \(overtaken.text).", .error)]) }
    lines.prose([Span(closing)])
    return lines.text
  }

  private func add(_ undo: Undo, number: Int, to lines: inout TerminalLines) {
    lines.prose(
      [Span("\(number). undo "), Span("\(undo.task.step)", .strong), Span(": \(undo.title)")], indent: 2,
      hang: 5)
    lines.exact(
      [Span(undo.node.map { "@\($0) " } ?? "")], Span(shellLine(undo.command), .dim), indent: 5)
    if let note = undo.note { lines.item([Span(note)], indent: 5) }
    if let obstacle = undo.obstacle {
      lines.item([Span("cannot be undone now: ", .error), Span(obstacle)], indent: 5)
    } else if let verdict = undo.verdict, let effect = undo.effect {
      lines.item([Span("guard: \(effect.kind.rawValue) \(effect.node): \(verdict.reason)")], indent: 5)
    }
    for verdict in undo.declared where verdict.decision != .refuse {
      lines.item([Span("guard: \(verdict.text)")], indent: 5)
    }
    if let after = undo.membership { lines.item([Span("after it: " + numbers(after))], indent: 5) }
  }

  private func list(_ title: String, _ remarks: [Remark], _ lines: inout TerminalLines) {
    guard !remarks.isEmpty else { return }
    lines.prose([Span(title, .strong)])
    for remark in remarks { lines.item([Span("\(remark.task.step): \(remark.why)")], indent: 2) }
  }

  private var closing: String {
    let blocked = undos.count { $0.obstacle != nil }
    var text = counted(undos.count, "undo")
    if blocked > 0 { text += "; \(blocked) cannot be undone now" }
    if !undone.isEmpty { text += "; \(undone.count) done before" }
    return text + ". belay checks the guards again before each one, and then compares the cluster with "
      + "its state before the run."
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

  package func json(state: String) -> String {
    jsonLine([
      "format": 1, "run": run, "state": state, "undos": undos.map(json(_:)),
      "nothing_to_undo": remarks(needless), "covered": remarks(covered),
      "irreversible": remarks(irreversible), "changed_since": changes,
      "confirm": phrases + [overtaken?.phrase].compactMap(\.self),
    ])
  }

  private func json(_ undo: Undo) -> Value {
    Value(fields: [
      "step": undo.task.step, "task": undo.task.index, "node": undo.node, "command": undo.command,
      "effect": undo.effect.map { "\($0.kind.rawValue) \($0.node)" },
      "guard": undo.verdict.map { Value(fields: ["verdict": $0.decision.rawValue, "reason": $0.reason]) },
      "voters_after": undo.membership?.voters.map(\.label), "obstacle": undo.obstacle, "note": undo.note,
    ])
  }

  private func remarks(_ remarks: [Remark]) -> Value {
    .array(remarks.map { ["step": .string($0.task.step.rawValue), "why": .string($0.why)] })
  }
}
