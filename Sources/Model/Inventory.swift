/// An inventory with all inherited settings resolved.
package struct Inventory: Sendable {
  package var clusters: [Cluster]
  package init(clusters: [Cluster]) { self.clusters = clusters }
}

package struct Cluster: Sendable {
  package var name: ClusterName
  package var system: Located<SystemName>
  package var nodes: [Node]
  package var groups: [NodeGroup] = []
  /// The clusters that this one needs, directly or through others. A run locks them too.
  package var depends: [Located<ClusterName>] = []
  /// Nil if plans need no approval.
  package var approvals: ApprovalRule?
  /// The version of the system, if belay must distinguish versions.
  package var dialect: Located<String>?
  /// A command on the controller that belay notifies about the cluster's runs.
  package var notify: String?
  package var queue = QueueSettings()
  package var location: SourceLocation

  package init(name: ClusterName, system: Located<SystemName>, nodes: [Node], location: SourceLocation) {
    self.name = name
    self.system = system
    self.nodes = nodes
    self.location = location
  }

  package func node(_ name: NodeName) -> Node? { nodes.first { $0.name == name } }
  package func group(_ name: String) -> NodeGroup? { groups.first { $0.name == name } }
}

/// A named group of nodes, for example a zone or a rack.
package struct NodeGroup: Hashable, Sendable {
  package var name: String
  package var members: [NodeName]
  package var location: SourceLocation

  package init(name: String, members: [NodeName], location: SourceLocation) {
    self.name = name
    self.members = members
    self.location = location
  }
}

package struct Node: Sendable {
  package var name: NodeName
  package var address: String
  package var state: NodeState
  package var ssh: SSHSettings
  /// The cluster's variables, overridden by the node's own.
  package var variables: Value.Object
  package var location: SourceLocation

  package init(
    name: NodeName, address: String, state: NodeState, ssh: SSHSettings, variables: Value.Object,
    location: SourceLocation
  ) {
    self.name = name
    self.address = address
    self.state = state
    self.ssh = ssh
    self.variables = variables
    self.location = location
  }
}

package enum SSHClient: String, CaseIterable, Codable, Sendable { case openssh, libssh }

/// How belay reaches a node. Each key is inherited separately: inventory, cluster, node.
package struct SSHSettings: Hashable, Codable, Sendable {
  /// Nil means the node's address.
  package var host: String?
  package var port: Int?
  package var user: String?
  package var identityFiles: [String]?
  package var knownHostsFiles: [String]?
  package var useAgent: Bool?
  package var connectTimeoutSeconds: Double?
  /// The ssh_config file, or `none`. Nil means the user's own.
  package var configFile: String?
  /// Nil means libssh, or the OpenSSH client where ssh_config asks for something that libssh cannot do.
  package var client: SSHClient?
  /// The user that commands run as on the node, through `sudo`.
  package var become: String?
  /// The bastions on the way to the node, as `ssh -J` takes them; `none` for an inherited one.
  package var jump: [String]?

  package init(
    host: String? = nil, port: Int? = nil, user: String? = nil, identityFiles: [String]? = nil,
    knownHostsFiles: [String]? = nil, useAgent: Bool? = nil, connectTimeoutSeconds: Double? = nil,
    configFile: String? = nil, client: SSHClient? = nil, become: String? = nil,
    jump: [String]? = nil
  ) {
    self.host = host
    self.port = port
    self.user = user
    self.identityFiles = identityFiles
    self.knownHostsFiles = knownHostsFiles
    self.useAgent = useAgent
    self.connectTimeoutSeconds = connectTimeoutSeconds
    self.configFile = configFile
    self.client = client
    self.become = become
    self.jump = jump
  }
}
