import Acts
internal import Model
internal import Planning
internal import Transport

extension Runner {
  /// Deletes the run's receipts and backups on the nodes. If this fails, the leftovers do no harm.
  func cleanUpNodes() async {
    var commands: [CleanUp] = []
    func add(_ node: NodeName, _ command: String, _ user: String?) {
      commands.append(CleanUp(node: node, command: command, user: user))
    }
    for step in plan.steps where step.role == .act {
      for (key, task) in zip(step.taskKeys, step.tasks) {
        guard let node = machine.sentTo[key] else { continue }
        for node in [node, machine.undoSentTo[key] ?? node] {
          add(node, Receipt.cleanUpCommand(run: world.run, fence: fence(for: node)), step.become)
        }
        if let command = task.act?.cleanUpCommand(in: site(key)) {
          add(node, command.run(as: step.become), step.become)
        }
      }
    }
    _ = await inParallel(commands.withoutRepetitions, atMost: world.atOnce) { [transport = world.transport] in
      try? await transport.run(
        CommandRequest(node: $0.node, command: $0.command, timeout: .seconds(10), rootFor: $0.user))
    }
  }

  private struct CleanUp: Hashable {
    var node: NodeName
    var command: String
    var user: String?
  }
}
