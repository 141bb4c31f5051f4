import Model
import Platform
import Transport

/// Runs commands through the OpenSSH client, for nodes that need what libssh cannot do: a proxy command,
/// certificates, Kerberos, security keys.
///
/// Each node has one shared connection, which the client keeps in the background, and so has each bastion. A command goes
/// only over it, never over a connection of its own. So a command that found no shared connection certainly did not start.
actor OpenSSHClient {
  /// Of nodes and bastions.
  private var connections: [NodeName: Connection] = [:]
  private var directory: String?
  /// Nodes that did not answer when belay last tried to log in.
  private var unreachable: Set<NodeName> = []
  private var longestLogin = Duration.zero
  private var free = 8
  private var waiting: [CheckedContinuation<Void, Never>] = []

  private struct Connection {
    var socket: String
    var opening: Task<TransportFailure?, Never>

    /// Beside the socket.
    var config: String { socket + ".config" }
  }

  /// Settings that win over the user's. As a file, and not as arguments, they hold for each bastion too.
  static let rules = """
    BatchMode yes
    StrictHostKeyChecking yes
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
    for attempt in 1...12 {
      if Task.isCancelled { throw endpoint.cancelled }
      let connection = try await connect(endpoint)
      if let limit = request.startBefore, limit < ContinuousClock.now {
        throw endpoint.failure(.timeout, "not sent: it had to wait for \(endpoint.place) too long")
      }
      if let result = try await send(request, endpoint, over: connection) { return result }
      // The server takes only so many commands at once, or the connection has ended.
      try? await Task.sleep(for: .milliseconds(min(20 << attempt, 1000)))
      if await !control("check", connection) { forget(connection, of: endpoint.node) }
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
      _ = await control("exit", connection)
      try? removeFile(connection.config)
    }
    if let directory { try? removeEmptyDirectory(directory) }
    directory = nil
  }

  // MARK: Connection

  func logIn(to endpoint: SSHEndpoint) async throws(TransportFailure) { _ = try await connect(endpoint) }

  /// A login through a bastion may take longer than an unreachable node is given. So the login goes on, and a later command
  /// finds it done.
  private func connect(_ endpoint: SSHEndpoint) async throws(TransportFailure) -> Connection {
    let limit = max(SSHEndpoint.unreachableTimeout, longestLogin * 2)
    let isUnreachable = unreachable.contains(endpoint.node)
    let connection = if let open = connections[endpoint.node] { open } else { try begin(endpoint) }
    guard let failure = await value(of: connection.opening, within: isUnreachable ? limit : nil) else {
      if Task.isCancelled { throw endpoint.cancelled }
      throw endpoint.noAnswer(within: limit)
    }
    if let failure { throw failure }
    return connection
  }

  private func begin(_ endpoint: SSHEndpoint) throws(TransportFailure) -> Connection {
    do {
      // The path of a socket may have 107 characters at most, so this cannot lie in the working directory.
      let directory = directory ?? "/tmp/belay-ssh-\(randomHex(digits: 16))"
      if self.directory == nil { try makeDirectory(directory) }
      self.directory = directory
      let socket = Path.join(directory, randomHex(digits: 8))
      var connection = Connection(socket: socket, opening: Task { nil })
      try replaceFile(connection.config, with: Array(endpoint.clientRules.utf8))
      connection.opening = Task { [connection] in
        let failure = await open(endpoint, connection)
        if failure != nil { forget(connection, of: endpoint.node) }
        let isDead = ["No route to host", SSHEndpoint.noWay].contains {
          failure?.message.contains($0) == true
        }
        if failure?.kind == .timeout || isDead {
          unreachable.insert(endpoint.node)
        } else if failure?.kind != .cancelled {
          unreachable.remove(endpoint.node)
        }
        return failure
      }
      connections[endpoint.node] = connection
      return connection
    } catch {
      throw endpoint.failure(.broken, "cannot prepare a connection of ssh: \(error)")
    }
  }

  /// Another task may have opened a new connection since.
  private func forget(_ connection: Connection, of node: NodeName) {
    guard connections[node]?.socket == connection.socket else { return }
    connections[node] = nil
    try? removeFile(connection.config)
  }

  /// A node behind a bastion is reached over the one connection to that bastion, which all such nodes share.
  private func open(_ endpoint: SSHEndpoint, _ connection: Connection) async -> TransportFailure? {
    guard let bastion = endpoint.bastion else { return await open(endpoint, connection, over: nil) }
    for isSecondTry in [false, true] {
      let shared: Connection
      do throws(TransportFailure) {
        shared = try await connect(bastion)
      } catch {
        return endpoint.failure(error.kind, "through a bastion: \(error.message)", help: error.help)
      }
      let failure = await open(endpoint, connection, over: shared)
      if failure == nil || isSecondTry || Task.isCancelled { return failure }
      if await control("check", shared) { return failure }
      forget(shared, of: bastion.node)
    }
    return nil
  }

  /// A server takes only so many logins at once, so they wait for one another.
  private func open(
    _ endpoint: SSHEndpoint, _ connection: Connection, over bastion: Connection?
  ) async -> TransportFailure? {
    if free > 0 { free -= 1 } else { await withCheckedContinuation { waiting.append($0) } }
    defer { if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() } }
    if Task.isCancelled { return endpoint.failure(.cancelled, "the connections were closed") }
    // A login through a bastion takes two connections.
    let limit = endpoint.connectTimeout * 2 + .seconds(5)
    // Without the shared connection, this `ssh` must not open one of its own.
    let proxy = bastion.map {
      let call = "ssh -F none -S \($0.socket) -o ProxyCommand=false -W \"[%h]:%p\" bastion"
      return ["-o", "ProxyCommand=\(call)"]
    }
    let options =
      (proxy ?? []) + [
        "-M", "-N", "-f", "-S", connection.socket, "-o", "ControlPersist=60",
        "-o", "ServerAliveInterval=\((endpoint.keepalive ?? .zero).milliseconds / 1000)",
      ]
    let start = ContinuousClock.now
    do {
      let result = try await logIn(endpoint, connection, options, limit)
      let duration = ContinuousClock.now - start
      if result.isSuccess {
        longestLogin = max(longestLogin, duration)
        return nil
      }
      if result.exit == .cancelled { return endpoint.failure(.cancelled, "the connections were closed") }
      let failure = endpoint.clientFailure(result.stderr.text)
      let isLate = duration >= endpoint.connectTimeout && [.unreachable, .broken].contains(failure.kind)
      if failure.kind == .timeout || isLate { return endpoint.noAnswer(within: duration) }
      // libssh has already said why.
      if endpoint.client == nil { return failure }
      // A shared connection hides what the login to the bastion prints. So `ssh` logs in again, without sharing.
      let second = try await logIn(
        endpoint, connection, (proxy ?? []) + ["-v", "-S", "none"], limit, command: ["exit 0"])
      return second.isSuccess || second.stderr.text.isEmpty
        ? failure : endpoint.clientFailure(second.stderr.text)
    } catch {
      return endpoint.failure(
        .configuration, "\(error)", help: "install the OpenSSH client: apt-get install openssh-client")
    }
  }

  private func logIn(
    _ endpoint: SSHEndpoint, _ connection: Connection, _ options: [String], _ limit: Duration,
    command: [String] = []
  ) async throws -> SubprocessResult {
    let shared = [
      "-F", connection.config, "-o", "ConnectTimeout=\(max(1, endpoint.connectTimeout.milliseconds / 1000))",
    ]
    return try await Subprocess("ssh", shared + options + endpoint.clientCall + command, timeout: limit)
      .run()
  }

  /// The socket alone says which connection is meant; any host name will do.
  private func control(_ act: String, _ connection: Connection) async -> Bool {
    let options = ["-F", "none", "-S", connection.socket, "-O", act, "node"]
    return (try? await Subprocess("ssh", options, timeout: .seconds(5)).run())?.isSuccess == true
  }

  // MARK: Command

  /// Returns nil if the command certainly did not start.
  private nonisolated func send(
    _ request: CommandRequest, _ endpoint: SSHEndpoint, over connection: Connection
  ) async throws(TransportFailure) -> CommandResult? {
    let options = [
      "-F", connection.config, "-S", connection.socket, "-o", "ControlMaster=no", "-o",
      "ProxyCommand=sh -c 'echo \(Self.noConnection) >&2'",
    ]
    let call = Subprocess(
      "ssh", options + endpoint.clientCall + [request.lineForNode], stdin: request.stdin,
      outputLimit: request.outputLimit, timeout: request.timeout)
    let result: SubprocessResult
    do {
      result = try await call.run()
    } catch {
      throw endpoint.failure(.broken, "\(error)")
    }
    let exit: CommandExit
    switch result.exit {
    case .status(255):
      let text = result.stderr.text
      if text.contains(Self.noConnection) { return nil }
      exit = .unknown(
        reason: "ssh ended with 255: \(lastLine(of: text) ?? "the connection to \(endpoint.place) was lost")")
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
