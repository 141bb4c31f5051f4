import Model

/// Checks every membership state that a plan can reach: each order that `needs` allows, a failure during and after each
/// act, and the rollback from there. In each state one more member may fail, if the cluster tolerates it. The proof
/// reports where a guard would refuse, and where one more failure would stop the cluster.
///
/// Two states count as the same if the same acts are done and guards see the same members. Members that no act touches
/// ("bystanders") are interchangeable, so it is enough to let one of them fail. `budget` limits the work. If it is used
/// up, the proof reports that it is incomplete.
struct MembershipProof {
  let acts: [MembershipAct]
  let before: Membership
  var concerns: [SafetyConcern] = []
  /// Undos that a guard refuses without any further failure, so that the rollback does not restore the cluster.
  var refusals: [Plan.Refusal] = []
  private(set) var states = 0
  private(set) var isComplete = true

  /// Why a guard of the system refuses an effect; nil if the system has none.
  var declaredRefusal: ((PlannedEffect, Membership) -> String?)?

  private var declaredAnswers: [Question: String?] = [:]
  private var budget: Int
  private var forward: Set<State> = []
  private var endings: [State: Ending] = [:]
  private let touched: Set<NodeName>

  struct State: Hashable {
    var done: Set<Int>
    var membership: Membership
    /// The additional member that failed.
    var failed: Failed?
    /// Acts whose undo was refused. A rollback retries them after another undo has changed the membership.
    var refused: Set<Int> = []
  }

  struct Failed: Hashable {
    var id: MemberID
    var label: String
    /// It stands for all members that no act touches.
    var isBystander: Bool
  }

  private struct Question: Hashable {
    var effect: PlannedEffect
    var membership: Membership
  }

  /// Why a guard does not allow an effect. Only the quorum guard has a verdict.
  struct Objection {
    var reason: String
    var verdict: GuardVerdict?
  }

  /// Where a rollback from a state ends.
  private struct Ending {
    var isRestored: Bool
    var hasQuorum: Bool
    var refused: Set<Int>
  }

  init(_ acts: [MembershipAct], before: Membership, budget: Int = 100_000) {
    self.acts = acts
    self.before = before.asGuardsSeeIt
    self.budget = budget
    touched = Set(acts.flatMap { [$0.effect?.node, $0.undo?.node].compactMap(\.self) })
  }

  mutating func prove() {
    // Without a quorum the guards already refuse the plan.
    guard !acts.isEmpty, before.tolerance >= 0 else { return }
    if before.hasVotes, before.tolerance == 0 {
      concerns.append(
        SafetyConcern(
          kind: .noSpare,
          text: "before anything is done, \(before.serving): one more failure stops the cluster"))
    }
    var open: ArraySlice = [State(done: [], membership: before)]
    while let state = open.popFirst() {
      guard forward.insert(state).inserted else { continue }
      guard spend(on: state) else { break }
      checkRollbacks(from: state)
      for index in acts.indices where isReady(index, after: state.done) {
        open += follow(index, from: state)
      }
    }
    noteWhatIsLeftAtTheEnd()
    if !isComplete {
      concerns.append(
        SafetyConcern(
          kind: .unproven,
          text: "belay checked \(states) possible states of the cluster, but there are more; "
            + "during the run, the guards still check each act and each undo"))
    }
  }

  /// A plan assumes that a learner catches up.
  mutating func objection(to effect: PlannedEffect, on membership: Membership) -> Objection? {
    if let verdict = membership.judge(effect.kind, on: effect.node, learnerCaughtUp: true),
      verdict.decision != .allow
    {
      return Objection(reason: verdict.reason, verdict: verdict)
    }
    guard let declaredRefusal else { return nil }
    let question = Question(effect: effect, membership: membership)
    if declaredAnswers[question] == nil {
      // Queries are much slower than the quorum guard.
      budget -= 40 * membership.members.count
      declaredAnswers[question] = .some(declaredRefusal(effect, membership))
    }
    return declaredAnswers[question].flatMap(\.self).map { Objection(reason: $0) }
  }

  private func isReady(_ index: Int, after done: Set<Int>) -> Bool {
    !done.contains(index) && acts[index].needs.isSubset(of: done)
  }

  private mutating func spend(on state: State) -> Bool {
    budget -= state.membership.members.count + state.done.count
    if budget < 0 { isComplete = false } else { states += 1 }
    return budget >= 0
  }

  // MARK: Run

  /// The states that are possible after an act, if its guard allows it.
  private mutating func follow(_ index: Int, from state: State) -> [State] {
    let act = acts[index]
    let now = state.membership
    let done = state.done.union([index])
    guard let effect = act.effect else { return [State(done: done, membership: now)] }
    if let objection = objection(to: effect, on: now) {
      // The plan's timeline already reports this for the order in which the plan lists the acts.
      if state.done != Set(0..<index) { noteOrder(index, after: state.done, objection.reason) }
      return []
    }
    if !act.hasLandedCheck {
      let nothing = toUndo(State(done: done, membership: now))
      rollback(nothing, since: nothing, without: index)
    }
    if effect.kind == .restart {
      let down = State(done: done, membership: now.applying(.stop, to: effect.node))
      note(index, from: now, to: down.membership)
      checkRollbacks(from: down)
    }
    let after = State(done: done, membership: now.applying(effect))
    note(index, from: now, to: after.membership)
    return [after]
  }

  // MARK: Rollback

