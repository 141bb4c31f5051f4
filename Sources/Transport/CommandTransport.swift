package import Model

/// Runs one shell command on a node. This is all that the Execution module knows of SSH.
package protocol CommandTransport: Sendable {
  /// Throws only if the command certainly did not start. Once it may have started, this returns a result. Its exit is
  /// `.unknown` if the outcome is unknown.
  func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult
  /// Begins to connect, so that the first command on these nodes need not wait for it. Reports no failure: that command
  /// will.
  func connect(to nodes: [NodeName])
  /// Closes every connection; a later `run` opens a new one.
  func close() async
}

extension CommandTransport {
  package func connect(to nodes: [NodeName]) {}
}

package struct CommandRequest: Sendable {
  package var node: NodeName
  /// A script for `sh`.
  package var command: String
  package var stdin: [UInt8]
  package var timeout: Duration
  /// How many bytes of each stream are kept; the rest is counted, never buffered.
  package var outputLimit: Int
  /// The command does not start after this moment, because the observation behind it would be too old.
  package var startBefore: ContinuousClock.Instant?
  /// Whether the node itself ends the command after `timeout`, even without a connection. False for a command that
  /// outlives its connection and has a timeout of its own.
  package var endsOnNode: Bool
  /// The user of a step's `become:`. Unless belay works as this user on the node, the command runs as root. If belay
  /// becomes root only for this, `BELAY_USER` names the user that it works as.
  package var rootFor: String?

  package init(
    node: NodeName, command: String, stdin: [UInt8] = [], timeout: Duration = .seconds(60),
    outputLimit: Int = 1 << 20, endsOnNode: Bool = true, rootFor: String? = nil
  ) {
    self.node = node
    self.command = command
    self.stdin = stdin
    self.timeout = timeout
    self.outputLimit = outputLimit
    self.endsOnNode = endsOnNode
    self.rootFor = rootFor
  }
}

package struct CommandResult: Sendable, Equatable {
  package var exit: CommandExit
  package var stdout: CapturedOutput
  package var stderr: CapturedOutput

  package init(exit: CommandExit, stdout: CapturedOutput = .init(), stderr: CapturedOutput = .init()) {
    self.exit = exit
    self.stdout = stdout
    self.stderr = stderr
  }
}

package enum CommandExit: Sendable, Equatable {
  case status(Int)
  case signal(String)
  /// The connection was lost, the command timed out, or the server gave no exit status. So neither success nor failure.
  case unknown(reason: String)

  package var isSuccess: Bool { self == .status(0) }
}

/// Why a command was never started on a node.
package struct TransportFailure: Error, Sendable, Equatable {
  package enum Kind: String, Sendable, Codable {
    case unreachable, timeout, hostKeyUnknown, hostKeyChanged, authentication, configuration, cancelled,
      broken
  }

  package var node: NodeName
  package var kind: Kind
  /// What happened, in one sentence.
  package var message: String
  /// Advice for the operator.
  package var help: String?
  /// The server hung up at once. Another try may succeed.
  package var mayBeOverloaded = false

  package init(node: NodeName, kind: Kind, message: String, help: String? = nil) {
    self.node = node
    self.kind = kind
    self.message = message
    self.help = help
  }
}
