package import Model
import Planning

extension RunMachine {
  /// What happened, what was undone, what is still to undo, and the next command.
  package func summary(exit: ExitCode, run: RunID) -> RunSummary {
    let reason = stopReason ?? interruption ?? firstFailure ?? "nothing failed"
    let backwards = rollbackOrder(of: Set(undone.map(\.step)), in: plan.steps.map(\.id)).map(\.rawValue)
    if exit == .interrupted, let step = waitingFor {
      return RunSummary(
        happened: "stopped: step \(step) waits for an approval: \(plan.step(step)?.title ?? "")",
        todo: ["answer with --approve \(step) or --deny \(step)"],
        next: "belay resume \(run) --approve \(step)")
    }
    if exit == .busy, let takenOver {
      return RunSummary(
        happened: "stopped: \(takenOver)", undone: backwards, stillToUndo: pendingWork.map(\.text),
        next: "belay show \(run); then, once the lock is free, belay resume \(run)")
    }
    switch exit {
    case .interrupted where isOnlyWaiting:
      let nodes = Set(deferredWork.compactMap(\.node?.rawValue)).sorted().joined(separator: ", ")
      let isOutOfReach = deferredWork.contains { $0.why.contains("cannot be reached") }
      return RunSummary(
        happened: "\(actCount) done, and \(waiting.count) waiting "
          + (isOutOfReach ? "until belay can reach \(nodes)" : "on \(nodes)")
          + (stopReason.map { ": \($0)" } ?? ""),
        todo: plan.fencingAdvice(for: Set(deferredWork.compactMap(\.node))) + deferredWork.map(\.text)
          + inventoryTodo,
        next: "belay resume \(run)" + (isOutOfReach ? ", when \(nodes) can be reached" : ""))
    case .interrupted where stopReason != nil:
      return RunSummary(
        happened: "stopped, completed acts are kept: \(reason)", undone: backwards,
        next: reopening == nil
          ? "belay resume \(run), or belay rollback \(run)" : "belay rollback \(run)")
    case .interrupted where !hasActed:
      return RunSummary(
        happened: "stopped before the first act, nothing was changed: \(reason)", next: "belay resume \(run)")
    case .interrupted where linePause != nil: return summaryAtTheLine(reason, undone: backwards, run: run)
    case .interrupted where rollingPause != nil: return summaryOfPause(reason, undone: backwards, run: run)
    case .done:
      var happened =
        actCount == "0 acts"
        ? "every check passed; nothing was changed" : "\(actCount), every verification passed"
      if !vouchedFor.isEmpty {
        happened +=
          "; settled as done by an operator, and not checked: "
          + vouchedFor.sorted().map(plan.name).joined(separator: ", ")
      }
      if !tolerated.isEmpty {
        happened += "; tolerated: " + tolerated.map { "\($0.task): \($0.reason)" }.joined(separator: "; ")
      }
      for (turn, why) in skippedTurns.sorted(by: { $0.key < $1.key }) { happened += "; \(turn): \(why)" }
      return RunSummary(happened: happened, todo: newcomers + inventoryTodo, next: "belay show \(run)")
    case .refused:
      return RunSummary(happened: "refused, nothing was changed: \(reason)", next: "belay show \(run)")
    case .rolledBack:
      let stays = irreversible.map { "\($0.task.step) is irreversible and stays done" }
      return RunSummary(
        happened: ([(reopening == nil ? "failed and rolled back: " : "rolled back: ") + reason] + stays
          + newLeader)
          .joined(separator: "; "),
        undone: backwards, todo: todoOfTransfers, next: "belay show \(run)")
    default:
      let start = reopening == nil ? "failed, and only partly rolled back" : "only partly rolled back"
      // The comparison covers only the members. It must not sound as if everything were undone.
      let members = plan.before == nil ? "" : "; the members are as they were before the run"
      let compared = restoration.map { $0 == .restored ? members : "; \($0.text)" }
      return RunSummary(
        happened: "\(start): \(reason)" + (compared ?? "")
          + (newLeader + [possibleLoss].compactMap { $0 }).map { "; \($0)" }.joined(),
        undone: backwards,
        stillToUndo: pendingWork.map(\.text), todo: todoOfTransfers,
        next: hasUndoneAll
          ? "belay show \(run); all that can be undone is undone"
          : "belay rollback \(run)"
            + (stillToUndo.isEmpty && undecided.isEmpty ? " (this only compares the cluster again)" : ""))
    }
  }