  /// Rolls back from this state, without and with one more failed member.
  private mutating func checkRollbacks(from reached: State) {
    let state = toUndo(reached)
    if let last = reached.done.max() { refuseIfWorse(afterUndoing: state, at: last) }
    rollback(state, since: state, without: nil)
    failOneMore(in: state, since: state)
  }

  /// After a final act, only a join that is not finished is undone. In a plan, `unknown` means not started yet.
  private func toUndo(_ state: State) -> State {
    guard let line = state.done.filter({ acts[$0].isFinal }).max() else { return state }
    var state = state
    state.done = state.done.filter { [membership = state.membership] index in
      guard index > line, let node = acts[index].joins else { return false }
      return membership.member(of: node).map { !$0.isVoter || $0.health != .healthy } ?? true
    }
    return state
  }

  /// If all undos succeed, the cluster must tolerate as many failures as before the run or as at the failed step,
  /// whichever is less.
  private mutating func refuseIfWorse(afterUndoing state: State, at step: Int) {
    var end = state.membership
    for index in state.done.sorted(by: >) {
      guard let undo = acts[index].undo else { continue }
      end = end.applying(undo)
      // An undo that succeeds has brought its member back as it was.
      if undo.kind.addsAMember, let old = before.member(of: undo.node) {
        if old.isVoter { end = end.applying(.promote, to: undo.node) }
        if old.health == .healthy { end = end.applying(.start, to: undo.node) }
      }
    }
    let least = min(before.tolerance, state.membership.tolerance)
    guard end.tolerance < least, !refusals.contains(where: { $0.step == acts[step].id }) else { return }
    if let effect = acts.compactMap(\.effect).first(where: {
      $0.kind.addsAMember && before.member(of: $0.node) != nil
    }),
      !acts.contains(where: { $0.effect?.kind == .remove && $0.effect?.node == effect.node })
    {
      let reason = "\(effect.node) is a member already. Write `state: member` for it in the inventory"
      guard !refusals.contains(where: { $0.reason == reason }) else { return }
      return refusals.append(Plan.Refusal(step: acts[step].id, reason: reason, verdict: nil))
    }
    refusals.append(
      Plan.Refusal(
        step: acts[step].id,
        reason:
          "if the run fails after \(acts[step].id), its rollback leaves the cluster worse off than a stop: "
          + "it tolerates \(max(0, end.tolerance)) failures, not \(least). "
          + "Write `final: true` in the act that a rollback must not cross",
        verdict: nil))
  }

  private mutating func failOneMore(in state: State, since start: State) {
    // Without votes, belay does not know how many members the cluster needs.
    guard before.hasVotes, state.membership.tolerance >= 1 else { return }
    let bystanders = bystanders(of: state.membership)
    let ids = Set(bystanders.map(\.id))
    let touched = state.membership.healthyVoters.filter { !ids.contains($0.id) }
    // Prefer the leader: its failure changes the most.
    let one = bystanders.first(where: \.isLeader) ?? bystanders.max { $0.weight ?? 0 < $1.weight ?? 0 }
    for member in touched + (one.map { [$0] } ?? []) where isComplete {
      var failed = state
      failed.failed = Failed(id: member.id, label: member.label, isBystander: ids.contains(member.id))
      failed.membership = state.membership.failing(member.id, bystanders: ids)
      rollback(failed, since: start, without: nil)
    }
  }

  /// Undoes all finished acts, last first, as a run does. If a guard refuses an undo, it is retried after the next undo
  /// that succeeds. `without`: an act that failed before it had any effect.
  private mutating func rollback(_ from: State, since start: State, without ineffective: Int?) {
    var state = from
    var path: [State] = []
    var refusals: [(act: Int, objection: Objection)] = []
    var ending: Ending?
    while let index = state.done.max() {
      ending = endings[state]
      if ending != nil { break }
      guard spend(on: state) else { return }
      path.append(state)
      state.done.remove(index)
      guard let undo = acts[index].undo else { continue }
      let now = state.membership
      if let objection = objection(to: undo, on: now) {
        refusals.removeAll { $0.act == index }
        refusals.append((index, objection))
        state.refused.insert(index)
        continue
      }
      state.membership = now.applying(undo)
      state.done.formUnion(state.refused)
      state.refused = []
      if let failed = state.failed {
        state.membership = state.membership.failing(failed.id, bystanders: [])
      } else {
        noteInTheRollback(index, from: now, to: state.membership, left: state.done)
        failOneMore(in: state, since: start)
      }
    }
    let end =
      ending
      ?? Ending(
        isRestored: state.membership.seats == before.seats, hasQuorum: state.membership.tolerance >= 0,
        refused: state.refused)
    for state in path { endings[state] = end }
    refusals.removeAll { !end.refused.contains($0.act) }
    for refusal in refusals {
      noteRefusedUndo(
        of: refusal.act, failed: from.failed, since: start, refusal.objection.reason,
        hadNoEffect: refusal.act == ineffective)
    }
    // After an irreversible act, the plan does not promise a full rollback. A declared guard may need facts that only
    // the run has, so its objection stays a warning.
    guard let refused = refusals.first(where: { $0.act != ineffective }), from.failed == nil,
      let verdict = refused.objection.verdict, !end.isRestored || !end.hasQuorum,
      !from.done.contains(where: { acts[$0].isIrreversible || acts[$0].joins != nil })
    else { return }
    refuse(refused.act, since: start, verdict)
  }

  func bystanders(of membership: Membership) -> [Member] {
    membership.healthyVoters.filter { $0.node.map { !touched.contains($0) } ?? true }
  }
}
