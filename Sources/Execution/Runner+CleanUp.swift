import Acts
internal import Model
internal import Planning
internal import Transport

extension Runner {
  /// Deletes the run's receipts and backups on the nodes. If this fails, the leftovers do no harm.
  func forgetReceipts() async {
    var commands: [CleanUp] = []
    func add(_ node: NodeName, _ command: String, _ user: String?) {
      commands.append(CleanUp(node: node, command: command, user: user))
    }
    for step in plan.steps where step.role == .act {
      for (index, task) in step.tasks.enumerated() {
        let key = TaskKey(step.id, index)
        guard let node = machine.sentTo[key] else { continue }
        for node in [node, machine.undoSentTo[key] ?? node] {
          add(node, Receipt.cleanUpCommand(run: world.run, fence: fence(for: node)), step.become)
        }
        if let command = task.act?.cleanUpCommand(in: site(key)) {
          add(node, command.run(as: step.become), step.become)
        }
      }
    }
    let transport = world.transport
    await withTaskGroup(of: Void.self) { group in
      for cleanUp in commands.withoutRepetitions {
        group.addTask {
          _ = try? await transport.run(
            CommandRequest(
              node: cleanUp.node, command: cleanUp.command, timeout: .seconds(10), rootFor: cleanUp.user))
        }
      }
    }
  }

  private struct CleanUp: Hashable {
    var node: NodeName
    var command: String
    var user: String?
  }
}
