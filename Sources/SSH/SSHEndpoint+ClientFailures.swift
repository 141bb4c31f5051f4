import Model
import Transport

/// Errors for a failed login of the OpenSSH client.
extension SSHEndpoint {
  func noAnswer(within limit: Duration) -> TransportFailure {
    failure(
      .timeout, "\(place) did not let belay in within \(max(1, limit.milliseconds / 1000)) s",
      help: "check the node and the network between, or raise `connect_timeout:`")
  }

  /// `ssh -W` says no more than this over a shared connection.
  private static let noForwarding = "Stdio forwarding request failed"
  static let noWay = "the bastion cannot reach it"

  /// Why the OpenSSH client could not log in, from what it printed. `ssh -v` also names the keys.
  func clientFailure(_ text: String) -> TransportFailure {
    let lines = text.split(whereSeparator: \.isNewline).map { printable(String($0), limit: 400) }
    // The end of a bastion's own message is that it closes the connection, which says nothing.
    let noise = ["kex_exchange_identification", "UNKNOWN port", "Killed by signal"]
    let details = ["debug", "OpenSSH_", "Authenticated to", "Transferred:", "Bytes per second"]
    let messages = lines.filter { line in !details.contains { line.hasPrefix($0) } }
    var why =
      messages.last { line in !noise.contains { line.contains($0) } } ?? messages.last ?? "ssh gave no reason"
    if why.hasSuffix(".") { why.removeLast() }
    if let revoked = messages.first(where: { $0.contains("revoked by file") }) { why = revoked }
    if why.contains(Self.noForwarding) { why = Self.noWay }
    let kinds: [(String, TransportFailure.Kind)] = [
      ("REMOTE HOST IDENTIFICATION HAS CHANGED", .hostKeyChanged), ("REVOKED", .hostKeyChanged),
      ("revoked by file", .hostKeyChanged),
      ("Host key verification failed", .hostKeyUnknown), ("host key is known", .hostKeyUnknown),
      ("Permission denied", .authentication), ("Too many authentication failures", .authentication),
      ("timed out", .timeout), ("refused", .unreachable), ("No route to host", .unreachable),
      ("Could not resolve", .unreachable), ("unreachable", .unreachable), ("closed by", .unreachable),
    ]
    let kind = kinds.first { kind in messages.contains { $0.contains(kind.0) } }?.1 ?? .broken
    let message = "ssh could not log in to \(place): \(why)"
    // Behind a proxy, the address is UNKNOWN, and the node may simply be down.
    let isDirect = messages.contains { $0.contains(/^Connection (closed|reset) by (?!UNKNOWN)/) }
    if isDirect, lines.contains(where: { $0.contains(noise[0]) }) { return hungUp(message) }
    guard kind == .authentication else { return failure(kind, message, help: helpByHand(for: kind)) }
    let keys = OfferedKeys(lines)
    return failure(
      kind, message + keys.summary,
      help: keys.accepted == nil
        ? helpByHand(for: kind)
        : "without a terminal, a key with a passphrase must be in the agent (`ssh-add`). If it has none, see: \(call)"
    )
  }

  /// The key file that the server would accept if `ssh` had its passphrase. `text`: the output of `ssh -v`.
  func encryptedKey(_ text: String) -> String? {
    let keys = OfferedKeys(text.split(whereSeparator: \.isNewline).map(String.init))
    // If `ssh` offered no key, a proxy command was refused. It does not say which key it needs.
    guard keys.accepted != nil || keys.offered.isEmpty else { return nil }
    // The line begins with the path of the key, or with that of its certificate.
    let named = keys.accepted?.split(separator: " ").dropLast(2).joined(separator: " ") ?? ""
    return ([named] + identityFiles).first {
      if case .locked(let key) = Identity.read($0) { key.isEncrypted } else { false }
    }
  }

  func helpByHand(for kind: TransportFailure.Kind) -> String {
    switch kind {
    case .hostKeyUnknown: "log in once by hand, and compare the fingerprint before you type yes: \(call)"
    case .hostKeyChanged: "the node was reinstalled, or an attacker intercepts the connection. See: \(call)"
    default: "try it by hand: \(call)"
    }
  }

  private var call: String {
    let file = clientConfig.map { ["-F", $0] } ?? []
    return (["ssh"] + file + clientArguments + [clientHost ?? host]).map(shellWord).joined(separator: " ")
  }
}

extension TransportFailure {
  /// libssh could not log in, and then the OpenSSH client could not either. Its error about a host key wins.
  func also(_ other: TransportFailure) -> TransportFailure {
    if [.hostKeyUnknown, .hostKeyChanged, .cancelled].contains(other.kind) { return other }
    return TransportFailure(node: node, kind: kind, message: "\(message); \(other.message)", help: help)
  }
}

/// The keys in the output of `ssh -v`: those for the node, or for the bastion that refused the login.
private struct OfferedKeys {
  var offered: [String]
  /// A key that the server would take, but that ssh could not sign with.
  var accepted: String?
  private var methods: String?

  init(_ lines: [String]) {
    let start = lines.lastIndex { $0.hasPrefix("Authenticated to") } ?? lines.startIndex
    func values(_ label: String) -> [String] {
      lines[start...].compactMap { line in
        line.hasPrefix("debug1: \(label): ")
          ? String(line.dropFirst(label.count + 10)).replacing(" explicit", with: "") : nil
      }
    }
    offered = values("Offering public key")
    accepted = values("Server accepts key").last
    methods = values("Authentications that can continue").last
  }

  var summary: String {
    // Without this line, ssh ran without `-v`, or did not come to the login.
    guard let methods else { return "" }
    let tried = offered.isEmpty ? "no key was offered" : "offered: \(offered.joined(separator: ", "))"
    let usable = accepted.map { "; the server accepts \($0), but ssh could not use it" }
    return "; \(tried)" + (usable ?? "; the server accepts \(methods)")
  }
}
