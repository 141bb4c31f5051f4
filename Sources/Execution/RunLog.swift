internal import Hashing
package import Journal
package import Model
package import Planning
package import Platform

internal import FoundationEssentials

/// Converts events to journal records and back.
package enum RunLog {
  package static let startKind = "run-started"

  package struct Start: Codable, Sendable {
    package var run: RunID
    package var plan: Plan
    package var planDigest: String
    package var belay: String
    package var operatorName: String
    package var host: String
    package var directory: String
    /// The last head of the previous journal. It shows if a whole journal was deleted.
    package var previousHead: String?
    /// The run of the previous journal, to check that link.
    package var previousRun: RunID?

    package init(
      run: RunID, plan: Plan, planDigest: String, belay: String, operatorName: String, host: String,
      directory: String, previousHead: String?, previousRun: RunID? = nil
    ) {
      self.run = run
      self.plan = plan
      self.planDigest = planDigest
      self.belay = belay
      self.operatorName = operatorName
      self.host = host
      self.directory = directory
      self.previousHead = previousHead
      self.previousRun = previousRun
    }
  }

  package static func binding(_ start: Start) throws -> Value.Object {
    try value(start).objectValue ?? [:]
  }

  /// An enum encodes as `{"case": {…}}`: the case is the record's kind, the rest its data.
  package static func entry(_ event: RunEvent) throws -> JournalEntry {
    let encoded = try value(event).objectValue?.entries.first
    return JournalEntry(kind: kebab(encoded?.key ?? ""), data: encoded?.value ?? [:])
  }

  package struct Replay: Sendable {
    package var start: Start
    package var events: [(time: Timestamp, event: RunEvent)]
    package var machine: RunMachine

    /// The machine on which belay ran the run until now; nil if it is `new`.
    package func host(before new: String) -> String? {
      let old = machine.host ?? start.host
      return old == new ? nil : old
    }
  }

  package struct Unreadable: Error, Sendable, CustomStringConvertible {
    package var description: String
  }

  /// Replays a journal. An event that cannot follow the ones before it is an error, and is never skipped.
  package static func replay(_ records: [JournalRecord]) throws -> Replay {
    guard let (begun, recordCount) = try Replay.begin(records) else {
      throw Unreadable(description: "the journal does not hold the whole plan: the run never started")
    }
    var replay = begun
    for record in records.dropFirst(recordCount) { try replay.take(record) }
    return replay
  }

  /// `undoIntended` here is `undo-intended` in a journal.
  package static func kebab(_ kind: String) -> String {
    kind.map { $0.isUppercase ? "-\($0.lowercased())" : String($0) }.joined()
  }

  fileprivate static func camel(_ kind: String) -> String {
    let words = kind.split(separator: "-")
    return words.prefix(1).joined()
      + words.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
  }

  fileprivate static func value(_ encodable: some Encodable) throws -> Value {
    try JSONReader.parse(canonicalJSON(encodable))
  }

  fileprivate static func decode<T: Decodable>(_ value: Value, of record: JournalRecord) throws -> T {
    do { return try JSONDecoder().decode(T.self, from: Data(value.json().utf8)) } catch {
      throw Unreadable(
        description: "record \(record.sequence), \(record.kind), is unknown to this belay; "
          + "a newer one may have written it")
    }
  }
}

extension RunEvent {
  /// The name of the case. Slow, because it encodes the event.
  var kind: String { (try? RunLog.value(self))?.objectValue?.keys.first ?? "" }
}

extension RunLog.Replay {
  /// The state before anything happened, and the number of records that hold it. Nil if some of them are missing.
  package static func begin(_ records: [JournalRecord]) throws -> (replay: Self, recordCount: Int)? {
    guard let (data, recordCount) = try RunLog.beginning(records) else { return nil }
    let start: RunLog.Start = try RunLog.decode(data, of: records[0])
    guard try start.plan.digest().hex == start.planDigest else {
      throw RunLog.Unreadable(
        description: "the journal's plan does not have the digest that the journal names")
    }
    return (Self(start: start, events: [], machine: RunMachine(plan: start.plan)), recordCount)
  }

  /// Applies the next record and returns its event. Throws if the event may not follow.
  @discardableResult
  package mutating func take(_ record: JournalRecord) throws -> RunEvent {
    let event: RunEvent = try RunLog.decode([RunLog.camel(record.kind): record.data], of: record)
    do {
      try machine.apply(event)
    } catch {
      throw RunLog.Unreadable(description: "record \(record.sequence): \(error.reason)")
    }
    if case .signed(let signature) = event, signature.digest != start.planDigest {
      throw RunLog.Unreadable(description: "record \(record.sequence): a signature of another plan")
    }
    events.append((record.time, event))
    return event
  }
}
