package import Model
import Platform
package import Transport

/// The host key that a node shows, and what known_hosts has for it.
package struct ShownHostKey: Sendable {
  package enum Standing: Sendable, Equatable {
    case new
    case known
    /// Another key is recorded, or this one is revoked.
    case refused(String)
  }

  package var node: NodeName
  package var place: String
  /// `ssh-ed25519 SHA256:…`
  package var fingerprint: String
  package var standing: Standing
  /// A line for known_hosts.
  package var line: String
  /// The file to record it in.
  package var file: String
}

extension SSHEndpoint {
  /// Lets the OpenSSH client ask for the key, without logging in. So it works through a bastion too.
  package func shownHostKey() async throws(TransportFailure) -> ShownHostKey {
    try validate()
    let known = try Credentials().hostKeys(for: self)
    let text = try await keyFromClient(algorithms(for: known))
    let fields = text.split(whereSeparator: \.isWhitespace).map(String.init)
    guard fields.count >= 3, let key = PublicKey(type: fields[1], base64: fields[2]) else {
      throw failure(.broken, "\(place) showed no host key that belay can read")
    }
    let standing: ShownHostKey.Standing
    do throws(TransportFailure) {
      try verify(key, among: known)
      standing = .known
    } catch {
      standing = error.kind == .hostKeyUnknown ? .new : .refused(error.message)
    }
    return ShownHostKey(
      node: node, place: place, fingerprint: key.shown, standing: standing,
      line: "\(knownHostsName) \(fields[1]) \(fields[2])",
      file: expandingHome(knownHostsFiles.first ?? "~/.ssh/known_hosts"))
  }

  /// The client records the key in an empty file of its own. Bastions on the way must be known.
  private func keyFromClient(_ algorithms: [String]) async throws(TransportFailure) -> String {
    let directory = "/tmp/belay-ssh-\(randomHex(digits: 16))"
    let (config, hosts) = (Path.join(directory, "config"), Path.join(directory, "hosts"))
    defer {
      for file in [config, hosts] { try? removeFile(file) }
      try? removeEmptyDirectory(directory)
    }
    var options = [
      "-F", config, "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile=\(hosts)",
      "-o", "GlobalKnownHostsFile=none", "-o", "HashKnownHosts=no", "-o", "PreferredAuthentications=none",
      "-o", "ConnectTimeout=\(max(1, connectTimeout.milliseconds / 1000))",
    ]
    if !algorithms.isEmpty { options += ["-o", "HostKeyAlgorithms=\(algorithms.joined(separator: ","))"] }
    let result: SubprocessResult
    do {
      try makeDirectory(directory)
      try replaceFile(config, with: Array(clientRules.utf8))
      let call = client == .libssh && route.isEmpty ? ["-p", "\(port)", "--", host] : clientCall
      result = try await Subprocess(
        "ssh", options + call + ["exit"], timeout: connectTimeout * 2 + .seconds(5)
      ).run()
    } catch {
      throw failure(.broken, "cannot ask for the host key: \(error)")
    }
    if let text = try? readText(hosts, limit: 1 << 16), !text.isEmpty { return text }
    throw clientFailure(result.stderr.text)
  }
}
