import Model
package import Planning

/// A run acts only while it holds the cluster's lock. If no node at all is reachable, belay's own network may be down,
/// and the run waits.
extension Runner {
  /// Whether the run still holds its lock, so that the next act may start. Calls `otherwise` if the members cannot
  /// confirm the lock. Stops the run if the lock is lost.
  func holdsLock(or otherwise: (String) -> Void) async -> Bool {
    while canAct {
      switch await world.lock?.obstacle(among: scope.now?.membership?.lockMembers) {
      case nil: return machine.takenOver == nil
      case .takenOver(let reason):
        takenOver(by: reason)
        return false
      case .unconfirmed(let reason):
        if await hadNoNetwork() { continue }
        otherwise(reason)
        return false
      }
    }
    return false
  }

  /// Whether a failure came from belay's own network: no node at all was reachable, and now one is. The caller then
  /// retries. If all nodes stay unreachable for `World.offline`, the run stops and can be resumed.
  func hadNoNetwork(isKnown: Bool = false) async -> Bool {
    guard let observer = world.observer, canAct else { return false }
    var wasDown = isKnown
    var deadline = AwakeDeadline(world.offline, clock: world.clock)
    while canAct {
      let observation = await observer.observe()
      if !observation.reachedNoNode {
        isOffline = false
        return wasDown
      }
      wasDown = true
      if !isOffline { record(.observed(purpose: "no node is reachable", observation: observation)) }
      isOffline = true
      if deadline.isOver || machine.stopReason != nil {
        cutOff("no node is reachable: the network of this machine may be down")
      } else {
        await deadline.pause(.seconds(1))
      }
    }
    return false
  }

  /// The controller gets no fencing token. It may hold a higher one from another cluster with the same name.
  func fence(for node: NodeName) -> Fence? { node == .controller ? nil : world.lock?.fence }

  /// A node has refused an act because of its token. Asks the members whether the lock is lost. If it is not, the token
  /// on this node is wrong.
  func outranked(by token: Int, of run: String, on node: NodeName) async -> String {
    let own = world.lock?.fence.token ?? 0
    let refusal =
      token <= own && run.isEmpty
      ? "\(node) refused it: the run with token \(own) has already ended"
      : "\(node) refused it: it has token \(token)\(run.isEmpty ? "" : " of run \(run)"); this run has token \(own)"
    switch await world.lock?.renewed() {
    case .takenOver(let reason): takenOver(by: "\(reason) (\(refusal))")
    case .unconfirmed: takenOver(by: refusal)
    case nil:
      return refusal
        + ", and the members confirm this one. After this run, use `belay unlock` to give all nodes a new token"
    }
    return refusal
  }
}

extension Observation {
  func answer(of node: NodeName) -> NodeReport.Answer? { reports.first { $0.node == node }?.answer }

  /// Whether no node at all could be reached.
  package var reachedNoNode: Bool {
    !reports.isEmpty
      && reports.allSatisfy { if case .unreachable = $0.answer { true } else { false } }
  }
}
