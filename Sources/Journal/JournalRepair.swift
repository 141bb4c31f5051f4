internal import Platform

/// Moves an incomplete last record to a file of its own, so that the journal can go on.
package enum JournalRepair {
  package struct Outcome: Hashable, Sendable {
    /// Where the tail was saved.
    package let savedTo: String
    package let byteCount: Int
  }

  private static let savedTailLimit = 1000

  /// Nil if there was no incomplete record. Damage before it is an error, because a cut there would destroy evidence.
  @discardableResult
  package static func repair(
    _ path: String, storage: any JournalStorage = DiskStorage()
  ) throws(JournalError) -> Outcome? {
    let file = try JournalWriter.openLocked(path, storage)
    let contents = try JournalReader.read(file, path)
    guard let tail = contents.tornTail else { return nil }
    do throws(SystemError) {
      let savedTo = try save(try bytes(of: tail, in: file), beside: path, as: "torn", storage)
      // Cut the journal only now, when the copy and its name are on disk.
      try file.truncate(to: tail.offset)
      try file.sync()
      return Outcome(savedTo: savedTo, byteCount: tail.byteCount)
    } catch {
      throw .system(error)
    }
  }

  static func bytes(of tail: TornTail, in file: any JournalFile) throws(SystemError) -> [UInt8] {
    var bytes: [UInt8] = []
    while bytes.count < tail.byteCount {
      let chunk = try file.read(at: tail.offset + bytes.count, upTo: tail.byteCount - bytes.count)
      if chunk.isEmpty { return bytes }
      bytes += chunk
    }
    return bytes
  }

  /// Writes a copy to `JOURNAL.NAME-1`, or the next free number.
  static func save(
    _ bytes: [UInt8], beside path: String, as name: String, _ storage: any JournalStorage
  ) throws(SystemError) -> String {
    var number = 1
    while true {
      let copy = "\(path).\(name)-\(number)"
      do throws(SystemError) {
        let file = try storage.create(copy)
        try file.appendAll(bytes, path: copy)
        try file.sync()
        try storage.syncDirectory(Path.parent(of: path))
        return copy
      } catch {
        // An existing copy belongs to an earlier crash, perhaps during this same repair.
        guard error.alreadyExists, number < savedTailLimit else { throw error }
        number += 1
      }
    }
  }
}
