import Model
import Platform

/// Tells which hosts have the same settings in ssh_config. `ssh` is then asked once for all of them: each question is a
/// process.
package struct ConfigFamilies: Sendable {
  /// A `Host` line and the lines below it.
  private struct Block: Sendable {
    var patterns: [String]
    /// Whether its settings contain the name of the host.
    var isByHost = false
  }

  private var blocks: [Block] = []
  /// Hosts whose own `Host` line has a `HostName`. A fleet has hundreds of these lines.
  private var singles: Set<String> = []
  /// False if `Match` decides by other settings too.
  private var isByName = true
  /// The answers of `ssh` stay the same while these texts do.
  package private(set) var basis: [String] = []
  /// The settings of the host that was asked.
  package let answer: ClientConfig

  /// Nil if the files cannot be read, or let a program, the network or the environment decide.
  /// `file`: an ssh_config file; nil means the user's own. `host`, `arguments`: those of any login.
  package init?(file: String?, host: String, arguments: [String] = []) async {
    // With `-v`, ssh names each file that it reads, also for other hosts.
    let options = ["-v", "-G"] + (file.map { ["-F", $0] } ?? []) + arguments + ["--", host]
    let label = "debug1: Reading configuration data "
    guard let result = try? await Subprocess("ssh", options, timeout: .seconds(20)).run(), result.isSuccess
    else { return nil }
    answer = ClientConfig(result.stdout.text)
    basis += [result.stdout.text, Host.name, Host.userName]
    for line in result.stderr.text.split(whereSeparator: \.isNewline) where line.hasPrefix(label) {
      guard let text = try? readText(String(line.dropFirst(label.count)), limit: 1 << 20), read(text)
      else { return nil }
    }
  }

  private mutating func read(_ text: String) -> Bool {
    basis.append(text)
    var block = Block(patterns: ["*"])
    let blanks = Array(" \t\r=\"".utf8)
    for line in Array(text.utf8).split(separator: UInt8(ascii: "\n")) {
      let words = line.split(whereSeparator: blanks.contains).map { String(decoding: $0, as: UTF8.self) }
      switch words.first?.lowercased() {
      case "host":
        // belay does not repeat the rules by which ssh removes these.
        if line.contains(where: #"'\"#.utf8.contains) { isByName = false }
        add(block)
        block = Block(patterns: Array(words.dropFirst()))
      case "match":
        let criteria = words.dropFirst().map { $0.lowercased() }
        if criteria.contains(where: { $0.hasSuffix("exec") || $0.hasSuffix("localnetwork") }) { return false }
        if criteria != ["all"] { isByName = false }
        add(block)
        block = Block(patterns: ["*"])
      case "canonicalizehostname": if words.last?.lowercased() != "no" { return false }
      case "hostname": block.isByHost = true
      case "user", "userknownhostsfile", "identityagent", "hostkeyalias", "revokedhostkeys":
        block.isByHost = block.isByHost || line.contains(UInt8(ascii: "%"))
      case "include": if line.contains(UInt8(ascii: "%")) { return false }
      case "proxycommand": continue
      default: break
      }
      if line.contains(UInt8(ascii: "$")), words.first?.hasPrefix("#") == false { return false }
    }
    add(block)
    return true
  }

  private mutating func add(_ block: Block) {
    let isPlain = !block.patterns.contains { $0.utf8.contains(where: "*?!".utf8.contains) }
    if block.isByHost, isPlain { singles.formUnion(block.patterns) } else { blocks.append(block) }
  }

  /// Equal for hosts with the same settings. Nil if the host has settings of its own.
  package func key(of host: String) -> [Bool]? {
    guard isByName, !singles.contains(host) else { return nil }
    var key: [Bool] = []
    for block in blocks {
      let matches = block.patterns.map { glob($0.hasPrefix("!") ? String($0.dropFirst()) : $0, host) }
      if block.isByHost, zip(block.patterns, matches).contains(where: { !$0.hasPrefix("!") && $1 }) {
        return nil
      }
      key += matches
    }
    return key
  }
}
