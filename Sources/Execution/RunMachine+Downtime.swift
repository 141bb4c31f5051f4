import Model
import Planning

/// The state of a run's downtimes: repeated stops, kept acts and undone files.
struct DowntimeState: Sendable {
  /// How often the member of each stop was found running again.
  var escapes: [StepID: Int] = [:]
  /// The undone acts that belay is about to do again, in order, because their member cannot start without them.
  var toRedo: [TaskKey] = []
  var reasonToRedo = ""
  /// Acts that stay done. The start of their member does not wait for their undos.
  var kept: Set<TaskKey> = []
  /// The starts whose member was healthy when their undo stopped it.
  var served: Set<StepID> = []
  /// Undos whose command has said that it changed nothing.
  var declined: Set<TaskKey> = []

  /// For each command that restarts a member, the member's life before it: see `LivenessProbe.life`.
  var lives: [TaskKey: String] = [:]

  /// For each undone file, the start of the member that had read it: see `LivenessProbe.start`.
  var readers: [TaskKey: String] = [:]

  /// The name of the reader in the output of an undo.
  static let reader = "read_by"

  /// `EX_TEMPFAIL`
  private static let statusOfDeclining = 75

  mutating func finishUndo(of task: TaskKey, _ outcome: UndoOutcome, _ output: TaskOutput) {
    if outcome == .undone { readers[task] = output.out[Self.reader]?.stringValue }
    if output.exit == Self.statusOfDeclining { declined.insert(task) } else { declined.remove(task) }
    guard toRedo.first == task else { return }
    toRedo.removeFirst()
    if outcome == .stillToUndo(reason: reasonToRedo) { kept.insert(task) }
  }
}

extension RunMachine {
  /// belay gives up if something starts a member again and again.
  private static let escapeLimit = 2

  /// A recovery has its own rules for members that return: see `Resumption`.
  func downtime(of node: NodeName, around step: StepID) -> Downtime? {
    guard plan.steps.contains(where: { $0.effect?.kind == .stop }), !plan.isRecovery else { return nil }
    return Downtime(of: node, around: step, in: plan.steps.filter { decisions[$0.id] != false })
  }

  /// The downtime on which this act or its undo relies now.
  func downtime(neededBy key: TaskKey) -> Downtime? {
    guard let node = step(key.step)?.tasks[key.index].place.name,
      let downtime = downtime(of: node, around: key.step), isPassed(downtime.stop),
      downtime.acts.contains(where: { $0.id == key.step })
        || phase == .forward && key.step == downtime.start.id,
      !downtime.start.taskKeys.contains(where: mayBeUndone)
    else { return nil }
    // The run has started the member, and leaves it to another undo to stop it.
    let isOwnStart =
      phase != .forward && downtime.start.undo.effect?.kind != .stop
      && downtime.start.taskKeys.contains { attempts[$0] != nil }
    return isOwnStart ? nil : downtime
  }

  /// The step whose act or undo would stop the member again; nil if belay may not repeat it.
  func repeatableStop(in downtime: Downtime) -> PlannedStep? {
    guard downtimes.escapes[downtime.stop.id, default: 0] < Self.escapeLimit else { return nil }
    if phase == .forward { return downtime.stop.isRepeatable ? downtime.stop : nil }
    let start = downtime.start
    return start.undo.effect?.kind == .stop && start.isRepeatable && start.taskKeys.allSatisfy(isUndone)
      ? start : nil
  }

  /// The member runs, although this step has stopped it. The stop is due again, with its guards.
  mutating func noteEscape(from id: StepID) throws(IllegalEvent) {
    guard let node = step(id)?.effect?.node, let downtime = downtime(of: node, around: id),
      downtime.stop.id == id,
      let stop = repeatableStop(in: downtime)
    else { throw IllegalEvent(reason: "\(id) cannot stop its member again") }
    downtimes.escapes[id, default: 0] += 1
    for task in stop.taskKeys {
      if phase == .forward {
        tasks[task] = .pending
        if attempts[task] != nil { restarts[task, default: 0] += 1 }
      } else {
        (undos[task], earlierUndos[task]) = (.pending, undoAttempts[task])
      }
    }
  }

  /// The downtime whose acts belay would keep if the undo of this stop cannot start the member. It has served with them,
  /// and a member that stays down is worse than a change that stays.
  func downtime(toKeepFor stop: TaskKey) -> Downtime? {
    guard let step = step(stop.step), let node = step.effect?.node,
      let downtime = downtime(of: node, around: step.id), downtime.stop.id == step.id,
      downtimes.served.contains(downtime.start.id),
      downtime.start.undo.effect?.kind == .stop, downtime.start.taskKeys.allSatisfy(isUndone)
    else { return nil }
    let acts = downtime.acts.filter(\.undo.acts)
    let isPossible = acts.allSatisfy { act in
      guard act.tasks.count == 1, let key = act.taskKeys.first, tasks[key] == .done else { return false }
      if isUndone(key) { return act.isRepeatable }
      return act.tasks[0].replacedFile != nil || undoAttempt(of: key) == nil
        || downtimes.declined.contains(key)
    }
    return isPossible && !acts.isEmpty ? downtime : nil
  }

  mutating func keepActs(after stop: TaskKey, _ reason: String) throws(IllegalEvent) {
    guard dueActions.contains(.undo(stop)), let downtime = downtime(toKeepFor: stop) else {
      throw IllegalEvent(reason: "the acts after \(stop) cannot be kept now")
    }
    let acts = downtime.acts.filter(\.undo.acts).flatMap(\.taskKeys)
    downtimes.toRedo = acts.filter(isUndone)
    downtimes.reasonToRedo = "belay has done it again, so that \(downtime.node) can start: \(reason)"
    downtimes.kept.formUnion(downtime.start.taskKeys + acts.filter { !isUndone($0) })
    for task in downtimes.toRedo { undos[task] = .pending }
    for task in downtime.start.taskKeys {
      undos[task] = .stillToUndo(reason: "belay starts \(downtime.node) again as the run has left it")
      earlierUndos[task] = undoAttempts[task]
    }
  }

  /// A member that could not start with the file of the run may start with the old one. It waits for the whole step.
  mutating func retryStarts(after id: StepID) {
    guard let step = step(id),
      !step.taskKeys.contains(where: { undos[$0] == .pending || undos[$0] == .running })
    else { return }
    let failed = stillToUndo.map(\.task).filter { places[$0.step, default: 0] > places[id, default: 0] }
    for start in failed {
      guard let other = self.step(start.step), let effect = other.effectOfUndo(other.tasks[start.index]),
        [.start, .restart].contains(effect.kind),
        let file = step.taskKeys.first(where: { sentTo[$0] == effect.node && isUndone($0) }),
        !step.tasks[file.index].settingsFiles(on: effect.node, among: plan.nodes).isEmpty
      else { continue }
      (undos[start], earlierUndos[start]) = (.pending, undoAttempts[start])
    }
  }

  mutating func noteBeginOfUndo(_ task: TaskKey) {
    // The receipt of the act must not count as that of its undo.
    if downtimes.toRedo.contains(task) { earlierUndos[task] = undoAttempts[task] }
    guard let stop = step(task.step)?.undo.effect, stop.kind == .stop else { return }
    if lastMembership?.member(of: stop.node)?.health == .healthy { downtimes.served.insert(task.step) }
  }

  private func isUndone(_ task: TaskKey) -> Bool { undos[task] == .undone }
}
