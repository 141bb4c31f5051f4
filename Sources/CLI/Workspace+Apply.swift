import Execution
import Hashing
import Journal
import Model
import Planning
import Platform
import Postgres
import Report
import Transport

extension Workspace {
  /// Closes the connections after `body`, even if it throws.
  func closingAfter<T: Sendable>(_ body: () async throws -> T) async throws -> T {
    try await withCleanup(transport.close, after: body)
  }

  /// Plans again, and refuses if the plan differs from the reviewed one.
  func planAgain(as reviewed: PlanFile) async throws -> Plan {
    try planner.checkSavedInputs()
    let fresh = try await plan()
    // Without an observation, all members would seem to have changed. The new plan already says why belay refuses it.
    if fresh.before?.membership == nil, reviewed.plan.before?.membership != nil, !fresh.isApplicable {
      return fresh
    }
    guard try fresh.digest().hex == reviewed.digest else {
      let differences = reviewed.plan.differences(from: fresh, edits: edits(since: reviewed))
      throw Stop(
        .changed,
        "this plan is stale; nothing was changed",
        // A check that fails leaves the later commands without their values, so it explains the differences.
        details: fresh.refusals.prefix(1).map { "a new plan is refused: \($0.reason)" }
          + (differences.isEmpty ? ["the commands are different now"] : differences),
        help: "make and review a new plan")
    }
    return fresh
  }

  /// The lines that have changed since the review, by file.
  private func edits(since reviewed: PlanFile) -> [String: [SourceEdit]] {
    var edits: [String: [SourceEdit]] = [:]
    for source in sources {
      guard let old = reviewed.texts[source.path], old != source.text else { continue }
      edits[source.path] = SourceEdit.edits(from: old, to: source.text)
    }
    return edits
  }

  /// Applies a plan and writes a new journal. The caller has the cluster's lock.
  func apply(_ plan: Plan, as hold: Hold, signatures: [PlanSignature] = [], confirmed: [String]) async throws
    -> ExitCode
  {
    let run = hold.run
    try plan.stopIfRefused()
    if let approval = plan.approval, !ApprovalTally(approval, signatures).isEnough {
      try plan.refuseWithoutApproval()
    }
    let rehearsal = try Self.rehearsal(arguments, plan)
    let approvals = try Approvals(arguments, plan, session)
    try await hold.prepare(for: plan, cluster)
    let store = RunStore()
    if plan.changesSomething { try store.refuseOutage() }
    let last = store.last
    let start = RunLog.Start(
      run: run, plan: plan, planDigest: try plan.digest().hex, belay: Version.text,
      operatorName: session.operatorName, host: Host.name, directory: (try? currentDirectory()) ?? "",
      previousHead: last?.head.description, previousRun: last?.run)
    let path = store.path(of: run)
    let journal = try RunLog.create(path, start, mask: secrets.mask)
    session.say("run \(run), journal \(path)")
    return try await carryOut(
      plan, as: hold, journal, approvals, signatures: signatures, confirmed: confirmed, rehearsal: rehearsal)
  }

  /// Opens the journal of an earlier run to write more. The caller has the locks of this machine.
  func reopenJournal(_ path: String) async throws -> (JournalWriter, RunLog.Replay) {
    let (journal, contents) = try JournalWriter.open(path, mask: secrets.mask)
    let replay = try RunLog.replay(contents.records)
    try await refuseForgery(in: replay, at: path)
    return (journal, replay)
  }

