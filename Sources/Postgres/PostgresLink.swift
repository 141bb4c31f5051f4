internal import CPQ
internal import Glibc
internal import Journal
internal import Platform
internal import Synchronization

/// A connection to PostgreSQL. It opens when it is needed, and again after a failure.
final class PostgresLink: Sendable {
  private let address: String
  private let connection = Mutex<Connection?>(nil)
  /// The IP address of the server that answered last.
  private let reached = Mutex<String?>(nil)
  /// Whether the store has the tables that this belay needs.
  private let isPrepared = Atomic(false)

  /// How long belay waits for an answer to one statement.
  private static let answerLimit = Duration.seconds(30)

  init(_ address: String) { self.address = address }

  /// Runs one statement, which is one transaction. After a lost answer, it is unknown whether it was committed.
  func rows(_ statement: String, _ values: [String] = []) throws(StoreProblem) -> [[String]] {
    if !isPrepared.load(ordering: .relaxed) {
      try prepare()
      isPrepared.store(true, ordering: .relaxed)
    }
    return try attempt(statement, values)
  }

  /// Like `rows`, with an error for the operator.
  func answer(_ statement: String, _ values: [String] = []) throws(JournalError) -> [[String]] {
    do { return try rows(statement, values) } catch {
      throw .store(reason: "the store fails: \(error.message)")
    }
  }

  /// Makes the next statement check the version of the store again.
  func forgetVersion() { isPrepared.store(false, ordering: .relaxed) }

  /// Creates the tables that are missing. Refuses a store that only newer versions of belay understand.
  private func prepare() throws(StoreProblem) {
    var found: (version: Int, oldest: Int) = (0, 0)
    do throws(StoreProblem) {
      let numbers = try attempt(Schema.version, []).first?.compactMap { Int($0) } ?? []
      if numbers.count == 2 { found = (numbers[0], numbers[1]) }
    } catch {
      guard error.isMissingTable else { throw error }
    }
    let known = Schema.changes.count
    guard found.oldest <= known else {
      throw StoreProblem(
        state: "newer", message: "a newer belay has changed it; upgrade belay on this machine")
    }
    guard found.version < known else { return }
    for change in Schema.changes[max(0, found.version)...] {
      do throws(StoreProblem) { _ = try attempt(change, []) } catch {
        // Another machine does the same now.
        guard error.isDuplicate else { throw error }
      }
    }
    _ = try attempt(Schema.setVersion, ["\(known)", "\(Schema.oldest)"])
  }

  /// The hosts in the address, and the one that answered last.
  var hosts: [String] {
    let named = (try? Library.shared.get()).map { Connection.hosts(in: address, $0) } ?? []
    return named + (reached.withLock { $0.map { [$0] } } ?? [])
  }

  private func attempt(_ statement: String, _ values: [String]) throws(StoreProblem) -> [[String]] {
    try connection.withLock { connection throws(StoreProblem) in
      // After an error, the connection is dropped: it may be broken, or wait for a late answer.
      if let old = connection.take() {
        do throws(StoreProblem) {
          let rows = try old.rows(statement, values, within: Self.answerLimit)
          connection = consume old
          return rows
        } catch {
          // The server may have closed it long ago. Each statement does no harm when it runs again.
          guard error.isOfConnection else { throw error }
        }
      }
      let new = try Connection(address)
      let host = new.hostAddress
      reached.withLock { $0 = host }
      let rows = try new.rows(statement, values, within: Self.answerLimit)
      connection = consume new
      return rows
    }
  }
}

@safe private struct Connection: ~Copyable {
  private let library: belay_pq
  private let handle: OpaquePointer

  init(_ address: String) throws(StoreProblem) {
    let library = try Library.shared.get()
    guard let handle = unsafe withUnsafePointer(to: library, { unsafe belay_pq_connect($0, address) }) else {
      throw StoreProblem(
        state: "address",
        message:
          "its address does not look like postgres://USER@HOST/DATABASE; in a password, write / as %2F and @ as %40"
      )
    }
    guard unsafe library.status(handle) == CONNECTION_OK else {
      let message = unsafe Self.text(library.connection_error(handle))
      unsafe library.finish(handle)
      throw StoreProblem(message: message)
    }
    let encoding = unsafe library.setting(handle, "server_encoding").map { unsafe String(cString: $0) }
    guard ["UTF8", "SQL_ASCII", nil].contains(encoding) else {
      unsafe library.finish(handle)
      throw StoreProblem(
        state: "encoding", message: "the encoding of its database must be UTF8: createdb -E UTF8 -T template0"
      )
    }
    self.library = library
    unsafe self.handle = handle
  }

