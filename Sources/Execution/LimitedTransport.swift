import Model
import Transport

/// Runs at most `atOnce` commands at the same time, from all steps together.
struct LimitedTransport: CommandTransport {
  private let base: any CommandTransport
  private let slots: Slots

  init(_ base: any CommandTransport, atOnce: Int) {
    self.base = base
    slots = Slots(atOnce)
  }

  func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult {
    try await slots.holdingOne { () throws(TransportFailure) in try await base.run(request) }
  }

  func connect(to nodes: [NodeName]) { base.connect(to: nodes) }

  func close() async { await base.close() }
}
