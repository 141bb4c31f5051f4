import Model
import Planning

/// Questions about one node, which need no agreement of the members.
extension Observer {
  /// Asks only this node. Its answers may come from other servers, which learn of a stop late. Nil if the
  /// node is unreachable, or if its database may listen and gives no answer.
  func serves(_ node: NodeName) async -> Bool? {
    guard await liveness.reasonToCallStopped(node) == nil else { return false }
    let report = await ask(node)
    if case .unreachable = report.answer { return nil }
    if report.state == .unknown, liveness.knowsPort(of: node), await liveness.listens(on: node) != false {
      return nil
    }
    return report.state == .serves
  }

  /// The view of this node; nil if there is evidence that it has none. A database that may listen and does not answer
  /// gets a moment: it may be starting or stopping.
  func view(of node: NodeName) async throws(Unanswered) -> MemberView? {
    let deadline = clock.now + .seconds(20)
    var firstStart: String?
    while true {
      let report = await ask(node)
      guard report.view == nil, report.state != .down, liveness.knowsPort(of: node) else {
        return report.view
      }
      if await liveness.listens(on: node) == false {
        // A unit that keeps running may serve at another address. A removed member exits after each start.
        guard let start = await liveness.start(on: node), start != LivenessProbe.noStart,
          start == firstStart ?? start
        else { return nil }
        firstStart = start
      }
      if clock.now >= deadline || Task.isCancelled { throw Unanswered(why: report.why ?? "no answer") }
      await clock.sleep(for: .seconds(1))
    }
  }

  struct Unanswered: Error { var why: String }
}
