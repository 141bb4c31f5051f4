import Execution
import Journal
import Model
import Platform
import Report

extension JournalTask {
  static let tail = JournalTask(
    name: "tail", usage: "RUN [--json] [--verbose]", flags: [.json, .verbose]
  ) { path, arguments, session in
    try await JournalTail.follow(path, nil, arguments, session)
  }
}

extension Command {
  static let watch = Command(
    name: "watch", usage: "[RUN]",
    summary: "follow a run as its operator sees it, by default the newest of this machine",
    flags: [.verbose, .plain, .json]
  ) { arguments, session in
    let name = try arguments.optionalWord(or: "belay watch takes one run")
    if let name { try await session.waitForWorker(of: RunID(name)) }
    let path = try RunStore().find(name ?? "last")
    let records = try JournalReader.read(path).records
    var live: LiveRun?
    if let first = records.first, let begun = try RunLog.Replay.begin(records)?.replay {
      live = LiveRun(begun.machine, .leaves, since: first.time, arguments, session)
    }
    return try await JournalTail.follow(path, live, arguments, session)
  }
}

/// Follows a growing journal. Prints the same progress as `apply`, or the records themselves.
private struct JournalTail: ~Copyable {
  private var follower: JournalFollower
  /// The records so far, until they hold the whole plan.
  private var beginning: [JournalRecord] = []
  private var replay: RunLog.Replay?
  private var progress: ProgressText?
  private let arguments: Arguments
  private let live: LiveRun?
  private let session: Session

  /// The pause when there are no new records. After `checkInterval` pauses belay checks that the writer is alive.
  private static let pause = Duration.milliseconds(200)
  private static let checkInterval = 3

  /// `live`: shows the run in place; nil prints a line for each event.
  static func follow(
    _ path: String, _ live: LiveRun?, _ arguments: Arguments, _ session: Session
  ) async throws -> ExitCode {
    let isStopping = Shared(false)
    SignalWatch.handle { _, _ in isStopping.value = true }
    defer { SignalWatch.stopHandling() }
    return try await LiveRun.during(live) {
      var tail = try JournalTail(path, live, arguments, session)
      return try await tail.follow(until: isStopping)
    }
  }

  private init(_ path: String, _ live: LiveRun?, _ arguments: Arguments, _ session: Session) throws {
    follower = try JournalFollower(path)
    self.arguments = arguments
    self.live = live
    self.session = session
  }

  /// Returns when the run ends or the operator stops it. Throws if the writer is dead.
  mutating func follow(until isStopping: Shared<Bool>) async throws -> ExitCode {
    var idle = 0
    var isAbandoned = false
    while !isStopping.value {
      let lines = try follower.next()
      for line in lines { try tell(line) }
      if !lines.isEmpty {
        (idle, isAbandoned) = (0, false)
        continue
      }
      // Check this only if there is no new record: `rollback` may have reopened an ended run.
      if let replay, let code = replay.machine.exitCode {
        tell(replay.closing(exit: code, paint: session.outputPaint))
        return code
      }
      // The records of another machine come through the store.
      if let run = replay?.start.run, JournalCopy.isOne(follower.path) { _ = RunStore().path(of: run) }
      idle += 1
      if idle.isMultiple(of: Self.checkInterval) {
        let wasAbandoned = isAbandoned
        isAbandoned = try isWriterGone()
        // A new journal is not locked for a short moment, so check twice.
        if isAbandoned, wasAbandoned { throw try abandonment() }
      }
      try await Task.sleep(for: Self.pause)
    }
    session.say("no longer following \(replay.map { "run \($0.start.run)" } ?? follower.path)")
    return .done
  }

  private mutating func tell(_ line: JournalFollower.Line) throws {
    if arguments.has(.json) { session.print(String(decoding: line.bytes, as: UTF8.self)) }
    guard let event = try replay?.take(line.record) else {
      beginning.append(line.record)
      guard let begun = try RunLog.Replay.begin(beginning)?.replay else { return }
      beginning = []
      progress = ProgressText(
        plan: begun.start.plan, paint: session.outputPaint, isVerbose: arguments.has(.verbose))
      replay = begun
      tell("run \(begun.start.run), journal \(follower.path)")
      if begun.start.host != Host.name {
        session.say(
          "it was begun on \(visible(begun.start.host)): belay cannot see whether it still runs from \(Host.name)"
        )
      }
      return
    }
    if let live { return live.take(event, at: line.record.time) }
    let isLog = !StandardStream.output.isTerminal
    if let text = progress?.line(for: event, at: isLog ? line.record.time : nil) { tell(text) }
  }

  private func tell(_ text: String) {
    // The live view is on standard error, and nothing may come between its lines.
    if live != nil { session.say(text) } else if !arguments.has(.json) { session.print(text) }
  }

  /// The lock is visible only on the run's own machine, even if the journal is on a shared disk.
  private func isWriterGone() throws -> Bool {
    if let host = replay?.start.host, host != Host.name || JournalCopy.isOne(follower.path) { return false }
    return try follower.writer() == .free
  }

  private mutating func abandonment() throws -> Stop {
    let incomplete = try follower.incompleteByteCount()
    let details =
      incomplete > 0
      ? ["\(byteSize(incomplete)) of an incomplete record are at the end, probably after a crash"] : []
    guard let replay else {
      return Stop(
        .journal, "\(follower.path) does not hold the whole plan: the run never started", details: details)
    }
    let run = replay.start.run
    if let step = replay.machine.waitingFor {
      return Stop(
        .interrupted, "run \(run) waits for an approval at \(step), but belay no longer runs",
        details: details,
        help: "belay resume \(run) --approve \(step)")
    }
    return Stop(
      .interrupted,
      "run \(run) has not ended, and no belay writes its journal any more: it was stopped or killed",
      details: details, help: "belay resume \(run)")
  }
}
