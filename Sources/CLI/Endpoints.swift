import Model
import Platform
import SSH

extension SSHEndpoint {
  /// How to reach each node: as the inventory says, else as the user's ssh_config says, else by the usual defaults.
  static func all(_ nodes: [Node], _ arguments: Arguments) async throws -> [SSHEndpoint] {
    let timeout = try arguments.value(.timeout).map { text in
      guard let written = Duration(written: text) else {
        throw UsageError("--timeout takes a duration such as 5s, not \"\(text)\"")
      }
      return written
    }
    var endpoints = try await withoutRoutes(nodes, timeout: timeout)
    var routes: [Bastions: [SSHEndpoint]] = [:]
    for (index, node) in nodes.enumerated() where endpoints[index].client != .openssh {
      guard !endpoints[index].bastions.isEmpty else { continue }
      let jumps = Bastions(endpoints[index].bastions, of: node.ssh)
      let route =
        if let known = routes[jumps] { known } else {
          try await route(jumps, at: node.location, timeout: timeout)
        }
      routes[jumps] = route
      if route.contains(where: { $0.client == .openssh }) {
        endpoints[index].client = .openssh
      } else {
        endpoints[index].route = route
      }
    }
    return endpoints
  }

  /// The settings of each bastion, the nearest first. As with `ssh -J`, ssh_config may name further bastions before the
  /// first one.
  private static func route(_ jumps: Bastions, at location: SourceLocation, timeout: Duration?) async throws
    -> [SSHEndpoint]
  {
    var route: [SSHEndpoint] = []
    var names = jumps.names
    while let name = names.popLast() {
      guard route.count < 16 else {
        throw Stop(
          .invalid, "the bastion \(name) is behind itself, or behind more than 15 others",
          help: "correct ProxyJump in your ssh_config")
      }
      let given = GivenHost(name)
      let ssh = SSHSettings(
        port: given.port, user: given.user, configFile: jumps.configFile, jump: names.isEmpty ? nil : names)
      let node = Node(
        name: NodeName(name), address: given.host, state: .spare, ssh: ssh, variables: [:], location: location
      )
      var bastion = try await withoutRoutes([node], timeout: timeout ?? jumps.timeout)[0]
      if route.count < jumps.names.count {
        bastion.identityFiles =
          jumps.identityFiles + bastion.identityFiles.filter { !jumps.identityFiles.contains($0) }
        bastion.knownHostsFiles = jumps.knownHostsFiles + bastion.knownHostsFiles
      }
      if !nodesWithHostCertificates([bastion]).isEmpty { bastion.client = .openssh }
      route.insert(bastion, at: 0)
      names = bastion.bastions
    }
    return route
  }

  private static func withoutRoutes(_ nodes: [Node], timeout: Duration?) async throws -> [SSHEndpoint] {
    let configs = try await ClientConfig.all(of: nodes)
    if let node = nodes.first(where: { $0.ssh.client == .libssh && configs[$0.name]?["proxycommand"] != nil })
    {
      throw Stop(
        .invalid, "\(node.name): your ssh_config has a ProxyCommand for it, which libssh cannot use",
        help: "remove `client: libssh` from the inventory. To connect without the proxy, add `jump: none`")
    }
    var endpoints = nodes.map { SSHEndpoint($0, configs[$0.name] ?? ClientConfig(""), timeout: timeout) }
    let certified = nodesWithHostCertificates(endpoints)
    for index in endpoints.indices where certified.contains(endpoints[index].node) {
      endpoints[index].client = .openssh
    }
    return endpoints
  }

