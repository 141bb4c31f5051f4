import Hashing
import Model
import NodeScripts
import YAML

/// A file that `file:` or `copy:` writes on a node. The node needs `sh` and coreutils, not SFTP.
/// The new version is written beside the old one, synced and renamed over it. The old one is kept until the run succeeds.
struct RemoteFile {
  /// The previous version, as far as the plan holds it.
  enum Previous {
    case absent
    case content([UInt8], mode: String, owner: String)
    /// `digest` is its SHA-256, if known.
    case lost(why: String, digest: String = "")
  }

  var path: String
  var mode: String?
  var owner: String?
  var previous: Previous
  /// False for a file with a secret. The node gets no digest of it, so a retry could not recognise the first attempt.
  var checksPrevious = true

  /// The node replaces only this version; any version if it is empty.
  private var expected: String { checksPrevious ? previousDigest : "" }

  private var previousDigest: String {
    switch previous {
    case .absent: "absent"
    case .content(let bytes, _, _): sha256(bytes).hex
    case .lost(_, let digest): digest
    }
  }

  /// `checksum`: a SHA-256, or `size:` and the size. A broken connection must not leave half a file.
  func writeCommand(checksum: String, in site: ActSite) -> String {
    call("write", site, [checksum, expected, mode ?? "", owner ?? ""])
  }

  /// Restores the previous content, mode and owner, or deletes the file if there was none. During the run, a missing
  /// backup means that the act never wrote. Later, the undo refuses a file that is neither of the two versions.
  func prepareUndo(in site: ActSite, checksum: () throws -> String) rethrows -> PreparedCommand {
    guard let ended = site.ended else {
      return PreparedCommand(display: undoDisplay, command: call("restore", site, [expected]))
    }
    let (words, stdin): ([String], [UInt8]) =
      switch previous {
      case .absent: (["absent", previousDigest, "", "", ""], [])
      case .content(let bytes, let mode, let owner): (["content", previousDigest, mode, owner, ""], bytes)
      case .lost(let why, _): (["lost", previousDigest, "", "", why], [])
      }
    let command = call("late", site, [try checksum(), ended.areBackupsDeleted ? "yes" : ""] + words)
    return PreparedCommand(display: undoDisplay, command: command, stdin: stdin)
  }

  func cleanUpCommand(in site: ActSite) -> String { call("forget", site, []) }

  /// What `file.sh` does after each change of this file.
  var afterwards: String { path.contains("/systemd/system/") ? ", and reload systemd" : "" }

  var undoDisplay: String {
    if case .absent = previous { return "remove \(path) again" + afterwards }
    return "put the previous \(path) back" + afterwards
  }

  var reasonToNeedBackup: String? {
    guard case .lost(let why, _) = previous else { return nil }
    return "\(path): \(why), and the node deleted its backup after the run"
  }

  /// Each act has its own backup, so that two acts on one file can be undone one after the other.
  private func call(_ verb: String, _ site: ActSite, _ details: [String]) -> String {
    NodeScript.file.command([verb, path, "\(path).belay-before-\(site.run)-\(site.task)"] + details)
  }
}

extension Shape where Result == String {
  /// Octal digits as text, because YAML tools would read a plain number in different ways.
  static var fileMode: Shape {
    let schema = Names.scalarSchema(pattern: "^[0-7]{3,4}$")
    return matching("a mode in octal such as \"0640\"", schema: schema) { text in
      (3...4).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x37).contains($0) }
    }
    .map { $0.count == 3 ? "0\($0)" : $0 }
  }

  static var fileOwner: Shape {
    let user = "[A-Za-z0-9_][A-Za-z0-9._@$-]{0,63}"
    let schema = Names.scalarSchema(pattern: "^\(user)(:\(user))?$")
    return matching("a user, or user:group", schema: schema) { text in
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      return (1...2).contains(parts.count) && parts.allSatisfy(Names.isUser)
    }
  }
}
