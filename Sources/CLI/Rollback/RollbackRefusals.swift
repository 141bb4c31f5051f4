import Acts
import Execution
import Loading
import Model
import Planning
import Report

/// The reasons for which `belay rollback` changes nothing at all.
extension RollbackPlan {
  /// A run that ended well and can only be repaired by another run. Reopening it would leave it unfinished for good.
  func refuseWithoutUndos(of machine: RunMachine) throws {
    guard case .ended(exit: 0) = machine.phase else { return }
    let possible = undos.filter { $0.obstacle == nil }.map {
      plan.step($0.task.step)?.tasks[$0.task.index].act
    }
    if let blocked = undos.first(where: { $0.obstacle != nil }),
      possible.contains(where: { $0?.unitStoppedByUndo != nil }),
      possible.contains(where: { $0?.undoStartsAUnit == true }),
      possible.allSatisfy({ $0?.unitStoppedByUndo != nil || $0?.undoStartsAUnit == true })
    {
      throw Stop(
        .refused, "this rollback would only restart services; nothing was changed",
        details: ["\(blocked.task.step): \(blocked.obstacle ?? "")"],
        help: "reverse the change with a new run")
    }
    guard undos.isEmpty, !irreversible.isEmpty else { return }
    throw Stop(
      .refused, "nothing of run \(run) can be undone; nothing was changed",
      details: irreversible.map { "\($0.task.step): \($0.why)" },
      help: "reverse the change with a new run")
  }

  /// Refuses the whole rollback, because the other undos would change the files of a member that keeps running.
  /// Nor may it begin to take a change apart across its line, if a guard would end that half way.
  func refuseUnsafeUndos(of machine: RunMachine) throws {
    // The run replaced the data of a node that has become part of another cluster since.
    if machine.hasEndedWell, plan.danger != nil, !changes.isEmpty, !hasRecovered,
      let node = undos.first(where: \.hasHiddenEffect)?.node
    {
      throw Stop(
        .refused, "the members have changed, so \(node) cannot get its old data back; nothing was changed",
        details: changes.map { "since the run: \($0)" }, help: "reverse the change with a new run")
    }
    let mustFinish = line != nil && (machine.hasEndedWell || !phrases.allSatisfy(machine.confirmed.contains))
    let blocked = undos.first {
      $0.hasHiddenEffect && $0.obstacle != nil || mustFinish && $0.isRefused
        || machine.hasEndedWell && $0.leadsToOldData
    }
    guard !hasRecovered, let undo = blocked else { return }
    throw Stop(
      .refused, "the undo of \(undo.task.step) is unsafe: \(undo.obstacle ?? ""); nothing was changed",
      help: (undo.leadsToOldData ? "" : "repair the cluster first, or ") + "reverse the change with a new run"
    )
  }

  /// Only the open run tells later plans that they cannot count on a member that still drains.
  func refuseToForgetARemoval(by machine: RunMachine, laterRuns: [RunLog.Replay]) throws {
    guard undos.isEmpty, !machine.hasEndedWell, let node = machine.leavingMember(of: observation?.membership),
      !laterRuns.contains(where: { $0.newMembers.contains(node) })
    else { return }
    throw Stop(
      .refused, "\(node) is still leaving the cluster, and belay cannot undo that; nothing was changed",
      help:
        "finish the run: belay resume \(run). If \(node) has stopped leaving, or has joined again by hand, "
        + "close the run: belay rollback \(run) --because \"…\"")
  }

  func refuseToShrink() throws {
    guard shrinksTheCluster else { return }
    throw Stop(
      .refused, "the rollback would leave fewer members than before the run; nothing was changed",
      details: changes.map { "since the run: \($0)" }, help: "if you want that, use belay remove-node")
  }

  func refuseToStopForGood() throws {
    guard let undo = obstacleToAStart, let node = undo.node else { return }
    throw Stop(
      .refused,
      "this rollback would stop \(node), but cannot undo \(undo.task.step): \(undo.obstacle ?? ""); nothing was changed",
      help: "repair that, or keep this act: belay rollback \(run) \(settling([undo]))")
  }

  /// The undos on a spare have no effects, so no guard judges them. But an operator may have finished the join by hand.
  func refuseToChangeNewMembers(since machine: RunMachine) throws {
    guard let before = plan.before?.membership, let now = observation?.membership else { return }
    let known = machine.changes.joined.union(before.missing).union(
      undos.compactMap(\.effect).filter { $0.kind == .remove }.map(\.node))
    let new = undos.compactMap { machine.sentTo[$0.task] }.first {
      !known.contains($0) && before.member(of: $0) == nil && now.member(of: $0) != nil
    }
    guard let new else { return }
    throw Stop(
      .changed,
      "\(new) has become a member without this run, and this rollback could harm it; nothing was changed",
      help: "keep it, and close the run: belay rollback \(run) \(settling(undos))")
  }

  /// A removed node that starts may join again past all guards, or begin a cluster of its own.
  func refuseToStart(_ removed: Set<NodeName>) throws {
    let effects = undos.compactMap { undo in
      undo.effect ?? plan.step(undo.task.step)?.effect.flatMap { $0.kind == .restart ? $0 : nil }
    }
    guard let node = effects.first(where: { $0.kind.startsAServer && removed.contains($0.node) })?.node else {
      return
    }
    throw Stop(
      .changed,
      "\(node) has been removed since the run, and this rollback would start it; nothing was changed",
      help:
        "leave it out: belay rollback \(run) \(settling(undos.filter { ($0.effect?.node ?? $0.node) == node }))"
    )
  }

  private func settling(_ undos: [Undo]) -> String {
    plan.settling(undos.map(\.task).withoutRepetitions, as: .undone) + " --because \"…\""
  }

  func refuseToUndoARecovery(of machine: RunMachine) throws {
    guard hasRecovered, !undos.isEmpty else { return }
    throw Stop(
      .refused,
      "the cluster serves again, and this rollback could stop it or lose its new data; nothing was changed",
      help: machine.hasEndedWell || machine.isOnlyWaiting
        ? "`belay status` shows what is left to do"
        : "finish the run: belay resume \(run). If the cluster was started without this run, close it: "
          + "belay rollback \(run) \(settling(undos))")
  }

  /// If an undo only needs another leader, stop here: the remaining undos would otherwise run without it.
  func refuseWhileLeading(_ session: Session) throws {
    guard let undo = undos.first(where: { $0.verdict?.decision == .transferFirst }), let effect = undo.effect
    else { return }
    let verb = ["move-leader", "step-down", "transfer-leadership"].first {
      session.library.entry(giving: $0, of: plan.system) != nil
    }
    let help = verb.map { "belay \($0) \(effect.node)" } ?? "move leadership away from it"
    throw Stop(
      .refused, "\(undo.obstacle ?? "\(effect.node) leads the cluster"); nothing was changed",
      help: "\(help), then belay rollback \(run)")
  }

  /// Throws if the rollback differs from the one that the operator reviewed.
  func refuseUnless(_ reviewed: RollbackPlan) throws {
    let (then, now) = (reviewed.confirmedLines, confirmedLines)
    guard then != now else { return }
    throw Stop(
      .changed, "the rollback is no longer the one that you reviewed; nothing was changed",
      details: then.filter { !now.contains($0) }.map { "then: \($0)" }
        + now.filter { !then.contains($0) }.map { "now: \($0)" },
      help: "look at it again: belay rollback \(run)")
  }
}
