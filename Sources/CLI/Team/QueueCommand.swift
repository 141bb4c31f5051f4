import Model
import Platform
import Postgres
import Report

extension Command {
  static let queue = Command(
    name: "queue", usage: "[cancel RUN]",
    summary: "list the runs for workers, or cancel one: a started run rolls back",
    flags: [.json]
  ) { arguments, session in
    let words = arguments.positionals
    guard words.isEmpty || words.count == 2 && words[0] == "cancel" && !words[1].isEmpty else {
      throw UsageError("usage: belay queue [cancel RUN]. To queue a run, add --queue to its command")
    }
    let queue = try TeamStore.required(for: "the queue").queue
    let entries = try words.last.map { [try cancel($0, in: queue, session)] } ?? queue.entries()
    if arguments.has(.json) {
      for entry in entries { session.print(entry.json) }
    } else if entries.isEmpty {
      session.say("the queue is empty")
    } else if words.isEmpty {
      session.print(RunsTable(queued: entries, width: session.tableWidth.map { _ in .max }).text)
    }
    return .done
  }

  private static func cancel(_ name: String, in queue: RunQueue, _ session: Session) throws -> QueuedRun {
    let found = try queue.entries(beginningWith: name)
    guard let run = found.first?.run, found.count == 1 else {
      throw Stop(
        .usage,
        found.isEmpty
          ? "no queued run is called \"\(name)\"" : "\(found.count) queued runs begin with \"\(name)\"",
        help: "`belay queue` lists them")
    }
    guard let entry = try queue.cancel(run, by: Host.userName) else {
      throw Stop(
        .refused, "run \(run) has already left the queue: \(found[0].standing)",
        help: found[0].hasBegun ? "to undo it, type: belay rollback \(run)" : nil)
    }
    session.say(
      entry.state == .ended
        ? "cancelled run \(run); it has changed nothing"
        : "run \(run) has started. A worker rolls it back, unless it ends first\n  follow it: belay watch \(run)"
    )
    return entry
  }
}

extension RunsTable {
  init(queued entries: [QueuedRun], width: Int?) {
    self.init(
      heading: ["run", "cluster", "runbook", "by", "state"],
      rows: entries.map {
        [$0.run.rawValue, $0.cluster.rawValue, $0.runbook.rawValue, $0.operatorName, $0.standing]
      },
      width: width)
  }
}

extension QueuedRun {
  /// Its state, for operators.
  var standing: String {
    let why = note.isEmpty ? "" : ": \(note)"
    switch state {
    case .ended: return note
    case .running:
      guard let worker else { return "interrupted, waits for a worker\(why)" }
      return "running on \(worker)" + (cancelledBy.map { ", cancelled by \($0)" } ?? "")
    case .waiting:
      if isExpired { return Self.expiry }
      return isDue || !note.isEmpty ? "waits for a worker\(why)" : "starts at \(period.lowerBound.minute)"
    }
  }

  var json: String {
    jsonLine([
      "format": 1, "run": run, "plan": plan, "cluster": cluster, "runbook": runbook, "by": operatorName,
      "priority": priority, "starts": period.lowerBound.description, "expires": period.upperBound.description,
      "state": state.rawValue, "text": standing,
    ])
  }
}

extension Session {
  /// Returns when a queued run has begun or will never begin, and at once for all other runs.
  func waitForWorker(of run: RunID) async throws {
    var said: String?
    while let entry = TeamStore.current?.queued(run), !entry.hasBegun {
      if entry.state == .ended || entry.state == .waiting && entry.isExpired {
        throw Stop(.refused, "run \(run) did not begin: \(entry.standing)")
      }
      if said != entry.standing { say("run \(run): \(visible(entry.standing))") }
      said = entry.standing
      try await Task.sleep(for: .milliseconds(500))
    }
  }
}
