import Acts
import Model
import Planning
import Transport

/// `become:` of a step. belay first becomes root, and root runs the command as the user: only root can both keep the
/// step's receipts under the cluster's lock and end another user's command when its time is up.
extension PlannedStep {
  var become: String? {
    if case .command(let command)? = tasks.first?.kind { command.become } else { tasks.first?.become }
  }
}

extension Survey {
  /// Refuses the plan if a node does not let belay become root for a step. A password is asked for now, before the run.
  func checkUsers(of plan: inout Plan) async {
    var users: [NodeName: Set<String>] = [:]
    for step in plan.steps where !step.isSkipped {
      guard let user = step.become else { continue }
      var places = step.tasks.map(\.place)
      if case .commands(_, let place?) = step.undo { places.append(place) }
      for node in places.compactMap(\.node) { users[node, default: []].insert(user) }
    }
    let requests = users.flatMap { node, users in
      users.map { CommandRequest(node: node, command: "true", timeout: .seconds(10), rootFor: $0) }
    }
    let reasons = await inParallel(requests, atMost: atOnce) { (request) -> String? in
      do throws(TransportFailure) {
        _ = try await transport.run(request)
        return nil
      } catch {
        return error.kind == .authentication ? error.message + (error.help.map { "; \($0)" } ?? "") : nil
      }
    }
    for reason in Set(reasons.compactMap(\.self)).sorted() { plan.refuse(reason) }
  }
}
