internal import Hashing
internal import Journal
internal import Model

/// Carries the records of one journal from its file to the store, in order and each once.
struct RecordCourier: ~Copyable {
  /// The store takes no records from here any more.
  struct Refusal: Error, CustomStringConvertible {
    var reason: String
    var description: String { reason }
  }

  private let run: String
  private let path: String
  private let writer: String
  private let link: PostgresLink
  /// Nil until the store has said what its last record is, and after each failure.
  private var follower: JournalFollower?
  /// Read from the file, and not yet in the store.
  private var waiting: [JournalFollower.Line] = []

  private static let batchByteLimit = 1 << 20

  init(_ run: String, at path: String, writer: String, link: PostgresLink) {
    (self.run, self.path, self.writer, self.link) = (run, path, writer, link)
  }

  /// Sends the records up to this number; nil means all.
  mutating func deliver(upTo last: Int?) throws {
    // After a lost answer or a failover, the store's last record is unknown. Ask for it, and continue from there.
    for _ in 0..<3 {
      if follower == nil { try findPlace() }
      if try send(upTo: last) { return }
      follower = nil
    }
    throw StoreProblem(message: "the store does not accept the records of run \(run)")
  }

  /// Makes the run known, and skips the records that the store has.
  private mutating func findPlace() throws {
    _ = try link.rows(Schema.begin, [run, writer])
    guard let row = try link.rows(Schema.run, [run]).first, let last = Int(row[1]) else {
      throw StoreProblem(message: "the store has lost run \(run)")
    }
    guard row[0] == writer else {
      throw Refusal(reason: "\(Writer.place(of: row[0])) has taken run \(run) over")
    }
    var follower = try JournalFollower(path)
    waiting = []
    var hash: String?
    while waiting.isEmpty, last >= 0, hash == nil {
      let lines = try follower.next()
      if lines.isEmpty { break }
      hash = lines.first { $0.record.sequence == last }?.record.hash.hex
      waiting = lines.filter { $0.record.sequence > last }
    }
    guard last < 0 || hash == row[2] else {
      throw Refusal(reason: "the store has other records of run \(run) than \(path)")
    }
    self.follower = consume follower
  }

  /// False if the store did not accept them.
  private mutating func send(upTo last: Int?) throws -> Bool {
    while true {
      while waiting.last.map({ $0.record.sequence < last ?? .max }) ?? true {
        let lines = try follower?.next() ?? []
        if lines.isEmpty { break }
        waiting += lines
      }
      var batch: [String] = []
      var size = 0
      for line in waiting where size < Self.batchByteLimit && line.record.sequence <= last ?? .max {
        batch.append(String(decoding: line.bytes, as: UTF8.self))
        size += line.bytes.count
      }
      if batch.isEmpty { return true }
      do {
        guard try link.rows(Schema.add, [run, writer, batch.joined(separator: "\n")]).count == batch.count
        else {
          return false
        }
      } catch {
        // The records may have arrived, but not the answer.
        follower = nil
        throw error
      }
      waiting.removeFirst(batch.count)
    }
  }
}
