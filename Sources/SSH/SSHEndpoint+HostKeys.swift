package import Model
import Transport

/// The host keys that known_hosts has for each node, as `ssh-ed25519 SHA256:…`. They are sorted, so that they can be
/// compared and signed. A node with an unreadable file gets an empty list; connecting to it tells the reason.
package func recordedHostKeys(for endpoints: [SSHEndpoint]) -> [NodeName: [String]] {
  let files = Credentials()
  var recorded: [NodeName: [String]] = [:]
  for endpoint in endpoints {
    let keys = ((try? files.hostKeys(for: endpoint)) ?? []).filter { !$0.isRevoked }
    let lines = keys.compactMap { key in key.fingerprint.map { "\(key.type) \($0)" } }
    recorded[endpoint.node] = Set(lines).sorted()
  }
  return recorded
}

/// The nodes whose host keys only a certificate authority vouches for. libssh cannot check certificates.
package func nodesWithHostCertificates(_ endpoints: [SSHEndpoint]) -> Set<NodeName> {
  let files = Credentials()
  let certified = endpoints.filter { endpoint in
    files.hasAuthority(for: endpoint) && (try? files.hostKeys(for: endpoint))?.allSatisfy(\.isRevoked) == true
  }
  return Set(certified.map(\.node))
}

/// Strict host key checking: belay trusts only recorded keys, and never asks.
extension SSHEndpoint {
  var knownHostsList: String {
    knownHostsFiles.isEmpty ? "known_hosts (no file is configured)" : knownHostsFiles.joined(separator: ", ")
  }

  /// The algorithms to ask the server for. Empty means any: the host is unknown, and the error message shall show its
  /// key.
  func algorithms(for known: [KnownHostKey]) throws(TransportFailure) -> [String] {
    let trusted = known.filter(\.isExpected)
    let algorithms = trusted.flatMap(\.algorithms).withoutRepetitions
    if algorithms.isEmpty, let key = trusted.first {
      throw failure(
        .hostKeyUnknown,
        "\(key.place) has only a \(printable(key.type)) key for \(knownHostsName), "
          + "a type that belay cannot check", help: recordKeyHelp)
    }
    return algorithms
  }

  func verify(_ key: borrowing PublicKey, among known: [KnownHostKey]) throws(TransportFailure) {
    var isTrusted = false
    for entry in known {
      guard let recorded = PublicKey(type: entry.type, base64: entry.base64), recorded.isSame(as: key) else {
        continue
      }
      if entry.isRevoked {
        throw failure(
          .hostKeyChanged, "\(place) shows the host key \(key.shown), which \(entry.place) has revoked",
          help: "do not log in: an attacker may hold this key. Give the node a new host key and record it")
      }
      isTrusted = true
    }
    if isTrusted { return }
    guard let first = known.first(where: \.isExpected) else {
      throw failure(
        .hostKeyUnknown,
        "the host key of \(place) is unknown: it shows \(key.shown), and \(knownHostsList) has no key for "
          + knownHostsName, help: recordKeyHelp)
    }
    throw failure(
      .hostKeyChanged,
      "the host key of \(place) has changed: it shows \(key.shown), but \(first.place) has \(printable(first.type)) "
        + (first.fingerprint ?? "an unreadable key"),
      help: "the node was reinstalled, or an attacker intercepts the connection. If you know why, "
        + "`ssh-keygen -R \(shellWord(knownHostsName)) -f \(shellWord(first.file))` and then \(recordKeyHelp)"
    )
  }

  /// The file in which `belay trust` records a key. Nil if ssh_config keeps no keys.
  var fileForNewKeys: String? { knownHostsFiles.first.flatMap { $0 == "/dev/null" ? nil : $0 } }

  var recordKeyHelp: String {
    guard fileForNewKeys != nil else {
      return "your ssh_config keeps no host keys, but belay always checks them. Write "
        + "`ssh: { known_hosts: ~/.ssh/known_hosts }` in the inventory, and then type `belay trust \(node)`"
    }
    return
      "compare it with `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` on the node's own console, and record it with "
      + "`belay trust \(node)`"
  }
}
