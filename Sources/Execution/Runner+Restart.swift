import Acts
import Model
import Planning

/// A command may end before the restart that it has scheduled. The member would then pass each check, and go down
/// together with the next one. So belay journals the member's life before the command, and waits for its end.
extension Runner {
  private func restartedNode(by effect: PlannedEffect?, _ key: TaskKey) -> NodeName? {
    guard let effect, effect.kind == .restart, let step = plan.step(key.step),
      case .command = step.tasks[key.index].kind,
      !machine.downtimes.toRedo.contains(key), observer?.liveness.canSeeRestart(of: effect.node) == true
    else { return nil }
    return effect.node
  }

  /// Journals what the restart will end. Returns why the command must not run.
  func prepareRestart(by effect: PlannedEffect?, _ key: TaskKey) async -> String? {
    guard let node = restartedNode(by: effect, key) else { return nil }
    guard let life = await observer?.liveness.life(on: node) else {
      return "belay could not check whether \(node) runs, so it could not see its restart either"
    }
    if canAct { record(.restarting(task: key, life: life)) }
    return nil
  }

  /// Waits for the restart after its command has succeeded, and says so if there is none.
  func missingRestart(by effect: PlannedEffect?, _ key: TaskKey, _ output: TaskOutput?, within seconds: Int)
    async -> String?
  {
    guard let observer, let node = restartedNode(by: effect, key), let life = machine.downtimes.lives[key],
      output?.reasonForNoWork == nil
    else { return nil }
    var deadline = AwakeDeadline(.seconds(seconds), clock: world.clock)
    var now = await observer.liveness.life(on: node)
    while now ?? life == life, !deadline.isOver, !Task.isCancelled {
      await deadline.pause(.seconds(1))
      now = await observer.liveness.life(on: node)
    }
    guard now ?? life == life else { return nil }
    // A machine that boots gives no answer. The checks after the act must show that it is back.
    if now == nil, await observer.observe().report(of: node)?.state == .down { return nil }
    let finding = now == nil ? "belay could not check whether \(node) has" : "\(node) has not"
    return
      "\(finding) restarted within \(seconds) s after the command. If the command has scheduled a restart, that may still happen"
  }
}
