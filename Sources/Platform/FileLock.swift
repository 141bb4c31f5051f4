internal import Glibc

/// Who holds a lock. The lock's file has this text, for operators and messages.
package struct LockHolder: Hashable, Sendable {
  package var processID: Int32
  package var host: String
  package var run: String
  package var since: String

  package init(
    run: String, processID: Int32 = Host.processID, host: String = Host.name, since: Timestamp = .now
  ) {
    self.processID = processID
    self.host = host
    self.run = run
    self.since = since.description
  }

  /// Lines of `key=value`. Line breaks in a value are left out, because they would forge another key.
  var text: String {
    [("pid", "\(processID)"), ("host", host), ("run", run), ("since", since)]
      .map { key, value in "\(key)=\(value.filter { !$0.isNewline })\n" }.joined()
  }

  init?(text: String) {
    var fields: [Substring: String] = [:]
    for line in text.split(separator: "\n") {
      let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { fields[parts[0]] = String(parts[1]) }
    }
    guard let pid = fields["pid"].flatMap({ Int32($0) }), let host = fields["host"], let run = fields["run"],
      let since = fields["since"]
    else { return nil }
    processID = pid
    self.host = host
    self.run = run
    self.since = since
  }
}

package enum FileLockError: Error, Sendable, CustomStringConvertible {
  /// `by` is nil if the holder has not written its name yet.
  case held(path: String, by: LockHolder?)
  case system(SystemError)

  package var description: String {
    switch self {
    case .held(let path, let holder?):
      "\(path) is locked by run \(holder.run) (process \(holder.processID) on \(holder.host), since \(holder.since))"
    case .held(let path, nil): "\(path) is locked by another process"
    case .system(let error): error.description
    }
  }
}

/// An exclusive lock. The kernel releases it when its holder dies, however it dies.
///
/// The file is never deleted: two processes could otherwise hold the lock through two different files.
package final class FileLock: Sendable {
  private let file: FileDescriptor

  /// Never waits. If another process has the lock, the error names it.
  package init(_ path: String, holder: LockHolder) throws(FileLockError) {
    do throws(SystemError) {
      let file = try FileDescriptor.open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_NONBLOCK, mode: 0o600)
      if try file.tryLock() {
        try file.truncate(to: 0)
        try file.writeAll(Array(holder.text.utf8))
        try file.sync()
        self.file = file
        return
      }
    } catch {
      throw .system(error)
    }
    throw .held(path: path, by: Self.holder(of: path))
  }

  deinit {
    ftruncate(file.rawValue, 0)
    file.unlock()
  }

  /// The holder that the lock's file names. It may be dead.
  package static func holder(of path: String) -> LockHolder? {
    (try? readText(path, limit: 4096)).flatMap(LockHolder.init(text:))
  }
}
