package import Journal
internal import Platform
internal import Synchronization

/// A store that several machines share. Each of them keeps files too: its own journals, and copies of those that it
/// looked at. While the database cannot be reached, belay reads these files.
package final class PostgresStore: JournalStore {
  let link: PostgresLink
  let address: String
  let files: JournalDirectory
  let directory: String
  let isOffline: Bool
  let warn: @Sendable (String) -> Void
  /// After a failure, belay does not ask again for a moment.
  private let failedAt = Mutex<ContinuousClock.Instant?>(nil)

  private static let pause = Duration.seconds(5)

  /// `address`: a URL or connection string of libpq. `directory`: the one with belay's files. `isOffline`: do not
  /// connect, but keep the records for later.
  package init(
    _ address: String, directory: String, isOffline: Bool = false, warn: @escaping @Sendable (String) -> Void
  ) {
    link = PostgresLink(address)
    self.address = address
    self.directory = directory
    self.isOffline = isOffline
    self.warn = warn
    files = JournalDirectory(Path.join(directory, "runs"))
  }

  /// The machines that the database may be on.
  package var hosts: [String] {
    // A name in the address may stand for a node that the inventory lists by IP address. Connecting resolves it.
    _ = asking { try link.rows(Schema.version) }
    return isOffline ? [] : link.hosts
  }

  package func list(_ search: RunSearch) -> [ListedRun] {
    let values = [
      search.prefix, search.since, search.before ?? "", search.marks.joined(separator: "\n"),
      "\(search.limit)",
    ]
    return list(Schema.search, values, local: files.list(search).map(\.run))
  }

  package func unfinishedRuns() -> [String] {
    list(Schema.unfinished, [], local: files.unfinishedRuns()).map(\.run)
  }

  /// The answer of the store, and those of the `local` runs that the store does not know.
  private func list(_ statement: String, _ values: [String], local: [String]) -> [ListedRun] {
    for path in JournalMark.unsent.journals(in: files.path) {
      _ = asking { try update(String(Path.name(of: path).dropLast(6)), at: path) }
    }
    let rows = asking {
      try link.rows(statement, values)
        + (local.isEmpty ? [] : link.rows(Schema.unknown, [local.joined(separator: "\n")]))
    }
    guard let rows else { return local.map { ($0, nil) } }
    // A name becomes a path, and everyone who can write to the store can choose it.
    return rows.filter { PlanDirectory.isFileName($0[0]) }.map {
      (run: $0[0], row: $0[1].isEmpty ? nil : $0[1])
    }
    .sorted { $0.run < $1.run }
  }

  package func journal(of run: String) -> String {
    let path = files.journal(of: run)
    _ = asking { try update(run, at: path) }
    return path
  }

  /// Whether an answer since this moment may have come from the files of this machine alone.
  package func hasFailed(since start: ContinuousClock.Instant) -> Bool {
    failedAt.withLock { $0.map { $0 + Self.pause > start } ?? false }
  }

  /// Nil if the store failed. Says so once.
  func asking<T>(_ work: () throws -> T) -> T? {
    if isOffline { return nil }
    if let last = failedAt.withLock({ $0 }), ContinuousClock.now - last < Self.pause { return nil }
    do { return try work() } catch {
      let isFirst = failedAt.withLock { failedAt in
        defer { failedAt = ContinuousClock.now }
        return failedAt == nil
      }
      if isFirst { warn("the store fails, so belay uses the files of this machine: \(error)") }
      return nil
    }
  }

  /// Gets the records of other machines, and sends those of this one that did not arrive.
  private func update(_ run: String, at path: String) throws {
    guard PlanDirectory.isFileName(run) else { return }
    let row = try link.rows(Schema.run, [run]).first
    let isUnsent = JournalMark.unsent.isSet(on: path)
    if let row, !isUnsent, JournalCopy.ends(path, with: row[2]) { return }
    if let place = row.flatMap({ Writer.archive(of: $0[0]) }) {
      JournalMark.unsent.remove(from: path)
      return warn(
        "run \(run) was moved to the archive \(place); to read it there, set BELAY_HOME to that directory")
    }
    let writer = try Writer.token(in: directory)
    if fileKind(path) != nil, row.map({ $0[0] == writer }) ?? isUnsent {
      // A belay that writes the journal now also sends its records.
      guard try JournalFollower(path).writer() == .free else { return }
      var courier = RecordCourier(run, at: path, writer: writer, link: link)
      try courier.deliver(upTo: nil)
      return JournalMark.unsent.remove(from: path)
    }
    guard row != nil else { return }
    let savedTo = try copy(run, to: path)
    JournalMark.unsent.remove(from: path)
    if let savedTo {
      warn("run \(run) went on elsewhere; records that only this machine has are in \(savedTo)")
    }
  }

  /// See `JournalCopy.update`.
  func copy(_ run: String, to path: String) throws(JournalError) -> String? {
    try JournalCopy.update(path) { first throws(JournalError) in
      try link.answer(Schema.lines, [run, "\(first)"]).map { $0[0] }
    }
  }

  package func outage() -> String? {
    if isOffline { return nil }
    do throws(StoreProblem) { _ = try link.rows(Schema.probe) } catch {
      failedAt.withLock { $0 = .now }
      return error.message
    }
    return nil
  }

  package func share(_ journal: JournalWriter, of run: String) async throws(JournalError)
    -> (any SharedJournal)?
  {
    if isOffline, JournalCopy.isOne(journal.path) {
      throw .store(
        reason: "another machine wrote run \(run), and this copy may lack its last records; "
          + "go on with it without --offline")
    }
    let writer: String
    do throws(SystemError) {
      try JournalMark.unsent.set(on: journal.path)
      if isOffline { return nil }
      writer = try Writer.token(in: directory)
    } catch {
      throw .system(error)
    }
    do throws(StoreProblem) {
      try takeOver(run, journal.path, as: writer)
    } catch {
      // This machine wrote all records, so the run can at least be undone. Its acts wait for the store.
      guard error.isTemporary, !JournalCopy.isOne(journal.path) else {
        throw .store(
          reason: "the store does not take run \(run) from this machine: \(error.message); "
            + "to work without it, add --offline")
      }
    }
    let sender = JournalSender(journal, of: run, as: writer, to: PostgresLink(address), warn: warn)
    try sender.start()
    // Another directory may have the same token, for example a copy of this one. Then the store has other records.
    if case .refused(let reason) = await sender.deliver(within: .seconds(5)) {
      _ = await sender.end(within: .zero)
      throw .store(reason: reason)
    }
    return sender
  }

  /// Makes this machine the writer if it was another one. From then on, the store accepts nothing from that one.
  private func takeOver(_ run: String, _ path: String, as writer: String) throws(StoreProblem) {
    if let row = try link.rows(Schema.run, [run]).first, row[0] != writer {
      if let place = Writer.archive(of: row[0]) {
        throw StoreProblem(state: "other", message: "it was moved to the archive \(place)")
      }
      guard JournalCopy.ends(path, with: row[2]),
        try !link.rows(Schema.takeOver, [run, writer, row[0], row[2]]).isEmpty
      else { throw StoreProblem(state: "other", message: "\(Writer.place(of: row[0])) still writes to it") }
    }
  }
}
