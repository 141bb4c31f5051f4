internal import Platform

/// The token with which a machine writes to the store: its name, and random digits that its directory keeps. Two
/// directories never have the same.
enum Writer {
  static func token(in directory: String) throws(SystemError) -> String {
    let path = Path.join(directory, "writer")
    if fileKind(path) == nil {
      let random = randomHex(digits: 32)
      try makeDirectory(directory)
      // In a copy of the directory, belay would write with the same token.
      let ignore = Path.join(directory, ".gitignore")
      if fileKind(ignore) == nil { try replaceFile(ignore, with: Array("*\n".utf8)) }
      try createFile(path, with: Array("\(Host.name)/\(random)".utf8))
    }
    return try readText(path, limit: 1 << 10)
  }

  /// The writer of a run whose records were moved to this directory. No machine has this token.
  static func ofArchive(_ directory: String) -> String { "\(archiveMark)\(Host.name):\(directory)" }

  /// Where the records are; nil for the token of a machine.
  static func archive(of token: String) -> String? {
    token.hasPrefix(archiveMark) ? String(token.dropFirst(archiveMark.count)) : nil
  }

  static let archiveMark = "the archive/"

  static func place(of token: String) -> String {
    token.split(separator: "/").first.map(String.init) ?? "another machine"
  }
}
