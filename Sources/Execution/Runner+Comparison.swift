import Model
import Planning

/// The end of a rollback.
extension Runner {
  /// Compares the cluster with the one before the run: see `RestorationJudge`.
  func compare() async {
    guard let before = plan.before, let observer else { return record(.compared(restoration: .restored)) }
    var deadline = AwakeDeadline(world.comparing, clock: world.clock)
    var restoration = Restoration.unknown(reason: "the cluster was not observed")
    var inARow = 0
    while canAct {
      let start = world.clock.now
      let observation = await observer.observe()
      if observation.reachedNoNode, await hadNoNetwork(isKnown: true) {
        deadline = AwakeDeadline(world.comparing, clock: world.clock)
        continue
      }
      remember(observation, from: start)
      let now = observer.comparison.judge(observation, against: before, touched: touchedNodes)
      inARow = now == restoration ? inARow + 1 : 1
      restoration = now
      // If the run has changed the members for good, waiting does not help.
      let isFinal =
        if case .differs = restoration { machine.hasChangedMembersForGood && inARow == 3 } else { false }
      if restoration == .restored || isFinal || deadline.isOver {
        record(.observed(purpose: "after the rollback", observation: observation))
        break
      }
      await deadline.pause(.milliseconds(500))
    }
    let stale = await staleMembers()
    record(.compared(restoration: restoration == .restored && !stale.isEmpty ? .differs(stale) : restoration))
  }
}