  private init(_ node: Node, _ config: ClientConfig, timeout: Duration?) {
    let home = Host.homeDirectory ?? "/"
    let ssh = node.ssh
    func atHome(_ path: String) -> String {
      path.hasPrefix("~/") ? Path.join(home, String(path.dropFirst(2))) : path
    }
    let identities =
      ssh.identityFiles
      ?? (config.all("identityfile") ?? usualIdentities).map(atHome).filter { fileKind($0) == .file }
    let knownHosts = [config.files("userknownhostsfile"), config.files("globalknownhostsfile")]
      .compactMap { $0 }.flatMap { $0 }
    let hasKnownHosts = config.all("userknownhostsfile") != nil
    let agent = config["identityagent"]
    let host = ssh.host ?? node.address
    let written =
      ssh.connectTimeoutSeconds ?? config["connecttimeout"].flatMap(Double.init).flatMap { $0 > 0 ? $0 : nil }
    self.init(
      node: node.name, host: config["hostname"] ?? host,
      port: ssh.port ?? config["port"].flatMap(Int.init) ?? 22,
      user: ssh.user ?? config["user"] ?? Host.userName,
      identityFiles: identities, useAgent: ssh.useAgent ?? !config.isNone("identityagent"),
      knownHostsFiles: ssh.knownHostsFiles
        ?? (hasKnownHosts ? knownHosts : ["~/.ssh/known_hosts", "/etc/ssh/ssh_known_hosts"]).map(atHome),
      connectTimeout: timeout ?? .seconds(written ?? 10))
    identitiesOnly = ssh.identityFiles == nil && config["identitiesonly"] == "yes"
    agentSocket = agent == "SSH_AUTH_SOCK" ? nil : agent.map(atHome)
    hostKeyAlias = config["hostkeyalias"]
    become = ssh.become
    let isForClient =
      config.needsClient || hasOnlySecurityKeys || identities.contains(where: certificateNeedsClient)
    client = ssh.client ?? (isForClient ? .openssh : nil)
    (clientArguments, clientConfig, clientHost) = (ssh.clientArguments, ssh.configFile, host)
    if let seconds = config["serveraliveinterval"].flatMap(Int.init), seconds > 0 {
      keepalive = .seconds(seconds)
    }
    keepaliveCount = min(max(config["serveralivecountmax"].flatMap(Int.init) ?? 3, 1), 127)
    clientSettings = ssh.bastionSettings
    let jumps = ssh.jump ?? config["proxyjump"]?.split(separator: ",").map(String.init) ?? []
    // Only `ssh` knows what its tokens, such as `%r`, stand for.
    if jumps.contains(where: { $0.contains("%") || $0.contains("/") }) {
      client = .openssh
    } else if jumps != ["none"] {
      bastions = jumps
    }
  }
}

/// The bastions of a node, and those of its settings that hold for them too.
private struct Bastions: Hashable {
  var names: [String]
  var configFile: String?
  var timeout: Duration?
  var identityFiles: [String] = []
  var knownHostsFiles: [String] = []

  init(_ names: [String], of ssh: SSHSettings) {
    self.names = names
    configFile = ssh.configFile
    timeout = ssh.connectTimeoutSeconds.map { .seconds($0) }
    // The inventory's keys are only for the bastions that it names.
    if ssh.jump != nil {
      (identityFiles, knownHostsFiles) = (ssh.identityFiles ?? [], ssh.knownHostsFiles ?? [])
    }
  }
}

extension SSHSettings {
  /// The inventory's settings as arguments of `ssh`. They win over ssh_config.
  var clientArguments: [String] {
    var words: [String] = []
    if let port { words += ["-p", "\(port)"] }
    if let user { words += ["-l", user] }
    if let identityFiles {
      // Otherwise `ssh` offers all keys of the agent first, and a server takes only so many.
      words += identityFiles.flatMap { ["-i", $0] } + ["-o", "IdentitiesOnly=yes"]
    }
    if let knownHostsFiles {
      words += ["-o", "UserKnownHostsFile=" + knownHostsFiles.map { "\"\($0)\"" }.joined(separator: " ")]
      words += ["-o", "GlobalKnownHostsFile=none"]
    }
    if let jump {
      // Not `-J`: ssh refuses it beside a ProxyCommand, which each command on a shared connection has.
      words += ["-o", jump == ["none"] ? "ProxyCommand=none" : "ProxyJump=\(jump.joined(separator: ","))"]
    }
    if useAgent == false { words += ["-o", "IdentityAgent=none"] }
    return words
  }

  /// The inventory's keys and known hosts, for the bastions that it names: `ssh` passes on no arguments to them. What
  /// `ssh` would use by itself stays.
  fileprivate var bastionSettings: String {
    guard let jump, jump != ["none"] else { return "" }
    var lines = ["Host " + jump.map { GivenHost($0).host }.joined(separator: " ")]
    if let identityFiles {
      lines += (identityFiles + usualIdentities).map { "IdentityFile \"\($0)\"" }
    }
    if let knownHostsFiles {
      let files = (knownHostsFiles + ["~/.ssh/known_hosts"]).map { "\"\($0)\"" }
      lines.append("UserKnownHostsFile " + files.joined(separator: " "))
    }
    return (lines + ["Match all", ""]).joined(separator: "\n")
  }
}

private let usualIdentities = ["id_ed25519", "id_ecdsa", "id_rsa"].map { "~/.ssh/\($0)" }
