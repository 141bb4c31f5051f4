import Acts
import Expressions
import Model
import Planning

/// Works out the undo of one task on the cluster as last observed. The runner then does it; a rollback plan shows it.
struct UndoPreparation {
  var machine: RunMachine
  var scope: Scope
  var run: RunID
  var secrets: [String: Secret] = [:]

  /// Whether there is anything left to undo, and whether it may be undone.
  enum Standing: Hashable {
    case due
    case nothing(why: String)
    /// The undo removes a member that is not there yet. It was started, so it may still join.
    case notYet(why: String)
    case blocked(why: String)
  }

  /// Judges by the last observation in the scope.
  func standing(of key: TaskKey, _ step: PlannedStep) -> Standing {
    if let why = machine.reasonToNeedNoUndo(key) { return .nothing(why: why) }
    if machine.reopening != nil, machine.hasRecovered(scope.now) {
      return .blocked(why: "the cluster serves again since this recovery")
    }
    if step.undo.effect == nil, step.tasks[key.index].act?.undoStartsAUnit == true,
      let node = machine.sentTo[key],
      machine.hasRemovedForGood(node, before: step)
    {
      return .nothing(why: "\(node) has been removed for good, so it stays stopped")
    }
    guard let membership = scope.now?.membership else {
      guard let effect = step.undo.effect, effect.kind == .transferLeadership, step.undoCheck != nil,
        scope.now?.isStopped(effect.node) == true
      else { return .due }
      return .nothing(why: "\(effect.node) is down, so it does not lead")
    }
    // The list of members alone proves nothing: another undo may have changed it, and an act may leave more than a
    // member.
    if machine.hasNotLanded(key, scope.hasLanded(step, step.tasks[key.index])),
      !machine.mayBeHiddenByAnotherUndo(step, key, listsDead: membership.listsDead == true)
    {
      let findings =
        scope.landing(step, step.tasks[key.index]).map { $0.query.findings(.null, $0.bindings) } ?? ""
      return .nothing(why: "the cluster does not show its effect" + (findings.isEmpty ? "" : ": \(findings)"))
    }
    guard let effect = step.undo.effect else { return .due }
    // Without `verify:` belay does not know what the undo is for. It may do more than move leadership.
    if effect.kind == .transferLeadership, step.undoCheck != nil, let why = membership.hasAlready(effect) {
      return .nothing(why: why)
    }
    let now = membership.member(of: effect.node)
    // The undo's command needs something that only a member has, such as its id.
    if now == nil, effect.kind == .remove, membership.listsDead == true, let node = node(of: key, step),
      (try? prepare(for: key, step, on: node)) == nil
    {
      let why = "\(effect.node) is not a member"
      return machine.hasStoppedAgain(effect.node) ? .nothing(why: why) : .notYet(why: why)
    }
    guard machine.reopening != nil else { return .due }
    if let now, let left = machine.membershipAtStop?.member(of: effect.node), left.id != now.id {
      return .blocked(
        why: "\(effect.node) has been replaced since the run (\(now.id), not \(left.id))")
    }
    return .due
  }

  /// A built-in act is undone on its node. A command is undone where the runbook says, by default where the act ran.
  func node(of key: TaskKey, _ step: PlannedStep) -> NodeName? {
    let task = step.tasks[key.index]
    if let place = step.placeOfUndo(of: task) { return scope.node(at: place) }
    return machine.sentTo[key] ?? scope.node(at: task.place)
  }

  func prepare(for key: TaskKey, _ step: PlannedStep, on node: NodeName) throws -> PreparedCommand {
    let task = step.tasks[key.index]
    guard let act = task.act else { throw MissingValue(description: "step \(step.id) has no undo command") }
    var site = ActSite(run: run, task: "\(key)", secrets: secrets)
    site.values = scope.inside(step.locals).at(node, loop: task.loop)
    if machine.reopening != nil {
      site.ended = .init(wasDone: machine.tasks[key] == .done, areBackupsDeleted: machine.hasEndedWell)
    }
    return try act.prepareUndo(in: site).run(as: task.become)
  }
}

extension Scope {
  /// The result of the step's `landed:` on the last observation; nil if it has none.
  func hasLanded(_ step: PlannedStep, _ task: PlannedTask) -> Bool? {
    landing(step, task).flatMap { try? $0.query.answer(.null, $0.bindings) }
  }

