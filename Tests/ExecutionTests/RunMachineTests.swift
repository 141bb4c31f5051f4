@testable import Execution
import Model
import Planning
import Testing

/// Three acts in a row, then a verification. The second act is irreversible.
private let chain = """
  first:
    act: First
    at: n1
    run: "true"
    rollback: { run: "true" }
  second:
    act: Second
    at: n1
    run: "true"
    rollback: none
    because: it is a test
  third:
    act: Third
    at: n1
    run: "true"
    rollback: { run: "true" }
  check:
    verify: Check
    at: n1
    run: "true"
    expect: "true"
  """

private func machine(_ steps: String = chain) throws -> RunMachine {
  RunMachine(plan: try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation)))
}

@Suite struct RunMachineTests {
  @Test func success() throws {
    var run = try machine()
    try run.does("first", "second", "third", "check")
    try run.ends(0)
  }

  @Test("guarantee 6: a failed verification starts the rollback, in reverse order")
  func rollback() throws {
    var run = try machine()
    try run.does("first", "second", "third")
    try run.start("check")
    try run.finish("check", .failed(reason: "no"))
    #expect(run.actions == [.rollBack(reason: "check: no")])
    try run.apply(.rollingBack(reason: "check: no"))
    try run.undoes("third")
    // The second act is irreversible.
    try run.undoes("first")
    #expect(run.actions == [.compare])
    try run.apply(.compared(restoration: .restored))
    // Earlier versions of belay ended with 5 here, and their journals stay readable.
    var old = run
    try old.apply(.ended(exit: 5, summary: RunSummary(happened: "")))
    try run.ends(6)
  }

  @Test func aRefusalBeforeAnyActChangesNothing() throws {
    var run = try machine()
    try run.finish("first", .refused(reason: "unsafe"))
    #expect(run.hasActed == false)
    try run.ends(4)
  }

  @Test func aRefusalAfterAnActUndoesIt() throws {
    var run = try machine()
    try run.does("first")
    try run.finish("second", .refused(reason: "unsafe"))
    try run.apply(.rollingBack(reason: "second: unsafe"))
    try run.undoes("first")
    try run.apply(.compared(restoration: .restored))
    try run.ends(5)
  }

  @Test func aFailedActIsUndoneToo() throws {
    var run = try machine()
    try run.start("first")
    try run.finish("first", .failed(reason: "exit status 1"))
    try run.apply(.rollingBack(reason: "first"))
    try run.undoes("first")
    #expect(run.actions == [.compare])
  }

  @Test(
    "guarantee 4: each way to settle an unknown outcome leads to its own next action",
    arguments: [
      (Settlement.done(how: "receipt"), [RunAction.start(key("second"))]),
      (.failed(reason: "exit 1"), [.rollBack(reason: "first: exit 1")]),
      (.without(effect: "nothing came of it"), [.rollBack(reason: "first: nothing came of it")]),
      (.neverStarted, [.start(key("first"))]),
      (.undecidable(reason: "gone"), [.rollBack(reason: "first: its outcome is unknown: gone")]),
    ])
  func settling(_ settlement: Settlement, _ next: [RunAction]) throws {
    var run = try machine()
    try run.start("first")
    try run.finish("first", .unknown(reason: "lost"))
    #expect(run.actions == [.settle(key("first"))])
    try run.apply(.settled(task: key("first"), as: settlement))
    #expect(run.actions == next)
    guard case .rollBack? = next.first else { return }
    try run.apply(.rollingBack(reason: ""))
    if case .without = settlement {
      #expect(run.actions == [.compare], "an act without effect needs no undo")
    } else {
      try run.undoes("first")
    }
    try run.apply(.compared(restoration: .restored))
    if case .undecidable = settlement { try run.ends(6) } else { try run.ends(5) }
  }

