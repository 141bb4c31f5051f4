package import Model
package import Planning
package import Transport

/// Reads and writes files on nodes with shell commands: a node needs `sh` and coreutils, not SFTP.
/// A new version is written beside the old one, synced and renamed over it. The old one is kept until the run succeeds.
package enum RemoteFile {
  /// Prints `absent`, `link`, `other`, or the mode and owner, a newline and the content.
  static func lookCommand(_ path: String) -> String {
    NodeScript.file.command(["look", path])
  }

  package static func look(
    at path: String, on node: NodeName, for user: String? = nil, through transport: any CommandTransport
  )
    async -> LookResult
  {
    do {
      let result = try await transport.run(
        CommandRequest(node: node, command: lookCommand(path), rootFor: user))
      guard result.exit.isSuccess else { return .failed(result.failureText) }
      if let truncation = result.stdout.truncation { return .failed(truncation) }
      let bytes = result.stdout.bytes
      let newline = bytes.firstIndex(of: UInt8(ascii: "\n")) ?? bytes.endIndex
      let words = String(decoding: bytes[..<newline], as: UTF8.self).split(separator: " ").map(String.init)
      switch words.first {
      case "absent": return .file(.absent)
      case "link": return .failed("\(path) is a symbolic link: belay does not write through symbolic links")
      case "other": return .failed("\(path) is not a regular file")
      default:
        guard words.count == 2 else { return .failed("\(path) could not be read") }
        let content = String(decoding: bytes[newline...].dropFirst(), as: UTF8.self)
        return .file(.present(content: content, mode: words[0], owner: words[1]))
      }
    } catch {
      return .failed(error.message)
    }
  }

  package enum LookResult: Sendable, Equatable {
    case file(PreviousFile)
    case failed(String)
  }

  /// How the node checks that the content is complete. A broken connection must not leave half a file.
  enum Arrival {
    /// SHA-256.
    case digest(String)
    case size(Int)

    var argument: String {
      switch self {
      case .digest(let digest): digest
      case .size(let size): "size:\(size)"
      }
    }
  }

  /// A file to write. Its content arrives on standard input.
  struct Put {
    var path: String
    var mode: String?
    var owner: String?
    var arrival: Arrival
    /// SHA-256 of the file that may be replaced, `absent`, or empty if unknown.
    var expected: String
  }

  /// Keeps the old version beside the new one until the run succeeds.
  static func putCommand(_ put: Put, in site: ActSite) -> String {
    NodeScript.file.command([
      "write", put.path, keep(put.path, in: site), put.arrival.argument, put.expected, put.mode ?? "",
      put.owner ?? "",
    ])
  }

  /// Restores the previous content, mode and owner, or deletes the file if there was none.
  /// Without a backup on the node the act never wrote the file, and the undo leaves it alone. `expected` as in `Put`.
  static func restoreCommand(_ path: String, expected: String, in site: ActSite) -> String {
    NodeScript.file.command(["restore", path, keep(path, in: site), expected])
  }

  static func forgetCommand(_ path: String, in site: ActSite) -> String {
    NodeScript.file.command(["forget", path, keep(path, in: site)])
  }

  /// Each act has its own backup, so that two acts on one file can be undone one after the other.
  static func keep(_ path: String, in site: ActSite) -> String {
    "\(path).belay-before-\(site.run)-\(site.task)"
  }
}
