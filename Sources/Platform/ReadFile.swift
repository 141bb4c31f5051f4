internal import Glibc
import Model

/// Reads a whole regular file of at most `limit` bytes. Never waits for a pipe or a device.
/// `throughLink`: whether the path may be a symbolic link. `shared`: whether all users may have write access.
package func readFile(_ path: String, limit: Int, throughLink: Bool = true, shared: Bool = true)
  throws(SystemError) -> [UInt8]
{
  if !throughLink, fileKind(path, followingLinks: false) == .symbolicLink {
    throw SystemError("read", path, code: ELOOP, reason: "it is a symbolic link")
  }
  let file = try FileDescriptor.open(
    path, O_RDONLY | O_NONBLOCK | O_NOCTTY | (throughLink ? 0 : O_NOFOLLOW))
  let status = try file.status()
  if !shared, status.st_mode & S_IWOTH != 0 {
    throw SystemError("trust", path, code: EPERM, reason: "all users can write to it")
  }
  switch status.st_mode & S_IFMT {
  case S_IFREG: break
  case S_IFDIR: throw SystemError("read", path, code: EISDIR)
  default: throw SystemError("read", path, code: EINVAL, reason: "it is not a regular file")
  }
  var contents: [UInt8] = []
  // One extra byte shows whether the file goes on, because its size may change during the read.
  var chunkSize = min(max(0, Int(status.st_size)), limit) + 1
  while true {
    let chunk = try file.read(upTo: chunkSize)
    if chunk.isEmpty { return contents }
    contents += chunk
    guard contents.count <= limit else {
      throw SystemError(
        "read", path, code: EFBIG, reason: "it is larger than the limit of \(byteSize(limit))")
    }
    chunkSize = min(65536, limit - contents.count + 1)
  }
}

/// Reads a file as UTF-8, with U+FFFD for invalid bytes.
package func readText(_ path: String, limit: Int) throws(SystemError) -> String {
  String(decoding: try readFile(path, limit: limit), as: UTF8.self)
}

/// The last bytes of a file, at most `limit`.
package func readTail(_ path: String, limit: Int) throws(SystemError) -> [UInt8] {
  let file = try FileDescriptor.open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY)
  return try file.read(at: max(0, Int(try file.status().st_size) - limit), upTo: limit)
}
