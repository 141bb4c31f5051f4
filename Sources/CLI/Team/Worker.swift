import Execution
import Journal
import Model
import Planning
import Platform
import Postgres
import Report

/// Does queued runs with the code of `belay apply` and `belay resume`, so that all their checks apply.
struct Worker: Sendable {
  let store: PostgresStore
  let lease: WorkerLease
  let inventories: [String]
  let session: Session

  private enum Outcome {
    /// The journal says how the run ended or stopped, and the run has sent its own notice.
    case ran(String)
    case gaveUp(String, ExitCode)
    case retry(String)
    /// The cluster may be half changed. Another worker may have what this one lacks, but the team must know.
    case stuck(String, ExitCode)
  }

  /// About 20 minutes of retries. The limit also ends a run that crashes each worker.
  private static let triesMax = 120

  func log(_ text: String) { session.say("\(Timestamp.now.description.prefix(19))Z \(visible(text))") }

  /// False if no run is ready.
  func doNextRun(on clusters: [Cluster]) async throws -> Bool {
    func cluster(of entry: QueuedRun) -> Cluster? { clusters.first { $0.name == entry.cluster } }
    func tell(_ entry: QueuedRun, _ text: String, _ code: ExitCode) {
      log("run \(entry.run): \(text)")
      cluster(of: entry)?.notifier(of: entry.run, entry.runbook, by: entry.operatorName, mask: .none)?
        .tell(
          entry.hasBegun ? .stopped : .ended, text, next: entry.hasBegun ? nil : "belay queue", exit: code)
    }
    for late in try lease.expire(among: clusters.map(\.name)) { tell(late, late.note, .refused) }
    guard let entry = try lease.claim(among: clusters.map(\.name)), let cluster = cluster(of: entry) else {
      return false
    }
    log("run \(entry.run): \(entry.runbook) on \(entry.cluster), for \(entry.operatorName)")
    switch try await attempt(entry, on: cluster) {
    case .ran(let state):
      _ = try lease.end(entry.run, note: state)
      log("run \(entry.run): \(state)")
    case .retry(let why):
      try lease.retry(entry.run, because: why)
      log("run \(entry.run) is tried again in 10 s: \(why)")
    case .stuck(let why, let code):
      try lease.retry(entry.run, because: why)
      if why != entry.note { tell(entry, "a worker cannot continue it: \(why)", code) }
    case .gaveUp(let why, let code):
      if try lease.end(entry.run, note: why) { tell(entry, why, code) }
    }
    return true
  }

  private func attempt(_ entry: QueuedRun, on cluster: Cluster) async throws -> Outcome {
    guard entry.hasPlainNames else { return .gaveUp("belay did not write this entry of the queue", .invalid) }
    guard entry.tries <= Self.triesMax else {
      return .gaveUp("workers tried it \(Self.triesMax) times: \(entry.note)", .needsOperator)
    }
    var session = session
    session.assignment = try Assignment(entry, lease)
    defer { session.assignment?.end() }
    let start = ContinuousClock.now
    do {
      try await beginOrResume(entry, on: cluster, session)
      let machine = try RunStore().replay(entry.run).machine
      if case .ended = machine.phase { return .ran(machine.stateText) }
      // The run has lost its lock or its network.
      if let why = machine.takenOver ?? machine.stopReason { return .retry(why) }
      return .ran((machine.hasActed ? nil : machine.interruption) ?? machine.stateText)
    } catch {
      let code = session.report(error)
      let stop = Stop(error)
      let summary = ([stop.message] + stop.details.prefix(2)).joined(separator: "; ")
      let why = String(session.masked(summary).prefix(1000))
      if error is RunLog.Unreadable, !store.hasFailed(since: start) { return .gaveUp(why, code) }
      if [.busy, .unreachable, .journal].contains(code) || store.hasFailed(since: start) {
        return .retry(why)
      }
      guard store.queued(entry.run)?.hasBegun ?? entry.hasBegun else { return .gaveUp(why, code) }
      return code == .needsOperator ? .gaveUp("not finished: \(why)", code) : .stuck(why, code)
    }
  }

  private func beginOrResume(_ entry: QueuedRun, on cluster: Cluster, _ session: Session) async throws {
    var arguments = Arguments()
    arguments.set(.plain, toAll: [])
    for flag in Flag.answers {
      if let values = entry.answers[flag.name] { arguments.set(flag, toAll: values) }
    }
    guard try entry.hasBegun || keepsOwnJournal(of: entry.run) else {
      if let reason = entry.reasonToStop(hasActed: false) { throw Stop(.refused, reason) }
      let saved = try SavedPlan.named(entry.plan)
      let file = try saved.read()
      try refuseForeign(file.plan, on: cluster)
      _ = try await Command.apply(saved, file, arguments, session)
      return
    }
    let path = RunStore().path(of: entry.run)
    let replay = try RunStore().replay(path)
    if case .ended = replay.machine.phase { return }
    if replay.machine.needsOperator { throw Stop(.needsOperator, replay.machine.stateText) }
    guard replay.start.run == entry.run else {
      throw Stop(.needsOperator, "\(path) is the journal of another run")
    }
    try refuseForeign(replay.machine.plan, on: cluster)
    arguments.positionals = [path]
    arguments.set(.confirm, toAll: arguments.values(.confirm).filter(replay.machine.unconfirmed.contains))
    do {
      _ = try await Command.resume.run(arguments, session)
    } catch let stop as Stop where stop.code == .changed {
      // A rollback also works with changed files.
      guard let name = entry.cancelledBy else { throw stop }
      arguments.set(.yes, toAll: [])
      arguments.set(.because, to: "cancelled by \(name)")
      _ = try await Command.rollback.run(arguments, session)
    }
  }

  /// For a run of which the store has no records. After a crash, this worker may have its first ones: it deletes them, and
  /// begins again. If they show an act, the store has lost records, and the journal stays.
  private func keepsOwnJournal(of run: RunID) throws -> Bool {
    let path = RunStore.local.journal(of: run.rawValue)
    guard fileKind(path) != nil else { return false }
    if try JournalReader.inspect(path).records.contains(where: { $0.kind == "intended" }) { return true }
    try removeFile(path)
    for mark in [JournalMark.unsent, .copy] { mark.remove(from: path) }
    return false
  }

  /// Everyone who can write to the store can write a plan. Another inventory could be any program, or need no approvals.
  private func refuseForeign(_ plan: Plan, on cluster: Cluster) throws {
    let here = try currentDirectory()
    let (theirs, own) = (plan.origin.inventories, inventories)
    guard theirs.map({ Path.normalized($0, from: here) }) == own.map({ Path.normalized($0, from: here) })
    else {
      throw Stop(
        .refused,
        "the plan uses the inventory \(theirs.commaList), and the worker uses \(own.commaList)"
      )
    }
    guard plan.cluster == cluster.name else { throw Stop(.refused, "the plan is not for \(cluster.name)") }
    try plan.refuseUnsigned(on: cluster)
    try plan.refuseRunbook(outside: session.library)
  }
}

extension RunMachine {
  /// Whether only an operator may decide how the run goes on.
  fileprivate var needsOperator: Bool {
    reopening != nil || waitingFor != nil || isOnlyWaiting || rollingPause != nil
  }
}
