package import Model
import Platform
package import Transport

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

extension SSHEndpoint {
  /// Lets the OpenSSH client ask for the key, without logging in. So it works through a bastion too.
  package func shownHostKey() async throws(TransportFailure) -> ShownHostKey {
    try validate()
    let files = Credentials()
    let known = try files.hostKeys(for: self)
    let text = try await LoginRetries().run(on: node) { () throws(TransportFailure) in
      try await keyFromClient(algorithms(for: known))
    }
    let fields = text.split(whereSeparator: \.isWhitespace).map(String.init)
    guard fields.count >= 3, let key = PublicKey(type: fields[1], base64: fields[2]) else {
      throw failure(.broken, "\(place) showed no host key that belay can read")
    }
    let standing: ShownHostKey.Standing
    do throws(TransportFailure) {
      try verify(key, among: known)
      standing = .known
    } catch {
      if files.hasAuthority(for: self), try await isAcceptedByClient() {
        standing = .certified
      } else if error.kind != .hostKeyUnknown {
        standing = .refused(error.message)
      } else if fileForNewKeys == nil {
        throw error
      } else {
        standing = .new
      }
    }
    return ShownHostKey(
      node: node, place: place, fingerprint: key.shown, standing: standing,
      line: "\(knownHostsName) \(fields[1]) \(fields[2])",
      file: expandingHome(fileForNewKeys ?? ""))
  }

  /// The client records the key in an empty file of its own. Bastions on the way must be known.
  private func keyFromClient(_ algorithms: [String]) async throws(TransportFailure) -> String {
    // An old server has only this algorithm for its RSA key.
    let algorithms = algorithms + (algorithms.contains("rsa-sha2-256") ? ["ssh-rsa"] : [])
    let types = algorithms.isEmpty ? [] : ["-o", "HostKeyAlgorithms=\(algorithms.joined(separator: ","))"]
    let (failure, recorded) = try await connectWithoutKeys(types, isRecording: true)
    if recorded.isEmpty { throw failure }
    return recorded
  }

  /// `ssh` comes to the authentication only after it has accepted the host key.
  private func isAcceptedByClient() async throws(TransportFailure) -> Bool {
    try await connectWithoutKeys(isRecording: false).failure.kind == .authentication
  }

  /// Offers no key, so the login always fails.
  private func connectWithoutKeys(_ more: [String] = [], isRecording: Bool) async throws(TransportFailure)
    -> (failure: TransportFailure, recorded: String)
  {
    let directory = "/tmp/belay-ssh-\(randomHex(digits: 16))"
    let (config, hosts) = (Path.join(directory, "config"), Path.join(directory, "hosts"))
    defer {
      for file in [config, hosts] { try? removeFile(file) }
      try? removeEmptyDirectory(directory)
    }
    // A shared connection of the operator would show no key. Only with `-v` does a bastion's `ssh` say who hung up.
    var options = [
      "-v", "-F", config, "-S", "none", "-o", "PreferredAuthentications=none",
      "-o", "ConnectTimeout=\(max(1, connectTimeout.milliseconds / 1000))",
    ]
    if isRecording {
      options += [
        "-o", "StrictHostKeyChecking=accept-new", "-o", "UserKnownHostsFile=\(hosts)",
        "-o", "GlobalKnownHostsFile=none", "-o", "HashKnownHosts=no",
      ]
    }
    do {
      try makeDirectory(directory)
      try replaceFile(config, with: Array(clientRules.utf8))
      let call = client == .libssh && route.isEmpty ? ["-p", "\(port)", "--", host] : clientCall
      let result = try await Subprocess(
        "ssh", options + more + call + ["exit"], timeout: connectTimeout * 2 + .seconds(5)
      ).run()
      return (clientFailure(result.stderr.text), (try? readText(hosts, limit: 1 << 16)) ?? "")
    } catch {
      throw failure(.broken, "cannot ask for the host key: \(error)")
    }
  }
}