  /// Runs a plan, or continues `replay`, and shows the progress and the result. `recordReason` records why the run goes on.
  func carryOut(
    _ plan: Plan, continuing replay: RunLog.Replay? = nil, as hold: Hold, _ journal: JournalWriter,
    _ approvals: Approvals, signatures: [PlanSignature] = [], confirmed: [String] = [],
    rehearsal: Rehearsal? = nil, rulings: Rulings? = nil, recordReason: (Runner) async -> Void = { _ in }
  ) async throws -> ExitCode {
    let run = hold.run
    let machine = replay?.machine ?? RunMachine(plan: plan)
    let otherHost = replay?.otherHost
    // A large plan takes several records, so the number of events is not a sequence number.
    let earlierEvents = replay?.events.count ?? 0
    let choice = try InterruptChoice(arguments)
    let progress = ProgressText(plan: plan, paint: session.paint, isVerbose: arguments.has(.verbose))
    let notifier = cluster?.notifier(of: run, plan.runbook, by: session.operatorName, mask: secrets.mask)
    let isLog = !StandardStream.error.isTerminal
    let nodes = LiveRun.Nodes(
      run: run, transport: transport, mayShowOutput: secrets.values.isEmpty)
    let live = LiveRun(machine, choice == .keep ? .keeps : .undoes, on: nodes, arguments, session)
    var world = Runner.World(
      run: run, transport: transport, observer: observer, nodes: planner.nodeValues,
      rehearsal: rehearsal
    ) { event in
      notifier?.take(event)
      if let live { return live.take(event) }
      if let line = progress.line(for: event, at: isLog ? .now : nil) { session.say(line) }
    }
    if let live { world.measured = { live.measure($0, $1, $2) } }
    world.atOnce = try arguments.forks()
    world.secrets = secrets.values
    world.rulings = rulings?.byTask ?? [:]
    world.lost = Set(lostMembers)
    world.lock = hold.locks
    world.lockedAfter = hold.after
    world.approve = { question, isStopping in
      await approvals.answer(question, isStopping: isStopping) { notifier?.ask(question) }
    }
    let runner = Runner(world: world, machine: machine, journal: journal)
    if arguments.has(.json) {
      session.printRecords(of: journal.path, from: earlierEvents == 0 ? 0 : (journal.head?.sequence ?? 0) + 1)
    }
    // The store gets the plan together with its signatures. Without them, no other machine would continue the run.
    await runner.sign(signatures)
    let store = try await RunStore().journals.share(journal, of: run.rawValue)
    await runner.use(store)
    if rulings != nil, session.assignment == nil, TeamStore.current?.queued(run) != nil {
      try? TeamStore.current?.queue?.handOver(run, to: Host.userName)
    }
    // A paused or closed terminal must not stop the run.
    BackgroundOutput.begin()
    SignalWatch.handle { signal, count in
      if count > 1 {
        session.say(
          "stopped at once; continue with: belay resume \(run), or undo it with: belay rollback \(run)")
        notifier?.tell(
          .stopped, "stopped at once by \(signal)", next: "belay resume \(run)", exit: .interrupted)
        BackgroundOutput.drain()
        exitNow(ExitCode.interrupted.rawValue)
      }
      session.endQuestion()
      session.say("\(signal): \(choice.promise(for: plan))")
      Task { await choice.apply(to: runner, "stopped by \(signal)") }
    }
    defer { SignalWatch.stopHandling() }
    notifier?.tell(.started, "\(plan.summary) (\(machine.hasActed ? "goes on" : "begins"))")
    let code: ExitCode
    do {
      code = try await LiveRun.during(live) {
        await recordReason(runner)
        if let otherHost { await runner.moved(from: otherHost, to: Host.name) }
        // Only now does the journal itself say that this machine has the run. Before that, a crash must not hide it.
        JournalMark.copy.remove(from: journal.path)
        return try await hold.during(runner) {
          await runner.confirm(confirmed, by: session.operatorName)
          await session.assignment?.attach(runner, hasActed: machine.hasActed)
          return try await runner.run()
        }
      }
    } catch {
      notifier?.tell(.stopped, "belay stopped: \(error)")
      _ = await store?.end(within: .seconds(5))
      throw error
    }
    let replayed = try RunStore().replay(journal.path)
    switch await store?.end(within: .seconds(5), row: RunRow(replayed).json) {
    case .late(let why)?:
      session.say("the store lacks the last records (\(why)); `belay runs` on this machine sends them later")
    case .refused(let why)?: session.say("the store does not take the last records: \(why)")
    case .done?, nil: break
    }
    for task in rulings?.unused(in: replayed.events.map(\.event)) ?? [] {
      session.say(
        "--settle \(replayed.machine.plan.name(of: task)) was not used: belay found out the outcome itself")
    }
    TraceExport()?.send(replayed, after: earlierEvents)
    notifier?.end(replayed.machine, replayed.summary(exit: code), code)
    session.say(replayed.closing(exit: code, paint: session.paint))
    BackgroundOutput.drain()
    session.closeRecords(with: replayed.json(exit: code))
    return code
  }

  static func rehearsal(_ arguments: Arguments, _ plan: Plan) throws -> Rehearsal? {
    guard let text = arguments.value(.rehearse) else { return nil }
    let parts = text.split(separator: ":").map(String.init)
    let moment = parts.count > 1 ? Rehearsal.Moment(rawValue: parts[1]) : .before
    guard let step = parts.first.map({ StepID($0) }), plan.step(step)?.role == .act,
      parts.count <= 2, let moment
    else {
      throw UsageError(
        "--rehearse-failure needs an act of the plan, and then before, at or after: for example start:after")
    }
    return Rehearsal(step: step, moment: moment)
  }
}

extension RunLog.Replay {
  /// The other machine that wrote the last records; nil if it was this one, even if its name has changed.
  var otherHost: String? {
    JournalCopy.isOne(RunStore.local.journal(of: start.run.rawValue)) ? host(before: Host.name) : nil
  }
}

extension Plan {
  func stopIfRefused() throws {
    if isApplicable { return }
    var seen: Set<String> = []
    let reasons = refusals.map(\.reason).filter { seen.insert($0).inserted }
    throw Stop(.refused, "refused, nothing was changed: \(reasons.joined(separator: "; "))")
  }
}
