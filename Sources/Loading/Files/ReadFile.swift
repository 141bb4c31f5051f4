internal import Glibc
package import Model
import Platform
import YAML

/// Reads a whole text file. Limits size and time, because the path may lead to anything.
package func readTextFile(_ path: String) throws(FileProblem) -> SourceFile {
  let bytes: [UInt8]
  do { bytes = try readFile(path, limit: YAMLLimits.fileBytes) } catch { throw problem(with: path, error) }
  return try decodeText(bytes, path)
}

func decodeText(_ bytes: [UInt8], _ path: String) throws(FileProblem) -> SourceFile {
  func place(_ prefix: ArraySlice<UInt8>) -> SourceLocation {
    let newline = UInt8(ascii: "\n")
    let line = prefix[(prefix.lastIndex(of: newline).map { $0 + 1 } ?? prefix.startIndex)...]
    return SourceLocation(
      file: path, line: 1 + prefix.count { $0 == newline },
      column: 1 + String(decoding: line, as: UTF8.self).unicodeScalars.count)
  }
  if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
    throw FileProblem(
      "not-utf8", "\(path) is saved as UTF-16", help: "save it as UTF-8", at: place([]))
  }
  guard let text = String(validating: bytes, as: UTF8.self) else {
    let place = place(validPrefix(bytes))
    throw FileProblem(
      "not-utf8", "\(path) is not a UTF-8 text: line \(place.line) holds other bytes",
      help: "check the path, or save the file as UTF-8", at: place)
  }
  if let nul = bytes.firstIndex(of: 0) {
    throw FileProblem(
      "binary-file", "\(path) is a binary file: byte \(nul) is NUL", help: "check the path",
      at: place(bytes[..<nul]))
  }
  return SourceFile(path: path, text: text)
}

private func problem(with path: String, _ error: SystemError) -> FileProblem {
  switch error.code {
  case EISDIR: FileProblem("not-a-file", "\(path) is a directory, not a file")
  case EINVAL: FileProblem("not-a-file", "\(path) is not a regular file")
  case EFBIG:
    FileProblem(
      "too-large", "\(path) is larger than \(YAMLLimits.fileBytes >> 20) MiB", help: "check the path",
      at: SourceLocation(file: path, line: 1, column: 1))
  case ENOENT where fileKind(path, followingLinks: false) == .symbolicLink:
    FileProblem("no-such-file", "\(path) is a symbolic link to a file that does not exist")
  case ENOENT, ENOTDIR: FileProblem("no-such-file", "\(path) does not exist")
  case ELOOP: FileProblem("unreadable-file", "\(path) is a symbolic link that leads back to itself")
  case EACCES, EPERM:
    FileProblem(
      "unreadable-file", "\(path) may not be read by this user", help: "check who owns it: ls -l \(path)")
  default:
    FileProblem("unreadable-file", "\(path) cannot be read: \(error.reason)")
  }
}

/// The bytes before the first invalid UTF-8 sequence.
private func validPrefix(_ bytes: [UInt8]) -> ArraySlice<UInt8> {
  var decoder = UTF8()
  var iterator = bytes.makeIterator()
  var length = 0
  while case .scalarValue(let scalar) = decoder.decode(&iterator) { length += UTF8.width(scalar) }
  return bytes.prefix(length)
}

/// The sorted names in a directory; empty if it cannot be read.
func directoryEntries(_ path: String) -> [String] {
  ((try? listDirectory(path)) ?? []).filter { !$0.hasPrefix(".") }.sorted()
}

/// Whether this user may list the directory. A missing directory counts as yes.
func mayList(_ path: String) -> Bool {
  do { _ = try listDirectory(path) } catch { return error.isNotFound }
  return true
}

func isFile(_ path: String) -> Bool { fileKind(path) == .file }
func isDirectory(_ path: String) -> Bool { fileKind(path) == .directory }

/// Unlike `Path.join`, it drops a leading `./`. Messages and the digest of a plan contain these paths.
func join(_ directory: String, _ path: String) -> String {
  let path = path.hasPrefix("./") ? String(path.dropFirst(2)) : path
  if directory.isEmpty || directory == "." { return path }
  return directory.hasSuffix("/") ? directory + path : directory + "/" + path
}

/// The directory of a path; empty for a plain file name.
func parent(of path: String) -> String {
  guard let slash = path.lastIndex(of: "/") else { return "" }
  return slash == path.startIndex ? "/" : String(path[..<slash])
}

func staysInside(_ path: String) -> Bool {
  path.split(separator: "/", omittingEmptySubsequences: false).allSatisfy { !["", ".", ".."].contains($0) }
}
