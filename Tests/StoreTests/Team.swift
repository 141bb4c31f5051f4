import Journal
import Model
import Platform
import Postgres
import Synchronization
import TestSupport

enum StoreKind: CaseIterable { case files, postgres }

/// Machines that share a store: a directory, or a database.
struct Team {
  static let server = Result { try PostgresFixture() }

  let scratch = ScratchDirectory()
  /// Nil for files.
  let database: String?
  let warnings = Warnings()

  init(_ kind: StoreKind) throws {
    database = kind == .files ? nil : try Self.server.get().newDatabase()
  }

  /// Each call is a new process on that machine.
  func machine(_ name: String) -> any JournalStore {
    guard let database else { return JournalDirectory(scratch.path(of: "runs")) }
    return PostgresStore(database, directory: scratch.path(of: name)) { [warnings] in warnings.add($0) }
  }

  final class Warnings: Sendable {
    private let texts = Mutex<[String]>([])
    func add(_ text: String) { texts.withLock { $0.append(text) } }
    var all: [String] { texts.withLock { $0 } }
  }
}

/// A run that a machine writes.
struct Writing {
  let journal: JournalWriter
  /// Nil for files.
  let shared: (any SharedJournal)?

  init(new run: String, on store: any JournalStore) async throws {
    journal = try JournalWriter.create(store.journal(of: run), binding: ["plan": "p1"])
    shared = try await store.share(journal, of: run)
  }

  init(goingOn run: String, on store: any JournalStore) async throws {
    journal = try JournalWriter.open(store.journal(of: run)).writer
    shared = try await store.share(journal, of: run)
  }

  /// Writes records and says whether the store has them.
  @discardableResult
  func add(_ steps: String..., kind: String = "finished", within limit: Duration = .seconds(20)) async throws
    -> Delivery
  {
    try journal.append(steps.map { JournalEntry(kind: kind, data: ["step": .string($0)]) })
    return await shared?.deliver(within: limit) ?? .done
  }

  func end() async -> Delivery { await shared?.end(within: .seconds(20)) ?? .done }
}

extension JournalStore {
  func runs() -> [String] { list(RunSearch()).map(\.run) }

  func rows() -> [String: String] { list(RunSearch()).reduce(into: [:]) { $0[$1.run] = $1.row } }

  /// Returns when this process has closed the journal. The thread that sent its records ends a moment after `end()`.
  func release(_ run: String) async throws {
    let follower = try JournalFollower(journal(of: run))
    while case .held = try follower.writer() { try await Task.sleep(for: .milliseconds(2)) }
  }

  func steps(of run: String) throws -> [String] {
    try JournalReader.read(journal(of: run)).records.compactMap { $0.data["step"]?.stringValue }
  }
}
