import Model
import YAML

extension InventoryReader {
  func readSSH(_ keys: inout MappingReader, inheriting outer: SSHSettings) -> SSHSettings {
    let seconds = Shape<Duration>.duration.map { $0 / .seconds(1) }
    let hops = Shape.oneOrMore(of: jump).map { $0.flatMap { $0.split(separator: ",").map(String.init) } }
    var ssh = SSHSettings()
    ssh.host = keys.optional("host", .host) ?? outer.host
    ssh.port = keys.optional("port", .int(1...65535)) ?? outer.port
    ssh.user = keys.optional("user", .user) ?? outer.user
    ssh.identityFiles = keys.optional("identity", .oneOrMore(of: path)) ?? outer.identityFiles
    ssh.knownHostsFiles = keys.optional("known_hosts", .oneOrMore(of: path)) ?? outer.knownHostsFiles
    ssh.useAgent = keys.optional("agent", .flag) ?? outer.useAgent
    ssh.connectTimeoutSeconds = keys.optional("connect_timeout", seconds) ?? outer.connectTimeoutSeconds
    ssh.configFile = keys.optional("config", configFile) ?? outer.configFile
    ssh.client = keys.optional("client", Shape<SSHClient>.choice) ?? outer.client
    ssh.become = keys.optional("become", .otherUser) ?? outer.become
    ssh.jump = keys.optional("jump", hops) ?? outer.jump
    return ssh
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
        let isPort =
          place.count == 1 || place.count == 2 && place[1].first?.isNumber == true && UInt16(place[1]) != nil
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
    .scalar(
      "a host name or an address",
      help: { $0.flatMap { GivenHost($0.text).asSettings }.map { "write \($0)" } },
      schema: Names.scalarSchema(pattern: Names.hostPattern), parse: { Names.isHost($0.text) ? $0.text : nil }
    )
  }

  /// Users of Ansible write `true` for root.
  static var otherUser: Shape {
    var schema = Names.scalarSchema(pattern: Names.userPattern)
    schema["not"] = ["enum": [false, "false", "no"]]
    return .scalar(
      "a user's name, or true for root", help: { _ in "leave it out to work as the SSH user" }, schema: schema
    ) { scalar in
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
