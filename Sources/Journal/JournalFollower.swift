package import Platform

internal import Glibc

/// Reads a journal while it is being written, and returns each record once it is complete. It takes no lock, so the
/// writer never waits for a reader.
package struct JournalFollower: ~Copyable {
  package struct Line: Sendable {
    /// As it stands in the journal, without the line feed.
    package let bytes: [UInt8]
    package let record: JournalRecord
  }

  package let path: String
  private let file: FileDescriptor
  private var scanner = JournalScanner()
  /// The start of the first line that was incomplete at the last read.
  private var offset = 0
  private var failure: JournalError?

  /// The number of bytes that one read takes.
  private static let chunk = 1 << 20

  package init(_ path: String) throws(JournalError) {
    self.path = path
    file = try Self.open(path)
  }

  private static func open(_ path: String) throws(JournalError) -> FileDescriptor {
    do { return try DiskStorage.openRegular(path, O_RDONLY, to: "follow") } catch { throw .system(error) }
  }

  /// The records that were completed since the last call, or some of them; none if there is nothing new. An incomplete
  /// record is read again when the file has grown. Damage is an error, after the records before it were returned.
  package mutating func next() throws(JournalError) -> [Line] {
    if let failure { throw failure }
    var lines: [Line] = []
    do { lines = try newLines() } catch { failure = error }
    if lines.isEmpty, let failure { throw failure }
    return lines
  }

  private mutating func newLines() throws(JournalError) -> [Line] {
    let size = try size()
    if size < offset {
      let finding = JournalFinding(check: .tornTail, message: "records were cut off its end")
      throw .damaged(path: path, findings: [finding])
    }
    guard offset < size else { return [] }
    // Read an incomplete record from its start each time: after a crash, another one may have taken its place.
    var pending: [UInt8] = []
    while pending.count <= JournalFormat.recordByteLimit {
      let chunk = try systemCall(file.read(at: offset + pending.count, upTo: Self.chunk))
      if chunk.isEmpty { return [] }
      pending += chunk
      if let end = chunk.lastIndex(of: UInt8(ascii: "\n")) {
        let count = pending.count - (chunk.count - 1 - end)
        return take(pending[..<count])
      }
    }
    // No record may be this long. The scanner reports it.
    return take(pending[...])
  }

  private mutating func take(_ bytes: ArraySlice<UInt8>) -> [Line] {
    var lines: [Line] = []
    offset += bytes.count
    for line in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).dropLast(
      bytes.last == UInt8(ascii: "\n") ? 1 : 0)
    {
      var found: JournalRecord?
      scanner.feed(line + [UInt8(ascii: "\n")]) { found = $0 }
      guard scanner.findings.isEmpty else {
        failure = .damaged(path: path, findings: scanner.findings)
        return lines
      }
      if let found { lines.append(Line(bytes: Array(line), record: found)) }
    }
    return lines
  }

  /// The size of the incomplete record at the end.
  package mutating func incompleteByteCount() throws(JournalError) -> Int {
    (scanner.finish()?.byteCount ?? 0) + max(0, try size() - offset)
  }

  /// Whether some process of this machine has the journal open for writing.
  package func writer() throws(JournalError) -> LockPresence { try systemCall(file.lockPresence()) }

  private func size() throws(JournalError) -> Int { Int(try systemCall(file.status()).st_size) }
}
