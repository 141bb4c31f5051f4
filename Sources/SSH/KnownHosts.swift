import Glibc

/// One host key that a known_hosts file trusts or revokes.
struct KnownHostKey: Equatable {
  var type: String
  var base64: String
  var isRevoked: Bool
  var file: String
  var line: Int
  /// Such a key is accepted. But a different key has not changed: another sshd may listen on this port.
  var isForAnotherPort = false

  /// Whether the node should show this key.
  var isExpected: Bool { !isRevoked && !isForAnotherPort }
  var place: String { "\(file):\(line)" }
  var fingerprint: String? { PublicKey(type: type, base64: base64)?.fingerprint }

  /// The algorithms to ask the server for, so that it shows this key. A server that also has keys of other types might
  /// otherwise show one of those, and its host key would seem to have changed.
  var algorithms: [String] {
    switch type {
    case "ssh-rsa": ["rsa-sha2-512", "rsa-sha2-256"]
    case "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521": [type]
    default: []
    }
  }
}

/// The lines of some known_hosts files, read once for many hosts.
///
/// belay reads these files itself: libssh reads at most two of them, knows no aliases and no revoked keys, and wrongly
/// accepts `*,!name` for `name`.
struct KnownHosts {
  private struct Line {
    var hosts: String
    var key: KnownHostKey
  }
  /// Keys by host name. Lines with wildcards are in `patterns`, and must be tried one by one.
  private var named: [String: [KnownHostKey]] = [:]
  private var patterns: [Line] = []
  private var hashed: [(name: HashedName, key: KnownHostKey)] = []
  private var authorities: [Line] = []

  /// Skips invalid lines, as ssh does. The host of such a line stays unknown, so belay refuses to connect.
  mutating func add(_ text: [UInt8], file: String) {
    for (number, line) in zip(
      1..., text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false))
    {
      var fields = line.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
      if fields.first?.hasPrefix("#") == true { continue }
      let marker = fields.first?.hasPrefix("@") == true ? fields.removeFirst() : nil
      guard fields.count >= 3, marker == nil || marker == "@revoked" || marker == "@cert-authority" else {
        continue
      }
      let hosts = fields[0]
      let key = KnownHostKey(
        type: fields[1], base64: fields[2], isRevoked: marker == "@revoked", file: file, line: number)
      // The key of an authority signs the keys of hosts. It is not the key of a host.
      if marker == "@cert-authority" {
        authorities.append(Line(hosts: hosts, key: key))
      } else if hosts.hasPrefix("|") {
        if let name = HashedName(hosts) { hashed.append((name, key)) }
      } else if hosts.utf8.contains(where: {
        $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "?") || $0 == UInt8(ascii: "!")
      }) {
        patterns.append(Line(hosts: hosts, key: key))
      } else {
        for name in Array(hosts.utf8).split(separator: UInt8(ascii: ",")) {
          named[hostName(name), default: []].append(key)
        }
      }
    }
  }

  func keys(for name: String) -> [KnownHostKey] {
    var keys = named[name] ?? []
    for line in patterns where matches(line.hosts, name) { keys.append(line.key) }
    let bytes = Array(name.utf8)
    for index in hashed.indices
    where hashed[index].name.matches(bytes) && hashed[index].key.fingerprint != nil {
      keys.append(hashed[index].key)
    }
    return keys
  }

  var hasAuthorities: Bool { !authorities.isEmpty }
  func hasAuthority(for name: String) -> Bool { authorities.contains { matches($0.hosts, name) } }

  private func matches(_ hosts: String, _ name: String) -> Bool {
    if hosts.hasPrefix("|") { return HashedName(hosts)?.matches(Array(name.utf8)) == true }
    var isMatch = false
    for pattern in hosts.split(separator: ",") {
      if pattern.hasPrefix("!") {
        if glob(hostName(pattern.utf8.dropFirst()), name) { return false }
      } else if glob(hostName(pattern.utf8), name) {
        isMatch = true
      }
    }
    return isMatch
  }
}

/// The name in lower case. As in OpenSSH, only ASCII letters have a case.
func hostName(_ name: some Collection<UInt8>) -> String {
  String(decoding: name.map { $0 &- UInt8(ascii: "A") < 26 ? $0 | 0x20 : $0 }, as: UTF8.self)
}

/// A pattern of OpenSSH. Only `*` and `?` are special: brackets enclose a host that has a port.
func glob(_ pattern: String, _ name: String) -> Bool {
  unsafe fnmatch(pattern.reduce(into: "") { $0 += $1 == "[" ? "[[]" : String($1) }, name, FNM_NOESCAPE) == 0
}
