import Model

/// The arguments and the configuration for the OpenSSH client.
extension SSHEndpoint {
  /// The last of the bastions, which is reached through the others. Its name tells apart bastions that are reached with
  /// other settings.
  var bastion: SSHEndpoint? {
    guard let last = bastions.last else { return nil }
    let given = GivenHost(last)
    var bastion = self
    bastion.node = NodeName((bastions + [clientConfig ?? "", clientSettings]).joined(separator: "\n"))
    (bastion.host, bastion.port, bastion.clientHost) = (given.host, given.port ?? 0, given.host)
    bastion.bastions.removeLast()
    (bastion.client, bastion.connectionNumber, bastion.isBastion) = (.openssh, 0, true)
    // As with `ssh -J`, the node's own arguments are not for its bastion.
    bastion.clientArguments =
      (given.user.map { ["-l", $0] } ?? []) + (given.port.map { ["-p", "\($0)"] } ?? [])
    return bastion
  }

  /// `ssh-keygen` gives such keys names that end in `_sk`. libssh cannot sign with them.
  package var hasOnlySecurityKeys: Bool {
    !identityFiles.isEmpty && identityFiles.allSatisfy { $0.hasSuffix("_sk") }
  }

  var connectionName: String { "\(connectionNumber) \(node)" }

  /// The arguments that name the node to the OpenSSH client.
  var clientCall: [String] { clientArguments + ["--", clientHost ?? host] }

  /// An ssh_config for this node. As with `ssh -F FILE`, a file that is named replaces both the user's and the system's.
  var clientRules: String {
    let rules = OpenSSHClient.rules + clientSettings
    return switch clientConfig {
    case _ where client == .libssh && route.isEmpty, "none"?: rules
    case let file?: rules + "Include \"\(file)\"\n"
    case nil: rules + "Include ~/.ssh/config\nInclude /etc/ssh/ssh_config\n"
    }
  }
}
