package import Acts
package import Model
package import Planning

/// The undos that a rollback would do now, for the operator to read first. Each undo is observed, judged and journaled
/// again when its turn comes.
package struct RollbackPlan: Sendable {
  package struct Undo: Hashable, Sendable {
    package var task: TaskKey
    package var title: String
    package var node: NodeName?
    package var command: String
    package var effect: PlannedEffect?
    package var verdict: GuardVerdict?
    package var declared: [DeclaredVerdict] = []
    /// The membership after this undo.
    package var membership: Membership?
    /// Why the undo cannot be done now. It will stay pending.
    package var obstacle: String?
    /// Whether a guard is the only obstacle.
    package var isRefused = false
    /// Whether the runbook gives this undo no effect, although it stops a member that runs.
    package var hasHiddenEffect = false
    /// Whether it would stop a member in order to give it old data.
    package var leadsToOldData = false
    /// Why an earlier rollback did not do it, or what belay asks the node first.
    package var note: String?

    /// The first obstacle is the one that the operator reads.
    mutating func block(_ reason: String?) { obstacle = obstacle ?? reason }
  }

  package struct Remark: Hashable, Sendable {
    package var task: TaskKey
    package var why: String
  }

  package var run: RunID
  package var plan: Plan
  package var observation: Observation?
  /// In the order of the rollback.
  package var undos: [Undo] = []
  /// Acts that have nothing left to undo.
  package var needless: [Remark] = []
  /// Acts that an earlier rollback has undone.
  package var undone: [TaskKey] = []
  /// Acts that are undone by the undo of another act.
  package var covered: [Remark] = []
  /// The irreversible acts that the run has done.
  package var irreversible: [Remark] = []
  /// How the cluster differs now from how the run left it.
  package var changes: [String] = []

  /// The first final act that may have run. The operator must confirm a rollback across it.
  package var line: PlannedStep?

  /// Whether the run has repaired a cluster that did not work, and the cluster serves since.
  package var hasRecovered = false

  /// The operator must confirm a rollback behind this run.
  package var overtaken: LaterRun?

  /// The unit of the database on each node.
  private var units: [NodeName: String]
  /// The nodes that have got another job, with the reason.
  private var foreignNodes: [NodeName: String]

  /// The phrase for a rollback that undoes anything after a final act.
  package var phrases: [String] { undos.isEmpty ? [] : line.map { [$0.phraseToCross] } ?? [] }

  /// The members after all undos that are possible now.
  package var membershipAtTheEnd: Membership? {
    undos.compactMap(\.membership).last ?? observation?.membership
  }

  /// The undo that cannot be done between the stop of a healthy member and its start.
  package var obstacleToAStart: Undo? {
    for (index, stop) in undos.enumerated() where stop.effect?.kind == .stop && stop.obstacle == nil {
      guard let node = stop.effect?.node, observation?.membership?.member(of: node)?.health == .healthy,
        let end = undos[index...].firstIndex(where: { $0.effect == PlannedEffect(kind: .start, node: node) }),
        undos[end].obstacle != nil,
        let cause = undos[index..<end].first(where: { $0.node == node && $0.obstacle != nil })
      else { continue }
      return cause
    }
    return nil
  }

  /// Why the run needs no rollback; nil if it may need one.
  package static func reasonForNoRollback(of machine: RunMachine) -> String? {
    if case .ended(exit: 5) = machine.phase {
      return "is rolled back already"
    }
    if case .ended = machine.phase, machine.hasUndoneAll {
      return "is rolled back already, as far as it can be"
    }
    // A run that has not ended may hold the lock, and `resume` would still carry it out.
    return machine.hasActed || !machine.hasEnded ? nil : "changed nothing"
  }

  /// `files`: the files that the run wrote, as they are now.
  package init(
    _ replay: RunLog.Replay, seeing observation: Observation?, files: [TaskKey: ProbeResult],
    nodes: [NodeName: Value.Object], secrets: [String: Secret], by operatorName: String,
    on host: String? = nil, rulings: [TaskKey: OperatorRuling] = [:], units: [NodeName: String] = [:],
    foreignNodes: [NodeName: String] = [:]
  ) throws {
    (self.units, self.foreignNodes) = (units, foreignNodes)
    var machine = replay.machine
    try machine.apply(.reopened(by: operatorName, why: "to see what it would take"))
    if let host, let old = replay.host(before: host) { try machine.apply(.moved(from: old, to: host)) }
    for (task, settled) in rulings where settled.ruling == .undone {
      try machine.apply(.ruled(task: task, as: .undone, by: settled.by, because: settled.because))
    }
    run = replay.start.run
    plan = machine.plan
    self.observation = observation
    let scope = machine.scope(of: run, nodes: nodes, now: observation)
    var preparation = UndoPreparation(machine: machine, scope: scope, run: run, secrets: secrets)
    if let left = machine.membershipAtStop, let now = observation?.membership {
      changes = left.differences(from: now)
    }
    hasRecovered = machine.hasRecovered(observation)
    noteWhatStays(machine)
    let acts = rollbackOrder(of: Set(plan.steps.map(\.id)), in: plan.steps.map(\.id))
      .compactMap(plan.step).filter { $0.role == .act && $0.undo.acts }
      .flatMap { step in step.taskKeys.filter(machine.mayBeUndone).map { (key: $0, step: step) } }
    var due = Set(acts.map(\.key))
    while let index = acts.firstIndex(where: { due.contains($0.key) }) {
      let (key, step) = acts[index]
      due.remove(key)
      add(key, step, &preparation, earlier: replay.machine, file: files[key])
      guard let undo = undos.last, undo.task == key, undo.membership != nil, let effect = undo.effect else {
        continue
      }
      // As in the rollback itself: a member that was started early is started again after its stop,
      let start = acts[index...].first {
        $0.step.undo.effect == PlannedEffect(kind: .start, node: effect.node)
      }
      if effect.kind == .stop, let start,
        undos.contains(where: { $0.task == start.key && $0.obstacle == nil })
      {
        due.insert(start.key)
      }
      // and what a guard has refused gets another turn, with all that waits for it.
      guard undos.contains(where: \.isRefused) else { continue }
      due.formUnion(undos.filter { $0.obstacle != nil }.map(\.task))
      undos.removeAll { $0.obstacle != nil }
    }
  }

  private mutating func add(
    _ key: TaskKey, _ step: PlannedStep, _ preparation: inout UndoPreparation, earlier: RunMachine,
    file: ProbeResult?
  ) {
    let task = step.tasks[key.index]
    var undo = Undo(task: key, title: step.title, command: task.act?.undoDisplay ?? "")
    undo.effect = step.undo.effect
    undo.note = preparation.machine.note(on: key, earlier)
    if let host = preparation.machine.elsewhere[key] { undo.obstacle = Runner.mustBeUndone(on: host) }
    switch preparation.standing(of: key, step) {
    case .nothing(let why), .notYet(let why): return needless.append(Remark(task: key, why: why))
    case .blocked(let why): undo.block(why)
    case .due: break
    }
    undo.node = preparation.node(of: key, step)
    if let node = undo.node {
      if undo.effect == nil, let unit = task.act?.unitStoppedByUndo, unit == units[node], mayBeNeeded(node) {
        (undo.effect, undo.hasHiddenEffect) = (PlannedEffect(kind: .stop, node: node), true)
      }
      do {
        undo.command = try preparation.prepare(for: key, step, on: node).display
      } catch {
        undo.block("\(error)")
      }
      if case .unreachable(let why, _)? = observation?.answer(of: node) {
        undo.block("\(node) cannot be reached: \(why)")
      }
      undo.block(foreignNodes[node])
    } else {
      undo.block("belay does not know on which node to undo it")
    }
    if let first = undos.first(where: { other in
      other.obstacle != nil && other.task.step != step.id
        && plan.step(other.task.step).map {
          step.undoWaits(on: undo.node, for: $0, on: other.node, in: observation?.membership, of: plan)
        } == true
    }) {
      undo.block("the undo of \(first.task.step) must succeed first")
    }
    judge(&undo, &preparation)
    if preparation.machine.hasEndedWell { undo.block(task.act?.reasonToNeedBackup) }
    // If several acts wrote one file, only the last one's content can still be there.
    if let act = task.act, let probe = act.probeBeforeUndo, let file, isFirst(probe, on: undo.node) {
      undo.block(act.changeSinceTheRun(file))
    }
    undos.append(undo)
  }

  /// Whether the guards must judge a stop of this node. A failed recovery must stay undoable without a quorum.
  private func mayBeNeeded(_ node: NodeName) -> Bool {
    observation?.membership?.member(of: node)?.health == .healthy
      || plan.before?.works == true && plan.before?.report(of: node)?.isSpare != true
        && observation?.mayRun(node) == true
  }

  private func isFirst(_ probe: Probe, on node: NodeName?) -> Bool {
    !undos.contains {
      $0.node == node && plan.step($0.task.step)?.tasks[$0.task.index].act?.probeBeforeUndo == probe
    }
  }

  /// Judges the undo on the membership that the undos before it leave.
  private func judge(_ undo: inout Undo, _ preparation: inout UndoPreparation) {
    guard let effect = undo.effect else { return }
    let isPossible = undo.obstacle == nil
    defer { undo.isRefused = isPossible && undo.obstacle != nil }
    guard let membership = preparation.scope.now?.membership else {
      let isHarmless = plan.step(undo.task.step).map {
        preparation.machine.needsNoQuorum(undoing: $0, seeing: observation, preparation.scope.nodes)
      }
      if plan.isJudged(effect), isHarmless != true { undo.block("the membership is not agreed on") }
      return
    }
    undo.leadsToOldData =
      preparation.machine.actWithOldData(
        behind: effect, undoing: undo.task.step, on: membership, preparation.scope.nodes) != nil
    undo.verdict = membership.verdictOnNoChange(effect) ?? membership.judge(effect)
    undo.declared = plan.declaredVerdicts(of: effect, on: membership, preparation.scope.nodes)
    if let verdict = undo.verdict, verdict.decision != .allow {
      undo.block("\(effect.kind.rawValue) \(effect.node): \(verdict.reason)")
    }
    if let refusal = undo.declared.first(where: { $0.decision == .refuse }) {
      undo.block("\(effect.kind.rawValue) \(effect.node): \(refusal.text)")
    }
    undo.block(
      preparation.machine.reasonToKeepRunning(
        despite: effect, undoing: undo.task.step, on: membership, preparation.scope.nodes))
    guard undo.obstacle == nil else { return }
    let next = membership.applying(effect)
    undo.membership = next
    preparation.scope.now?.membership = next
  }

  private mutating func noteWhatStays(_ machine: RunMachine) {
    undone = machine.undone
    line = machine.lineOfARollback
    irreversible = machine.irreversible.map { Remark(task: $0.task, why: $0.because) }
    for step in plan.steps {
      guard case .covered(let by) = step.undo else { continue }
      for key in step.taskKeys where machine.mayBeUndone(key) {
        covered.append(Remark(task: key, why: by.rawValue))
      }
    }
  }

  /// The undos that the operator confirmed, line by line. If the lines differ once belay has the lock, the confirmation
  /// is void.
  package var confirmedLines: [String] {
    undos.map { undo in
      "undo of \(undo.task)\(undo.node.map { " @\($0)" } ?? ""): \(undo.command)"
        + (undo.obstacle == nil ? "" : " (cannot be done)")  // the node's own error may have a time in it
    } + needless.map { "nothing to undo for \($0.task): \($0.why)" }
  }
}