  deinit { unsafe library.finish(handle) }

  /// Nil for a local socket.
  var hostAddress: String? {
    let text = unsafe library.host_address(handle).map { unsafe String(cString: $0) }
    return text?.isEmpty == false ? text : nil
  }

  static func hosts(in address: String, _ library: belay_pq) -> [String] {
    let text = unsafe withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4096) { buffer in
      guard let start = buffer.baseAddress else { return "" }
      unsafe withUnsafePointer(to: library) { unsafe belay_pq_hosts($0, address, start, buffer.count) }
      return unsafe String(cString: start)
    }
    return text.split(separator: ",").map(String.init)
  }

  borrowing func rows(
    _ statement: String, _ values: [String], within limit: Duration
  ) throws(StoreProblem) -> [[String]] {
    let texts: [UnsafeMutablePointer<CChar>?] = unsafe values.map { unsafe strdup($0) }
    defer { unsafe texts.forEach { unsafe free($0) } }
    let places: [UnsafePointer<CChar>?] = unsafe texts.map { unsafe UnsafePointer($0) }
    guard unsafe library.send(handle, statement, Int32(values.count), nil, places, nil, nil, 0) == 1 else {
      throw lost()
    }
    let deadline = ContinuousClock.now + limit
    var found: [[String]] = []
    var problem: StoreProblem?
    while let result = unsafe try next(by: deadline) {
      defer { unsafe library.clear(result) }
      switch unsafe library.result_status(result) {
      case PGRES_TUPLES_OK: found = unsafe rows(of: result)
      case PGRES_COMMAND_OK: break
      default:
        problem = unsafe StoreProblem(
          state: library.error_field(result, belay_pq_sqlstate()).map { unsafe String(cString: $0) },
          message: Self.text(library.error_field(result, belay_pq_message())))
      }
    }
    if let problem { throw problem.state == nil ? lost() : problem }
    return found
  }

  private borrowing func next(by deadline: ContinuousClock.Instant) throws(StoreProblem) -> OpaquePointer? {
    while unsafe library.is_busy(handle) == 1 {
      var socket = unsafe pollfd(fd: library.socket(handle), events: Int16(POLLIN), revents: 0)
      guard ContinuousClock.now < deadline else {
        throw StoreProblem(state: "57014", message: "the server does not answer")
      }
      _ = unsafe poll(&socket, 1, 1000)
      guard unsafe socket.revents == 0 || library.consume(handle) == 1 else { throw lost() }
    }
    return unsafe library.next_result(handle)
  }

  private borrowing func rows(of result: OpaquePointer) -> [[String]] {
    unsafe (0..<library.row_count(result)).map { row in
      unsafe (0..<library.column_count(result)).map { column in
        let bytes = unsafe UnsafeRawBufferPointer(
          start: library.value(result, row, column), count: Int(library.length(result, row, column)))
        return unsafe String(decoding: bytes, as: UTF8.self)
      }
    }
  }

  private borrowing func lost() -> StoreProblem {
    unsafe StoreProblem(message: Self.text(library.connection_error(handle)))
  }

  private static func text(_ message: UnsafePointer<CChar>?) -> String {
    let text = unsafe message.map { unsafe String(cString: $0) } ?? ""
    return text.split(whereSeparator: \.isNewline).first.map(String.init) ?? "the connection is lost"
  }
}

private enum Library {
  static let shared = Result { () throws(StoreProblem) in
    var library = belay_pq()
    if let why = unsafe belay_pq_open(&library) {
      throw unsafe StoreProblem(
        state: "missing", message: "\(String(cString: why)); install the Debian package libpq5")
    }
    return library
  }
}
