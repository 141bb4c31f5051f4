import Execution
import Model
import Planning
import Platform
import Report

extension Flag {
  static let step = Flag(name: "step", value: "STEP", help: "only this step, or all steps of this loop")
}

extension Command {
  static let show = Command(
    name: "show", usage: "RUN|PLAN",
    summary: "show a run (RUN: an id or its beginning, last, a path) or a saved plan",
    flags: [.step] + PlanForm.flags
  ) { arguments, session in
    let form = try PlanForm(arguments)
    let paint = session.outputPaint
    if arguments.has(.step), form != .text { throw UsageError("--step prints text only") }
    let name = try arguments.onlyWord(
      or: "belay show needs one run or plan file; `belay runs` lists the runs")
    if let saved = try SavedPlan.find(name) {
      let file = try saved.read()
      if let name = arguments.value(.step) {
        let page = file.plan.page(digest: file.digest)
        session.print(PlanText(page, paint: paint).details(of: try file.plan.steps(called: name)))
        return .done
      }
      session.print(try file.plan.shown(form, digest: file.digest, paint: paint))
      return .done
    }
    let store = RunStore()
    let path = try store.find(name)
    let replay = try store.replay(path)
    switch form {
    case .text:
      let steps = try arguments.value(.step).map { try replay.machine.plan.steps(called: $0) }
      session.print(steps.map { replay.log(of: $0, paint: paint) } ?? replay.text(paint: paint))
    case .json: session.print(replay.json())
    case .markdown, .html:
      let page = try await RunPage(replay, verifying: path)
      session.print(form == .html ? RunHTML(page).text : RunMarkdown(page).text)
    }
    return .done
  }

  static let resume = Command(
    name: "resume", usage: "RUN", summary: "continue an interrupted run",
    flags: [
      .settle, .skip, .because, .onInterrupt, .set, .forks, .timeout, .confirm, .approve, .deny, .verbose,
      .plain, .json,
    ]
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay resume needs one run; `belay runs` lists them")
    let store = RunStore()
    let path = try store.find(name)
    // Lock the cluster before changing the journal: the run may still be writing it.
    let lock = try store.lockClusters(of: store.replay(path).start)
    defer { withExtendedLifetime(lock) {} }
    try session.repairJournal(path)
    let seen = try store.replay(path)
    if case .ended = seen.machine.phase {
      throw Stop(
        .usage, "run \(seen.start.run) has ended: \(seen.machine.stateText)",
        help: RollbackPlan.reasonForNoRollback(of: seen.machine) == nil
          ? "belay rollback \(seen.start.run) --plan shows what belay can undo"
          : "belay show \(seen.start.run)")
    }
    let rulings = try Rulings(arguments, seen)
    let skipped = try arguments.skippedTurns(of: seen.machine)
    let plan = seen.machine.plan
    let workspace = try await Workspace(again: plan, arguments, session)
    try workspace.secrets.refuseCollisions(with: plan)
    let (journal, replay) = try await workspace.reopenJournal(path)
    // The run may have waited for days, and the inventory may have changed since.
    let isLate = replay.machine.isOnlyWaiting || replay.machine.isBetweenTurns
    if isLate {
      let settled = Set(rulings.byTask.filter { $0.value.ruling == .done }.map(\.key))
      let left = replay.machine.pendingWork.filter { $0.task.map { !settled.contains($0) } ?? false }
      try workspace.refuseOtherNodes(
        than: plan, Set(left.compactMap(\.node)).subtracting(skipped.map(\.node)))
      if replay.machine.isOnlyWaiting {
        try store.runs(after: replay).refuseNodesOfARecovery(left.compactMap(\.node))
      }
      workspace.warnOfOtherFiles(than: plan)
    }
    let changed = workspace.otherFiles(than: plan)
    guard isLate || changed.isEmpty else {
      throw Stop(
        .changed, "changed since the run was planned: \(changed.commaList)",
        help: "restore what was reviewed, or undo the run: belay rollback \(seen.start.run)")
    }
    try workspace.refuseOlderRule(than: plan)
    workspace.warnOfStore()
    return try await workspace.closingAfter {
      try await workspace.holdingNodes(again: replay) { hold in
        try await workspace.refuseReplacedNodes(of: replay.machine, besides: skipped)
        if replay.machine.reopening == nil { try store.refuseOutage() }
        let approvals = try Approvals(arguments, plan, session)
        let confirmed = try session.confirmDanger(replay.machine.unconfirmed, arguments)
        try await hold.prepare(for: plan, workspace.cluster)
        session.say("resuming run \(hold.run)")
        return try await workspace.carryOut(
          plan, continuing: replay, as: hold, journal, approvals, confirmed: confirmed, rulings: rulings
        ) { runner in
          for turn in skipped { await runner.skip(turn.id, by: Host.userName, because: arguments.because) }
          let person = session.assignment == nil ? Host.userName : "the worker on \(Host.name)"
          await runner.resumed(by: person)
        }
      }
    }
  }
}

extension Plan {
  /// `rolling` and `restart` both name the step `rolling.n2.restart`.
  fileprivate func steps(called name: String) throws(Stop) -> [StepID] {
    let ids = steps.map(\.id)
    let found = ids.filter { ".\($0).".contains(".\(name).") }
    guard found.isEmpty else { return found }
    let near = didYouMean(name, among: ids.map(\.rawValue))
    throw Stop(.usage, "there is no step \"\(name)\"", help: near ?? "steps: \(ids.commaList)")
  }
}

extension RunPage {
  init(_ replay: RunLog.Replay, verifying path: String) async throws {
    var check = try JournalCheck(path)
    check.link()
    try await check.approvals(nil)
    self.init(replay, journal: [("journal", check.verdict)] + check.rows)
  }
}
