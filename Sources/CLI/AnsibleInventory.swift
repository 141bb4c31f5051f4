import Model
import Planning
import Platform
import Report

/// The hosts of an Ansible inventory, as `ansible-inventory --list` prints them. So groups, ranges and group_vars mean
/// exactly what Ansible means.
struct AnsibleInventory {
  private let groups: Value
  private let variables: Value

  init(_ printed: Value) throws(Stop) {
    guard let variables = printed["_meta"]?["hostvars"], printed.objectValue != nil else {
      throw Stop(
        .invalid, "this is not the output of `ansible-inventory --list`",
        help: "give an Ansible inventory, or save that output in a file that ends with .json")
    }
    groups = printed
    self.variables = variables
  }

  /// `source`: an Ansible inventory, or a .json file with what `ansible-inventory --list` printed.
  static func read(_ source: String) async throws -> AnsibleInventory {
    if source.hasSuffix(".json") {
      return try AnsibleInventory(JSONReader.parse(try readFile(source, limit: 64 << 20)))
    }
    let call = Subprocess(
      "ansible-inventory", ["-i", source, "--list"], outputLimit: 64 << 20, timeout: .seconds(120))
    let result: SubprocessResult
    do {
      result = try await call.run()
    } catch {
      throw Stop(
        .invalid, "ansible-inventory cannot be run: \(error)",
        help: "run `ansible-inventory --list > fleet.json` where Ansible is installed, and give that file")
    }
    guard result.isSuccess else {
      throw Stop(.invalid, "ansible-inventory -i \(source) --list failed: \(result.stderr.text.prefix(400))")
    }
    return try AnsibleInventory(JSONReader.parse(result.stdout.bytes))
  }

  var groupNames: [String] { (groups.objectValue?.keys ?? []).filter { $0 != "_meta" } }

  /// The hosts with these names, or of these groups and their children, each once.
  func hosts(_ names: [String]) throws(Stop) -> [String] {
    var found: [String] = []
    for name in names {
      let hosts = variables[name] != nil && groups[name] == nil ? [name] : members(of: name, seen: [])
      guard !hosts.isEmpty else {
        let near = didYouMean(name, among: groupNames)
        throw Stop(
          .usage, "Ansible has no host and no group \"\(name)\"",
          help: near ?? "groups: \(groupNames.commaList)")
      }
      found += hosts
    }
    return found.withoutRepetitions
  }

  private func members(of group: String, seen: Set<String>) -> [String] {
    guard !seen.contains(group) else { return [] }
    let own = (groups[group]?["hosts"]?.arrayValue ?? []).compactMap(\.stringValue)
    let children = (groups[group]?["children"]?.arrayValue ?? []).compactMap(\.stringValue)
    return own + children.flatMap { members(of: $0, seen: seen.union([group])) }
  }

  /// A note on how belay imported a host variable. The operator should check it.
  struct Note: Hashable {
    var name: String
    var text: String
    var isTaken: Bool
  }

  /// One line of belay's inventory. Only variables that `wanted` names are taken over, and no secrets.
  func line(
    for host: String, named name: String, isSpare: Bool, wanted: Set<String>
  ) async -> (text: String, notes: [Note]) {
    let values = variables[host] ?? .null
    var notes: [Note] = []
    func leave(_ name: String, _ why: String) { notes.append(Note(name: name, text: why, isTaken: false)) }
    func text(_ names: String...) -> String? {
      guard let name = names.first(where: { values[$0]?.asText != nil }) else { return nil }
      guard let text = values[name]?.asText, !text.contains("{{") else {
        leave(name, "only Ansible can resolve \(values[name]?.asText ?? "")")
        return nil
      }
      return text
    }
    var ssh: Value.Object = [:]
    let target = text("ansible_host", "ansible_ssh_host")
    let isAddress = target.map { GivenHost($0).isAddress } ?? false
    if !isAddress { ssh["host"] = .string(target ?? host) }
    if let port = text("ansible_port", "ansible_ssh_port").flatMap({ Int($0) }) {
      ssh["port"] = .integer(port)
    }
    if let user = text("ansible_user", "ansible_ssh_user") { ssh["user"] = .string(user) }
    if let key = text("ansible_ssh_private_key_file", "ansible_private_key_file") {
      ssh["identity"] = .string(key)
    }
    if ["true", "yes", "on", "1"].contains(text("ansible_become")?.lowercased() ?? "") {
      ssh["become"] = .string(text("ansible_become_user") ?? "root")
    }
    for name in ["ansible_ssh_common_args", "ansible_ssh_extra_args"] {
      guard let written = text(name), ssh["jump"] == nil else { continue }
      let options = SSHArguments(written)
      if let jump = options.jump {
        ssh["jump"] = .string(jump)
      } else if options.hasProxy {
        leave(name, "write its proxy into ~/.ssh/config: \(written)")
      }
    }
    let address = isAddress ? target : await hostAddress(target ?? host)
    var node: Value.Object = ["address": .string(address ?? target ?? host)]
    if isSpare { node["state"] = "spare" }
    if !ssh.entries.isEmpty { node["ssh"] = .object(ssh) }
    var own: Value.Object = [:]
    for (name, value) in values.objectValue?.entries ?? [] where wanted.contains(name) {
      let written = value.json()
      if Self.isSecret(name, value) {
        leave(name, "it may be a secret")
      } else if written.contains("{{") || written.contains("{%") {
        leave(name, "only Ansible can resolve \(written)")
      } else {
        own[name] = value
        notes.append(Note(name: name, text: written, isTaken: true))
      }
    }
    if !own.entries.isEmpty { node["vars"] = .object(own) }
    return ("      \(name): \(Value.object(node).json())\n", notes)
  }

  /// A value of Ansible Vault, a private key, or a name such as `token`, also inside of a mapping. The path of a key file
  /// is no secret.
  static func isSecret(_ name: String, _ value: Value) -> Bool {
    func has(_ words: [String]) -> Bool { words.contains(where: name.lowercased().contains) }
    switch value {
    case .null, .bool: return false
    case .array(let items): return items.contains { isSecret(name, $0) }
    case .object(let fields): return fields.entries.contains { isSecret("\(name).\($0.key)", $0.value) }
    default: break
    }
    let text = value.asText ?? ""
    if ["$ANSIBLE_VAULT", "PRIVATE KEY"].contains(where: text.contains) { return true }
    let isPath = text.hasPrefix("/") && has(["key", "file", "path"])
    return has(["token", "key", "pass", "secret", "credential", "__ansible_vault"]) && !text.isEmpty
      && !isPath
  }
}
