import Model
import TestSupport

/// Steps that change the members.
extension RunbookGenerator {
  mutating func grow() {
    guard let node = openSpares.popLast() else { return plainAct() }
    var join = begin(isAct: true)
    join.undo = .command
    let promotes = chance(60)
    let promoteID = "s\(book.steps.count + (promotes ? 4 : 3))"
    let keys = promotes ? "\(join.id),\(promoteID)" : join.id
    add(
      join,
      [
        "act: Announce \(node)", "at: leader", "effect: { add-learner: \(node) }",
        "run: sim do \(join.id) x add-learner \(node)",
        "landed: '$cluster.members | any(.name == \"\(node)\")'",
        "rollback: { effect: { remove: \(node) }, run: 'sim undo \(keys) x remove \(node)' }",
      ])
    let start = JudgedRunbook.Step(id: nextID, isAct: true, needs: [join.id], undo: .command)
    add(
      start,
      [
        "act: Start \(node)", "at: \(node)", "effect: { start: \(node) }",
        "run: sim do \(start.id) x start \(node)",
        "rollback: { effect: { stop: \(node) }, run: 'sim undo \(start.id) x stop \(node)' }",
      ])
    guard promotes else { return }
    let wait = JudgedRunbook.Step(id: nextID, needs: [start.id])
    add(
      wait,
      [
        "verify: It has caught up", "within: 30s", "every: 500ms",
        "expect: '$cluster.members | any(.name == \"\(node)\" and .healthy and .index >= 1900)'",
      ])
    let promote = JudgedRunbook.Step(
      id: nextID, isAct: true, needs: [wait.id], undo: .covered, coveredBy: join.id)
    add(
      promote,
      [
        "act: Promote \(node)", "at: leader", "effect: { promote: \(node) }",
        "run: sim do \(promote.id) x promote \(node)",
        "landed: '$cluster.voters | any(.name == \"\(node)\")'",
        "rollback: { covered-by: \(join.id) }",
      ])
  }

  mutating func restart() {
    let node = pick(book.members)
    guard touched.insert(node).inserted, book.members.count > 2 else { return plainAct() }
    var stop = begin(isAct: true)
    stop.undo = .command
    let startID = "s\(book.steps.count + 2)"
    add(
      stop,
      [
        "act: Stop \(node)", "at: \(node)", "effect: { stop: \(node) }",
        "run: sim do \(stop.id) x stop \(node)",
        "rollback: { effect: { start: \(node) }, run: 'sim undo \(stop.id),\(startID) x start \(node)' }",
      ])
    let start = JudgedRunbook.Step(
      id: nextID, isAct: true, needs: [stop.id], undo: .covered, coveredBy: stop.id)
    add(
      start,
      [
        "act: Start \(node)", "at: \(node)", "effect: { start: \(node) }",
        "run: sim do \(start.id) x start \(node)",
        "rollback: { covered-by: \(stop.id) }",
      ])
    if chance(60) { healthy() }
  }

  mutating func transfer() {
    guard let heir = book.members.dropFirst().first, let leader = book.members.first else {
      return plainAct()
    }
    var step = begin(isAct: true)
    step.movesLeadership = true
    add(
      step,
      [
        "act: Move leadership", "at: leader", "effect: { transfer-leadership: \(leader) }",
        "run: sim do \(step.id) x move-leader \(heir)", "landed: '$cluster.leader != \"\(leader)\"'",
      ])
  }

  mutating func remove() {
    guard book.members.count > 2, let node = book.members.last, touched.insert(node).inserted else {
      return plainAct()
    }
    var step = begin(isAct: true)
    step.isFinal = true
    add(
      step,
      [
        "act: Remove \(node)", "at: leader", "effect: { remove: \(node) }",
        "run: sim do \(step.id) x remove \(node)", "landed: '$cluster.members | all(.name != \"\(node)\")'",
        "rollback: none", "because: it does not come back as itself",
      ])
    guard chance(50) else { return }
    let quiet = JudgedRunbook.Step(id: nextID, isAct: true, needs: [step.id], mayWait: true)
    add(
      quiet,
      [
        "act: Stop \(node)", "at: \(node)", "unreachable: later", "effect: { stop: \(node) }",
        "run: sim do \(quiet.id) x stop \(node)", "rollback: none", "because: it is no member any more",
      ])
  }
}
