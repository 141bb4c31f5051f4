import Glibc
package import Model
import Platform
import Synchronization
package import Transport

/// Runs commands over libssh, or through the OpenSSH client where a node needs it.
///
/// libssh: one thread for all nodes, one session for each node, and many commands at once on it.
///
/// Only that thread uses the sessions, and it never blocks. Callers post to its mailbox and await the result.
package final class SSHTransport: CommandTransport {
  private let endpoints: [NodeName: SSHEndpoint]
  private let ordered: [SSHEndpoint]
  private let handshakeLimit: Int
  /// Nil until the first command or `connect(to:)` starts the thread.
  private let mailbox = Mutex<Mailbox?>(nil)
  private let openSSH: OpenSSHClient
  /// Background logins that `connect(to:)` has started. `close()` cancels them.
  private let logins = Mutex<[Task<Void, Never>]>([])
  /// The client for each node that libssh could not log in to.
  private let choices = Mutex<[NodeName: SSHClient]>([:])
  private let otherUser: OtherUser
  private let passphrases: Passphrases
  private let retries = LoginRetries()

  /// - Parameters:
  ///   - handshakeLimit: How many nodes may be connecting at the same time.
  ///   - password: Shows a prompt, and returns the password for `sudo` or `su`. Called only if a node needs the password,
  ///     and again if a node refuses it before two have accepted it.
  ///   - passphrase: Asks for the passphrase of a key file. Called only if the node accepts this key, and no other worked.
  ///   - tell: Shows a line to the operator.
  package init(
    endpoints: [SSHEndpoint], handshakeLimit: Int = 64,
    password: @escaping @Sendable (String) async -> String? = { _ in nil },
    passphrase: @escaping @Sendable (String) async -> String? = { _ in nil },
    tell: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    passphrases = Passphrases(ask: passphrase)
    openSSH = OpenSSHClient(passphrases: passphrases, loginLimit: handshakeLimit, tell: tell)
    otherUser = OtherUser(password: password)
    ordered = endpoints
    self.endpoints = Dictionary(endpoints.map { ($0.node, $0) }, uniquingKeysWith: { first, _ in first })
    self.handshakeLimit = handshakeLimit
  }

  deinit {
    mailbox.withLock { $0?.post(.stop) }
  }

  package func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult {
    guard let endpoint = endpoints[request.node] else {
      throw TransportFailure(
        node: request.node, kind: .configuration, message: "no node is named \(request.node)",
        help: "add it to the inventory")
    }
    try endpoint.validate()
    // C would end the command at the NUL, and the node would run only its beginning.
    if request.command.utf8.contains(0) {
      throw endpoint.failure(
        .configuration, "the command contains a NUL character", help: "remove it from the step or its inputs")
    }
    var (request, user) = (request, endpoint.become)
    let usual = user ?? endpoint.user
    // A step with `become:` starts as root, and then switches to its user. BELAY_USER is the user of the other steps.
    if let wanted = request.rootFor, wanted != usual, usual != "root" {
      request.command = "export BELAY_USER=\(shellWord(usual))\n\(request.command)"
      user = endpoint.user == "root" ? nil : "root"
    }
    let deliver: OtherUser.Deliver = { [self] (request) throws(TransportFailure) in
      try await retries.run(on: endpoint.node) { () throws(TransportFailure) in
        try await self.deliver(request, to: endpoint)
      }
    }
    var way: OtherUser.Way?
    if let user { way = try await otherUser.way(to: user, on: endpoint, deliver) }
    let sent = request.forLoginShell(becoming: way)
    // Linux takes no longer argument. For a much longer one, sshd even closes the connection.
    guard sent.command.utf8.count < 128 << 10 else {
      throw endpoint.failure(
        .configuration,
        "the command is too long: \(sent.command.utf8.count >> 10) KiB with its quotes, and the limit is 128 KiB",
        help: "write the script to the node with a `file:` act, and run that file")
    }
    let result = try await deliver(sent)
    if let own = result.afterStart(outputLimit: request.outputLimit) { return own }
    if case .unknown = result.exit { return CommandResult(exit: result.exit) }
    // The exit status is that of the login shell or of sudo, and says nothing about the command.
    await otherUser.forgetWays(on: endpoint.node)
    if let why = result.lastWords, !result.stdout.isTruncated { throw endpoint.notStarted(why) }
    return CommandResult(exit: .unknown(reason: "the node did not confirm that the command started"))
  }

  package func connect(to nodes: [NodeName]) {
    for node in nodes {
      guard let endpoint = endpoints[node], (try? endpoint.validate()) != nil else { continue }
      if (endpoint.client ?? choices.withLock { $0[node] }) == .openssh {
        let login = Task { [openSSH] in _ = try? await openSSH.logIn(to: endpoint) }
        logins.withLock { $0.append(login) }
      } else if let mailbox = try? startedMailbox(for: endpoint) {
        mailbox.post(.connect(node))
      }
    }
  }

  /// Does not log in to the node, only to the bastions on the way.
  package func hostKey(shownBy endpoint: SSHEndpoint) async throws(TransportFailure) -> ShownHostKey {
    try await retries.run(on: endpoint.node) { () throws(TransportFailure) in
      try await openSSH.hostKey(shownBy: endpoint)
    }
  }

  private func deliver(
    _ request: CommandRequest, to endpoint: SSHEndpoint
  ) async throws(TransportFailure) -> CommandResult {
    let client = endpoint.client ?? choices.withLock { $0[endpoint.node] }
    if client == .openssh { return try await openSSH.run(request, on: endpoint) }
    var (answer, remedy) = try await send(request, to: endpoint)
    while case .passphrase(let file)? = remedy, let unlocked = await passphrases.unlock(file) {
      mailbox.withLock { $0?.post(.unlocked(unlocked.key)) }
      (answer, remedy) = try await send(request, to: endpoint)
    }
    guard case .failure(let failure) = answer, remedy != nil, client == nil else { return try answer.get() }
    // libssh could not log in. Try the program `ssh`: it also supports Kerberos, security keys and more ciphers.
    do throws(TransportFailure) {
      try await openSSH.logIn(to: endpoint)
    } catch {
      if error.mayBeOverloaded { throw error }
      // The node may answer next time.
      if ![.cancelled, .timeout, .unreachable].contains(error.kind) { choose(.libssh, for: endpoint) }
      throw failure.also(error)
    }
    choose(.openssh, for: endpoint)
    return try await openSSH.run(request, on: endpoint)
  }

  /// Keeps the first choice for a node. Trying the other client again would add failed logins to the node's log.
  private func choose(_ client: SSHClient, for endpoint: SSHEndpoint) {
    choices.withLock { choices in
      if choices[endpoint.node] == nil { choices[endpoint.node] = client }
    }
  }

  private func send(
    _ request: CommandRequest, to endpoint: SSHEndpoint
  ) async throws(TransportFailure) -> (Ticket.Answer, Remedy?) {
    let mailbox = try startedMailbox(for: endpoint)
    let ticket = Ticket(request)
    let answer = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        ticket.wait(continuation)
        mailbox.post(.run(ticket))
      }
    } onCancel: {
      ticket.cancel()
      mailbox.post(.cancel(ticket))
    }
    return (answer, ticket.remedy)
  }

  package func close() async {
    let begun = logins.withLock { exchange(&$0, with: []) }
    for login in begun { login.cancel() }
    for login in begun { await login.value }
    await openSSH.close()
    guard let mailbox = mailbox.withLock({ $0 }) else { return }
    await withCheckedContinuation { mailbox.post(.close($0)) }
  }

  private func startedMailbox(for endpoint: SSHEndpoint) throws(TransportFailure) -> Mailbox {
    do throws(SystemError) {
      return try mailbox.withLock { (mailbox: inout Mailbox?) throws(SystemError) -> Mailbox in
        if let mailbox { return mailbox }
        let started = try startLoop(ordered, handshakeLimit: handshakeLimit)
        mailbox = started
        return started
      }
    } catch {
      throw endpoint.failure(
        .broken, "cannot start the SSH event loop: \(error)",
        help: "raise the limit on open files (`ulimit -n`)")
    }
  }
}

private func startLoop(_ endpoints: [SSHEndpoint], handshakeLimit: Int) throws(SystemError) -> Mailbox {
  let bastions = Set(endpoints.map(\.route)).reduce(0) { $0 + $1.count }
  // A tunnel takes two descriptors.
  let each = bastions == 0 ? 1 : 2
  let room = DescriptorRoom(connections: (endpoints.count + bastions) * each)
  let (mailbox, poller) = try (Mailbox(), Poller())
  guard poller.add(mailbox.wakeUp.descriptor, token: Reactor.mailboxToken, writing: false) else {
    throw SystemError("watch a descriptor", nil, code: errno)
  }
  let code = onOwnThread {
    let reactor = Reactor(
      mailbox: mailbox, poller: poller, handshakeLimit: min(handshakeLimit, room.handshakes))
    ExitGuard.enter()
    Hub(endpoints: endpoints, reactor: reactor, connectionLimit: max(1, room.connections / each - bastions))
      .run()
    ExitGuard.leave()
  }
  if let code { throw SystemError("start a thread", nil, code: code) }
  return mailbox
}
