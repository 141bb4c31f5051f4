import Execution
import Model
import Planning
import Platform
import Report
import Synchronization
import Transport

/// Shows a run at a terminal while it goes on. Elsewhere the run prints a line for each event.
final class LiveRun: Sendable {
  private let progress: Mutex<LiveProgress>
  private let plan: Plan
  private let nodes: Nodes?
  private let session: Session

  /// Where the acts run.
  struct Nodes {
    var run: RunID
    var transport: any CommandTransport
    /// False if the run has secrets. The last line may end in the middle of one, and half a secret cannot be recognised.
    var mayShowOutput: Bool
  }

  /// Nil if standard error is no terminal, or the operator wants plain lines. `nodes`: nil for a run of another belay.
  init?(
    _ machine: RunMachine, _ interrupt: LiveProgress.Interrupt, since start: Timestamp = .now,
    on nodes: Nodes? = nil,
    _ arguments: Arguments, _ session: Session
  ) {
    guard StandardStream.error.isTerminal, Host.environment("TERM") != "dumb", !arguments.has(.verbose),
      !arguments.has(.plain), !(arguments.has(.json) && StandardStream.output.isTerminal)
    else { return nil }
    self.session = session
    self.nodes = nodes
    plan = machine.plan
    progress = Mutex(
      LiveProgress(machine: machine, paint: session.paint, interrupt: interrupt, at: Self.seconds(start)))
  }

  private static func seconds(_ time: Timestamp) -> Double { Double(time.millisecondsSince1970) / 1000 }

  func take(_ event: RunEvent, at time: Timestamp = .now) {
    if let line = progress.withLock({ $0.take(event, at: Self.seconds(time)) }) { session.say(line) }
  }

  func measure(_ task: TaskKey, _ reason: String, _ left: Double?) {
    progress.withLock { $0.measure(task, reason, left: left, at: Self.seconds(.now)) }
  }

  /// Draws until `body` has ended, then removes what was drawn.
  static func during<T>(_ live: LiveRun?, _ body: () async throws -> T) async throws -> T {
    guard let live else { return try await body() }
    let drawing = Task.detached { await live.draw() }
    let polling = Task.detached { await live.pollNodes() }
    func end() async {
      // The run does not wait for a poll.
      polling.cancel()
      drawing.cancel()
      await drawing.value
      live.session.showBelow(nil)
    }
    return try await withCleanup(end, after: body)
  }

  private func draw() async {
    // Reading earlier runs may take a moment, and the run has begun.
    Task.detached(priority: .background) { [self] in
      guard let estimate = TimeEstimate(plan, past: RunStore().durations(of: plan)) else { return }
      progress.withLock { $0.expect(estimate) }
    }
    while !Task.isCancelled {
      let size = StandardStream.error.size
      let lines = progress.withLock { $0.area(at: Self.seconds(.now), width: size.columns - 1) }
      // A slow terminal skips frames, so that it does not fall behind.
      if !BackgroundOutput.isBehind { session.showBelow(Array(lines.suffix(size.rows - 1))) }
      try? await Task.sleep(for: .milliseconds(250))
    }
  }

  /// Polls the progress of the running acts, without delaying them. Stops polling an act whose node is unreachable.
  private func pollNodes() async {
    guard let nodes else { return }
    var unreachable: Set<Receipt> = []
    while !Task.isCancelled {
      try? await Task.sleep(for: .seconds(3))
      let acts = progress.withLock { $0.runningActs(of: nodes.run, at: Self.seconds(.now)) }
      for act in acts where !unreachable.contains(act.receipt) && !Task.isCancelled {
        guard let found = await nodes.look(at: act) else {
          unreachable.insert(act.receipt)
          continue
        }
        progress.withLock { $0.hear(found, of: act, at: Self.seconds(.now)) }
      }
    }
  }
}

extension LiveRun.Nodes {
  func look(at act: RunMachine.RunningAct) async -> Receipt.Progress? {
    let request = CommandRequest(
      node: act.node, command: act.receipt.peekCommand, timeout: .seconds(10), outputLimit: 4096,
      rootFor: act.become)
    // The request's own time limit begins only when the connection has room for it.
    let result = await withTaskGroup(of: CommandResult?.self) { group in
      group.addTask { try? await transport.run(request) }
      group.addTask {
        try? await Task.sleep(for: .seconds(10))
        return nil
      }
      defer { group.cancelAll() }
      return await group.next() ?? nil
    }
    guard var progress = result.flatMap(Receipt.Progress.init) else { return nil }
    if !mayShowOutput { progress.line = "" }
    return progress
  }
}
