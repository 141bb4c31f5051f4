import Model
import Synchronization
import Transport

/// Gives each node but one a few seconds for a first answer, and does not wait for it again if none comes. A command
/// would wait for its whole timeout on a connection that has died.
final class ImpatientTransport: CommandTransport {
  private let base: any CommandTransport
  private let exception: NodeName
  private let greetings = Mutex<[NodeName: SharedAnswer<Bool>]>([:])
  private let lost = Atomic(false)

  init(_ base: any CommandTransport, except exception: NodeName) {
    self.base = base
    self.exception = exception
  }

  var hasGivenUpANode: Bool { lost.load(ordering: .relaxed) }

  func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult {
    if request.node != exception, request.node != .controller, await !answers(request.node) {
      lost.store(true, ordering: .relaxed)
      throw TransportFailure(node: request.node, kind: .unreachable, message: "it does not answer")
    }
    return try await base.run(request)
  }

  private func answers(_ node: NodeName) async -> Bool {
    let greeting = greetings.withLock { greetings in
      let greeting = greetings[node] ?? SharedAnswer()
      greetings[node] = greeting
      return greeting
    }
    return await greeting.value { [base] in
      let request = CommandRequest(node: node, command: "true", timeout: .seconds(5))
      if case .status? = try? await base.run(request).exit { return true }
      return false
    }
  }

  func connect(to nodes: [NodeName]) { base.connect(to: nodes) }

  func close() async { await base.close() }
}
