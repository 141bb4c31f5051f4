import Hashing
import Model
import Planning
import Platform
import Transport

/// Looks at paths, services and the controller's files, without showing their contents.
extension Survey {
  func look(at sights: [Sight: String?]) async -> [(Sight, SightResult)] {
    await inParallel(Array(sights), atMost: atOnce) { ($0.key, await look(at: $0.key, for: $0.value)) }
  }

  private func look(at sight: Sight, for user: String?) async -> SightResult {
    switch sight {
    case .path(let place):
      await ask(place.node, NodeScript.sight.command([place.path, ""]), for: user) {
        RemotePath.read($0).map { .path($0) }
      }
    case .exactPath(let place):
      await ask(place.node, NodeScript.sight.command([place.path, "exactly"]), for: user) {
        RemotePath.read($0).map { .path($0) }
      }
    case .service(let node, let name):
      await ask(node, "systemctl show -p LoadState -p ActiveState -p UnitFileState -- \(shellQuoted(name))") {
        ServiceStatus(printed: $0).map { .service($0) }
      }
    case .local(let path): local(path)
    }
  }

  private func ask(
    _ node: NodeName, _ command: String, for user: String? = nil, read: (String) -> SightResult?
  ) async -> SightResult {
    do {
      let result = try await transport.run(CommandRequest(node: node, command: command, rootFor: user))
      guard result.exit.isSuccess else { return .failed(reason: result.failureText) }
      if let truncation = result.stdout.truncation { return .failed(reason: truncation) }
      return read(result.stdout.text) ?? .failed(reason: "the answer could not be read")
    } catch {
      return .failed(reason: error.message)
    }
  }

  private func local(_ path: String) -> SightResult {
    do {
      let bytes = try readFile(path, limit: PlannedCopy.sizeLimit)
      return .local(FileDigest(sha256: sha256(bytes).hex, size: bytes.count))
    } catch {
      return .failed(reason: "\(error)")
    }
  }
}

enum RemotePath {
  static func read(_ printed: String) -> PathSight? {
    let words = printed.split(whereSeparator: \.isWhitespace).map(String.init)
    switch words.first {
    case "absent": return .absent
    case "link": return .link
    case "other": return .other
    case "directory" where words.count == 3: return .directory(mode: words[1], owner: words[2])
    case "file" where words.count >= 5:
      guard let size = Int(words[3]) else { return nil }
      return .file(FileDigest(sha256: words[4], size: size), mode: words[1], owner: words[2])
    default: return nil
    }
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
