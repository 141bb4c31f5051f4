internal import Platform

/// The records of a journal, and its damage.
package struct JournalContents: Sendable {
  package let records: [JournalRecord]
  package let head: JournalHead?
  /// Damage, in the order of the file, at most the first hundred.
  package let findings: [JournalFinding]
  package let tornTail: TornTail?
}

/// The bytes after the last complete record. A crash has cut a record short, or one is being written right now.
package struct TornTail: Hashable, Sendable {
  package let offset: Int
  package let byteCount: Int
}

/// Reads without a lock, so that readers and the writer never wait for each other.
package enum JournalReader {
  /// Returns everything that can be read, even from a damaged journal. The damage is in `findings`.
  package static func inspect(_ path: String) throws(JournalError) -> JournalContents {
    try contents(of: systemCall(DiskStorage.source(path)), path)
  }

  /// Returns a sound journal. Damage is an error; an incomplete last record is not.
  package static func read(_ path: String) throws(JournalError) -> JournalContents {
    try read(systemCall(DiskStorage.source(path)), path)
  }

  static func read(_ source: any JournalSource, _ path: String) throws(JournalError) -> JournalContents {
    let contents = try contents(of: source, path)
    guard contents.findings.isEmpty else { throw .damaged(path: path, findings: contents.findings) }
    return contents
  }

  static func contents(of source: any JournalSource, _ path: String) throws(JournalError) -> JournalContents {
    var scanner = JournalScanner()
    var records: [JournalRecord] = []
    try forEachChunk(of: source) { chunk throws(JournalError) in
      scanner.feed(chunk) { records.append($0) }
      guard scanner.offset <= JournalFormat.loadByteLimit else {
        throw .tooLargeToLoad(path: path, limit: JournalFormat.loadByteLimit)
      }
    }
    let tornTail = scanner.finish()
    return JournalContents(
      records: records, head: scanner.head, findings: scanner.findings, tornTail: tornTail)
  }

  static func forEachChunk(
    of source: any JournalSource, _ body: ([UInt8]) throws(JournalError) -> Void
  ) throws(JournalError) {
    var offset = 0
    while true {
      let chunk = try systemCall(source.read(at: offset, upTo: 256 << 10))
      if chunk.isEmpty { return }
      offset += chunk.count
      try body(chunk)
    }
  }
}
