import Model
package import Planning

/// The deferred acts of a run.
package struct DeferredActs: Hashable, Sendable {
  /// All acts that were ever deferred; some may be done by now.
  package var tasks: Set<TaskKey> = []
  /// Deferred acts with an unknown outcome.
  package var doubtful: Set<TaskKey> = []
  /// Deferred acts that an operator still wants, although their node is a member again.
  package var wanted: Set<TaskKey> = []
  /// Whether another run has held the cluster's lock since this run stopped.
  package var hadOtherRuns = false
  /// Whether the run was resumed with only deferred acts left. From then on, a failure or Ctrl-C undoes nothing.
  package var isCatchingUp = false
}

/// Deferred acts (`unreachable: later`). If the node of such an act is unreachable, the run continues without the act
/// and ends with exit code 7. `belay resume` runs the act when its node is reachable again.
extension RunMachine {
  /// Deferred acts that are still to do.
  package var waiting: [TaskKey] {
    deferred.tasks.filter { tasks[$0] == .pending || isDeferred($0) }.sorted()
  }

  private func isDeferred(_ task: TaskKey) -> Bool {
    if case .postponed? = tasks[task] { true } else { false }
  }

  /// Whether the run has stopped after its last step. Other runs may then lock the cluster, to repair it.
  var isOnlyUnconfirmed: Bool {
    phase == .forward && stopReason != nil && interruption == nil && plan.steps.allSatisfy(isPassed)
  }

  /// Whether only deferred acts are left. Other runs may then lock the cluster.
  package var isOnlyWaiting: Bool {
    guard phase == .forward, reopening == nil, interruption == nil, !waiting.isEmpty else { return false }
    let waiting = Set(waiting)
    return plan.steps.allSatisfy { step in
      if decisions[step.id] == false { return true }
      if case .when = step.condition, decisions[step.id] == nil { return false }
      return step.taskKeys.allSatisfy { waiting.contains($0) || isPassed($0) }
    }
  }

  /// Whether an earlier attempt may have had an effect. A rollback must undo this effect even if the last attempt had
  /// none.
  func actedBefore(_ task: TaskKey) -> Bool {
    retries[task, default: 0] > 0 || deferred.doubtful.contains(task) || downtimes.escapes[task.step] != nil
  }

  /// The dead and removed member on which this clean-up has failed, if a join is still to come. The run goes on as if
  /// the node were off, because a pause would leave the cluster a member short.
  func brokenNode(ofCleanUp task: TaskKey) -> NodeName? {
    guard phase == .forward, case .failed? = tasks[task], undos[task] == nil, !plan.isRecovery,
      let step = step(task.step), step.unreachable == .later, step.effect == nil,
      let node = step.tasks[task.index].place.name, changes.gone.contains(node),
      let member = plan.before?.membership?.member(of: node), member.health != .healthy,
      !changes.added.contains(node),
      plan.steps.contains(where: { $0.effect?.kind.addsAMember == true && !isPassed($0) })
    else { return nil }
    return node
  }

  mutating func postpone(_ task: TaskKey, _ why: String) throws(IllegalEvent) {
    if brokenNode(ofCleanUp: task) != nil {
      deferred.tasks.insert(task)
      return deferAgain(task)
    }
    guard let step = step(task.step), step.unreachable == .later,
      actions.contains(.start(task)) || isDeferredAgain(task, of: step)
    else { throw IllegalEvent(reason: "\(task) cannot be deferred now") }
    deferred.tasks.insert(task)
    tasks[task] = .postponed(reason: why)
  }

  /// A resume tries the deferred acts again.
  mutating func retryDeferredActs() {
    if isOnlyWaiting {
      deferred.isCatchingUp = true
      membershipAtStop = membershipAtStop ?? lastMembership
    }
    guard reopening == nil else { return }
    for task in deferred.tasks where isDeferred(task) { tasks[task] = .pending }
  }

  /// A deferred act that failed is retried at the next resume. Its failure does not roll back the run, because
  /// everything else was finished long ago.
  mutating func deferAgain(_ task: TaskKey) {
    guard deferred.tasks.contains(task) else { return }
    switch tasks[task] {
    case .failed(let reason, let mayHaveActed):
      // The next attempt gets a new receipt.
      if mayHaveActed { retries[task, default: 0] += 1 } else { restarts[task, default: 0] += 1 }
      tasks[task] = .postponed(reason: reason)
    // The next attempt keeps the receipt, so that the act cannot run twice.
    case .undecidable(let reason):
      deferred.doubtful.insert(task)
      tasks[task] = .postponed(reason: reason)
    default: break
    }
  }

  /// A deferred act on the same node that must run before this step. For example, belay must stop a member before it
  /// deletes the member's data.
  func deferredActBefore(_ step: PlannedStep, on node: NodeName?) -> TaskKey? {
    var before = step.needs
    var seen: Set<StepID> = []
    while let id = before.popLast() {
      guard seen.insert(id).inserted, let needed = self.step(id) else { continue }
      let own = needed.tasks.indices.filter { needed.tasks[$0].place.node == node }
      let open = deferred.tasks.sorted().first {
        $0.step == id && !isDone($0) && (own.isEmpty || own.contains($0.index))
      }
      if let open { return open }
      before += needed.needs
    }
    return nil
  }

