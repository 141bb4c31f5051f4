internal import Hashing
internal import Model

/// Checks a journal while its bytes arrive, in constant memory and without I/O.
///
/// The last line is judged only at the end, because a crash may leave that line incomplete, and no other.
struct JournalScanner: ~Copyable {
  /// Keeps only the first findings: one flipped line break must not fill the memory.
  static let findingLimit = 100

  private(set) var findings: [JournalFinding] = []
  private(set) var findingCount = 0
  private(set) var head: JournalHead?
  private(set) var recordCount = 0
  /// The start of the next line. At the end, it is the start of the incomplete record.
  private(set) var offset = 0

  private var line = 1
  private var pending: [UInt8] = []
  private var isSkippingLongLine = false
  /// All lines since the first one that holds a lost block. They are an incomplete end, unless a line follows that
  /// cannot belong to one.
  private var doubtful: [(line: Int, found: Decoded)] = []
  private var tailOffset = 0
  private var expected: (sequence: Int, previous: SHA256Digest)? = (0, .zero)
  private var hasher = SHA256Hasher()

  private typealias Decoded = Result<JournalRecord, RecordDecoder.Failure>

  /// Calls `visit` for each sound record, even where the chain is broken.
  mutating func feed(_ chunk: [UInt8], visit: (JournalRecord) -> Void) {
    var rest = chunk[...]
    while let end = rest.position(of: UInt8(ascii: "\n")) {
      if pending.isEmpty {
        complete(rest[..<end], visit: visit)
      } else {
        pending += rest[..<end]
        complete(pending[...], visit: visit)
        pending = []
      }
      rest = rest[(end + 1)...]
    }
    pending += rest
    if pending.count >= JournalFormat.recordByteLimit, !isSkippingLongLine {
      isSkippingLongLine = true
      reportLongLine(visit: visit)
    }
    if isSkippingLongLine {
      offset += pending.count
      pending = []
    }
  }

  /// Returns the incomplete end, if there is one. Call it once, after the last chunk.
  mutating func finish() -> TornTail? {
    if !doubtful.isEmpty {
      return TornTail(offset: tailOffset, byteCount: offset + pending.count - tailOffset)
    }
    return pending.isEmpty ? nil : TornTail(offset: offset, byteCount: pending.count)
  }

  private mutating func complete(_ bytes: ArraySlice<UInt8>, visit: (JournalRecord) -> Void) {
    let start = offset
    offset += bytes.count + 1
    defer { line += 1 }
    // A line gets the same verdict wherever the chunks end.
    if isSkippingLongLine || bytes.count >= JournalFormat.recordByteLimit {
      if !isSkippingLongLine { reportLongLine(visit: visit) }
      isSkippingLongLine = false
      expected = nil
      return
    }
    let found = Result { () throws(RecordDecoder.Failure) in
      try RecordDecoder.decode(bytes, hasher: &hasher)
    }
    if canBeOfTail(found, bytes, at: start) {
      if doubtful.isEmpty { tailOffset = start }
      doubtful.append((line, found))
    } else {
      settleDoubts(visit: visit)
      take(found, isLost: false, visit: visit)
    }
  }

  /// Only the last records, which share one sync, may contain blocks that never reached the disk.
  private func canBeOfTail(_ found: Decoded, _ bytes: ArraySlice<UInt8>, at start: Int) -> Bool {
    guard doubtful.count < JournalFormat.sharedSyncLimit else { return false }
    return switch found {
    case .success(let record): !doubtful.isEmpty && JournalFormat.mayShareSync(record.kind)
    case .failure: holdsLostBlock(bytes, at: start)
    }
  }

  private mutating func settleDoubts(visit: (JournalRecord) -> Void) {
    let current = line
    defer { line = current }
    for one in doubtful {
      line = one.line
      take(one.found, isLost: true, visit: visit)
    }
    doubtful = []
  }

  private mutating func take(_ found: Decoded, isLost: Bool, visit: (JournalRecord) -> Void) {
    switch found {
    case .success(let record):
      check(record)
      visit(record)
    case .failure(let failure):
      report(failure.check, failure.message + (isLost ? " (it holds a block of zeros)" : ""))
      expected = nil
    }
  }

  private mutating func check(_ record: JournalRecord) {
    if let expected {
      if record.sequence != expected.sequence {
        report(
          .sequence, "record \(expected.sequence) belongs here, but this is record \(record.sequence)")
      } else if record.previous != expected.previous {
        report(.chain, "record \(record.sequence) does not follow from the record before it")
      }
    }
    if recordCount == 0 { checkFormat(record) }
    recordCount += 1
    head = record.head
    expected = (record.sequence &+ 1, record.hash)
  }

  private mutating func checkFormat(_ record: JournalRecord) {
    let format = record.data["format"]?.intValue
    guard record.sequence == 0, format != JournalFormat.version else { return }
    report(
      .format,
      format.map {
        "the journal has format \($0), and this belay reads format \(JournalFormat.version): use a newer one"
      }
        ?? "the first record does not say which format the journal has")
  }

  private mutating func reportLongLine(visit: (JournalRecord) -> Void) {
    settleDoubts(visit: visit)
    report(.form, "a record is longer than the limit of \(JournalFormat.recordByteLimit) bytes")
  }

  private mutating func report(_ check: JournalFinding.Check, _ message: String) {
    findingCount += 1
    if findings.count < Self.findingLimit {
      findings.append(JournalFinding(check: check, line: line, message: message))
    }
  }
}

/// After a power failure, a file may contain zeros where it had grown before its data was written. They fill whole
/// sectors, or begin where the line begins. Any other zero byte is damage.
private func holdsLostBlock(_ line: ArraySlice<UInt8>, at offset: Int) -> Bool {
  let sector = 512
  guard let first = line.firstIndex(of: 0) else { return false }
  let last = line[first...].firstIndex { $0 != 0 } ?? line.endIndex
  let start = offset + (first - line.startIndex)
  let end = offset + (last - line.startIndex)
  let startsAtEdge = first == line.startIndex || start % sector == 0
  return startsAtEdge && end % sector == 0
}