  private func summaryOfPause(_ reason: String, undone: [String], run: RunID) -> RunSummary {
    func names(_ turns: [PlannedTurn]) -> String { turns.map(\.node.rawValue).joined(separator: ", ") }
    let open = openTurns
    let next = "belay resume \(run)"
    return RunSummary(
      happened: "paused: \(reason); finished: \(names(keptTurns))"
        + (open.isEmpty ? "" : "; still to do: \(names(open))"),
      undone: undone, stillToUndo: pendingWork.filter { $0.kind != .later }.map(\.text),
      todo: todoOfTransfers,
      next: next
        + (open.first.map { ", or without \($0.node): \(next) --skip \($0.node) --because \"…\"" } ?? ""))
  }

  /// No rollback moves leadership back. With shards, each one has a leader.
  private var newLeader: [String] {
    func leaders(_ membership: Membership?) -> [String] {
      membership?.leader.map { [$0.label] } ?? membership?.members.filter(\.leads).map(\.label) ?? []
    }
    let (old, new) = (leaders(plan.before?.membership), leaders(lastMembership))
    let (gained, lost) = (new.filter { !old.contains($0) }, old.filter { !new.contains($0) })
    guard !gained.isEmpty, !lost.isEmpty else { return [] }
    let verb = gained.count == 1 ? "leads" : "lead"
    return ["\(gained.joined(separator: ", ")) \(verb) now, not \(lost.joined(separator: ", "))"]
  }

  /// The new leader stays, and so do the tasks that the check after its election has found.
  private var todoOfTransfers: [String] {
    let transfers = Set(plan.steps.filter { $0.effect?.kind == .transferLeadership }.map(\.id))
    return plan.steps.filter { !transfers.isDisjoint(with: $0.needs) }
      .flatMap { outputs[$0.id].map(toDos) ?? [] }.withoutRepetitions
  }

  /// The members that have joined during the pause of a rolling change. The plan has no turn for them.
  private var newcomers: [String] {
    guard seen.newStart != nil, let before = plan.before?.membership, let now = lastMembership else {
      return []
    }
    let known = Set(before.members.map(\.label) + before.missing.map(\.rawValue))
    return now.members.map(\.label).filter { !known.contains($0) }.map {
      "\($0) has joined during the pause, so this run has left it out. It needs a run of its own"
    }
  }

  private var actCount: String {
    let acts = plan.steps.count(where: isDoneAct)
    return "\(acts) \(acts == 1 ? "act" : "acts")"
  }

  /// The tasks that the steps leave to the operator, and corrections for the inventory. belay reports a missing member only if the inventory says that it is a member.
  private var inventoryTodo: [String] {
    let own = plan.steps.flatMap { outputs[$0.id].map(toDos) ?? [] }.withoutRepetitions
    guard let now = lastMembership else { return own }
    let gone = (now.absent ?? []).filter(\.isPlanned).map {
      "write `state: spare` for \($0.node) in the inventory"
    }
    let new = plan.nodes.filter { $0.state == .spare && now.member(of: $0.name) != nil }.map {
      "write `state: member` for \($0.name) in the inventory"
    }
    let failed = expectation.failures(in: now).map { "\($0). See belay diagnose" }
    return failed + now.absenceTexts(afterRecovery: plan.isRecovery) + gone + new + own
  }

  var expectation: Expectation {
    let done = plan.steps.filter { step in
      decisions[step.id] != false && step.taskKeys.contains { isDone($0) && undos[$0] == nil }
    }
    var (before, effects) = (plan.before?.membership, done.compactMap(\.effect))
    if let start = seen.newStart?.membership {
      before?.members.removeAll { $0.node.flatMap(start.member) == nil }
      effects.removeAll { $0.kind == .restart && start.member(of: $0.node) == nil }
    }
    return Expectation(before: before, effects: effects, isRecovery: plan.isRecovery)
  }
}

extension Restoration {
  /// The result of the comparison. Whether the run is rolled back depends on failed undos too.
  package var text: String {
    switch self {
    case .restored: "the cluster is as it was before the run"
    case .differs(let differences): "the cluster differs from before: \(differences.joined(separator: "; "))"
    case .unknown(let reason): "the cluster could not be compared with before: \(reason)"
    }
  }
}
