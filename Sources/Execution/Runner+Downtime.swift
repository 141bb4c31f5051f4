import Acts
import Model
import Planning

/// A stop is evidence only for its moment: a reboot, a timer or an operator may start the member again.
extension Runner {
  /// A downtime whose member is not known to be stopped.
  private struct Breach {
    var downtime: Downtime
    /// False if the node gives no answer.
    var isCertain: Bool

    var text: String {
      isCertain
        ? "\(downtime.node) runs again, although \(downtime.stop.id) has stopped it"
        : "belay cannot tell whether \(downtime.node) is still stopped: the node does not answer that question"
    }
  }

  /// Nil if the member is stopped, or if this act or its undo does not need that.
  private func breach(before key: TaskKey) async -> Breach? {
    guard let observer, let downtime = machine.downtime(neededBy: key) else { return nil }
    let node = downtime.node
    let unit = observer.liveness.service(on: node) ?? ""
    func acts(of steps: [PlannedStep]) -> [any PlannedAct] { steps.flatMap(\.tasks).compactMap(\.act) }
    guard unit.isEmpty || !acts(of: downtime.acts).contains(where: { $0.starts(unit) }) else { return nil }
    // A member that is just starting does not serve yet. But some stops leave the unit active.
    let stopsTheUnit = !unit.isEmpty && acts(of: [downtime.stop]).contains { $0.stops(unit) }
    var deadline = AwakeDeadline(world.comparing, clock: world.clock)
    while true {
      let runs = stopsTheUnit ? await observer.liveness.isActive(on: node) : await observer.serves(node)
      // Another task may have found that out meanwhile.
      guard runs != false, machine.downtime(neededBy: key) != nil else { return nil }
      if runs == true || deadline.isOver || !canAct {
        return Breach(downtime: downtime, isCertain: runs == true)
      }
      await deadline.pause(Self.membershipDelay)
    }
  }

  /// Makes the stop due again, if the member runs and belay may repeat the stop.
  private func repeatsStop(after breach: Breach) -> Bool {
    guard breach.isCertain, machine.repeatableStop(in: breach.downtime) != nil else { return false }
    record(.escaped(stop: breach.downtime.stop.id))
    return true
  }

  /// Makes the stop due again, or refuses the act. False if the member is still stopped.
  func stopsAgain(before key: TaskKey) async -> Bool {
    let breach = await breach(before: key)
    guard isStillToStart(key) else { return true }
    guard let breach else { return false }
    let begun = Set(machine.attempts.keys.map(\.step))
    if breach.isCertain, let act = breach.downtime.outdatedAct(among: begun, on: world.nodes) {
      refuse(key, "\(breach.text). So its data may have changed during or after \(act.id)")
    } else if !repeatsStop(after: breach) {
      refuse(key, breach.text + (breach.isCertain ? ". Find out what starts it" : ""))
    }
    return true
  }

  /// The same for an undo. A file can be put back under a running member, because belay asks which start has read it.
  func stopsAgain(beforeUndoing key: TaskKey, _ step: PlannedStep) async -> Bool {
    guard machine.phase != .forward, let breach = await breach(before: key) else { return false }
    guard machine.actions.contains(.undo(key)), !repeatsStop(after: breach) else { return true }
    let hasUnit = observer?.liveness.service(on: breach.downtime.node) != nil
    if step.tasks[key.index].replacedFile != nil, hasUnit { return false }
    leavePending(key, breach.text + (breach.isCertain ? ". Stop it when the cluster can spare it" : ""))
    return true
  }