  @Test(
    "guarantee 6: a pending undo, or a cluster that differs, needs an operator",
    arguments: [
      (UndoOutcome.stillToUndo(reason: "unreachable"), Restoration.restored, 6),
      (.undone, .differs(["missing: n3"]), 6), (.undone, .unknown(reason: "no member is reachable"), 6),
      (.nothingToUndo(why: "it never came"), .restored, 5),
    ])
  func stillToUndo(_ outcome: UndoOutcome, _ restoration: Restoration, _ exit: Int) throws {
    var run = try machine()
    try run.start("first")
    try run.finish("first", .failed(reason: "no"))
    try run.apply(.rollingBack(reason: "no"))
    try run.undoes("first", outcome)
    try run.apply(.compared(restoration: restoration))
    try run.ends(exit)
    let summary = run.summary(exit: exit == 5 ? .rolledBack : .needsOperator, run: RunID("r"))
    #expect(summary.stillToUndo.isEmpty == (exit == 5))
  }

  @Test func aFailedUndoDoesNotStopTheOthers() throws {
    var run = try machine()
    try run.does("first", "second", "third")
    try run.start("check")
    try run.finish("check", .failed(reason: "no"))
    try run.apply(.rollingBack(reason: "no"))
    try run.undoes("third", .stillToUndo(reason: "unreachable"))
    try run.undoes("first")
  }

  @Test func anInterruptionStartsNothingMore() throws {
    var run = try machine()
    try run.apply(.interrupted(reason: "SIGINT"))
    #expect(run.actions == [.end(exit: 7)])
    #expect(throws: IllegalEvent.self) { try run.start("first") }
    // A resume means that the run shall go on.
    try run.apply(.resumed(by: "me"))
    try run.does("first")
    try run.start("second")
    try run.apply(.interrupted(reason: "SIGINT"))
    #expect(run.actions == [], "what is in flight ends first")
    try run.finish("second")
    #expect(run.actions == [.rollBack(reason: "SIGINT")])
  }

  @Test("guarantee 5: an undo that was cut off is due again, and the journal of that can be read again")
  func undoCutOff() throws {
    var run = try machine()
    try run.start("first")
    try run.finish("first", .failed(reason: "no"))
    try run.apply(.rollingBack(reason: "no"))
    try run.apply(.undoIntended(task: key("first"), node: NodeName("n2"), command: "true", attempt: 1))
    #expect(run.undoSentTo[key("first")] == NodeName("n2"))
    try run.apply(.resumed(by: "me"))
    try run.undoes("first")
    #expect(run.undoAttempts[key("first")] == 2)
  }

  @Test func aConditionIsDecidedAtItsTurn() throws {
    let steps = """
      act:
        act: Something
        at: n1
        run: "true"
        rollback: { run: "true" }
      late:
        act: Perhaps
        when: $cluster.healthy
        at: n1
        run: "true"
        rollback: { run: "true" }
      """
    for runs in [true, false] {
      var run = try machine(steps)
      try run.does("act")
      #expect(run.actions == [.decide(StepID("late"))])
      try run.apply(.decided(step: StepID("late"), runs: runs))
      if runs { try run.does("late") }
      try run.ends(0)
    }
  }

  @Test func aStepForAnEmptyListIsPassed() throws {
    var run = try machine(
      """
      nobody:
        diagnose: Everyone but everyone
        at: n1
        each: { peer: members - n1 }
        run: echo ${peer.name}
      after:
        diagnose: After it
        at: n1
        run: "true"
      """)
    #expect(run.actions.count == 2)
    var plan = run.plan
    plan.steps[0].tasks = []
    run = RunMachine(plan: plan)
    try run.does("after")
    try run.ends(0)
  }

  @Test func independentStepsMayStartTogether() throws {
    let run = try machine(
      """
      a: { diagnose: A, at: n1, run: "true" }
      b: { diagnose: B, needs: [], at: n2, run: "true" }
      c: { diagnose: C, needs: [a, b], at: n3, run: "true" }
      """)
    #expect(run.actions == [.start(key("a")), .start(key("b"))])
  }

