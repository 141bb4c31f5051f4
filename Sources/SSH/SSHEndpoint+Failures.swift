import Model
import Platform
import Transport

/// The error messages for everything that can prevent a session.
extension SSHEndpoint {
  var agentPath: String? {
    agentSocket ?? Host.environment("SSH_AUTH_SOCK").flatMap { $0.isEmpty ? nil : $0 }
  }

  var cancelled: TransportFailure { failure(.cancelled, "cancelled before the command started") }
  var waitedTooLong: TransportFailure { failure(.timeout, "not sent: it had to wait for \(place) too long") }

  func notStarted(_ why: String) -> TransportFailure {
    failure(
      .configuration, "\(place) did not start the command: \(why)",
      help:
        "check the login shell of \(printable(user)), its startup files, ForceCommand in sshd_config, and sudo"
    )
  }

  func failure(throughBastion cause: TransportFailure, help: String?) -> TransportFailure {
    let label = "through a bastion: "
    var failure = cause
    failure.node = node
    if !cause.message.hasPrefix(label) { (failure.message, failure.help) = (label + cause.message, help) }
    return failure
  }

  func noKeys(_ authentication: Authentication) -> TransportFailure {
    var problems = authentication.unusable
    if identityFiles.isEmpty { problems.append("no identity file is named") }
    return failure(
      .configuration, "there is no key to log in to \(place) with: " + problems.joined(separator: "; "),
      help: "name a readable key as `identity:` of node \(node), or start an agent and `ssh-add` the key")
  }

  func refusedKeys(
    _ authentication: Authentication, _ session: Session, hungUp: String?
  ) -> TransportFailure {
    var message =
      "\(place) does not let \(printable(user)) in; tried \(authentication.refused.joined(separator: ", "))"
    let methods = session.acceptedMethods
    if !methods.isEmpty { message += "; the server accepts \(methods.joined(separator: ", "))" }
    if let hungUp { message += "; the server hung up (\(hungUp))" }
    if !authentication.unusable.isEmpty {
      message += "; not tried: " + authentication.unusable.joined(separator: "; ")
    }
    if hungUp?.contains("Too many authentication failures") == true {
      return failure(
        .authentication, message,
        help: "the server takes only so many keys (MaxAuthTries): name the right one as `identity:` of node "
          + "\(node), which is offered first, also from the agent")
    }
    return failure(
      .authentication, message,
      help: "the public half of one of these keys must be in ~\(printable(user))/.ssh/authorized_keys on the "
        + "node; try `ssh -p \(port) \(shellWord("\(user)@\(host)"))`")
  }

  func needsPassphrase(_ key: LockedKey) -> TransportFailure {
    failure(
      .configuration, "\(place) accepts the key \(key.path), but \(key.problem)",
      help: "belay asks for the passphrase only at a terminal")
  }

  func needsMoreThanAKey() -> TransportFailure {
    failure(
      .authentication,
      "\(place) accepted a key of \(printable(user)) but wants a second proof, such as a one-time password",
      help:
        "runbooks cannot answer it: let this user in with a key alone (AuthenticationMethods in sshd_config)")
  }
}

extension Connection {
  func unreachable() -> TransportFailure {
    let seen = dialErrors.withoutRepetitions
    return endpoint.failure(
      .unreachable, "\(endpoint.place) cannot be reached: \(seen.joined(separator: ", "))",
      help: "check that the node is up and its sshd listens there: "
        + "`ssh-keyscan -p \(endpoint.port) \(shellWord(endpoint.host))`")
  }

  func handshakeTimeout() -> TransportFailure {
    let limit = durationText(endpoint.connectTimeout)
    let message =
      switch phase {
      case .resolving: "the host name \(endpoint.host) was not resolved within \(limit)"
      case .dialling: "\(endpoint.place) did not answer within \(limit)"
      case .tunnelling: "\(endpoint.place) did not answer its bastion within \(durationText(dialLimit))"
      case .exchangingKeys:
        "\(endpoint.place) took the connection but did not finish the key exchange within \(limit)"
      default: "\(endpoint.place) did not finish the login of \(printable(endpoint.user)) within \(limit)"
      }
    return endpoint.failure(
      .timeout, message, help: "check the node and the network between, or raise `connect_timeout:`")
  }

  func brokenHandshake(_ text: String) -> TransportFailure {
    if text.contains("server host key algo") {
      return endpoint.failure(
        .hostKeyUnknown,
        "\(endpoint.place) has no host key of a type that \(endpoint.knownHostsList) has for "
          + endpoint.knownHostsName,
        help: endpoint.recordKeyHelp)
    }
    return endpoint.failure(
      .broken, "\(endpoint.place) did not complete the SSH handshake: \(text)",
      help: "check that an SSH server listens there and what it logs: `ssh -v -p \(endpoint.port) "
        + "\(shellWord(endpoint.host))`")
  }
}
