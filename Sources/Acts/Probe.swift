import Hashing
package import Model
import NodeScripts

/// A file or service that belay inspects to plan an act. A probe only reads.
package enum Probe: Hashable, Sendable {
  /// A file whose content the plan shows.
  case content(String)
  case path(String)
  /// A path in which no part may be a symbolic link.
  case exactPath(String)
  case service(String)
  /// A file on the controller.
  case local(String)

  /// Nil if the probe needs a node, and the node is not known yet.
  package func on(_ node: NodeName?) -> NodeProbe? {
    if case .local = self { return NodeProbe(self, on: .controller) }
    return node.map { NodeProbe(self, on: $0) }
  }

  package var command: String {
    switch self {
    case .content(let path): NodeScript.file.command(["look", path])
    case .path(let path), .local(let path): NodeScript.path.command([path, ""])
    case .exactPath(let path): NodeScript.path.command([path, "exactly"])
    case .service(let name):
      "systemctl show -p LoadState -p ActiveState -p UnitFileState -- \(shellQuoted(name))"
    }
  }

  package func result(of output: [UInt8]) -> ProbeResult {
    let text = String(decoding: output, as: UTF8.self)
    let result: ProbeResult? =
      switch self {
      case .content(let path): Self.content(of: path, output)
      case .path, .exactPath, .local: PathState(printed: text).map { .path($0) }
      case .service: ServiceStatus(printed: text).map { .service($0) }
      }
    return result ?? .failed(reason: "the answer could not be read")
  }

  /// The first line is `absent`, `link`, `other`, or the mode and the owner. The content follows.
  private static func content(of path: String, _ output: [UInt8]) -> ProbeResult? {
    let head = output.prefix { $0 != UInt8(ascii: "\n") }
    let words = String(decoding: head, as: UTF8.self).split(separator: " ").map(String.init)
    guard words.count == 2 else {
      let state = PathState(printed: words.first ?? "")
      return state == .absent
        ? .content(.absent) : state?.obstacle(toWriting: path).map { .failed(reason: $0) }
    }
    let content = String(decoding: output.dropFirst(head.count + 1), as: UTF8.self)
    return .content(.present(content: content, mode: words[0], owner: words[1]))
  }
}

package struct NodeProbe: Hashable, Sendable {
  package let probe: Probe
  package let node: NodeName

  package init(_ probe: Probe, on node: NodeName) { (self.probe, self.node) = (probe, node) }
}

package enum ProbeResult: Hashable, Sendable {
  case content(PreviousFile)
  case path(PathState)
  case service(ServiceStatus)
  case local(FileDigest)
  case failed(reason: String)

  var content: PreviousFile? { if case .content(let file) = self { file } else { nil } }
  var path: PathState? { if case .path(let state) = self { state } else { nil } }
  var service: ServiceStatus? { if case .service(let status) = self { status } else { nil } }
  package var failure: String? { if case .failed(let reason) = self { reason } else { nil } }
}

package enum PreviousFile: Codable, Hashable, Sendable, SchemaCases {
  case absent
  case present(content: String, mode: String, owner: String)
  /// Not read, for example because the node was unreachable.
  case unknown

  package static let caseNames = ["absent", "present", "unknown"]
}

/// Identifies a file's content without showing it: it may be a private key.
package struct FileDigest: Codable, Hashable, Sendable {
  package var sha256: String
  package var size: Int

  var text: String { "\(byteSize(size)), SHA-256 \(sha256.prefix(16))…" }
}

extension FileDigest {
  package init(of bytes: [UInt8]) { self.init(sha256: Hashing.sha256(bytes).hex, size: bytes.count) }
}

/// The state of a path on a node, without its content.
package enum PathState: Codable, Hashable, Sendable, SchemaCases {
  case absent
  case file(FileDigest, mode: String, owner: String)
  case directory(mode: String, owner: String)
  /// A symbolic link, or a path that leads through one.
  case link
  case other

  package static let caseNames = ["absent", "file", "directory", "link", "other"]

  init?(printed: String) {
    let words = printed.split(whereSeparator: \.isWhitespace).map(String.init)
    switch words.first {
    case "absent": self = .absent
    case "link": self = .link
    case "other": self = .other
    case "directory" where words.count == 3: self = .directory(mode: words[1], owner: words[2])
    case "file" where words.count >= 5:
      guard let size = Int(words[3]) else { return nil }
      self = .file(FileDigest(sha256: words[4], size: size), mode: words[1], owner: words[2])
    default: return nil
    }
  }

  var digest: FileDigest? { if case .file(let digest, _, _) = self { digest } else { nil } }

  var text: String {
    switch self {
    case .absent: "nothing is there"
    case .file(let digest, let mode, let owner): "a file of \(digest.text), mode \(mode), \(owner)"
    case .directory(let mode, let owner): "a directory, mode \(mode), \(owner)"
    case .link: "a symbolic link"
    case .other: "neither a file nor a directory"
    }
  }

  func obstacle(toWriting path: String) -> String? {
    switch self {
    case .absent, .file: nil
    case .link: "\(path) is a symbolic link: belay does not write through symbolic links"
    case .directory, .other: "\(path) is not a regular file"
    }
  }
}

/// A unit's state in systemd's words.
package struct ServiceStatus: Codable, Hashable, Sendable {
  var load: String
  var active: String
  var enabled: String

  var isKnown: Bool { load != "not-found" }
  var isInactive: Bool { active == "inactive" || active == "failed" }

  func text(of name: String) -> String {
    isKnown ? "\(name) is \(active)\(enabled.isEmpty ? "" : ", \(enabled)")" : "systemd has no unit \(name)"
  }
}

extension ServiceStatus {
  init?(printed text: String) {
    var values: [String: String] = [:]
    for line in text.split(separator: "\n") {
      let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { values[String(parts[0])] = String(parts[1]) }
    }
    guard let load = values["LoadState"], let active = values["ActiveState"] else { return nil }
    self.init(load: load, active: active, enabled: values["UnitFileState"] ?? "")
  }
}
