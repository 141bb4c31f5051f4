import Acts
import Model
import Planning
import Transport

extension Runner {
  /// The outcome of an order, from its receipt.
  struct Sent {
    var state: Receipt.State
    /// The exit status of the receipt script, with the output of the command.
    fileprivate var result: CommandResult

    var output: TaskOutput {
      if case .done(let exit) = state { TaskOutput(ended(exit)) } else { TaskOutput(result) }
    }

    /// The result of the command itself, without the receipt.
    func ended(_ exit: Int) -> CommandResult {
      CommandResult(exit: .status(exit), stdout: result.stdout, stderr: result.stderr)
    }
  }

  /// How old the context may be when the order is sent. Time during which the machine sleeps counts too.
  static let freshness = Duration.seconds(5)

  func isFresh(_ context: ActContext) -> Bool { world.clock.now - context.time <= Self.freshness }

  func receipt(_ key: TaskKey, undoAttempt: Int? = nil) -> Receipt {
    machine.receipt(of: key, undoAttempt: undoAttempt, in: world.run)
  }

  /// Sends the order. If the connection breaks and belay sends it again, the receipt prevents a second run.
  func send(
    _ prepared: PreparedCommand, to node: NodeName, for step: PlannedStep, under receipt: Receipt,
    context: ActContext,
    isUndo: Bool = false
  )
    async throws(TransportFailure) -> Sent
  {
    guard isFresh(context) else {
      throw TransportFailure(
        node: node, kind: .timeout, message: "not sent: the last observation was too old")
    }
    let seconds = limit(of: step, isUndo: isUndo)
    var request = CommandRequest(
      node: node,
      command: receipt.runCommand(
        prepared.command, timeoutSeconds: seconds, fence: fence(for: node), inputSize: prepared.stdin.count),
      stdin: prepared.stdin, timeout: .seconds(seconds + 15), endsOnNode: false, rootFor: step.become)
    // The request may have to wait for its turn or for a new connection.
    if context.observation != nil { request.startBefore = context.time + Self.freshness }
    let result = try await world.transport.run(request)
    let (state, stdout) = Receipt.read(result)
    return Sent(state: state, result: CommandResult(exit: result.exit, stdout: stdout, stderr: result.stderr))
  }

  /// The step's timeout in whole seconds, as the command `timeout` on the node needs it. If an undo is stopped early,
  /// the node stays half changed, so an undo gets at least 60 s, unless it has a timeout of its own.
  func limit(of step: PlannedStep, isUndo: Bool = false) -> Int {
    if isUndo, let own = step.undoTimeoutSeconds { return max(1, Int(own.rounded(.up))) }
    return max(isUndo ? 60 : 1, Int(step.timeoutSeconds.rounded(.up)))
  }

  /// The reason for exit status 124, which `timeout` on the node returns.
  func timeout(of step: PlannedStep, _ sent: Sent? = nil, isUndo: Bool = false) -> String {
    "it took longer than \(limit(of: step, isUndo: isUndo)) s and was stopped (see `timeout:` of the step)"
      + (sent?.result.lastWords.map { ": \($0)" } ?? "")
  }
}
