import YAML
import Model

/// Reads `ssh:`. Relative paths start at the inventory's directory, not at the working directory.
struct SSHSettingsReader {
  let directory: String
  let home: String?
  let problems: Problems

  func read(_ node: YAMLNode, _ subject: String) -> SSHSettings {
    guard var keys = MappingReader(node, subject, problems) else { return SSHSettings() }
    let host = keys.optional("host", .host)
    let port = keys.optional("port", .int(1...65535))
    let user = keys.optional("user", .user)
    let identity = keys.optional("identity", .oneOrMore(of: path))
    let knownHosts = keys.optional("known_hosts", .oneOrMore(of: path))
    let agent = keys.optional("agent", .flag)
    let timeout = keys.optional("connect_timeout", .duration)
    let config = keys.optional("config", configFile)
    let client = keys.optional("client", Shape<SSHClient>.choice)
    let become = keys.optional("become", .otherUser)
    let jump = keys.optional("jump", .oneOrMore(of: jump))
    keys.finish()
    return SSHSettings(
      host: host, port: port, user: user, identityFiles: identity, knownHostsFiles: knownHosts,
      useAgent: agent, connectTimeoutSeconds: timeout.map { $0 / .seconds(1) }, configFile: config,
      client: client, become: become,
      jump: jump?.flatMap { $0.split(separator: ",").map(String.init) })
  }

  /// A shell reads these names on their way to the first bastion, so only plain ones are allowed.
  private var jump: Shape<String> {
    let name = "[A-Za-z0-9][A-Za-z0-9._-]{0,252}"
    let hop = "(\(name)@)?\(name)(:[0-9]{1,5})?"
    return .matching(
      "a bastion such as gate or ops@gate:2222", schema: Names.schema(pattern: "^\(hop)(,\(hop))*$")
    ) { text in
      text.split(separator: ",", omittingEmptySubsequences: false).allSatisfy { hop in
        let names = hop.split(separator: "@", omittingEmptySubsequences: false)
        let place = (names.last ?? "").split(separator: ":", omittingEmptySubsequences: false)
        let isPort = place.count == 1 || place.count == 2 && place[1].count <= 5 && Int(place[1]) != nil
        return names.count <= 2 && isPort
          && (names.dropLast() + place.prefix(1)).allSatisfy { Names.isNodeName(String($0)) }
      }
    }
  }

  private var configFile: Shape<String> {
    Shape("a path, or none") { node, name, problems in
      let text = path.read(node, name, problems)
      return text == join(directory, "none") ? "none" : text
    }
  }

  var path: Shape<String> {
    Shape("a path") { node, name, problems in
      guard let text = Shape<String>.string.read(node, name, problems) else { return nil }
      if text.hasPrefix("~/") {
        guard let home else {
          problems.error(
            "no-home", "\(name) is in the home directory, which is not known", at: node.location,
            help: "set HOME, or write the whole path")
          return nil
        }
        return join(home, String(text.dropFirst(2)))
      }
      return text.hasPrefix("/") ? text : join(directory, text)
    }
  }
}

extension Shape where Result == String {
  static var host: Shape {
    let host = matching(
      "a host name or an address", schema: Names.scalarSchema(pattern: Names.hostPattern), Names.isHost)
    return Shape(host.expected, schema: host.schema) { node, name, problems in
      guard case .scalar(let scalar) = node.content, let settings = GivenHost(scalar.text).asSettings
      else {
        return host.read(node, name, problems)
      }
      problems.mismatch(node, name, expected: host.expected, help: "write \(settings)")
      return nil
    }
  }

  /// `true` is what people write who know Ansible. No user is called so.
  static var otherUser: Shape {
    var schema = Names.scalarSchema(pattern: Names.userPattern)
    schema["not"] = ["enum": [false, "false", "no"]]
    return .scalar(
      "a user's name, or true for root", help: "leave it out to work as the SSH user", schema: schema
    ) { scalar, _ in
      switch scalar.text.lowercased() {
      case "true", "yes": "root"
      case "false", "no": nil
      default: Names.isUser(scalar.text) ? scalar.text : nil
      }
    }
  }

  fileprivate static var user: Shape {
    matching("a user's name", schema: Names.scalarSchema(pattern: Names.userPattern), Names.isUser)
  }
}

extension GivenHost {
  /// `user@host:port` is several settings in an inventory. Nil if the text has neither a user nor a port.
  fileprivate var asSettings: String? {
    let settings = [user.map { "user: \($0)" }, port.map { "port: \($0)" }].compactMap(\.self)
    guard !settings.isEmpty, Names.isHost(host), user.map(Names.isUser) != false else { return nil }
    return "\(host), and `ssh: { \(settings.joined(separator: ", ")) }`"
  }
}

/// Joins two paths and drops a leading `./`.
func join(_ directory: String, _ path: String) -> String {
  let path = path.hasPrefix("./") ? String(path.dropFirst(2)) : path
  if directory.isEmpty || directory == "." { return path }
  return directory.hasSuffix("/") ? directory + path : directory + "/" + path
}

/// The directory of a path; empty for a plain file name.
func parent(of path: String) -> String {
  guard let slash = path.lastIndex(of: "/") else { return "" }
  return slash == path.startIndex ? "/" : String(path[..<slash])
}
