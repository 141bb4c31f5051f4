internal import Glibc
internal import Hashing
package import Model
internal import Platform
internal import Synchronization

/// The only writer of a journal. After a failed write or sync it writes nothing more. A second try could seem to
/// succeed although the first one's bytes are lost.
package final class JournalWriter: Sendable {
  package let path: String
  private let storage: any JournalStorage
  private let file: any JournalFile
  private let state: Mutex<State>

  private struct State: ~Copyable {
    var encoder: RecordEncoder
    var head: JournalHead?
    /// The last record that is on the disk.
    var syncedHead: JournalHead?
    var buffer: [UInt8] = []
    var failure: String?
    /// Whether records wait for a shared sync.
    var isSyncDue = false
    /// The reserved disk space that is left after the last record.
    var room = 0
  }

  private init(
    path: String, storage: any JournalStorage, file: any JournalFile, head: JournalHead?, mask: SecretMask
  ) {
    self.path = path
    self.storage = storage
    self.file = file
    state = Mutex(State(encoder: RecordEncoder(mask: mask), head: head, syncedHead: head))
  }

  /// Creates a journal. Its first record holds the format version and the caller's data, such as the plan's digest. On
  /// return, the record and the file's name are on disk.
  package static func create(
    _ path: String, kind: String = "run-started", binding data: Value.Object, mask: SecretMask = .none,
    storage: any JournalStorage = DiskStorage()
  ) throws(JournalError) -> JournalWriter {
    let directory = Path.parent(of: path)
    try systemCall(storage.makeDirectory(directory))
    let file = try systemCall(storage.create(path))
    try lock(file, path)
    let writer = JournalWriter(path: path, storage: storage, file: file, head: nil, mask: mask)
    var bound: Value.Object = ["format": .number(Double(JournalFormat.version))]
    for (key, value) in data.entries where key != "format" { bound[key] = value }
    try writer.append(JournalEntry(kind: kind, data: .object(bound)))
    try systemCall(storage.syncDirectory(directory))
    return writer
  }

  /// Opens an existing journal to go on with it, and checks it under the lock. Refuses damage, and an incomplete last
  /// record, which `JournalRepair` moves away.
  package static func open(
    _ path: String, mask: SecretMask = .none, storage: any JournalStorage = DiskStorage()
  ) throws(JournalError) -> (writer: JournalWriter, contents: JournalContents) {
    let file = try openLocked(path, storage)
    let contents = try JournalReader.read(file, path)
    if let tail = contents.tornTail { throw .torn(path: path, byteCount: tail.byteCount) }
    guard let head = contents.head else { throw .empty(path: path) }
    // The belay that created the journal may have died before its name was on disk. A crash would then lose new intents.
    try systemCall(storage.syncDirectory(Path.parent(of: path)))
    let writer = JournalWriter(path: path, storage: storage, file: file, head: head, mask: mask)
    return (writer, contents)
  }

  static func openLocked(_ path: String, _ storage: any JournalStorage) throws(JournalError)
    -> any JournalFile
  {
    let file = try systemCall(storage.open(path))
    try lock(file, path)
    return file
  }

  private static func lock(_ file: any JournalFile, _ path: String) throws(JournalError) {
    guard try systemCall(file.tryLock()) else { throw .busy(path: path) }
  }

  /// The last record that was written.
  package var head: JournalHead? { state.withLock { $0.head } }

  /// The last record that is on the disk.
  package var syncedHead: JournalHead? { state.withLock { $0.syncedHead } }

  /// Why the writer has stopped; nil while it works.
  package var failure: String? { state.withLock { $0.failure } }

  /// After a durable append, this record and all earlier ones are on disk. Only a kind that may share a sync can be
  /// appended without that. It then waits for `sync()`.
  @discardableResult
  package func append(_ entry: JournalEntry, durable: Bool = true) throws(JournalError) -> JournalHead? {
    try append([entry], durable: durable)
  }

  /// Writes several records in order, with one write and one sync. After a crash, only the first of them may be there.
  @discardableResult
  package func append(_ entries: [JournalEntry], durable: Bool = true) throws(JournalError) -> JournalHead? {
    try state.withLock { state throws(JournalError) in
      if let cause = state.failure { throw .poisoned(path: path, cause: cause) }
      state.buffer.removeAll(keepingCapacity: true)
      var head = state.head
      for entry in entries { head = try state.encoder.encode(entry, after: head, into: &state.buffer) }
      state.room = max(0, state.room - state.buffer.count)
      do throws(SystemError) {
        // Do not mix both kinds of records in one sync: a reader could not tell lost blocks from damage.
        if durable, state.isSyncDue { try file.sync() }
        try file.appendAll(state.buffer, path: path)
        if durable { try file.sync() }
      } catch {
        state.failure = error.description
        throw .system(error)
      }
      state.isSyncDue = !durable
      state.head = head
      if durable { state.syncedHead = head }
      return head
    }
  }

  /// Returns when all appended records are on disk. Many records can share it.
  package func sync() throws(JournalError) {
    try state.withLock { state throws(JournalError) in
      if let cause = state.failure { throw .poisoned(path: path, cause: cause) }
      do throws(SystemError) {
        try file.sync()
      } catch {
        state.failure = error.description
        throw .system(error)
      }
      state.isSyncDue = false
      state.syncedHead = state.head
    }
  }

  /// Call this before something starts. It reserves disk space for the records that will follow, and `reserve` more, so
  /// that others cannot fill the disk. If the filesystem cannot do that, it only checks the free space.
  package func ensureSpace(_ byteCount: Int, leaving reserve: Int = JournalFormat.closingReserve)
    throws(JournalError)
  {
    let (needed, overflow) = byteCount.addingReportingOverflow(reserve)
    try state.withLock { state throws(JournalError) in
      if let cause = state.failure { throw .poisoned(path: path, cause: cause) }
      if !overflow, state.room >= needed { return }
      do throws(SystemError) {
        guard !overflow, try file.reserve(beyondEnd: needed) else {
          let free = try storage.freeSpace(at: path)
          if overflow || free < needed { throw Self.diskFull }
          return
        }
        state.room = needed
      } catch {
        guard error.isOutOfSpace else { throw .system(error) }
        throw .noSpace(
          path: path, free: (try? storage.freeSpace(at: path)) ?? 0, needed: overflow ? .max : needed)
      }
    }
  }

  private static let diskFull = SystemError("reserve room", nil, code: ENOSPC)

  /// Call this after the last record. A failure does no harm: the file only keeps more disk space than it needs.
  package func releaseReserve() {
    state.withLock { state in
      guard state.failure == nil else { return }
      state.room = 0
      try? file.releaseReserve()
    }
  }
}
