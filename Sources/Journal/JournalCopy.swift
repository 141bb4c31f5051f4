internal import Glibc
internal import Hashing
internal import Platform

/// The local copy of a journal that another machine writes.
package enum JournalCopy {
  /// Whether another machine wrote the last records.
  package static func isOne(_ path: String) -> Bool { JournalMark.copy.isSet(on: path) }

  /// Whether the file ends with the record that has this hash. Reads no more than that.
  package static func ends(_ path: String, with hash: String) -> Bool {
    let end = Array(#""hash":"\#(hash)"}"#.utf8) + [UInt8(ascii: "\n")]
    return (try? readTail(path, limit: end.count)) == end
  }

  /// Adds the records that the copy lacks. `lines` returns some lines from this number on, and none at the end. Only
  /// sound records get into the file. If the file has records that the others do not have, belay first saves it under
  /// another name and returns that. Does nothing while a belay on this machine writes the journal.
  package static func update(
    _ path: String, storage: any JournalStorage = DiskStorage(),
    from lines: (Int) throws(JournalError) -> [String]
  ) throws(JournalError) -> String? {
    var savedTo: String?
    // `lines` may take long, so it runs without the file's lock. If another process changed the file meanwhile, look again.
    for _ in 0..<retryLimit {
      let contents = fileKind(path) == nil ? nil : try JournalReader.inspect(path)
      var head = contents?.head
      var isTheirs = contents?.findings.isEmpty ?? true
      if let last = head, isTheirs {
        isTheirs = try lines(last.sequence).first?.hasSuffix("\"\(last.hash.hex)\"}") ?? false
      }
      if !isTheirs {
        guard let saved = try setAside(path, storage) else { return savedTo }
        (savedTo, head) = (saved, nil)
      } else if let tail = contents?.tornTail {
        guard try cut(tail, from: path, storage) else { return savedTo }
      }
      if try add(lines, after: head, to: path, storage) { return savedTo }
    }
    return savedTo
  }

  private static let retryLimit = 100

  /// False if another process changed the file meanwhile.
  private static func add(
    _ lines: (Int) throws(JournalError) -> [String], after start: JournalHead?, to path: String,
    _ storage: any JournalStorage
  ) throws(JournalError) -> Bool {
    var head = start
    while true {
      let next = try lines(head.map { $0.sequence + 1 } ?? 0)
      if next.isEmpty { return true }
      let before = head
      var bytes: [UInt8] = []
      var problem: JournalError?
      for line in next {
        do throws(JournalError) { head = try follow(head, with: line, path) } catch {
          problem = error
          break
        }
        bytes += line.utf8 + [UInt8(ascii: "\n")]
      }
      let isAdded = try withLock(path, storage) { file throws(SystemError) in
        let isSame =
          if let before { ends(path, with: before.hash.hex) } else { try file.read(at: 0, upTo: 1).isEmpty }
        guard isSame else { return false }
        try JournalMark.copy.set(on: path)
        try file.appendAll(bytes, path: path)
        try file.sync()
        return true
      }
      // This machine writes the journal itself now.
      guard let isAdded else { return true }
      if !isAdded { return false }
      if let problem { throw problem }
    }
  }

  /// Holds the file's lock for a moment. Nil if a belay on this machine writes the journal.
  private static func withLock<Result>(
    _ path: String, _ storage: any JournalStorage,
    _ body: (any JournalFile) throws(SystemError) -> Result
  ) throws(JournalError) -> Result? {
    let file = try systemCall(open(path, storage))
    for _ in 0..<lockTries {
      if try systemCall(file.tryLock()) { return try systemCall(body(file)) }
      // Perhaps another process only adds records to the copy.
      usleep(2_000)
    }
    return nil
  }

  private static let lockTries = 50

  private static func open(_ path: String, _ storage: any JournalStorage) throws(SystemError)
    -> any JournalFile
  {
    if fileKind(path) != nil { return try storage.open(path) }
    try storage.makeDirectory(Path.parent(of: path))
    do throws(SystemError) { return try storage.create(path) } catch {
      guard error.alreadyExists else { throw error }
      return try storage.open(path)
    }
  }

  private static func setAside(_ path: String, _ storage: any JournalStorage) throws(JournalError) -> String?
  {
    try withLock(path, storage) { file throws(SystemError) in
      let bytes = try readFile(path, limit: JournalFormat.loadByteLimit)
      let savedTo = try JournalRepair.save(bytes, beside: path, as: "parted", storage)
      try file.truncate(to: 0)
      return savedTo
    }
  }

  /// Removes an incomplete last record, unless the file has grown since. False if a belay writes the journal.
  private static func cut(_ tail: TornTail, from path: String, _ storage: any JournalStorage)
    throws(JournalError) -> Bool
  {
    try withLock(path, storage) { file throws(SystemError) in
      if try file.read(at: tail.offset + tail.byteCount, upTo: 1).isEmpty {
        try file.truncate(to: tail.offset)
      }
      return true
    } ?? false
  }

  private static func follow(_ head: JournalHead?, with line: String, _ path: String) throws(JournalError)
    -> JournalHead
  {
    var hasher = SHA256Hasher()
    let expected = head.map { $0.sequence + 1 } ?? 0
    guard let record = try? RecordDecoder.decode(Array(line.utf8)[...], hasher: &hasher),
      record.sequence == expected, record.previous == head?.hash ?? .zero
    else {
      throw .store(reason: "the store's record \(expected) for \(path) does not follow from the one before")
    }
    return record.head
  }
}
