import Acts
import Execution
import Loading
import Model
import Planning
import Platform
import Report

extension Flag {
  static let showOnly = Flag(name: "plan", help: "show what would be undone; changes nothing")
}

extension Command {
  static let rollback = Command(
    name: "rollback", usage: "RUN",
    summary: "undo a run that ended, failed or stopped halfway, or finish an earlier rollback",
    flags: [
      .showOnly, .yes, .confirm, .settle, .because, .onInterrupt, .set, .forks, .timeout, .verbose, .plain,
      .json,
    ]
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay rollback needs one run; `belay runs` lists them")
    let store = RunStore()
    let path = try store.find(name)
    let seen = try store.replay(path)
    if let why = RollbackPlan.reasonForNoRollback(of: seen.machine) {
      session.say("nothing to do: run \(seen.start.run) \(why)")
      if arguments.has(.json) { session.print(seen.json()) }
      return .done
    }
    let rulings = try Rulings(arguments, seen, isRollback: true)
    let workspace = try await Workspace(again: seen.machine.plan, arguments, session)
    try workspace.secrets.refuseCollisions(with: seen.machine.plan)
    try workspace.refuseOtherNodes(than: seen.machine.plan, Set(seen.machine.sentTo.values))
    workspace.warnOfOtherFiles(than: seen.machine.plan)
    workspace.warnOfStore()
    return try await workspace.closingAfter {
      if arguments.has(.showOnly) {
        let plan = try await workspace.rollback(of: seen, rulings)
        let state = seen.machine.stateText
        session.print(
          arguments.has(.json) ? plan.json(state: state) : plan.text(state: state, paint: session.outputPaint)
        )
        try plan.refuseWhileLeading(session)
        return .done
      }
      let reviewed = arguments.has(.yes) ? nil : try await workspace.confirmRollback(of: seen, rulings)
      // Lock the cluster before changing the journal: the run may still be writing it.
      let lock = try store.lockClusters(of: seen.start)
      defer { withExtendedLifetime(lock) {} }
      try session.repairJournal(path)
      return try await workspace.holdingNodes(again: seen) { hold in
        let code = try await workspace.rollBack(path, as: reviewed, rulings, hold)
        // For this command it is a success if the run is rolled back, or has ended before its first act.
        return code == .rolledBack || code == .refused && !seen.machine.hasActed ? .done : code
      }
    }
  }
}

extension Workspace {
  /// Plans the rollback from the cluster's state and the files that the run wrote.
  fileprivate func rollback(of replay: RunLog.Replay, _ rulings: Rulings) async throws -> RollbackPlan {
    let observer = observer?.expecting(replay.machine.changes).doubting(replay.machine.unprovenMembers)
    let observation = await observer?.observeSettled()
    try observation?.refuseIfUnreachable()
    let later = try RunStore().runs(after: replay)
    try later.refuseNodesThatJoinedAgain(since: replay.machine, now: observation?.membership)
    var files: [TaskKey: ProbeResult] = [:]
    for step in replay.machine.plan.steps where step.role == .act {
      for (index, task) in step.tasks.enumerated() {
        let key = TaskKey(step.id, index)
        guard let probe = task.act?.probeBeforeUndo, replay.machine.undos[key] != .undone,
          let node = replay.machine.sentTo[key]
        else { continue }
        files[key] = await transport.look(at: NodeProbe(probe, on: node), for: task.become)
      }
    }
    var plan = try RollbackPlan(
      replay, seeing: observation, files: files, nodes: planner.nodeValues, secrets: secrets.values,
      by: Host.userName, on: replay.otherHost.map { _ in Host.name }, rulings: rulings.byTask,
      units: observer?.units ?? [:],
      foreignNodes: await observer?.foreignNodes(of: replay.machine, in: observation) ?? [:])
    plan.note(laterRuns: later)
    let spares = (cluster?.nodes ?? []).filter { $0.state == .spare }.map(\.name)
    try plan.refuseToStart(plan.removedNodes(since: replay.machine, laterRuns: later, spares: Set(spares)))
    try plan.refuseUnsafeUndos(of: replay.machine)
    try plan.refuseToStopForGood()
    // The members cannot tell a drain from a removal that an operator has cancelled.
    // With `--settle`, the reason is about something else.
    if arguments.because.isEmpty || arguments.has(.settle) {
      try plan.refuseToForgetARemoval(by: replay.machine, laterRuns: later)
    }
    try plan.refuseToShrink()
    try plan.refuseToChangeNewMembers(since: replay.machine)
    try plan.refuseWithoutUndos(of: replay.machine)
    try plan.refuseToUndoARecovery(of: replay.machine)
    return plan
  }