extension RunMachine {
  fileprivate func note(on key: TaskKey, _ earlier: RunMachine) -> String? {
    if case .stillToUndo(let reason)? = earlier.undos[key] {
      return "still pending since the last rollback: \(reason)"
    }
    switch tasks[key] {
    case .unknown(let why): return "belay first finds out whether it happened: \(why)"
    case .running: return "belay first finds out whether it happened: belay stopped while it was running"
    case .failed(let why, _): return "it failed, and may have changed something: \(why)"
    default: return nil
    }
  }
}

extension Membership {
  /// The members that are missing now and those that are new, each with its id and vote.
  package func differences(from now: Membership) -> [String] {
    func only(in one: Membership, _ other: Membership) -> [String] {
      one.members.filter { member in
        !other.members.contains { ($0.id, $0.label, $0.isVoter) == (member.id, member.label, member.isVoter) }
      }.map { member in
        let id = member.id.rawValue == member.label ? "" : "\(member.id) "
        return id + member.label + (hasVotes ? member.isVoter ? " voter" : " learner" : "")
      }.sorted()
    }
    // A system that lists only running members has a new one when a dead member returns.
    let returned = missing.filter { now.member(of: $0) != nil }
    var new = now
    new.members.removeAll { $0.node.map(returned.contains) == true }
    return only(in: self, now).map { "missing: \($0)" } + only(in: new, self).map { "left over: \($0)" }
      + returned.sorted().map { "\($0) was missing, and is a member again" }
  }
}
