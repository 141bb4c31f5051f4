import Model
import Platform
import Report
import SSH

extension GivenHost {
  /// One for each host of a range: Ansible writes `db[1:3]`, belay `db[1-3]`.
  static func all(_ text: String) throws(UsageError) -> [GivenHost] {
    let text = text.replacing(/\[(\d+):(\d+)\]/) { "[\($0.1)-\($0.2)]" }
    guard text.contains(/\[\d+-\d+\]/) else { return [GivenHost(text)] }
    do throws(NodeRange.Failure) {
      return try NodeRange(text)?.names.map { GivenHost($0.rawValue) } ?? [GivenHost(text)]
    } catch {
      throw UsageError("\(error.message); \(error.help)")
    }
  }

  var isAddress: Bool { host.contains(":") || host.allSatisfy { $0.isNumber || $0 == "." } }

  /// `db1` for `db1.example.com`, `n192-0-2-11` for an address.
  var shortName: String {
    if isAddress { return "n" + host.map { ".:%".contains($0) ? "-" : String($0) }.joined() }
    return host.split(separator: ".").first.map(String.init) ?? host
  }

  /// A line of an inventory. Members list each other by address, so it has the address that a name stands for.
  func line(named name: String, isSpare: Bool) async -> String {
    var settings = isAddress ? [] : ["host: \(host)"]
    if let port { settings.append("port: \(port)") }
    if let user { settings.append("user: \(Value.string(user).json())") }
    let address = isAddress ? host : await hostAddress(host) ?? host
    return "      \(name): { address: \(address.contains(":") ? Value.string(address).json() : address)"
      + (isSpare ? ", state: spare" : "")
      + (settings.isEmpty ? "" : ", ssh: { \(settings.commaList) }") + " }\n"
  }
}

/// Short names where they differ, else whole ones.
func nodeNames(of hosts: [GivenHost]) -> [String] {
  let shorts = hosts.map(\.shortName)
  return hosts.map { host in
    let isUnique = shorts.count { $0 == host.shortName } == 1
    return isUnique || host.isAddress ? host.shortName : host.host
  }
}

/// Looks the name up in ssh_config, and then resolves it.
func hostAddress(_ host: String) async -> String? {
  let config = try? await ClientConfig.ask([], host: host)
  for database in ["ahostsv4", "ahosts"] {
    let call = Subprocess("getent", [database, config?["hostname"] ?? host], timeout: .seconds(10))
    guard let found = try? await call.run(), found.isSuccess else { continue }
    if let address = firstAddress(in: found.stdout.text) { return address }
  }
  return nil
}

/// In lines such as `192.0.2.11 STREAM db1`. Debian gives a machine's own name the address 127.0.1.1, at which no other
/// member can reach it.
func firstAddress(in answer: String) -> String? {
  answer.split(separator: "\n").lazy.compactMap { $0.split(separator: " ").first.map(String.init) }
    .first { $0 != "127.0.1.1" }
}

/// The hosts that an ssh_config names, without patterns.
func configuredHosts(_ config: String) -> [String] {
  config.split(separator: "\n").flatMap { line -> [String] in
    let words = line.split { " \t=\"".contains($0) }.map(String.init)
    guard words.first?.lowercased() == "host" else { return [] }
    return words.dropFirst().filter { !$0.contains(/[*?!]/) }
  }
}