  /// Plans the rollback again, now with the lock, and applies it only if it is what the operator reviewed.
  fileprivate func rollBack(_ path: String, as reviewed: RollbackPlan?, _ rulings: Rulings, _ hold: Hold)
    async throws -> ExitCode
  {
    let (journal, replay) = try await reopenJournal(path)
    let plan = try await rollback(of: replay, rulings)
    if let reviewed {
      try plan.refuseUnless(reviewed)
    } else {
      session.say(plan.text(state: replay.machine.stateText, paint: session.paint))
    }
    try plan.refuseWhileLeading(session)
    let phrases = plan.phrases.filter { !replay.machine.confirmed.contains($0) }
    if reviewed == nil { try session.confirmCrossing(plan, of: replay.machine, arguments) }
    let original = replay.machine.plan
    let approvals = try Approvals(arguments, original, session)
    try await hold.prepare(for: original, cluster)
    return try await carryOut(
      original, continuing: replay, as: hold, journal, approvals, confirmed: phrases, rulings: rulings
    ) {
      await $0.reopen(by: Host.userName, why: arguments.value(.because) ?? "\(Host.userName) asked for it")
    }
  }

  /// Shows the rollback and waits for confirmation. The cluster is not locked meanwhile, because this may take long.
  fileprivate func confirmRollback(of replay: RunLog.Replay, _ rulings: Rulings) async throws -> RollbackPlan
  {
    // Fails if another run has the lock, or if this run is still active.
    withExtendedLifetime(try RunStore().lockClusters(of: replay.start)) {}
    let plan = try await rollback(of: replay, rulings)
    session.say(plan.text(state: replay.machine.stateText, paint: session.paint))
    try plan.refuseWhileLeading(session)
    guard session.canAsk else {
      throw Stop(
        .usage, "there is no terminal to ask on; nothing was changed",
        help: "review it with `belay rollback \(replay.start.run) --plan`, then add --yes")
    }
    guard session.askLine("Undo this? Type yes:") == "yes" else {
      throw Stop(.refused, "not undone, nothing was changed")
    }
    try session.confirmCrossing(plan, of: replay.machine, arguments)
    return plan
  }

  /// Undos run on the nodes of the plan, so each name must still be the same machine.
  func refuseOtherNodes(than plan: Plan, _ names: Set<NodeName>) throws {
    let planned = Dictionary(plan.nodes.map { ($0.name, $0) }) { first, _ in first }
    let now = Dictionary((cluster?.nodes ?? []).map { ($0.name, $0) }) { first, _ in first }
    var differences: [String] = []
    for name in names.sorted() {
      guard let then = planned[name] else { continue }
      guard let node = now[name] else {
        differences.append("\(name) is no longer in the inventory")
        continue
      }
      if node.address != then.address {
        differences.append("\(name): address \(then.address), now \(node.address)")
      }
      if (hostKeys[name] ?? []) != then.hostKeys {
        differences.append("\(name): another host key is recorded")
      }
    }
    guard differences.isEmpty else {
      throw Stop(
        .changed, "the nodes are not those that the run worked on; nothing was changed", details: differences,
        help: "correct the inventory or known_hosts, or undo it by hand: belay runs --pending lists the steps"
      )
    }
  }

  func otherFiles(than plan: Plan) -> [String] {
    let now = planner.sources
    return Set(plan.sources.keys).union(now.keys).filter { plan.sources[$0] != now[$0] }.sorted()
  }

  /// Warns about changed files. The rollback uses the undos of the saved plan,
  /// but the questions to the cluster come from the new files.
  func warnOfOtherFiles(than plan: Plan) {
    let others = otherFiles(than: plan)
    guard !others.isEmpty else { return }
    let changed = "changed since the run was planned: \(others.commaList)"
    session.warn("\(changed); belay uses the steps of the original plan", as: "note")
  }
}

extension Session {
  /// Asks for the phrase of a rollback across a final act, unless an earlier rollback of this run has got it.
  /// Asks for another one if a later run has changed the same nodes.
  fileprivate func confirmCrossing(_ plan: RollbackPlan, of machine: RunMachine, _ arguments: Arguments)
    throws
  {
    let crossing = plan.phrases.filter {
      !machine.confirmed.contains($0) || arguments.values(.confirm).contains($0)
    }
    let phrases = crossing + [plan.overtaken?.phrase].compactMap(\.self)
    guard !phrases.isEmpty else { return }
    let line =
      crossing.isEmpty
      ? nil : plan.line.map { "\($0.id) is final, so this rollback may leave the cluster worse off" }
    _ = try confirmDanger(
      phrases, arguments, danger: [line, plan.overtaken?.text].compactMap(\.self).joined(separator: "; "))
  }
}
