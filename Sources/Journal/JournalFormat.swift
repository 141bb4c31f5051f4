/// Constants of the format in `docs/journal-format.md`.
package enum JournalFormat {
  /// The first record of every journal holds this version. Readers refuse a version that they do not know.
  package static let version = 1

  /// The largest record. It bounds the memory that a reader needs.
  package static let recordByteLimit = 16 << 20

  /// How deep `data` may nest. Outputs are parsed with a lower limit, so that every parsed output can be recorded.
  package static let depthLimit = 320

  /// A journal larger than this is not loaded whole; `verify` streams and has no such limit.
  package static let loadByteLimit = 1 << 30

  /// Reserved beyond what an act needs. If the disk fills up, the rollback and the end of the run can still be
  /// recorded.
  package static let closingReserve = 2 << 20

  /// Only intents of acts that start together share a sync. So after a power failure, a later one may be on disk while
  /// an earlier one is not.
  package static func mayShareSync(_ kind: String) -> Bool { kind == "intended" }

  /// How many such records a reader keeps while it looks for the end of the sync. This bounds its memory.
  static let sharedSyncLimit = 4096

  static let kindByteLimit = 64

  /// `run-started`, `undo-intended`: short words that need no escaping.
  static func isKind(_ bytes: some Collection<UInt8>) -> Bool {
    !bytes.isEmpty && bytes.count <= kindByteLimit
      && bytes.allSatisfy { byte in
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
          || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || byte == UInt8(ascii: "-")
      }
  }
}