  fileprivate func landing(_ step: PlannedStep, _ task: PlannedTask) -> (
    query: Query, bindings: [String: Value]
  )? {
    guard let landed = step.landed, now?.membership != nil, let query = try? Query.compile(landed)
    else {
      return nil
    }
    return (query, inside(step.locals).at(node(at: task.place), loop: task.loop).bindings)
  }

  /// The node that the place means at this moment.
  func node(at place: PlannedTask.Place) -> NodeName? {
    let membership = now?.membership
    return switch place {
    case .node(let name): name
    case .leader: membership?.leader?.node
    case .anyOf(let names):
      // A learner answers only some questions.
      names.first { membership?.member(of: $0).map { $0.health == .healthy && $0.isVoter } == true }
        ?? names.first { membership?.member(of: $0)?.health == .healthy } ?? names.first
    case .belay: nil
    }
  }
}

extension RunMachine {
  /// The act has found its work done. Its undo would take away what was there before the run.
  func reasonToNeedNoUndo(_ key: TaskKey) -> String? {
    guard let why = withoutWork[key], tasks[key] == .done, !actedBefore(key), let step = step(key.step),
      case .commands(nil, _) = step.undo,
      !plan.steps.contains(where: {
        $0.undo == .covered(by: step.id) && $0.taskKeys.contains(where: mayBeUndone)
      })
    else { return nil }
    return "it was not needed: \(why)"
  }

  /// Whether the run has brought back a cluster that did not work. No guard judges its undos, because there was no quorum
  /// when they were planned. So belay must not run them now.
  func hasRecovered(_ now: Observation?) -> Bool {
    guard let now, plan.before?.works == false else { return false }
    let line = plan.line?.taskKeys.filter { attempts[$0] != nil } ?? []
    var serving = now.reports.filter { $0.state == .serves }.map(\.node)
    let open = plan.steps.filter(\.undo.acts).flatMap(\.taskKeys).filter(mayBeUndone).compactMap {
      sentTo[$0]
    }
    let listsAll = open.allSatisfy { $0 == .controller || now.membership?.member(of: $0) != nil }
    // A cluster now serves without these nodes. Their undos could start the old one beside it.
    if plan.isRecovery, now.works, now.membership?.listsDead == true, !listsAll { return true }
    // A rollback has started the old members again. It may go on where it changes none of them.
    if listsAll, line.allSatisfy({ undos[$0] == .undone }) { serving = serving.filter(open.contains) }
    return !line.isEmpty && !serving.isEmpty || hasEndedWell && now.works
  }

  /// Whether the undo of another act may explain what the cluster shows. Then it does not prove that nothing is left of
  /// this act. Undos run in reverse order, but one that failed before runs after the others.
  fileprivate func mayBeHiddenByAnotherUndo(
    _ step: PlannedStep, _ key: TaskKey, listsDead: Bool
  ) -> Bool {
    guard tasks[key] == .done, let node = (step.undo.effect ?? step.effect)?.node else { return false }
    return undone.contains { task in
      guard task.step != step.id, let undo = plan.step(task.step)?.undo.effect, undo.node == node else {
        return false
      }
      switch undo.kind {
      case .addLearner, .addVoter, .join, .remove, .promote, .transferLeadership: return true
      // Starting or stopping a member changes the list only if the list omits dead members.
      case .stop, .start, .restart, .wipe: return !listsDead
      }
    }
  }

  func hasRemovedForGood(_ node: NodeName, before step: PlannedStep) -> Bool {
    let earlier = plan.steps.prefix(places[step.id, default: 0])
    guard
      let last = earlier.last(where: {
        $0.effect?.node == node && $0.effect?.kind.changesMembers == true && isDoneAct($0)
      })
    else { return false }
    return last.effect?.kind == .remove && last.isIrreversible
  }

  /// Whether this rollback has stopped the node's member.
  fileprivate func hasStoppedAgain(_ node: NodeName) -> Bool {
    undone.contains {
      let effect = plan.step($0.step)?.undo.effect
      return effect?.kind == .stop && effect?.node == node
    }
  }

  /// Whether the act seems to have had no effect. If it succeeded, this can only be so after an attempt to undo it, or
  /// after a change since the run.
  fileprivate func hasNotLanded(_ key: TaskKey, _ landed: Bool?) -> Bool {
    landed == false && (tasks[key] != .done || undoAttempt(of: key) != nil || reopening != nil)
  }
}