  /// Why this stop would be in vain: a file that the run changes during the downtime is no longer that of the plan.
  func reasonNotToStop(_ step: PlannedStep) async -> String? {
    guard let node = step.effect?.node, step.effect?.kind == .stop,
      let downtime = machine.downtime(of: node, around: step.id)
    else { return nil }
    var seen: Set<Probe> = []
    for task in downtime.acts.flatMap(\.tasks) where task.place.name == node {
      guard case .file(let file) = task.kind, let probe = file.probeBeforeUndo, seen.insert(probe).inserted,
        file.reasonToNeedBackup == nil, machine.downtimes.escapes[step.id] == nil
      else { continue }
      let now = await world.transport.look(at: NodeProbe(probe, on: node), for: task.become)
      guard now.failure == nil, file.changeSinceTheRun(now) != nil else { continue }
      return "\(file.path) on \(node) has changed since the plan was made. Only a new plan can change it"
    }
    return nil
  }

  /// For each file that this undo may change, the start of the member that has read it.
  func readers(of key: TaskKey, _ step: PlannedStep, on node: NodeName) async -> [String: FileReader] {
    guard let liveness = observer?.liveness, step.undo.effect == nil,
      plan.before?.report(of: node)?.state == .serves
    else { return [:] }
    let files = step.tasks[key.index].settingsFiles(on: node, among: plan.nodes)
    return Dictionary(
      uniqueKeysWithValues: await inParallel(files) { ($0, await liveness.reader(of: $0, on: node)) })
  }

  /// The start of the member that has read a file which the undo has changed; nil if the node cannot tell.
  func reader(among readers: [String: FileReader], of task: PlannedTask, on node: NodeName) async -> String? {
    if let file = task.replacedFile { return readers[file]?.start }
    var isKnown = !readers.isEmpty
    for (file, old) in readers where old.start != LivenessProbe.noStart {
      let now = await observer?.liveness.reader(of: file, on: node)
      // A new owner or mode changes no setting.
      if old.checksum != nil, old.checksum == now?.checksum { continue }
      if let start = old.start, now?.start == LivenessProbe.noStart { return start }
      if old.start == nil || now?.start == nil { isKnown = false }
    }
    return isKnown ? LivenessProbe.noStart : nil
  }

  /// One sentence for each member that may run with a change that is undone. If its node cannot tell, the order of the
  /// steps decides.
  func staleMembers() async -> [String] {
    let inferred = plan.staleStarts(
      after: Set(machine.attempts.keys.map(\.step)), undoing: Set(machine.undone.map(\.step)))
    var found: [String] = []
    for key in machine.undone {
      guard let node = machine.sentTo[key] else { continue }
      if let reader = machine.downtimes.readers[key] {
        guard reader != LivenessProbe.noStart, await observer?.liveness.start(on: node) ?? reader == reader
        else { continue }
      } else if !inferred.contains(where: { $0.node == node && $0.file == key.step }) {
        continue
      }
      found.append(
        "\(node) has started with the file of \(key.step), and may still use its settings. Restart it")
    }
    return found
  }

  /// If this undo would start a member, belay tries to start it as the run has left it.
  func cannotUndo(_ key: TaskKey, _ reason: String) {
    guard machine.downtime(toKeepFor: key) != nil else { return leavePending(key, reason) }
    if machine.actions.contains(.undo(key)) { record(.keeping(stop: key, reason: reason)) }
  }

  /// Does an undone act again.
  func redo(_ key: TaskKey, _ step: PlannedStep) async {
    let task = step.tasks[key.index]
    guard let node = machine.sentTo[key] else { return leavePending(key, "belay does not know its node") }
    let failure = "belay could not do it again, although \(node) needs it to start"
    do {
      let prepared = try prepare(for: task, key, in: scope.inside(step.locals).at(node, loop: task.loop))
      guard let (outcome, _) = await journalAndSendUndo(prepared, to: node, step, key, unobserved) else {
        return
      }
      guard case .stillToUndo(let why) = outcome else {
        return leavePending(key, machine.downtimes.reasonToRedo)
      }
      leavePending(key, "\(failure): \(why)")
    } catch {
      leavePending(key, "\(failure): \(error)")
    }
  }
}
