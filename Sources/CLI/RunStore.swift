import Execution
import Journal
import Model
import Planning
import Platform
import Postgres
import Report

/// The directory `.belay/` or `$BELAY_HOME`, with journals and locks.
struct RunStore: Sendable {
  let journals: any JournalStore = TeamStore.current ?? local

  static var directory: String { Host.environment("BELAY_HOME") ?? ".belay" }

  /// The journals on this machine, also of runs that others wrote.
  static var local: JournalDirectory { JournalDirectory(Path.join(directory, "runs")) }

  /// For messages.
  var place: String { Self.local.path + (TeamStore.current == nil ? "" : " or in the store of your team") }

  /// Without its store, a run could start no act, and would roll back.
  func refuseOutage() throws {
    guard let outage = journals.outage() else { return }
    throw Stop(
      .refused, "the store of your team fails, so no act could start: \(outage); nothing was changed",
      help: "wait for it, or add --offline to work without it")
  }

  /// Oldest first.
  var unfinishedRuns: [RunID] { journals.unfinishedRuns().map { RunID($0) } }
  func path(of run: RunID) -> String { journals.journal(of: run.rawValue) }

  /// Accepts a run id, a unique prefix of one, `last`, or the path of a journal.
  func find(_ text: String) throws -> String {
    // An unset variable of a script must not choose a run.
    guard !text.isEmpty else {
      throw Stop(.usage, "the run's name is empty", help: "`belay runs` lists them")
    }
    if text.contains("/") || text.hasSuffix(".jsonl") {
      guard fileKind(text) != nil else { throw Stop(.usage, "there is no journal \(text)") }
      return text
    }
    if text == "last" {
      guard let last = newestOwn else {
        throw Stop(
          .usage, "no run is recorded in \(Self.local.path)",
          help: "run belay in the directory in which the run began, or set BELAY_HOME as it was then")
      }
      return path(of: last)
    }
    let matching = journals.list(RunSearch(prefix: text, limit: 10)).map { RunID($0.run) }
    if let exact = matching.first(where: { $0.rawValue == text }) { return path(of: exact) }
    switch matching.count {
    case 1: return path(of: matching[0])
    case 0:
      if let entry = TeamStore.current?.queued(RunID(text)) {
        throw Stop(
          .usage, "run \(text) has not begun: \(entry.standing)", help: "`belay queue` lists the queued runs")
      }
      throw Stop(.usage, "no run is called \"\(text)\"", help: "`belay runs` lists them")
    default:
      throw Stop(.usage, "\"\(text)\" could be \(matching.commaList)", help: "type more of it")
    }
  }

  /// For example `20261121-101530-4f2a`: date, time, then two characters each for the milliseconds and a random number,
  /// in base 36. Run ids must sort by time even within a second: `last` and the chain of journals depend on it.
  static func newRunID(at now: Timestamp = .now) -> RunID {
    let digits = now.description.filter(\.isNumber)
    func short(_ number: Int) -> String { (number % 1296).padded(to: 2, radix: 36) }
    let chance = randomBytes(2).reduce(0) { $0 << 8 | Int($1) }
    let suffix = short(Int(digits.suffix(3)) ?? 0) + short(chance)
    return RunID("\(digits.prefix(8))-\(digits.dropFirst(8).prefix(6))-\(suffix)")
  }

  /// The last run that this machine wrote, because `last` in `belay rollback last` never means a colleague's run.
  private var newestOwn: RunID? {
    Self.local.runs().last { !JournalCopy.isOne(Self.local.journal(of: $0)) }.map { RunID($0) }
  }

  /// The newest journal and its head. The next journal records them, so a deleted journal is noticed.
  var last: (run: RunID, head: JournalHead)? {
    newestOwn.flatMap { last in
      (try? JournalReader.inspect(Self.local.journal(of: last.rawValue)).head).map { (last, $0) }
    }
  }

  /// Locks the clusters again for `resume` or `rollback`.
  func lockClusters(of start: RunLog.Start) throws -> [FileLock] {
    try start.plan.lockedClusters.map { try lock($0, for: start.run) }
  }

  /// Allows one run at a time on each cluster. The kernel releases the lock when belay exits for any reason.
  func lock(_ cluster: ClusterName, for run: RunID) throws -> FileLock {
    let locks = Path.join(Self.directory, "locks")
    try makeDirectory(Self.directory)
    try makeDirectory(locks)
    do {
      return try FileLock(
        Path.join(locks, "\(cluster).lock"), holder: LockHolder(run: run.rawValue))
    } catch .held(_, let holder) {
      let who = holder.map { "run \($0.run) (process \($0.processID) on \($0.host), since \($0.since))" }
      throw Stop(
        .busy, "cluster \(cluster) is held by \(who ?? "another run")",
        help: "wait for it to end, or look at it with `belay show \(holder?.run ?? "last")`")
    } catch .system(let error) {
      throw error
    }
  }

  /// Whether this machine has the lock holder's journal, and the run has ended since it took the lock.
  /// `own`: the run that asks.
  func hasEnded(_ holding: LockObservation.Holding, on cluster: ClusterName, own: RunID) -> Bool {
    // A worker died before its first record. The store now refuses its records, so it can start no act.
    if let entry = TeamStore.current?.queued(holding.run), !entry.hasBegun {
      return entry.state != .running || entry.run == own
    }
    guard let machine = try? replay(holding.run).machine, machine.exitCode != nil else { return false }
    return machine.fences[cluster]?.token == holding.token
  }

  func replay(_ run: RunID) throws -> RunLog.Replay { try replay(path(of: run)) }

  /// Replays a journal. Ignores an incomplete last record, which a crash may leave.
  func replay(_ path: String) throws -> RunLog.Replay {
    try RunLog.replay(try JournalReader.read(path).records)
  }
}
