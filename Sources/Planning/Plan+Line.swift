package import Model

/// The steps with which a node joins after a final act.
package struct PlannedJoin: Hashable, Sendable {
  package var node: NodeName
  package var steps: Set<StepID>
  /// How the IDs of the called runbook's steps begin; empty if none is called.
  var call: String

  /// Whether the node votes by now. To take it out again would leave the cluster worse off than to stop.
  package func isFinished(in membership: Membership?) -> Bool {
    membership?.member(of: node).map { $0.isVoter && $0.health != .unhealthy } ?? false
  }
}

/// A final act draws a line. An automatic rollback never crosses it: belay undoes only half-finished work,
/// and the run pauses.
extension Plan {
  /// An irreversible act is final if it gives up a member or data, or follows a removal. `chosen`: `final:` of the steps.
  mutating func drawLines(chosen: [StepID: Bool]) {
    var afterRemoval: Set<StepID> = []
    for (index, step) in steps.enumerated() {
      if step.effect?.kind == .remove || step.needs.contains(where: afterRemoval.contains) {
        afterRemoval.insert(step.id)
      }
      let givesUp =
        afterRemoval.contains(step.id) || step.effect?.kind == .wipe || danger != nil || step.danger != nil
      let isFinal = chosen[step.id] ?? (step.isIrreversible && givesUp || removesADeadMember(step))
      if step.isActiveAct, isFinal { steps[index].isFinal = true }
    }
  }

  /// Its undo could only bring back a member that does not serve, and would cost the member that took its place.
  private func removesADeadMember(_ step: PlannedStep) -> Bool {
    guard let effect = step.effect, effect.kind == .remove, step.undo.effect?.kind.addsAMember == true,
      let member = before?.membership?.member(of: effect.node)
    else { return false }
    return member.health != .healthy
  }

  /// The first final act.
  package var line: PlannedStep? { steps.first { $0.isFinal == true } }

  /// Whether the plan gives something up for a cluster that does not work.
  package var isRecovery: Bool { line != nil && before?.works == false }

  /// belay cannot stop a lost node that it does not reach, and no survivor can keep it from starting.
  package func fencingAdvice(for unstopped: Set<NodeName>) -> [String] {
    let hasRemovedThem = steps.contains { $0.effect?.kind == .remove }
    guard danger != nil, !hasRemovedThem, !unstopped.isEmpty else { return [] }
    return [
      "keep \(unstopped.sorted().map(\.rawValue).joined(separator: ", ")) switched off or away from all clients until "
        + "`belay resume` has stopped the database there. Lost nodes that start can form a second cluster"
    ]
  }

  /// The join between this final act and the next one. It is the whole runbook that adds the node, if one is called.
  package func join(after line: StepID) -> PlannedJoin? {
    let later = steps.drop { $0.id != line }.dropFirst().prefix { $0.isFinal != true }
    guard let adding = later.first(where: { $0.effect?.kind.addsAMember == true }), let effect = adding.effect
    else { return nil }
    let path = adding.id.rawValue.split(separator: ".")
    let shared = zip(path, line.rawValue.split(separator: ".")).prefix { $0 == $1 }.count
    let call = shared + 1 < path.count ? path[...shared].joined(separator: ".") + "." : ""
    return PlannedJoin(
      node: effect.node, steps: Set(later.map(\.id).filter { $0.rawValue.hasPrefix(call) }), call: call)
  }

  /// The steps that `--skip` leaves out with this join: the rest of its runbook, and the verifications right after that.
  package func steps(needing join: PlannedJoin) -> Set<StepID> {
    let rest = steps.drop { !join.steps.contains($0.id) }.filter {
      !$0.isSkipped && !join.steps.contains($0.id)
    }
    let needless = rest.prefix {
      $0.role == .verify || !join.call.isEmpty && $0.id.rawValue.hasPrefix(join.call)
    }
    return join.steps.union(needless.map(\.id))
  }

  /// The steps that belay undoes and begins again if the run fails after this final act: a join that is not finished,
  /// and the turns of a loop that are not.
  package func halfFinished(after line: PlannedStep, openTurns: Set<PlannedTurn>, on membership: Membership?)
    -> Set<StepID>
  {
    let turns = steps.drop { $0.id != line.id }.filter {
      $0.turn != line.turn && $0.turn.map(openTurns.contains) == true
    }
    guard let join = join(after: line.id), !join.isFinished(in: membership) else {
      return Set(turns.map(\.id))
    }
    return join.steps.union(turns.map(\.id))
  }

  /// Whether belay undoes an act that failed after this final act. It never takes out a node whose join is finished.
  package func undoesFailure(of step: PlannedStep, after line: StepID) -> Bool {
    guard step.isFinal != true else { return false }
    guard let undo = step.undo.effect, undo.endsTheMember else { return true }
    return join(after: line)?.node != undo.node
  }
}

extension PlannedStep {
  /// The confirmation phrase for `belay rollback` across this final act.
  package var phraseToCross: String { "roll back across \(id)" }
}
