import Model
import Planning

/// Retries acts that failed without an effect, as often as their step says.
extension Runner {
  func retry(_ key: TaskKey) async {
    guard let step = plan.step(key.step), let retries = step.retries,
      case .retryable(let reason)? = machine.tasks[key]
    else { return }
    let obstacle = await obstacle(to: step, key)
    // Meanwhile, another act may have an unknown outcome. belay resolves that first.
    guard machine.dueActions.contains(.retry(key)) else { return }
    if let obstacle {
      return record(.retried(task: key, again: false, why: "\(reason); \(obstacle)"))
    }
    await rest(seconds: retries.everySeconds)
    guard canAct, machine.stopReason == nil, machine.dueActions.contains(.retry(key)) else { return }
    // The run may have failed or been interrupted during the pause.
    if machine.interruption != nil || machine.firstFailure != nil {
      return record(.retried(task: key, again: false, why: reason))
    }
    let number = (machine.retries[key] ?? 0) + 1
    record(.retried(task: key, again: true, why: "try \(number + 1) of \(retries.times + 1): \(reason)"))
  }

  /// Why a retry could do harm or is not wanted; nil if it may start.
  private func obstacle(to step: PlannedStep, _ key: TaskKey) async -> String? {
    if world.rehearsal?.step == step.id { return "belay does not retry a rehearsed failure" }
    if machine.interruption != nil || machine.firstFailure != nil {
      return "not retried, because the run is ending"
    }
    if step.isIdempotent { return nil }
    return switch await hasLanded(key, step, purpose: "before trying \(key) again", checkingTwice: true) {
    case false?: nil
    case true?: "not retried, because the cluster shows its effect"
    case nil: "not retried, because belay cannot tell whether it had an effect"
    }
  }

  /// Sleeps in short intervals, so that Ctrl-C takes effect at once.
  private func rest(seconds: Double) async {
    let clock = world.clock
    let end = clock.now + .seconds(seconds)
    while clock.now < end, !isStopping {
      await clock.sleep(for: min(.milliseconds(250), end - clock.now))
    }
  }
}
