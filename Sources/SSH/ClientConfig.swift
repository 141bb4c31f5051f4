import Model
import Platform

/// The settings of the OpenSSH client for one host, as `ssh -G` prints them: with all defaults, and with `Include` and
/// `Match` resolved.
package struct ClientConfig: Sendable, Equatable {
  private var values: [String: [String]] = [:]

  /// `text`: lines such as `hostname 10.0.0.1`.
  package init(_ text: String) { apply(text) }

  /// Replaces the settings that the lines name. A line without a value removes its setting.
  package mutating func apply(_ text: String) {
    var changes: [String: [String]] = [:]
    for line in Array(text.utf8).split(separator: UInt8(ascii: "\n")) {
      let parts = line.split(separator: UInt8(ascii: " "), maxSplits: 1).map {
        String(decoding: $0, as: UTF8.self)
      }
      if let key = parts.first { changes[key.lowercased(), default: []] += parts.dropFirst() }
    }
    for (key, new) in changes { values[key] = new.isEmpty ? nil : new }
  }

  /// The text for `apply` that turns the old settings into these.
  package func changes(from old: ClientConfig) -> String {
    Set(values.keys).union(old.values.keys).filter { values[$0] != old.values[$0] }
      .flatMap { key in (values[key] ?? [""]).map { "\(key) \($0)\n" } }.joined()
  }

  private static let keysOfFiles = [
    "identityfile", "userknownhostsfile", "globalknownhostsfile", "identityagent",
  ]
  private static let unknownToLibssh = [
    "proxycommand", "certificatefile", "pkcs11provider", "bindaddress", "bindinterface", "knownhostscommand",
    "revokedhostkeys", "setenv",
  ]
  /// The algorithms that libssh asks for first. If ssh_config forbids one of them, libssh must not be used.
  private static let firstChoices = [
    ("ciphers", "chacha20-poly1305@openssh.com"), ("ciphers", "aes256-gcm@openssh.com"),
    ("kexalgorithms", "curve25519-sha256"),
  ]

  /// Nil if it is not set, or `none`.
  package subscript(_ key: String) -> String? { values[key]?.first { $0 != "none" } }
  package func isNone(_ key: String) -> Bool { values[key] == ["none"] }

  /// Each value of a key that may be given several times. Nil if it is not set, and empty
  /// for `none`.
  package func all(_ key: String) -> [String]? { values[key]?.filter { $0 != "none" } }

  /// A list of files. `ssh -G` prints no quotes, so a word without a leading `/` or `~` continues the path before it.
  package func files(_ key: String) -> [String]? {
    all(key)?.flatMap { $0.split(separator: " ", omittingEmptySubsequences: false) }.reduce(into: [String]())
    { paths, word in
      let isStart = word.hasPrefix("/") || word.hasPrefix("~") || paths.last?.hasPrefix("/") != true
      if isStart { paths.append(String(word)) } else { paths[paths.count - 1] += " \(word)" }
    }
  }

  /// Leaves what holds for other hosts with the same settings.
  package mutating func forgetHost() { values["hostname"] = nil }

  /// Whether libssh cannot log in with these settings. `ssh -G` leaves tokens such as `%h` in the names of files.
  package var needsClient: Bool {
    Self.unknownToLibssh.contains { self[$0] != nil }
      || Self.keysOfFiles.contains {
        all($0)?.contains { $0.utf8.contains(where: "%$".utf8.contains) } == true
      }
      || self["addressfamily"].map { $0 != "any" } == true
      || Self.firstChoices.contains { key, name in
        self[key].map {
          !$0.utf8.split(separator: UInt8(ascii: ",")).contains { $0.elementsEqual(name.utf8) }
        } == true
      }
  }

  /// `arguments`: those of a login. `file`: an ssh_config file; nil means the user's own.
  package static func ask(_ arguments: [String], file: String? = nil, host: String) async throws
    -> ClientConfig
  {
    let options = ["-G"] + (file.map { ["-F", $0] } ?? [])
    let result = try await Subprocess("ssh", options + arguments + ["--", host], timeout: .seconds(20)).run()
    guard result.isSuccess else {
      throw ClientConfigError(host: host, why: lastLine(of: result.stderr.text) ?? "\(result.exit)")
    }
    return ClientConfig(result.stdout.text)
  }

  /// Whether there is any configuration beside the defaults of the system. If not, belay need not start `ssh`.
  package static var exists: Bool {
    if let home = Host.loginDirectory, fileKind(Path.join(home, ".ssh/config")) != nil { return true }
    return ((try? listDirectory("/etc/ssh/ssh_config.d")) ?? []).contains { $0.hasSuffix(".conf") }
      || !isAsShipped((try? readFile("/etc/ssh/ssh_config", limit: 1 << 20)) ?? [])
  }

  /// Whether the system's ssh_config has only the lines that distributions put there.
  static func isAsShipped(_ file: [UInt8]) -> Bool {
    let usual = ["#", "host ", "sendenv", "hashknownhosts", "gssapi", "include /etc/ssh/ssh_config.d/*.conf"]
    return file.split(separator: UInt8(ascii: "\n")).allSatisfy { line in
      let text = String(decoding: line.drop { $0 <= 32 }, as: UTF8.self).lowercased()
      return text.isEmpty || usual.contains { text.hasPrefix($0) }
    }
  }
}

package struct ClientConfigError: Error, CustomStringConvertible {
  var host: String
  var why: String
  package var description: String { "ssh cannot read its configuration for \(host): \(why)" }
}
