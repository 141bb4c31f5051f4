package import Model
import Platform
import Transport

/// The host key that a node shows, and what known_hosts has for it.
package struct ShownHostKey: Sendable {
  package enum Standing: Sendable, Equatable {
    case new
    case known
    /// A known authority has signed it.
    case certified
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

extension OpenSSHClient {
  /// Lets `ssh` ask for the key, without logging in. So it works through a bastion too.
  func hostKey(shownBy endpoint: SSHEndpoint) async throws(TransportFailure) -> ShownHostKey {
    try endpoint.validate()
    let files = Credentials()
    let known = try files.hostKeys(for: endpoint)
    let text = try await key(of: endpoint, endpoint.algorithms(for: known))
    let fields = text.split(whereSeparator: \.isWhitespace).map(String.init)
    guard fields.count >= 3, let key = PublicKey(type: fields[1], base64: fields[2]) else {
      throw endpoint.failure(.broken, "\(endpoint.place) showed no host key that belay can read")
    }
    let standing: ShownHostKey.Standing
    do throws(TransportFailure) {
      try endpoint.verify(key, among: known)
      standing = .known
    } catch {
      if files.hasAuthority(for: endpoint), try await acceptsKey(of: endpoint) {
        standing = .certified
      } else if error.kind != .hostKeyUnknown {
        standing = .refused(error.message)
      } else if endpoint.fileForNewKeys == nil {
        throw error
      } else {
        standing = .new
      }
    }
    return ShownHostKey(
      node: endpoint.node, place: endpoint.place, fingerprint: key.shown, standing: standing,
      line: "\(endpoint.knownHostsName) \(fields[1]) \(fields[2])",
      file: expandingHome(endpoint.fileForNewKeys ?? ""))
  }

  /// `ssh` records the key in an empty file of its own. Bastions on the way must be known.
  private func key(of endpoint: SSHEndpoint, _ algorithms: [String]) async throws(TransportFailure) -> String
  {
    // An old server has only this algorithm for its RSA key.
    let algorithms = algorithms + (algorithms.contains("rsa-sha2-256") ? ["ssh-rsa"] : [])
    let types = algorithms.isEmpty ? [] : ["-o", "HostKeyAlgorithms=\(algorithms.joined(separator: ","))"]
    var (errors, recorded) = try await connectWithoutKeys(endpoint, types, isRecording: true)
    // The login to the node always fails. If `ssh` saw no key before that, a proxy command could not log in.
    if recorded.isEmpty, endpoint.clientFailure(errors).kind == .authentication,
      let file = endpoint.encryptedKey(errors), let place = try? newPath(),
      await passphrases.agent(holding: file, in: Path.parent(of: place)) != nil
    {
      (errors, recorded) = try await connectWithoutKeys(endpoint, types, isRecording: true)
    }
    if recorded.isEmpty { throw endpoint.clientFailure(errors) }
    return recorded
  }

  /// `ssh` comes to the authentication only after it has accepted the host key.
  private func acceptsKey(of endpoint: SSHEndpoint) async throws(TransportFailure) -> Bool {
    let errors = try await connectWithoutKeys(endpoint, isRecording: false).errors
    return endpoint.clientFailure(errors).kind == .authentication
  }

  /// Offers no key, so the login always fails.
  private func connectWithoutKeys(_ endpoint: SSHEndpoint, _ more: [String] = [], isRecording: Bool)
    async throws(TransportFailure) -> (errors: String, recorded: String)
  {
    // A shared connection of the operator would show no key. Only with `-v` does a bastion's `ssh` say who hung up.
    var options = [
      "-v", "-S", "none", "-o", "PreferredAuthentications=none",
      "-o", "ConnectTimeout=\(max(1, endpoint.connectTimeout.milliseconds / 1000))",
    ]
    options += try await bastion(before: endpoint)?.asProxy ?? []
    do {
      let (config, hosts) = try (newPath(), newPath())
      defer { for file in [config, hosts] { try? removeFile(file) } }
      try replaceFile(config, with: Array(endpoint.clientRules.utf8))
      if isRecording {
        options += [
          "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile=\(hosts)",
          "-o", "GlobalKnownHostsFile=none", "-o", "HashKnownHosts=no",
        ]
      }
      let isPlain = endpoint.client == .libssh && endpoint.route.isEmpty
      let call = isPlain ? ["-p", "\(endpoint.port)", "--", endpoint.host] : endpoint.clientCall
      let result = try await ssh(
        ["-F", config] + options + more + call + ["exit"],
        agent: passphrases.agent(holdingOneOf: endpoint.identityFiles),
        timeout: endpoint.connectTimeout * 2 + .seconds(5))
      return (result.stderr.text, (try? readText(hosts, limit: 1 << 16)) ?? "")
    } catch {
      throw endpoint.failure(.broken, "cannot ask for the host key: \(error)")
    }
  }
}
