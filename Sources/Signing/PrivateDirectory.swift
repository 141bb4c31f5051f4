internal import Glibc
internal import Platform

/// Files for a program that only takes paths. They are in a directory that only this user may enter, and are deleted
/// with this value. They need not survive a crash, so nothing is synced.
final class PrivateDirectory: Sendable {
  private let path: String

  init() throws(SSHKeygen.Problem) {
    let name = randomHex(digits: 24)
    let base = Host.environment("TMPDIR").flatMap { Path.isAbsolute($0) ? $0 : nil } ?? "/tmp"
    path = Path.join(base, "belay-\(name)")
    guard unsafe mkdir(path, 0o700) == 0 else {
      throw SSHKeygen.Problem(SystemError("make the directory", path, code: errno).description)
    }
  }

  deinit {
    for name in (try? listDirectory(path)) ?? [] { try? removeFile(Path.join(path, name)) }
    try? removeEmptyDirectory(path)
  }

  func write(_ bytes: [UInt8], to name: String) throws(SSHKeygen.Problem) -> String {
    let file = Path.join(path, name)
    do {
      try FileDescriptor.open(file, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW).writeAll(bytes)
    } catch { throw SSHKeygen.Problem(error.description) }
    return file
  }
}
