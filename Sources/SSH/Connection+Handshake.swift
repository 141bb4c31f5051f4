import Glibc
import Model
import Platform
import Transport

extension Connection {
  /// Needs a free handshake slot. Every end of the handshake releases it.
  func beginHandshake() {
    holdsSlot = true
    handshakeDeadline = .now + endpoint.connectTimeout
    dialLimit = endpoint.connectTimeout
    if isUnreachable { dialLimit = min(dialLimit, SSHEndpoint.unreachableTimeout) }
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
      // getaddrinfo may block for long. Neither the loop nor Swift's few pool threads may wait for it.
      let code = onOwnThread { [mailbox = reactor.mailbox, endpoint, index, attempt] in
        let answer = SocketAddress.resolve(host: endpoint.host, port: endpoint.port, numericOnly: false)
        mailbox.post(.resolved(connection: index, attempt: attempt, answer))
      }
      if let code { resolved(.failure(SystemError("start a thread", nil, code: code)), attempt: attempt) }
    }
    noteHandshakeDeadline()
  }

  func resolved(_ answer: Result<[SocketAddress], SystemError>, attempt: Int) {
    guard attempt == self.attempt, case .resolving = phase else { return }
    switch answer {
    case .success(let addresses):
      dial(addresses[...])
      noteHandshakeDeadline()
    case .failure(let error):
      failHandshake(
        endpoint.failure(
          .unreachable, "the host name \(endpoint.host) cannot be resolved: \(error.reason)",
          help: "check `host:` of node \(endpoint.node), or `getent hosts \(shellWord(endpoint.host))`"))
    }
  }

  /// Tries one address after the other. Each gets its share of the time that is left.
  func dial(_ addresses: ArraySlice<SocketAddress>) {
    var remaining = addresses
    while let address = remaining.popFirst() {
      do {
        let socket = try address.dial(keepalive: endpoint.keepalive, count: endpoint.keepaliveCount)
        let now = Instant.now
        let share = min(max(handshakeDeadline - now, .zero) / (remaining.count + 1), dialLimit)
        phase = .dialling(socket, remaining: remaining, until: now + share)
        isUnreachable = true
        guard watch(socket, writing: true) else {
          return failHandshake(endpoint.failure(.broken, "cannot watch a socket: \(errnoText(errno))"))
        }
        return
      } catch {
        dialErrors.append(error.reason)
      }
    }
    phase = .resolving
    failHandshake(unreachable())
  }

  func finishDial(_ socket: Int32, _ remaining: ArraySlice<SocketAddress>) {
    let code = connectionError(socket)
    // `wakeAgain` may wake a connection whose socket is not ready.
    guard code != EINPROGRESS else { return }
    isUnreachable = code == EHOSTUNREACH || code == ETIMEDOUT
    guard code == 0 else { return dialNext(remaining, closing: socket, because: errnoText(code)) }
    if Socket.roundTripTime(socket) >= endpoint.farAway { ahead.isFarAway = true }
    beginSession(on: socket)
  }

  func dialNext(_ remaining: ArraySlice<SocketAddress>, closing socket: Int32, because reason: String) {
    dialErrors.append(reason)
    unwatch()
    Glibc.close(socket)
    dial(remaining)
    noteHandshakeDeadline()
  }

  /// Takes over the connected socket.
  func beginSession(on socket: Int32) {
    // A failure closes the socket of this phase.
    phase = .dialling(socket, remaining: [], until: handshakeDeadline)
    do throws(TransportFailure) {
      knownKeys = try reactor.credentials.hostKeys(for: endpoint)
      let algorithms = try endpoint.algorithms(for: knownKeys)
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
      if session.wasDropped {
        return failHandshake(endpoint.hungUp("\(endpoint.place) hung up before the SSH handshake"))
      }
      let failure = brokenHandshake(session.errorText)
      // An old server signs with its RSA key only in a way that ssh_config has to allow.
      let mayBeOld = knownKeys.contains { $0.type == "ssh-rsa" }
      failHandshake(failure, remedy: failure.kind == .broken || mayBeOld ? .openSSHClient : remedyForHostKey)
    case .done:
      do throws(TransportFailure) {
        guard let key = session.serverKey() else {
          throw endpoint.failure(.broken, "\(endpoint.place) showed no host key")
        }
        try endpoint.verify(key, among: knownKeys)
        authenticate(session, prepareAuthentication())
      } catch {
        failHandshake(error, remedy: remedyForHostKey)
      }
    }
  }

  /// The recorded key may be out of date, while the node has a valid certificate. libssh cannot check that.
  private var remedyForHostKey: Remedy? {
    reactor.credentials.hasAuthority(for: endpoint) ? .openSSHClient : nil
  }

  /// Fails the commands that waited for this session. The next command tries again.
  func failHandshake(_ failure: TransportFailure, remedy: Remedy? = nil) {
    releaseSlot()
    reactor.credentials.forget()
    drop()
    if let first {
      lastRefusal = .now
      for command in exchange(&commands, with: []) { first.submit(command.ticket) }
    }
    for command in exchange(&commands, with: []) {
      command.ticket.remedy = remedy
      command.finish(.failure(failure))
    }
    for node in exchange(&waitingNodes, with: []) {
      node.failHandshake(node.endpoint.failure(of: endpoint, failure), remedy: remedy)
    }
  }
}
