package import Glibc

/// Replaces the file at `path` as a whole or not at all, whatever crashes. It writes a new file beside it, syncs and
/// renames that, and syncs the directory. It refuses a symbolic link at `path`.
package func replaceFile(_ path: String, with bytes: [UInt8], mode: mode_t = 0o600) throws(SystemError) {
  try put(bytes, at: path, mode: mode, keepingOther: false)
}

/// Like `replaceFile`, but leaves a file that is there as it is. Processes that create it at the same time all find the
/// same bytes in it.
package func createFile(_ path: String, with bytes: [UInt8], mode: mode_t = 0o600) throws(SystemError) {
  try put(bytes, at: path, mode: mode, keepingOther: true)
}

private func put(_ bytes: [UInt8], at path: String, mode: mode_t, keepingOther: Bool) throws(SystemError) {
  let directory = try openDirectory(Path.parent(of: path))
  let name = Path.name(of: path)
  try refuseSymbolicLink(name, in: directory, shownAs: path)
  let temporary = ".\(name).\(randomHex(digits: 12)).tmp"
  let file = try directory.open(child: temporary, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW, mode: mode)
  do throws(SystemError) {
    try file.writeAll(bytes)
    // The umask may have removed bits from the mode.
    guard fchmod(file.rawValue, mode) == 0 else { throw SystemError.last("set the mode of", path) }
    try file.sync()
    if keepingOther {
      guard unsafe linkat(directory.rawValue, temporary, directory.rawValue, name, 0) == 0 || errno == EEXIST
      else { throw SystemError.last("create", path) }
      unsafe unlinkat(directory.rawValue, temporary, 0)
    } else {
      guard unsafe renameat(directory.rawValue, temporary, directory.rawValue, name) == 0 else {
        throw SystemError.last("replace", path)
      }
    }
  } catch {
    unsafe unlinkat(directory.rawValue, temporary, 0)
    throw error
  }
  try directory.sync()
}

/// Adds lines at the end of a file that other programs write too, such as known_hosts. Creates it if it is missing.
package func append(_ lines: [String], to path: String) throws(SystemError) {
  if fileKind(Path.parent(of: path)) == nil { try makeDirectory(Path.parent(of: path)) }
  let end = fileKind(path) == nil ? [] : try readTail(path, limit: 1)
  let start = end.isEmpty || end == [UInt8(ascii: "\n")] ? "" : "\n"
  let file = try FileDescriptor.open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC)
  try file.writeAll(Array((start + lines.map { $0 + "\n" }.joined()).utf8))
  try file.sync()
}

private func refuseSymbolicLink(
  _ name: String, in directory: borrowing FileDescriptor, shownAs path: String
) throws(SystemError) {
  var status = stat()
  guard unsafe fstatat(directory.rawValue, name, &status, AT_SYMLINK_NOFOLLOW) == 0 else {
    if errno == ENOENT { return }
    throw SystemError.last("examine", path)
  }
  guard status.st_mode & S_IFMT != S_IFLNK else {
    throw SystemError(
      "replace", path, code: ELOOP, reason: "it is a symbolic link, and belay never writes through one")
  }
}
