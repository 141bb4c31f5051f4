@testable import Execution
import Model
import Planning
import Testing

/// Three acts and a verification. The second act is irreversible.
private let chain = """
  first: { act: First, at: n1, run: "true", rollback: { run: "true" } }
  second: { act: Second, at: n1, run: "true", rollback: none, because: it is a test }
  third: { act: Third, at: n1, run: "true", rollback: { run: "true" } }
  check: { verify: Check, at: n1, run: "true", expect: "true" }
  """

private func machine(after done: String...) throws -> RunMachine {
  var run = RunMachine(plan: try Bench.planner(chain).plan(PlanningFacts(observation: Bench.observation)))
  for step in done {
    try run.start(step)
    try run.apply(.finished(task: key(step), outcome: .done, output: TaskOutput()))
  }
  return run
}

extension RunMachine {

  fileprivate mutating func end(_ exit: Int) throws {
    #expect(actions == [.end(exit: exit)])
    try apply(.ended(exit: exit, summary: RunSummary(happened: "")))
  }

  fileprivate mutating func reopen() throws { try apply(.reopened(by: "ann", why: "ann asked for it")) }

  fileprivate mutating func undo(_ steps: (String, UndoOutcome)...) throws {
    for (step, outcome) in steps {
      #expect(actions == [.undo(key(step))])
      try apply(.undoIntended(task: key(step), node: NodeName("n1"), command: "u", attempt: 1))
      try apply(.undoFinished(task: key(step), outcome: outcome, output: TaskOutput()))
    }
  }

  /// A run that has done and verified everything.
  fileprivate static func finished() throws -> RunMachine {
    var run = try machine(after: "first", "second", "third", "check")
    try run.end(0)
    return run
  }

  /// A run whose check failed and whose third act could not be undone.
  fileprivate static func withPendingUndo() throws -> RunMachine {
    var run = try machine(after: "first", "second", "third")
    try run.start("check")
    try run.apply(.finished(task: key("check"), outcome: .failed(reason: "no"), output: TaskOutput()))
    try run.apply(.rollingBack(reason: "no"))
    try run.undo(("third", .stillToUndo(reason: "unreachable")), ("first", .undone))
    try run.apply(.compared(restoration: .differs(["left over: n4"])))
    try run.end(6)
    return run
  }

  /// A run whose third act has an unknown outcome.
  fileprivate static func undecidable() throws -> RunMachine {
    var run = try machine(after: "first", "second")
    try run.start("third")
    try run.apply(
      .finished(task: key("third"), outcome: .unknown(reason: "lost"), output: TaskOutput()))
    try run.apply(.settled(task: key("third"), as: .undecidable(reason: "rebooted")))
    return run
  }
}

/// Runs that are reopened to be undone, paused to keep their changes, or settled by an operator.
@Suite struct RollbackMachineTests {
  @Test("guarantee 6: a run that ended well is undone later, with an end of its own")
  func finished() throws {
    var run = try RunMachine.finished()
    try run.reopen()
    #expect(run.hasEndedWell)
    #expect(run.actions == [.rollBack(reason: "ann asked for it")])
    try run.apply(.rollingBack(reason: "ann asked for it"))
    // The second act is irreversible.
    try run.undo(("third", .undone), ("first", .undone))
    #expect(run.actions == [.compare])
    try run.apply(.compared(restoration: .restored))
    try run.end(6)
    let summary = run.summary(exit: .needsOperator, run: RunID("r"))
    #expect(summary.stillToUndo == ["step second cannot be undone: it is a test"])
    #expect(RollbackPlan.reasonForNoRollback(of: run) != nil, "nothing is left to undo")
  }

  @Test("guarantee 6: pending undos are due again, and no act is undone twice")
  func withPendingUndo() throws {
    var run = try RunMachine.withPendingUndo()
    #expect(run.pendingWork.map(\.kind) == [.undo, .irreversible, .cluster])
    #expect(run.pendingWork[0].node == NodeName("n1") && run.pendingWork[0].command == "u")
    try run.reopen()
    try run.apply(.rollingBack(reason: "ann asked for it"))
    try run.undo(("third", .undone))
    try run.apply(.compared(restoration: .restored))
    try run.end(6)
    #expect(run.stillToUndo.isEmpty && !run.hasPendingWork)
  }

