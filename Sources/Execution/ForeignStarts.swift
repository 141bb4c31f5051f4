import Acts
import Model
import Planning

/// Finds servers that a reboot or an operator has started, where no effect tells the guards that the run needs them stopped.
struct ForeignStarts {
  let machine: RunMachine
  let observer: Observer

  private var plan: Plan { machine.plan }

  /// Why an act or its undo must not work on a node that a `service:` act without an effect has stopped.
  func reasonAgainst(_ key: TaskKey, of step: PlannedStep) async -> String? {
    guard let node = step.tasks[key.index].place.name, let unit = observer.liveness.service(on: node),
      step.tasks[key.index].act?.stops(unit) != true,
      let stop = unguardedStop(of: unit, on: node, before: step.id)
    else { return nil }
    return switch await observer.liveness.isActive(on: node) {
    case false?: nil
    case true?: "\(node) runs again, although \(stop) has stopped it. It may have taken writes since"
    case nil: "belay could not check whether \(node) is still stopped"
    }
  }

  private func unguardedStop(of unit: String, on node: NodeName, before end: StepID) -> StepID? {
    for step in plan.steps.prefix(while: { $0.id != end }).reversed() {
      for (key, task) in zip(step.taskKeys, step.tasks) where machine.mayBeUndone(key) {
        // A final act may start the server in a way that belay cannot read.
        if step.effect?.node == node || step.isFinal == true { return nil }
        guard task.place.name == node else { continue }
        if task.act?.starts(unit) == true { return nil }
        if case .service = task.kind, task.act?.stops(unit) == true { return step.id }
      }
    }
    return nil
  }

  /// The new nodes that the run has neither started nor added so far.
  var waitingSpares: [NodeName] {
    guard let before = plan.before?.membership else { return [] }
    let tried = plan.steps.filter { step in
      step.taskKeys.contains { machine.mayBeUndone($0) || machine.undos[$0] == .undone }
    }
    return plan.changes.added.sorted().filter { node in
      before.member(of: node) == nil
        && !tried.contains { $0.activates(node, unit: observer.liveness.service(on: node)) }
    }
  }

  /// The rest of the run, and its rollback, would treat such a member as a spare.
  func memberThatJoinedByHand(in seen: Observation? = nil) async -> NodeName? {
    let spares = waitingSpares
    guard !spares.isEmpty, machine.hasActed, machine.skippedTurns.isEmpty else { return nil }
    let now = if let seen { seen } else { await observer.observe() }
    for node in spares {
      let mayBeListed = now.membership.map { $0.member(of: node) != nil } ?? true
      guard mayBeListed, observer.liveness.service(on: node) != nil else { continue }
      if await observer.liveness.isActive(on: node) != false { return node }
    }
    return nil
  }
}

extension Runner {
  var foreignStarts: ForeignStarts? { observer.map { ForeignStarts(machine: machine, observer: $0) } }
}

extension PlannedStep {
  /// Whether this act starts a spare, or adds it to the members.
  func activates(_ spare: NodeName, unit: String?) -> Bool {
    if let effect, effect.node == spare { return effect.kind.addsAMember || effect.kind.startsAServer }
    return tasks.contains { task in
      task.place.name == spare && unit.map { task.act?.starts($0) == true } == true
    }
  }
}

extension PlannedTask {
  var movesData: Bool {
    switch kind {
    case .moveAside, .wipe: true
    case .command, .file, .copy, .service, .query: false
    }
  }
}
