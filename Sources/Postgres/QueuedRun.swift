internal import Journal
package import Model
package import Platform

/// An entry of the queue. Its id becomes the id of the run, so a second worker finds the journal of the first one.
package struct QueuedRun: Sendable {
  package enum State: String, Sendable { case waiting, running, ended }

  package var run: RunID
  /// The id of a saved plan.
  package var plan: String
  package var cluster: ClusterName
  package var runbook: RunbookName
  package var operatorName: String
  /// The operator's answers, by the name of their flag.
  package var answers: [String: [String]] = [:]
  package var priority = 0
  /// When the run may begin.
  package var period: Range<Timestamp>

  package private(set) var state = State.waiting
  /// The machine of its worker; nil if no worker sends heartbeats for it.
  package private(set) var worker: String?
  /// How often a worker has taken it since it last waited.
  package private(set) var tries = 0
  package private(set) var cancelledBy: String?
  /// How it ended, or why it still waits.
  package private(set) var note = ""
  /// By the clock of the store.
  package private(set) var isDue = false
  package private(set) var isExpired = false
  /// Whether the store has records of it. Without them, no act can have started.
  package private(set) var hasBegun = false

  package static let expiry = "expired: it did not start in time"

  package init(
    run: RunID, plan: String, cluster: ClusterName, runbook: RunbookName, operatorName: String,
    period: Range<Timestamp>
  ) {
    self.run = run
    self.plan = plan
    self.cluster = cluster
    self.runbook = runbook
    self.operatorName = operatorName
    self.period = period
  }

  /// The parts that no statement needs, as JSON.
  var request: String {
    let answers = answers.sorted { $0.key < $1.key }.map {
      ($0.key, Value.array($0.value.map { .string($0) }))
    }
    let value: Value = [
      "runbook": .string(runbook.rawValue), "by": .string(operatorName),
      "answers": .object(Value.Object(answers)),
    ]
    return value.json()
  }

  static let columns = """
    q.run, q.plan, q.cluster, q.request, \(Timestamp.column("q.starts")), \(Timestamp.column("q.expires")), q.priority,
    q.state, q.worker, q.tries, q.cancelled_by, q.note, q.due <= now(), q.expires <= now(),
    EXISTS (SELECT FROM belay_runs r WHERE r.run = q.run AND r.seq >= 0)
    """

  /// Accepts any row, so that a worker can end a forged entry. It checks the names before it uses them.
  init(_ row: [String]) {
    let request = (try? JSONReader.parse(row[3])) ?? .null
    let (starts, expires) = (Timestamp(column: row[4]), Timestamp(column: row[5]))
    self.init(
      run: RunID(row[0]), plan: row[1], cluster: ClusterName(row[2]),
      runbook: RunbookName(request["runbook"]?.stringValue ?? ""),
      operatorName: request["by"]?.stringValue ?? "",
      period: starts..<max(starts, expires))
    for (flag, values) in (request["answers"]?.objectValue ?? [:]).entries {
      answers[flag] = values.arrayValue?.compactMap(\.stringValue)
    }
    (priority, state, tries, note) = (
      Int(row[6]) ?? 0, State(rawValue: row[7]) ?? .ended, Int(row[9]) ?? 0, row[11]
    )
    (isDue, isExpired, hasBegun) = (row[12] == "t", row[13] == "t", row[14] == "t")
    worker = row[8].isEmpty || isDue ? nil : Writer.place(of: row[8])
    cancelledBy = row[10].isEmpty ? nil : row[10]
  }

  /// Whether its names are safe to use in paths.
  package var hasPlainNames: Bool { PlanDirectory.isFileName(run.rawValue) && PlanDirectory.isID(plan) }
}

extension Timestamp {
  static func column(_ time: String) -> String { "floor(extract(epoch FROM \(time)) * 1000)" }

  init(column: String) { self.init(millisecondsSince1970: Int64(column) ?? 0) }
}