  @Test func anUndoThatFailedTwiceCanBeRetried() throws {
    var run = try RunMachine.withPendingUndo()
    for attempt in 2...3 {
      try run.reopen()
      try run.apply(.rollingBack(reason: "again"))
      try run.undo(("third", .stillToUndo(reason: "still unreachable")))
      try run.apply(.compared(restoration: .unknown(reason: "no member is reachable")))
      try run.end(6)
      #expect(run.undoAttempts[key("third")] == attempt)
    }
    let summary = run.summary(exit: .needsOperator, run: RunID("r"))
    #expect(summary.stillToUndo.contains("undo of third: still unreachable"))
    #expect(
      summary.stillToUndo.contains("the cluster could not be compared with before: no member is reachable"))
    #expect(summary.next == "belay rollback r")
  }

  @Test("an operator settles an undo that was done by hand, and only in a rollback")
  func settledByHand() throws {
    let word = RunEvent.ruled(task: key("third"), as: .undone, by: "ann", because: "I stopped it")
    var run = try RunMachine.withPendingUndo()
    #expect(throws: IllegalEvent.self) { try run.apply(word) }
    try run.reopen()
    try run.apply(word)
    #expect(throws: IllegalEvent.self, "once") { try run.apply(word) }
    try run.apply(.rollingBack(reason: "ann asked for it"))
    #expect(run.actions == [.compare])
    try run.apply(.compared(restoration: .restored))
    try run.end(6)
  }

  /// Removing n3 is what makes it safe to stop it. Its file stays until it is stopped.
  @Test("guarantee 6: an undo that a guard refused is retried once the membership has changed")
  func refusedUndo() throws {
    let steps = """
      write: { act: Write, at: n3, run: "true", rollback: { run: "true" } }
      join: { act: Join, at: n1, effect: { add-learner: n3 }, run: "true", rollback: { effect: { remove: n3 }, run: "true" } }
      start: { act: Start, at: n3, effect: { start: n3 }, run: "true", rollback: { effect: { stop: n3 }, run: "true" } }
      check: { verify: Check, at: n1, run: "true", expect: "true" }
      """
    var run = RunMachine(plan: try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation)))
    for step in ["write", "join", "start"] {
      try run.apply(.intended(task: key(step), node: NodeName("n3"), command: "true", attempt: 1))
      try run.apply(.finished(task: key(step), outcome: .done, output: TaskOutput()))
    }
    try run.apply(.interrupted(reason: "Ctrl-C"))
    try run.apply(.rollingBack(reason: "Ctrl-C"))
    let refused = RunEvent.undoFinished(
      task: key("start"), outcome: .stillToUndo(reason: "quorum"), output: TaskOutput())
    try run.apply(refused)
    #expect(
      run.undoBefore(key("write"), on: run.lastMembership) == key("start")
        && run.undoBefore(key("join"), on: run.lastMembership) == nil)
    try run.undo(("join", .undone))
    #expect(run.actions == [.undo(key("start"))], "before the file")
    try run.apply(refused)
    try run.undo(("write", .undone))
    #expect(run.actions == [.compare], "not without end")
  }

  @Test func anUnknownOutcomeIsCheckedAgain() throws {
    var run = try RunMachine.undecidable()
    try run.apply(.rollingBack(reason: "third"))
    try run.undo(("third", .stillToUndo(reason: "x")), ("first", .undone))
    try run.apply(.compared(restoration: .restored))
    try run.end(6)
    try run.reopen()
    #expect(run.actions == [.settle(key("third"))])
    try run.apply(.settled(task: key("third"), as: .without(effect: "its receipt says so")))
    try run.apply(.rollingBack(reason: "again"))
    #expect(run.actions == [.compare])
  }

  @Test("a half-done run can be rolled back, and a resume then continues the rollback")
  func halfDone() throws {
    var run = try machine(after: "first")
    try run.start("second")
    try run.reopen()
    #expect(run.actions == [], "its outcome is found out first")
    try run.apply(
      .finished(task: key("second"), outcome: .unknown(reason: "belay ended"), output: TaskOutput()))
    try run.apply(.settled(task: key("second"), as: .neverStarted))
    try run.apply(.resumed(by: "bob"))
    #expect(run.actions == [.rollBack(reason: "ann asked for it")])
    try run.apply(.rollingBack(reason: "ann asked for it"))
    try run.apply(.undoIntended(task: key("first"), node: nil, command: "u", attempt: 1))
    // This rollback was cut off. The operator asks for it again.
    try run.reopen()
    try run.apply(.rollingBack(reason: "ann asked for it"))
    try run.undo(("first", .undone))
  }

  @Test func theRollbackOfARunWithoutAnActEndsIt() throws {
    var open = try machine()
    try open.reopen()
    #expect(open.actions == [.end(exit: 4)])
  }

  @Test func aRunWithNothingToUndoIsNotReopened() throws {
    var fresh = try machine()
    try fresh.apply(.finished(task: key("first"), outcome: .refused(reason: "no"), output: TaskOutput()))
    try fresh.end(4)
    #expect(throws: IllegalEvent.self) { try fresh.reopen() }
    #expect(fresh.phase == .ended(exit: 4) && fresh.reopening == nil)
    var done = try RunMachine.finished()
    for event in [
      RunEvent.resumed(by: "x"), .interrupted(reason: "x"), .paused(reason: "x"), .rollingBack(reason: "x"),
    ] {
      #expect(throws: IllegalEvent.self, "\(event)") { try done.apply(event) }
    }
  }

  @Test func aPausedRunStartsNothingAndUndoesNothing() throws {
    var run = try machine(after: "first")
    try run.start("second")
    try run.apply(.paused(reason: "Ctrl-C"))
    #expect(run.actions == [])
    try run.apply(.finished(task: key("second"), outcome: .done, output: TaskOutput()))
    #expect(run.actions == [.end(exit: 7)])
    #expect(throws: IllegalEvent.self) { try run.start("third") }
    #expect(run.summary(exit: .interrupted, run: RunID("r")).next == "belay resume r, or belay rollback r")
    try run.apply(.resumed(by: "me"))
    #expect(run.actions == [.start(key("third"))])
  }

  @Test func aRollbackCanBePaused() throws {
    var run = try RunMachine.finished()
    try run.reopen()
    try run.apply(.rollingBack(reason: "ann asked for it"))
    try run.apply(.undoIntended(task: key("third"), node: nil, command: "u", attempt: 1))
    try run.apply(.paused(reason: "Ctrl-C"))
    #expect(run.actions == [])
    try run.apply(.undoFinished(task: key("third"), outcome: .undone, output: TaskOutput()))
    #expect(run.actions == [.end(exit: 7)])
    try run.apply(.resumed(by: "me"))
    try run.undo(("first", .undone))
  }

  @Test(
    "guarantee 4: an operator can settle only outcomes that belay cannot find out",
    arguments: [
      (Ruling.done, [RunAction.start(key("check"))]),
      (.failed, [.rollBack(reason: "third: ann says so: I looked")]),
      (.never, [.start(key("third"))]),
    ])
  func ruling(_ ruling: Ruling, _ next: [RunAction]) throws {
    let word = RunEvent.ruled(task: key("third"), as: ruling, by: "ann", because: "I looked")
    var run = try RunMachine.undecidable()
    try run.apply(word)
    #expect(run.actions == next)
    #expect(throws: IllegalEvent.self, "once") { try run.apply(word) }
    for known in [try machine(after: "first", "second", "third"), try machine(after: "first")] {
      var run = known
      #expect(throws: IllegalEvent.self) { try run.apply(word) }
    }
  }

  @Test func anActThatNeverRanIsNotUndone() throws {
    for (ruling, undos) in [(Ruling.never, ["first"]), (.done, ["third", "first"])] {
      var run = try RunMachine.undecidable()
      try run.apply(.rollingBack(reason: "third"))
      try run.apply(.ruled(task: key("third"), as: ruling, by: "ann", because: "I looked"))
      for step in undos { try run.undo((step, .undone)) }
      try run.apply(.compared(restoration: .restored))
      try run.end(6)
    }
  }
}
