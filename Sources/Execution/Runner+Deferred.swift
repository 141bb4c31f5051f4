import Model
import Planning
import Transport

/// Deferred acts, whose node is unreachable.
extension Runner {
  /// Why an act with `unreachable: later` has to wait; nil if it can run now.
  func reasonToWait(_ step: PlannedStep, _ key: TaskKey, on node: NodeName) async -> String? {
    guard step.unreachable == .later, node != .controller else { return nil }
    if let first = machine.deferredActBefore(step, on: node) { return "\(first.step) must run first" }
    do {
      let answer = try await world.transport.run(
        CommandRequest(node: node, command: "true", timeout: .seconds(10)))
      if case .unknown(let why) = answer.exit { return "\(node) cannot be reached: \(why)" }
    } catch {
      return "\(node) cannot be reached: \(error.message)"
    }
    if machine.deferred.isCatchingUp, let reason = await reasonNotToCatchUp(step, key, on: node) {
      return reason
    }
    return await survey.refusal(
      by: machine.deferredChecks(before: step, on: node), in: scope, expecting: machine.changes)
  }

  private func reasonNotToCatchUp(_ step: PlannedStep, _ key: TaskKey, on node: NodeName) async -> String? {
    let observation = await observe(purpose: "before \(step.id), which had to wait").observation
    if let reason = machine.reasonNotToRunDeferred(key, on: node, now: observation) { return reason }
    // An act that stays open would run as soon as the other database is stopped.
    let rulings = plan.settling(machine.waiting(on: node), as: .done)
    let close = "close all its acts with \(rulings) --because \"why\""
    do {
      return try await observer?.view(of: node).flatMap { plan.stranger(in: $0, of: step, now: observation) }
        .map {
          "\(node) serves another cluster now, with \($0). "
            + "If that is a mistake, stop its database. If it is right, \(close)"
        }
    } catch {
      return "belay could not check which cluster \(node) serves (\(error.why)). "
        + "If it is still this one, stop its database. If not, \(close)"
    }
  }
}
