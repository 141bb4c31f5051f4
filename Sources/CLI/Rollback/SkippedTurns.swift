import Execution
import Model
import Planning
import Report

extension Flag {
  static let skip = Flag(
    name: "skip", value: "NODE", isRepeatable: true,
    help: "leave this node out of a run that paused before it; needs --because")
}

extension Arguments {
  /// The nodes that the operator leaves out of a paused run (`--skip`).
  func skippedTurns(of machine: RunMachine) throws -> [PlannedTurn] {
    if has(.skip), because.isEmpty {
      throw UsageError("--skip needs --because \"…\": the journal must say why the node is left out")
    }
    let open = machine.rollingPause == nil ? [] : machine.openTurns
    return try values(.skip).map { name in
      if let turn = open.first(where: { $0.node.rawValue == name }) { return turn }
      throw Stop(
        .usage, "\(name) cannot be left out; nothing was changed",
        help: open.isEmpty
          ? "the run has not paused between two nodes" : "still to do: \(open.map(\.node).commaList)")
    }
  }
}

extension Workspace {
  /// `resume` does not repeat the checks of a run. A recovery must not go on against a cluster that works again.
  func refuseNeedlessRecovery(of machine: RunMachine, run: RunID) async throws {
    guard machine.phase == .forward, machine.reopening == nil, machine.firstFinalAct == nil,
      machine.plan.isRecovery, let before = machine.plan.before, let now = await observer?.observeSettled()
    else { return }
    let back = now.returned(since: before)
    guard now.works, !back.isEmpty else { return }
    throw Stop(
      .changed, "the cluster works again, with \(back.commaList); nothing was changed",
      help: "this run was planned for a cluster that was down. End it: belay rollback \(run)")
  }

  /// The nodes may have served and stopped again during the pause. Then another one may have the newest data.
  func refuseStaleRecovery(of machine: RunMachine, run: RunID) async throws {
    guard machine.reopening == nil, machine.plan.isRecovery, machine.firstFinalAct != nil,
      machine.running.isEmpty, machine.undecided.isEmpty, !machine.isOnlyWaiting,
      let now = await observer?.observe(), now.reports.allSatisfy({ $0.state != .serves })
    else { return }
    let survey = Survey(transport: transport, observer: observer, secrets: secrets.values)
    guard let step = await survey.changedCheck(of: machine, run: run, nodes: planner.nodeValues, now: now)
    else {
      return
    }
    throw Stop(
      .changed, "the check \(step.id) (\(step.title)) has another result now; nothing was changed",
      help: "end this run with `belay rollback \(run)`, then start the recovery again")
  }

  /// Another run may have replaced a node while this one was paused.
  func refuseReplacedNodes(of machine: RunMachine, besides skipped: [PlannedTurn]) async throws {
    guard machine.rollingPause != nil, let now = await observer?.observeSettled().membership else { return }
    let left = Set(skipped.map(\.node))
    guard let node = machine.replacedNodes(in: now).first(where: { !left.contains($0) }) else { return }
    throw Stop(
      .changed,
      "\(node) has been \(machine.linePause == nil ? "removed" : "added") or replaced since the run was planned; nothing was changed",
      help: "leave it out: --skip \(node) --because \"it was replaced\"")
  }
}
