internal import CSSH
import Glibc

/// One host key that a known_hosts file trusts or revokes.
struct KnownHostKey: Equatable {
  var type: String
  var base64: String
  var isRevoked: Bool
  var file: String
  var line: Int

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
    var hosts: Substring
    var key: KnownHostKey
  }
  /// Keys by host name. Lines with wildcards are in `patterns`, and must be tried one by one.
  private var named: [String: [KnownHostKey]] = [:]
  private var patterns: [Line] = []
  private var authorities: [Line] = []

  init(texts: [(file: String, text: String)]) {
    for (file, text) in texts {
      var number = 0
      for line in text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
        number += 1
        add(Substring(line), file: file, number: number)
      }
    }
  }

  /// Skips invalid lines, as ssh does. The host of such a line stays unknown, so belay refuses to connect.
  private mutating func add(_ line: Substring, file: String, number: Int) {
    var fields = line.utf8.split { $0 <= UInt8(ascii: " ") }.map { Substring($0) }[...]
    guard let first = fields.first, !first.hasPrefix("#") else { return }
    let marker = first.hasPrefix("@") ? first : nil
    if marker != nil { fields = fields.dropFirst() }
    guard marker == nil || marker == "@revoked" || marker == "@cert-authority" else { return }
    guard fields.count >= 3 else { return }
    let hosts = fields[fields.startIndex]
    let key = KnownHostKey(
      type: String(fields[fields.startIndex + 1]), base64: String(fields[fields.startIndex + 2]),
      isRevoked: marker == "@revoked", file: file, line: number)
    // The key of an authority signs the keys of hosts. It is not the key of a host.
    if marker == "@cert-authority" {
      authorities.append(Line(hosts: hosts, key: key))
    } else if hosts.utf8.contains(where: "|*?!".utf8.contains) {
      patterns.append(Line(hosts: hosts, key: key))
    } else {
      for name in hosts.split(separator: ",") { named[name.lowercased(), default: []].append(key) }
    }
  }

  func keys(for name: String) -> [KnownHostKey] {
    var keys = named[name] ?? []
    for line in patterns where matches(line.hosts, name, line.key) { keys.append(line.key) }
    return keys
  }

  /// Whether an authority vouches for this host, and no key of its own is recorded.
  func needsCertificate(_ name: String) -> Bool {
    authorities.contains { matches($0.hosts, name, $0.key) } && keys(for: name).allSatisfy(\.isRevoked)
  }

  private func matches(_ hosts: Substring, _ name: String, _ key: KnownHostKey) -> Bool {
    if hosts.hasPrefix("|") {
      var entry: UnsafeMutablePointer<ssh_knownhosts_entry>?
      let status = unsafe ssh_known_hosts_parse_line(name, "\(hosts) \(key.type) \(key.base64)", &entry)
      defer { unsafe ssh_knownhosts_entry_free(entry) }
      return status == SSH_OK
    }
    var isMatch = false
    for pattern in hosts.split(separator: ",") {
      if pattern.hasPrefix("!") {
        if glob(pattern.dropFirst().lowercased(), name) { return false }
      } else if glob(pattern.lowercased(), name) {
        isMatch = true
      }
    }
    return isMatch
  }
}

/// Knows only `*` and `?`. It backtracks only to the last `*`, which avoids exponential time.
func glob(_ pattern: String, _ name: String) -> Bool {
  let pattern = Array(pattern.utf8)
  let name = Array(name.utf8)
  var p = 0
  var n = 0
  var retry: (p: Int, n: Int)?
  while n < name.count {
    if p < pattern.count, pattern[p] == UInt8(ascii: "*") {
      retry = (p, n)
      p += 1
    } else if p < pattern.count, pattern[p] == UInt8(ascii: "?") || pattern[p] == name[n] {
      p += 1
      n += 1
    } else if let last = retry {
      retry = (last.p, last.n + 1)
      p = last.p + 1
      n = last.n + 1
    } else {
      return false
    }
  }
  return pattern[p...].allSatisfy { $0 == UInt8(ascii: "*") }
}
