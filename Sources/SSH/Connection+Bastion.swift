import Model
import Platform
import Transport

/// A connection as a bastion. It runs no commands, and carries one tunnel for each node or bastion behind it.
extension Connection {
  /// Gives each tunnel one turn. Returns whether one of them has more to do.
  func advanceTunnels(_ session: Session) -> Bool {
    var isBusy = false
    for tunnel in tunnels {
      let turn = tunnel.carry(over: session)
      if case .waiting = turn { continue }
      if case .refused = turn, !session.isConnected { break }
      isBusy = true
      if let index = tunnels.lastIndex(where: { $0 === tunnel }) { tunnels.remove(at: index) }
      switch turn {
      // It goes to the end of the line: a large copy must not hold up the other nodes.
      case .busy: tunnels.append(tunnel)
      case .opened(let socket):
        tunnels.append(tunnel)
        tunnel.node?.isUnreachable = false
        tunnel.node?.beginSession(on: socket)
      case .refused:
        if let node = tunnel.node {
          node.failHandshake(node.endpoint.noTunnel(from: endpoint, session.errorText))
        }
      case .noSocket(let code):
        if let node = tunnel.node {
          node.failHandshake(node.endpoint.failure(.broken, "cannot open a socket: \(errnoText(code))"))
        }
      case .ended, .waiting: break
      }
    }
    return isBusy
  }
}

/// A connection behind a bastion.
extension Connection {
  func openTunnel(through bastion: Connection) {
    guard case .ready(let session) = bastion.phase else { return bastionWasLost(bastion.lastLoss) }
    guard let tunnel = Tunnel(to: self, over: session) else {
      return failHandshake(endpoint.failure(.broken, "libssh cannot open a channel: out of memory"))
    }
    bastion.tunnels.append(tunnel)
    self.tunnel = tunnel
    phase = .tunnelling(until: .now + dialLimit)
    isUnreachable = true
    if bastion.ahead.isFarAway { ahead.isFarAway = true }
    reactor.wakeAgain(bastion.index)
  }

  /// A handshake begins once more, on a new connection to the bastion.
  func bastionWasLost(_ reason: String) {
    if case .ready(let session) = phase {
      // An exit status may have arrived just before.
      _ = session.pump()
      return lose(session, because: "through a bastion: \(reason)")
    }
    isUnreachable = false
    if wasRerouted {
      return failHandshake(
        endpoint.failure(.unreachable, "through a bastion: \(reason)", help: "read the log of its sshd"))
    }
    releaseSlot()
    drop()
    wasRerouted = true
    queueHandshake()
  }

  /// The kernel's keepalive reaches only the first bastion. So belay itself asks whether the node is still there.
  func probe(_ session: Session, _ now: Instant) {
    guard bastion != nil, let interval = endpoint.keepalive else { return }
    var state = probing ?? (next: now + interval, bytesRead: session.bytesRead, unanswered: 0)
    let isDue = state.next <= now
    if isDue {
      state = (
        now + interval, session.bytesRead, session.bytesRead == state.bytesRead ? state.unanswered + 1 : 1
      )
    }
    probing = state
    reactor.note(state.next)
    guard isDue else { return }
    guard state.unanswered <= endpoint.keepaliveCount else {
      return lose(session, because: "no answer for \(durationText(interval * endpoint.keepaliveCount))")
    }
    session.sendKeepalive()
    advanceCommands()
  }
}

extension SSHEndpoint {
  /// libssh keeps only the last error of a session. If several nodes fail at once, it may be that of another node.
  fileprivate func noTunnel(from bastion: SSHEndpoint, _ text: String) -> TransportFailure {
    if text.contains("error (1)") {
      return failure(
        .unreachable, "the bastion \(bastion.place) does not allow a connection to \(place)",
        help: "check AllowTcpForwarding and PermitOpen in its sshd_config, and `restrict` in authorized_keys")
    }
    let why = text.split(separator: ") ", maxSplits: 1).last ?? ""
    return failure(
      .unreachable, "\(place) cannot be reached from the bastion \(bastion.place): \(why)",
      help: "check on the bastion that the node is up: `ssh-keyscan -p \(port) \(shellWord(host))`")
  }

  /// The failure of a bastion as that of a node behind it. Advice for nodes does not fit a bastion.
  func failure(of bastion: SSHEndpoint, _ cause: TransportFailure) -> TransportFailure {
    failure(
      throughBastion: cause, help: cause.mayBeOverloaded ? cause.help : bastion.helpByHand(for: cause.kind))
  }
}
