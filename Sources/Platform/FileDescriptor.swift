package import Glibc

/// An open file that closes itself. It is always close-on-exec: a child must not inherit a journal or a lock.
package struct FileDescriptor: ~Copyable, Sendable {
  package let rawValue: Int32
  /// For messages only.
  package let path: String

  /// Takes over an open descriptor.
  package init(owning rawValue: Int32, path: String) {
    self.rawValue = rawValue
    self.path = path
  }

  deinit { close(rawValue) }

  package static func open(_ path: String, _ flags: Int32, mode: mode_t = 0o600) throws(SystemError)
    -> FileDescriptor
  {
    try open(path, in: AT_FDCWD, flags, mode: mode, shownAs: path)
  }

  /// Opens `name` inside this directory, even if the directory has been moved.
  package func open(child name: String, _ flags: Int32, mode: mode_t = 0o600) throws(SystemError)
    -> FileDescriptor
  {
    try Self.open(name, in: rawValue, flags, mode: mode, shownAs: Path.join(path, name))
  }

  private static func open(
    _ path: String, in directory: Int32, _ flags: Int32, mode: mode_t, shownAs shown: String
  ) throws(SystemError) -> FileDescriptor {
    try refuseNull(in: path)
    let descriptor = retryingInterrupts { unsafe Glibc.openat(directory, path, flags | O_CLOEXEC, mode) }
    guard descriptor >= 0 else { throw SystemError.last("open", shown) }
    return FileDescriptor(owning: descriptor, path: shown)
  }

  package func status() throws(SystemError) -> stat {
    var status = stat()
    guard unsafe fstat(rawValue, &status) == 0 else { throw SystemError.last("examine", path) }
    return status
  }

  package func isRegular() throws(SystemError) -> Bool {
    try status().st_mode & S_IFMT == S_IFREG
  }

  /// At most `limit` bytes from where the last read ended; empty at the end of the file.
  package func read(upTo limit: Int) throws(SystemError) -> [UInt8] {
    try readBytes(rawValue, upTo: limit, name: path)
  }

  /// At most `limit` bytes from `offset`. Other reads and writes keep their own position.
  package func read(at offset: Int, upTo limit: Int) throws(SystemError) -> [UInt8] {
    try readBytes(rawValue, at: offset, upTo: limit, name: path)
  }

  /// Writes once, and returns how many bytes were written. Fewer than given is no error.
  package func write(_ bytes: ArraySlice<UInt8>) throws(SystemError) -> Int {
    let count = retryingInterrupts {
      unsafe bytes.withUnsafeBytes { unsafe Glibc.write(rawValue, $0.baseAddress, $0.count) }
    }
    guard count >= 0 else { throw SystemError.last("write", path) }
    return count
  }

  package func writeAll(_ bytes: [UInt8]) throws(SystemError) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = try write(rest)
      guard count > 0 else { throw SystemError.refusedBytes(path) }
      rest = rest.dropFirst(count)
    }
  }

  /// Returns when the bytes and the file's length are on disk. Never retry after a failure: the kernel may have dropped
  /// the pages that were not written, so a second try can succeed falsely.
  package func sync() throws(SystemError) {
    #if os(Linux)
      let result = fsync(rawValue)
    #else
      // On macOS, fsync leaves the bytes in the drive's cache.
      let result = fcntl(rawValue, F_FULLFSYNC) == 0 ? 0 : fsync(rawValue)
    #endif
    guard result == 0 else { throw SystemError.last("sync", path) }
  }

  /// Call this before closing. A child that was just forked, and has not started its program yet, would keep the lock.
  package func unlock() { flock(rawValue, LOCK_UN) }

  /// False if another open file holds the lock. The kernel releases the lock when its holder dies.
  package func tryLock() throws(SystemError) -> Bool {
    if retryingInterrupts({ flock(rawValue, LOCK_EX | LOCK_NB) }) == 0 { return true }
    guard errno == EWOULDBLOCK else { throw SystemError.last("lock", path) }
    return false
  }

  package func truncate(to size: Int) throws(SystemError) {
    guard retryingInterrupts({ ftruncate(rawValue, off_t(size)) }) == 0 else {
      throw SystemError.last("truncate", path)
    }
  }
}

func readBytes(_ file: Int32, at offset: Int? = nil, upTo limit: Int, name: String) throws(SystemError)
  -> [UInt8]
{
  var count = 0
  let bytes = unsafe [UInt8](unsafeUninitializedCapacity: max(0, limit)) { buffer, initialized in
    count = retryingInterrupts {
      guard let offset else { return unsafe read(file, buffer.baseAddress, buffer.count) }
      return unsafe pread(file, buffer.baseAddress, buffer.count, off_t(offset))
    }
    initialized = max(0, count)
  }
  guard count >= 0 else { throw SystemError.last("read", name) }
  return bytes
}

/// The kernel would end the path at a NUL byte, and open another file than the named one.
func refuseNull(in path: String) throws(SystemError) {
  guard !path.utf8.contains(0) else {
    throw SystemError("open", "a path", code: EINVAL, reason: "it contains a NUL byte")
  }
}
