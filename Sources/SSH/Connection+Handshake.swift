import Glibc
import Model
import Platform
import Transport

extension Connection {
  /// Needs a free handshake slot. Every end of the handshake releases it.
  func beginHandshake() {
    takeSlot()
    handshakeDeadline = .now + endpoint.connectTimeout
    dialLimit = endpoint.connectTimeout
    if isSilent { dialLimit = min(dialLimit, SSHEndpoint.silentNodeTimeout) }
    dialErrors = []
    phase = .resolving
    if let bastion {
      openTunnel(through: bastion)
    } else if case .success(let addresses) = SocketAddress.resolve(
      host: endpoint.host, port: endpoint.port, numericOnly: true)
    {
      // A numeric address needs no name server, and so no thread.
      dial(addresses[...])
    } else {
      let (mailbox, index, attempt) = (reactor.mailbox, index, attempt)
      Resolver.resolve(host: endpoint.host, port: endpoint.port) { answer in
        mailbox.post(.resolved(connection: index, attempt: attempt, answer))
      }
    }
    noteHandshakeDeadline()
  }

  func resolved(_ answer: Result<[SocketAddress], ResolveError>, attempt: Int) {
    guard attempt == self.attempt, case .resolving = phase else { return }
    switch answer {
    case .success(let addresses):
      dial(addresses[...])
      noteHandshakeDeadline()
    case .failure(let error):
      failHandshake(
        endpoint.failure(
          .unreachable, "the host name \(endpoint.host) cannot be resolved: \(error.text)",
          help: "check `host:` of node \(endpoint.node), or `getent hosts \(shellWord(endpoint.host))`"))
    }
  }

  /// Tries one address after the other. Each gets its share of the time that is left.
  func dial(_ addresses: ArraySlice<SocketAddress>) {
    var remaining = addresses
    while let address = remaining.popFirst() {
      switch address.dial(keepalive: endpoint.keepalive, count: endpoint.keepaliveCount) {
      case .failure(let error):
        dialErrors.append(errnoText(error.code))
      case .success(let socket):
        let now = Instant.now
        let share = min(max(handshakeDeadline - now, .zero) / (remaining.count + 1), dialLimit)
        phase = .dialling(socket, remaining: remaining, until: now + share)
        isSilent = true
        guard watch(socket, writing: true) else {
          return failHandshake(endpoint.failure(.broken, "cannot watch a socket: \(errnoText(errno))"))
        }
        return
      }
    }
    phase = .resolving
    failHandshake(unreachable())
  }

  func finishDial(_ socket: Int32, _ remaining: ArraySlice<SocketAddress>) {
    let code = connectionError(socket)
    // `lookAgain` may wake a connection whose socket is not ready.
    guard code != EINPROGRESS else { return }
    isSilent = code == EHOSTUNREACH || code == ETIMEDOUT
    guard code == 0 else {
      dialErrors.append(errnoText(code))
      unwatch()
      Glibc.close(socket)
      dial(remaining)
      return noteHandshakeDeadline()
    }
    if Socket.roundTripTime(socket) >= endpoint.farAway { ahead.isWorthIt = true }
    beginSession(on: socket)
  }

  /// Takes over the connected socket.
  func beginSession(on socket: Int32) {
    // A failure closes the socket of this phase.
    phase = .dialling(socket, remaining: [], until: handshakeDeadline)
    do throws(TransportFailure) {
      let known = try reactor.credentials.hostKeys(for: endpoint)
      let algorithms = try endpoint.algorithms(for: known)
      guard let session = Session(descriptor: socket, endpoint: endpoint, hostKeyAlgorithms: algorithms)
      else {
        unwatch()
        phase = .resolving
        return failHandshake(endpoint.failure(.broken, "libssh cannot open a session: out of memory"))
      }
      phase = .exchangingKeys(session)
      exchangeKeys(session)
    } catch {
      failHandshake(error)
    }
  }

  func exchangeKeys(_ session: Session) {
    switch session.exchangeKeys() {
    case .pending: settle(session)
    case .failed:
      let failure = brokenHandshake(session.errorText)
      failHandshake(failure, remedy: failure.kind == .broken ? .openSSHClient : nil)
    case .done:
      do throws(TransportFailure) {
        try verifyHostKey(session)
        authenticate(session, prepareAuthentication())
      } catch {
        failHandshake(error)
      }
    }
  }

  private func verifyHostKey(_ session: Session) throws(TransportFailure) {
    guard let key = session.serverKey() else {
      throw endpoint.failure(.broken, "\(endpoint.place) showed no host key")
    }
    try endpoint.verify(key, among: reactor.credentials.hostKeys(for: endpoint))
  }

  /// Fails the commands that waited for this session. The next command tries again.
  func failHandshake(_ failure: TransportFailure, remedy: Remedy? = nil) {
    releaseSlot()
    reactor.credentials.forget()
    drop()
    let waiting = commands
    commands = []
    for command in waiting {
      command.ticket.remedy = remedy
      command.ticket.answer(.failure(failure))
    }
    for node in takeWaitingNodes() {
      node.failHandshake(node.endpoint.failure(of: endpoint, failure), remedy: remedy)
    }
  }
}
