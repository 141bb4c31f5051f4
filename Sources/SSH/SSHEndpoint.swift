package import Model
import Transport

/// All settings for reaching one node.
package struct SSHEndpoint: Sendable, Hashable {
  package var node: NodeName
  /// A name or a numeric address, without user or port.
  package var host: String
  package var port: Int
  package var user: String
  /// Private keys, tried in this order before the agent's. A leading `~/` means the home directory.
  package var identityFiles: [String]
  package var useAgent: Bool
  /// Whether the agent may offer only the keys of `identityFiles`.
  package var identitiesOnly = false
  /// The agent's socket; `SSH_AUTH_SOCK` when nil.
  package var agentSocket: String?
  package var knownHostsFiles: [String]
  /// The node's name in known_hosts, if it is not `host` with its port.
  package var hostKeyAlias: String?
  /// The timeout for everything until commands can run: name lookup, connection, key exchange and authentication.
  package var connectTimeout: Duration
  /// After this much silence, belay asks whether the node is still there.
  /// If nil, only the timeout of each command notices a dead node.
  package var keepalive: Duration? = .seconds(15)
  /// This many unanswered probes end the connection.
  package var keepaliveCount = 3
  /// From this round-trip time on, belay opens channels before commands need them.
  package var farAway = Duration.milliseconds(5)
  /// libssh with the settings above, or the OpenSSH client with those below. Nil: libssh, and if it cannot
  /// log in, the OpenSSH client.
  package var client: SSHClient? = .libssh
  /// The inventory's settings as arguments of `ssh`.
  package var clientArguments: [String] = []
  /// The ssh_config file of the OpenSSH client, or `none`. Nil means the user's own.
  package var clientConfig: String?
  /// Lines of ssh_config that come before that file.
  package var clientSettings = ""
  /// The name that the OpenSSH client looks up in ssh_config, if it is not `host`.
  package var clientHost: String?
  /// The hosts on the way to the node, as `ssh -J` takes them. The OpenSSH client opens one connection to them for all
  /// nodes. Empty if there are none, or if the client has to find the way by itself.
  package var bastions: [String] = []
  /// The bastions for libssh, the nearest first. Nodes with an equal route share the connections to them.
  package var route: [SSHEndpoint] = []
  var isBastion = false
  /// Above 0 for a further connection of the OpenSSH client to the same node.
  var connectionNumber = 0
  /// The user that commands run as, through `sudo`; nil means the user that logs in.
  package var become: String?

  package init(
    node: NodeName, host: String, port: Int = 22, user: String, identityFiles: [String] = [],
    useAgent: Bool = true, knownHostsFiles: [String], connectTimeout: Duration = .seconds(10)
  ) {
    self.node = node
    self.host = host
    self.port = port
    self.user = user
    self.identityFiles = identityFiles
    self.useAgent = useAgent
    self.knownHostsFiles = knownHostsFiles
    self.connectTimeout = connectTimeout
  }
}

extension SSHEndpoint {
  /// How long belay waits for a node that did not answer last time. The cluster is observed before each act, and each
  /// observation would otherwise wait for a dead node in full.
  static let unreachableTimeout = Duration.milliseconds(1500)

  /// sshd limits the commands on one connection (MaxSessions). If long commands fill it, belay opens another one, so that
  /// heartbeats and observations do not wait for them.
  static let connectionsPerNode = 8

  /// The address, as messages show it. The port is 0 if only the program `ssh` knows it.
  var place: String { port == 0 ? host : host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

  /// The name to look up in known_hosts. As in ssh, an alias stands alone, and the port is part of the name only if it
  /// is not 22.
  var knownHostsName: String {
    hostName((hostKeyAlias ?? (port == 22 ? host : "[\(host)]:\(port)")).utf8)
  }

  /// If known_hosts has no key for the host with its port, `ssh` also accepts a key for the host alone.
  var nameWithoutPort: String? { hostKeyAlias == nil && port != 22 ? hostName(host.utf8) : nil }

  func failure(_ kind: TransportFailure.Kind, _ message: String, help: String? = nil) -> TransportFailure {
    TransportFailure(node: node, kind: kind, message: message, help: help)
  }

  /// Refuses a name with a leading dash, which a program could take for an option, and one with a line break, which
  /// would make a second line in a log.
  func validate() throws(TransportFailure) {
    for bastion in route {
      do { try bastion.validate() } catch { throw failure(of: bastion, error) }
    }
    try check(host, is: "host")
    try check(user, is: "user")
    if let become { try check(become, is: "user of `become:`") }
    if let hostKeyAlias { try check(hostKeyAlias, is: "host key alias") }
    if host.contains("@") {
      throw failure(
        .configuration, "the host “\(printable(host))” contains an @",
        help: "write the user as `user:` and the host as `host:`")
    }
    guard (1...65535).contains(port) else {
      throw failure(
        .configuration, "the port \(port) is not between 1 and 65535",
        help: "correct `port:` in the inventory")
    }
  }

  private func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
    !("!"..."~").contains(scalar) && (scalar.properties.isWhitespace || isControl(scalar))
  }

  private func check(_ name: String, is what: String) throws(TransportFailure) {
    let problem: String
    if name.isEmpty {
      problem = "is empty"
    } else if name.hasPrefix("-") {
      problem = "begins with a dash"
    } else if name.unicodeScalars.contains(where: isInvisible) {
      problem = "contains a space or a control character"
    } else {
      return
    }
    throw failure(
      .configuration, "the \(what) “\(printable(name))” \(problem)",
      help: "correct the \(what) of node \(node) in the inventory")
  }
}
