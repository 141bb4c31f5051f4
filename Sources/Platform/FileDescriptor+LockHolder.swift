internal import Glibc

/// Whether a file is locked, as far as this machine's kernel knows.
package enum LockPresence: Hashable, Sendable {
  case held(by: Int32)
  case free
  case unknown
}

extension FileDescriptor {
  /// Does not try the lock: even a short attempt could block a process that needs it. The kernel lists no holders on
  /// other machines or in other process namespaces.
  package func lockPresence() throws(SystemError) -> LockPresence {
    let status = try status()
    guard let table = try? readText("/proc/locks", limit: 16 << 20) else { return .unknown }
    let holder = LockTable.writer(ofInode: UInt64(status.st_ino), in: table)
    return holder.map { .held(by: $0) } ?? .free
  }
}

/// The kernel's list of file locks: `1: FLOCK  ADVISORY  WRITE 20049 fe:00:647178 0 EOF`.
enum LockTable {
  /// Compares only the inode, because some filesystems show another device number here. It is the smaller mistake to
  /// take another file's lock for this one.
  static func writer(ofInode inode: UInt64, in table: String) -> Int32? {
    for line in table.split(separator: "\n") {
      let fields = line.split(separator: " ")
      // A line for a process that only waits has an arrow after its number, which shifts the fields.
      if fields.count > 5, fields[1] == "FLOCK", fields[3] == "WRITE", fields[5].hasSuffix(":\(inode)") {
        return Int32(fields[4])
      }
    }
    return nil
  }
}