  /// The checks with `unreachable: later` that have left this node out, each with only its tasks there. Once an act has
  /// changed the node, the checks above that act could find the run's own work.
  func deferredChecks(before act: PlannedStep, on node: NodeName) -> [PlannedStep] {
    func tasks(of step: PlannedStep) -> [TaskKey] {
      step.taskKeys.filter { step.tasks[$0.index].place.name == node }
    }
    return plan.steps.prefix { $0.id != act.id }.reversed()
      .prefix { $0.role != .act || !tasks(of: $0).contains(where: isDone) }
      .reversed().filter { $0.role == .diagnose && $0.unreachable == .later }
      .compactMap { step in
        var check = step
        check.tasks = tasks(of: step).filter { withoutWork[$0] != nil }.map { step.tasks[$0.index] }
        (check.unreachable, check.tolerates) = (nil, 0)
        return check.tasks.isEmpty ? nil : check
      }
  }

  /// Whether an earlier deferred act on this node is being retried now. Then this act must wait, even if the
  /// steps between them are done.
  func followsRetriedDeferredAct(_ step: PlannedStep, _ task: TaskKey) -> Bool {
    guard step.unreachable == .later, !deferred.tasks.isEmpty else { return false }
    return deferredActBefore(step, on: step.tasks[task.index].place.node).map { !isDeferred($0) } ?? false
  }

  /// Earlier versions of belay deferred such an act again at each resume, and their journals must stay readable.
  private func isDeferredAgain(_ task: TaskKey, of step: PlannedStep) -> Bool {
    phase == .forward && tasks[task] == .pending && deferred.tasks.contains(task)
      && followsRetriedDeferredAct(step, task)
  }

  func isDone(_ task: TaskKey) -> Bool {
    switch tasks[task] {
    case .done, .unnecessary: true
    default: false
    }
  }

  /// Whether an operator may settle the task: belay cannot find out its outcome, or its node may never return.
  package func mayBeRuled(_ task: TaskKey) -> Bool {
    if case .undecidable? = tasks[task] { return true }
    return waiting.contains(task)
  }

  /// Why a deferred act must no longer run: its node may be a member again. Nil if it may run.
  func reasonNotToRunDeferred(_ task: TaskKey, on node: NodeName, now observation: Observation?) -> String? {
    guard deferred.isCatchingUp, deferred.tasks.contains(task), !deferred.wanted.contains(task) else {
      return nil
    }
    // If the cluster's list omits dead members, the node may have come back by itself. Then the act is still wanted,
    // unless another run may have added it, or it has undone a removal that was complete.
    let wasRemoved =
      changes.gone.contains(node) && !deferred.tasks.contains { step($0.step)?.effect?.kind == .remove }
    let listsDead = (observation?.membership ?? membershipAtStop)?.listsDead == true
    guard listsDead || deferred.hadOtherRuns || wasRemoved else { return nil }
    let oldID = membershipAtStop?.member(of: node)?.id
    let finding: String
    if let membership = observation?.membership {
      guard let now = membership.member(of: node), now.id != oldID else { return nil }
      finding = "\(node) is a member of the cluster again"
    } else {
      // A node that returns with its old list is often why the members disagree. Those that stayed can still tell.
      let stayed = (membershipAtStop?.members ?? []).compactMap(\.node).filter { $0 != node }
      let lists = stayed.compactMap { observation?.report(of: $0)?.view?.members }
      guard
        deferred.hadOtherRuns || lists.isEmpty
          || lists.joined().contains(where: { $0.node == node && $0.id != oldID })
      else { return nil }
      finding = "belay cannot find out whether \(node) is a member again"
    }
    return
      "\(finding), and this act could harm it. If the acts on \(node) are no longer needed, add "
      + "\(plan.settling(waiting(on: node), as: .done)) --because \"…\". To run this one anyway, add "
      + "\(plan.settling([task], as: .never)) --because \"…\""
      + (wasRemoved ? ". If it has joined by itself, use belay remove-node \(node)" : "")
  }

  /// The plan's membership changes, and the removals that the run has done so far.
  package var changes: MembershipChanges {
    var changes = plan.changes
    for step in plan.steps {
      for task in step.taskKeys {
        if let effect = step.effect, effect.kind == .remove, isDone(task), undos[task] != .undone {
          changes.gone.insert(effect.node)
        }
        if let effect = step.effect, effect.kind.addsAMember, isDone(task) {
          changes.joined.insert(effect.node)
        }
        if let effect = step.undo.effect, effect.kind == .remove, undos[task] == .undone {
          changes.gone.insert(effect.node)
        }
      }
    }
    return changes
  }
}