  @Test("belay asks for an approval only when no undo is running")
  func noApprovalDuringAnUndo() throws {
    var run = try machine(
      """
      some: { act: Some, at: [n1, n2], max_failures: 1, run: "true", rollback: { run: "true" } }
      ask: { approve: Ask, needs: [] }
      """)
    let question = RunEvent.awaiting(step: StepID("ask"))
    let second = TaskKey(StepID("some"), 1)
    try run.start("some")
    try run.finish("some", .failed(reason: "no"))
    try run.apply(.intended(task: second, node: NodeName("n2"), command: "true", attempt: 1))
    try run.apply(.finished(task: second, outcome: .done, output: TaskOutput()))
    #expect(run.actions == [.undo(key("some"))])
    try run.apply(.undoIntended(task: key("some"), node: NodeName("n1"), command: "true", attempt: 1))
    #expect(run.actions == [])
    #expect(throws: IllegalEvent.self) { try run.apply(question) }
    try run.apply(.undoFinished(task: key("some"), outcome: .undone, output: TaskOutput()))
    try run.apply(question)
    try run.ends(7)
  }

  @Test("guarantee 2: an event that cannot follow is refused and changes nothing")
  func illegal() throws {
    let output = TaskOutput()
    let never: [RunEvent] = [
      .intended(task: key("second"), node: nil, command: "", attempt: 1),
      .intended(task: key("nowhere"), node: nil, command: "", attempt: 1),
      .intended(task: TaskKey(StepID("first"), 7), node: nil, command: "", attempt: 1),
      .finished(task: key("first"), outcome: .done, output: output),
      .settled(task: key("first"), as: .done(how: "")),
      .undoIntended(task: key("first"), node: nil, command: "", attempt: 1),
      .undoFinished(task: key("first"), outcome: .undone, output: output),
      .decided(step: StepID("nowhere"), runs: true),
      .compared(restoration: .restored),
      .ended(exit: 0, summary: RunSummary(happened: "")),
    ]
    for event in never {
      var run = try machine()
      #expect(throws: IllegalEvent.self, "\(event)") { try run.apply(event) }
      #expect(run.actions == [.start(key("first"))])
    }
    var run = try machine()
    try run.start("first")
    #expect(throws: IllegalEvent.self) { try run.start("first") }
    #expect(throws: IllegalEvent.self) { try run.apply(.rollingBack(reason: "while it runs")) }
    try run.finish("first", .unknown(reason: "lost"))
    #expect(throws: IllegalEvent.self) { try run.apply(.rollingBack(reason: "while an outcome is unknown")) }
    #expect(throws: IllegalEvent.self) { try run.finish("first") }
    try run.apply(.settled(task: key("first"), as: .failed(reason: "no")))
    try run.apply(.rollingBack(reason: "no"))
    #expect(throws: IllegalEvent.self, "nothing is started during a rollback") { try run.start("second") }
    #expect(throws: IllegalEvent.self) { try run.apply(.rollingBack(reason: "twice")) }
  }

  @Test func ctrlCBeforeTheFirstActHasChangedNothing() throws {
    var run = try machine()
    try run.apply(.interrupted(reason: "stopped by SIGINT"))
    #expect(run.actions == [.end(exit: 7)])
    let summary = run.summary(exit: .interrupted, run: RunID("r"))
    #expect(summary.happened == "stopped before the first act, nothing was changed: stopped by SIGINT")
  }

  @Test func anActAtTheControllerStaysWithItsMachine() throws {
    var run = try machine()
    try run.apply(.intended(task: key("first"), node: .controller, command: "true", attempt: 1))
    try run.finish("first")
    try run.apply(.moved(from: "one", to: "two"))
    try run.does("second")
    #expect(run.elsewhere == [key("first"): "one"])
    try run.apply(.moved(from: "two", to: "one"))
    #expect(run.elsewhere == [:])
  }
}
