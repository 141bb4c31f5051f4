import Acts
package import Model
import Planning

/// One thing that a run has left to do, for the operator or for `belay rollback`.
package struct PendingWork: Hashable, Sendable {
  package enum Kind: String, CaseIterable, Sendable {
    /// An undo that failed.
    case undo
    /// An act with an unknown outcome.
    case unknown
    /// An irreversible act that may have run.
    case irreversible
    /// The cluster differs from before the run, or could not be compared.
    case cluster
    /// A deferred act.
    case later
  }

  package var kind: Kind
  package var task: TaskKey?
  package var node: NodeName?
  /// The undo's command as it was last sent, or as planned if it was never sent.
  package var command: String?
  package var why: String

  package var text: String {
    let step = task?.step.rawValue ?? ""
    return switch kind {
    case .undo: "undo of \(step): \(why)"
    case .unknown: "step \(step): check whether it happened"
    case .irreversible: "step \(step) cannot be undone: \(why)"
    case .cluster: why
    case .later: "\(step)\(node.map { " on \($0)" } ?? ""): \(why)"
    }
  }
}

extension RunMachine {
  /// Everything that is still to do after a rollback, or during one.
  package var pendingWork: [PendingWork] {
    if isOnlyWaiting { return deferredWork }
    var pendingWork = stillToUndo.map { task, reason in
      PendingWork(
        kind: .undo, task: task, node: undoSentTo[task] ?? sentTo[task], command: undoCommand(of: task),
        why: reason)
    }
    pendingWork += undecided.map { task in
      var why = "its outcome is unknown"
      if case .undecidable(let reason)? = tasks[task] { why += ": \(reason)" }
      return PendingWork(kind: .unknown, task: task, node: sentTo[task], why: why)
    }
    if linePause != nil { return pendingWork + actsAfterTheLine }
    if rollingPause != nil { return pendingWork + openTurns.map(pending) }
    pendingWork += irreversible.map {
      PendingWork(kind: .irreversible, task: $0.task, node: sentTo[$0.task], why: $0.because)
    }
    switch restoration {
    case .differs(let differences)?: pendingWork += differences.map { PendingWork(kind: .cluster, why: $0) }
    case .unknown(let reason)?:
      pendingWork.append(
        PendingWork(kind: .cluster, why: "the cluster could not be compared with before: \(reason)"))
    default: break
    }
    return pendingWork
  }

  private func pending(_ turn: PlannedTurn) -> PendingWork {
    let first = plan.steps.first { $0.turn == turn && !$0.isSkipped }
    return PendingWork(
      kind: .later, task: first.map { TaskKey($0.id, 0) }, node: turn.node, why: "its turn is still to come")
  }

  /// Deferred acts. `belay resume` does them once their nodes answer.
  package var deferredWork: [PendingWork] {
    waiting.compactMap { task in
      guard let step = plan.step(task.step) else { return nil }
      var why = step.title
      if case .postponed(let reason)? = tasks[task] { why += " (\(reason))" }
      return PendingWork(
        kind: .later, task: task, node: step.tasks[task.index].place.name,
        command: step.tasks[task.index].act?.display ?? "", why: why)
    }
  }

  /// Whether the run has left anything to do.
  package var hasPendingWork: Bool {
    phase == .ended(exit: 6) && !hasUndoneAll || !stillToUndo.isEmpty || !undecided.isEmpty || isOnlyWaiting
      || rollingPause != nil
  }

  private func undoCommand(of task: TaskKey) -> String? {
    if let sent = undoCommands[task] { return sent }
    guard let planned = plan.step(task.step)?.tasks[task.index] else { return nil }
    return planned.act.flatMap { $0.undoDisplay.isEmpty ? nil : $0.undoDisplay }
  }
}
