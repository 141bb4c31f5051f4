import Model
import Platform
import Transport

/// Runs commands through the OpenSSH client, for nodes that need what libssh cannot do: a proxy command,
/// certificates, Kerberos, security keys.
///
/// Each node has one shared connection, which the client keeps in the background, and so has each bastion. A command goes
/// only over it, never over a connection of its own. So a command that found no shared connection certainly did not start.
actor OpenSSHClient {
  /// By `SSHEndpoint.connectionName`.
  private var connections: [String: Connection] = [:]
  private var directory: String?
  /// Nodes that did not answer when belay last tried to log in.
  private var unreachable: Set<NodeName> = []
  var longestLogin = Duration.zero
  let passphrases: Passphrases
  private let tell: @Sendable (String) -> Void
  private let logins: Slots
  /// A proxy command may log in to the same bastion for each node, and sshd begins to drop connections when 10 log in at
  /// once.
  private let newLogins = Slots(8)
  /// A security key signs for one login at a time.
  private let securityKey = Slots(1)
  /// Each `ssh` needs six descriptors to start.
  private lazy var processes = Slots(DescriptorRoom(connections: 6 * 4096).connections / 6)

  struct Connection {
    var socket: String
    var opening: Task<TransportFailure?, Never>

    /// Beside the socket.
    var config: String { socket + ".config" }
    /// The arguments for an `ssh` that reaches its node over this connection. Without the connection, it fails.
    var asProxy: [String] {
      ["-o", "ProxyCommand=ssh -F none -S \(socket) -o ProxyCommand=false -W \"[%h]:%p\" bastion"]
    }
  }

  init(passphrases: Passphrases, loginLimit: Int, tell: @escaping @Sendable (String) -> Void) {
    self.passphrases = passphrases
    self.tell = tell
    logins = Slots(loginLimit)
  }

  /// Settings that win over the user's. As a file, and not as arguments, they hold for each bastion too.
  static let rules = """
    BatchMode yes
    StrictHostKeyChecking yes
    NoHostAuthenticationForLocalhost no
    UpdateHostKeys no
    RemoteCommand none
    PermitLocalCommand no
    ClearAllForwardings yes
    ForwardAgent no
    ForwardX11 no
    RequestTTY no
    LogLevel ERROR

    """

  /// `ssh` prints this instead of opening a connection of its own. A shell of its own prints it: with a plain `echo`,
  /// ssh could see the end of the output first, and end the program before it has printed.
  private static let noConnection = "belay: the shared connection is gone"

  func run(_ request: CommandRequest, on endpoint: SSHEndpoint) async throws(TransportFailure)
    -> CommandResult
  {
    var (endpoint, mayOpenMore) = (endpoint, true)
    let deadline = ContinuousClock.now + request.timeout
    for attempt in 0... {
      if Task.isCancelled { throw endpoint.cancelled }
      // If a connection stays full for about 1.5 s, the command moves on to the next one.
      endpoint.connectionNumber = mayOpenMore ? attempt / 6 % SSHEndpoint.connectionsPerNode : 0
      let connection: Connection
      do {
        connection = try await connect(endpoint)
      } catch {
        guard endpoint.connectionNumber > 0 else { throw error }
        mayOpenMore = false
        continue
      }
      if let result = try await send(request, endpoint, over: connection) { return result }
      // The server takes only so many commands at once, or the connection has ended.
      try? await Task.sleep(for: .milliseconds(20 << (attempt % 6)))
      if await !control("check", connection.socket), !Task.isCancelled { forget(connection, of: endpoint) }
      if attempt > 0, ContinuousClock.now > deadline { break }
    }
    throw endpoint.failure(
      .broken, "\(endpoint.place) opens no channel for a command",
      help: "check MaxSessions in sshd_config on the node")
  }

  func close() async {
    let open = exchange(&connections, with: [:])
    for connection in open.values { connection.opening.cancel() }
    for connection in open.values { _ = await connection.opening.value }
    for connection in open.values {
      // A link leads to the operator's own connection, which stays open.
      if fileKind(connection.socket, followingLinks: false) != .symbolicLink {
        _ = await control("exit", connection.socket)
      }
      for file in [connection.socket, connection.config] { try? removeFile(file) }
    }
    await passphrases.stopAgent()
    if let directory { try? removeEmptyDirectory(directory) }
    directory = nil
  }

  // MARK: Connection

  func logIn(to endpoint: SSHEndpoint) async throws(TransportFailure) { _ = try await connect(endpoint) }

  /// Waits until one more login may begin. A login that takes over 1 s may be waiting for a dead node, so the next one begins.
  func inTurn<Answer>(_ endpoint: SSHEndpoint, _ logIn: () async -> Answer) async -> Answer {
    guard endpoint.hasOnlySecurityKeys, !unreachable.contains(endpoint.node) else {
      return await logins.holdingOne { await newLogins.holdingOne(atMost: .seconds(1), logIn) }
    }
    return await securityKey.holdingOne {
      // Without a terminal, `ssh` prints no prompt.
      if !Task.isCancelled { tell("touch your security key to log in to \(endpoint.host)") }
      return await logIn()
    }
  }

  /// Uses the connection now and then, until it is closed. So it stays open while belay runs, but not after a crash.
  func keepOpen(_ connection: Connection) {
    Task { [weak self] in
      repeat {
        try? await Task.sleep(for: .seconds(20))
      } while await self?.control("check", connection.socket) == true
    }
  }

  /// A login through a bastion may take longer than an unreachable node is given. So the login goes on, and a later command
  /// finds it done.
  func connect(_ endpoint: SSHEndpoint) async throws(TransportFailure) -> Connection {
    let limit = max(SSHEndpoint.unreachableTimeout, longestLogin * 2)
    let isUnreachable = unreachable.contains(endpoint.node)
    let connection = if let open = connections[endpoint.connectionName] { open } else { try begin(endpoint) }
    guard let failure = await value(of: connection.opening, within: isUnreachable ? limit : nil) else {
      if Task.isCancelled { throw endpoint.cancelled }
      throw endpoint.noAnswer(within: limit)
    }
    if let failure { throw failure }
    return connection
  }

  private func begin(_ endpoint: SSHEndpoint) throws(TransportFailure) -> Connection {
    do {
      let socket = try newPath()
      var connection = Connection(socket: socket, opening: Task { nil })
      try replaceFile(connection.config, with: Array(endpoint.clientRules.utf8))
      connection.opening = Task { [connection] in
        let failure = await open(endpoint, connection)
        if failure != nil { forget(connection, of: endpoint) }
        let isDead = ["No route to host", SSHEndpoint.noWay].contains {
          failure?.message.contains($0) == true
        }
        guard endpoint.connectionNumber == 0 else { return failure }
        if failure?.kind == .timeout || isDead {
          unreachable.insert(endpoint.node)
        } else if failure?.kind != .cancelled {
          unreachable.remove(endpoint.node)
        }
        return failure
      }
      connections[endpoint.connectionName] = connection
      return connection
    } catch {
      throw endpoint.failure(.broken, "cannot prepare a connection of ssh: \(error)")
    }
  }

  /// An unused name in a private directory.
  func newPath() throws -> String {
    // The path of a socket may have 107 characters at most, so this cannot lie in the working directory.
    let directory = directory ?? "/tmp/belay-ssh-\(randomHex(digits: 16))"
    if self.directory == nil { try makeDirectory(directory) }
    self.directory = directory
    return Path.join(directory, randomHex(digits: 8))
  }

  /// Another task may have opened a new connection since.
  func forget(_ connection: Connection, of endpoint: SSHEndpoint) {
    guard connections[endpoint.connectionName]?.socket == connection.socket else { return }
    connections[endpoint.connectionName] = nil
    for file in [connection.socket, connection.config] { try? removeFile(file) }
  }

  /// The socket alone says which connection is meant; any host name will do.
  func control(_ act: String, _ socket: String) async -> Bool {
    (try? await ssh(["-F", "none", "-S", socket, "-O", act, "node"], timeout: .seconds(5)))?.isSuccess == true
  }

  /// `agent`: another agent than the user's, also for the `ssh` of a proxy command.
  func ssh(_ arguments: [String], agent: String? = nil, timeout: Duration) async throws -> SubprocessResult {
    var call = Subprocess(
      "ssh", (agent.map { ["-o", "IdentityAgent=\($0)"] } ?? []) + arguments, timeout: timeout)
    call.environment = agent.map { Host.variables.merging(["SSH_AUTH_SOCK": $0]) { $1 } }
    // A proxy command that asked at the terminal would be stopped, and would seem to hang.
    call.hasOwnSession = true
    return try await processes.holdingOne { try await call.run() }
  }

  // MARK: Command

  /// Returns nil if the command certainly did not start.
  private func send(
    _ request: CommandRequest, _ endpoint: SSHEndpoint, over connection: Connection
  ) async throws(TransportFailure) -> CommandResult? {
    let options = [
      "-F", connection.config, "-S", connection.socket, "-o", "ControlMaster=no", "-o",
      "ProxyCommand=sh -c 'echo \(Self.noConnection) >&2'",
    ]
    let call = Subprocess(
      "ssh", options + endpoint.clientCall + [request.command], stdin: request.stdin,
      outputLimit: request.outputLimit, timeout: request.timeout)
    let result = try await processes.holdingOne { () throws(TransportFailure) in
      if let limit = request.startBefore, limit < ContinuousClock.now { throw endpoint.waitedTooLong }
      do { return try await call.run() } catch { throw endpoint.failure(.broken, "\(error)") }
    }
    let exit: CommandExit
    switch result.exit {
    case .status(255):
      if result.stderr.text.contains(Self.noConnection), result.stdout.total == 0 { return nil }
      let why = "the connection to \(endpoint.place) was lost, or the command itself ended with 255"
      exit = .unknown(reason: "ssh ended with 255: \(result.stderr.lastError ?? why)")
    case .status(let status): exit = .status(Int(status))
    case .signal(let signal): exit = .unknown(reason: "ssh was ended by signal \(signal)")
    case .timedOut: exit = .unknown(reason: "no exit within \(durationText(request.timeout))")
    case .cancelled: exit = .unknown(reason: "cancelled while the command ran")
    }
    return CommandResult(exit: exit, stdout: result.stdout, stderr: result.stderr)
  }
}

func lastLine(of text: String) -> String? {
  text.split(whereSeparator: \.isNewline).last { !$0.allSatisfy(\.isWhitespace) }.map {
    printable(String($0))
  }
}

/// Nil if the task takes longer than the limit, or if the calling task is cancelled. The awaited task goes on.
private func value<Value: Sendable>(of task: Task<Value, Never>, within limit: Duration?) async -> Value? {
  let (answers, answer) = AsyncStream.makeStream(of: Value?.self)
  Task { answer.yield(await task.value) }
  if let limit {
    Task {
      try? await Task.sleep(for: limit)
      answer.yield(nil)
    }
  }
  for await first in answers { return first }
  return nil
}
