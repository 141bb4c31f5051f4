@testable import Execution
import Journal
import Model
import Planning
import TestSupport
import Testing

/// Loops with `on_failure: pause`: a failure undoes only the node where it happened.
@Suite struct PausedLoopTests {
  private static let steps = """
    rolling:
      for: { member: members }
      on_failure: pause
      steps:
        act:
          act: Act on ${member.name}
          at: n1
          run: |
            echo ${member.name} >> ${here.home}/acts
            [ ! -e ${here.home}/bad-${member.name} ]
          rollback:
            run: "[ ! -e ${here.home}/stuck ] && echo undo-${member.name} >> ${here.home}/acts"
        seen: { verify: It is there, at: n1, run: "grep -qx ${member.name} ${here.home}/acts" }
    """

  /// A cluster where the act on `node` fails.
  private func bench(failingOn node: String) async throws -> Bench {
    let bench = try Bench(Self.steps)
    try await bench.type("touch bad-\(node)")
    return bench
  }

  @Test(
    "guarantee 6: a rolling change that fails half-way keeps the finished nodes, and goes on when it is resumed"
  )
  func pausesAndGoesOn() async throws {
    let bench = try await bench(failingOn: "n2")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(bench.acts() == ["n1", "n2", "undo-n2"])
    let machine = try bench.replay().machine
    #expect(machine.isBetweenTurns && !machine.mayBeHalfDone, "others may work on the cluster meanwhile")
    #expect(machine.keptTurns.map(\.node.rawValue) == ["n1"])
    #expect(machine.openTurns.map(\.node.rawValue) == ["n2", "n3"])
    let summary = machine.summary(exit: .interrupted, run: bench.run)
    #expect(summary.happened.contains("finished: n1; still to do: n2, n3"), "\(summary)")
    #expect(summary.undone == ["rolling.n2.act"] && summary.stillToUndo == [])
    #expect(summary.next?.contains("belay resume run-1 --skip n2") == true, "\(summary)")

    #expect(try await bench.resume(bench.transport()) == .interrupted, "it fails again")
    #expect(bench.acts() == ["n1", "n2", "undo-n2", "n2", "undo-n2"], "and is undone again")
    try await bench.type("rm bad-n2")
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts().suffix(2) == ["n2", "n3"])
    #expect(try bench.replay().machine.phase == .ended(exit: 0))
  }

  @Test func thePlanSaysWhatIsUndone() throws {
    let plan = try Bench(Self.steps).plan()
    for node in ["n1", "n2", "n3"] {
      let undone = plan.rollback(whenFailing: StepID("rolling.\(node).seen")).map(\.rawValue)
      #expect(undone == ["rolling.\(node).act"])
    }
    #expect(plan.finishedTurns(before: StepID("rolling.n3.act")).map(\.node.rawValue) == ["n1", "n2"])
  }

  @Test func aNodeIsLeftOut() async throws {
    let bench = try await bench(failingOn: "n2")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(try await bench.resume(without: "n2") == .done)
    #expect(bench.acts() == ["n1", "n2", "undo-n2", "n3"])
    let summary = try bench.replay().machine.summary(exit: .done, run: bench.run)
    #expect(summary.happened.contains("rolling.n2: ann left it out: its disk is broken"), "\(summary)")
  }

  @Test func theRemainingTurnsSeeTheMembersAfterThePause() async throws {
    let same =
      "    same: { verify: All are there, expect: '$before.members == $cluster.members and $run.has_waited == ($inputs.member.name == \"n3\")', otherwise: '\"no\"' }"
    let all = "    all: { verify: They answer, at: members, run: 'test -s ${here.home}/view.json' }"
    let bench = try Bench([Self.steps, same, all].joined(separator: "\n"), spare: NodeName("n4"))
    try await bench.type("touch bad-n2")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    try bench.show(members: [("n1", "1"), ("n3", "3"), ("n4", "4")])
    #expect(try await bench.resume(without: "n2") == .done)
    #expect(bench.acts() == ["n1", "n2", "undo-n2", "n3"])
  }

  @Test("guarantee 6: a failed undo is retried before the node's next turn")
  func undoFails() async throws {
    let bench = try await bench(failingOn: "n2")
    try await bench.type("touch stuck")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    let machine = try bench.replay().machine
    #expect(machine.stillToUndo.map(\.task.step.rawValue) == ["rolling.n2.act"])
    #expect(machine.mayBeHalfDone, "the run keeps the lock")
    try await bench.type("rm stuck bad-n2")
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts() == ["n1", "n2", "undo-n2", "n2", "n3"])
  }

  @Test func aNodeThatCannotBeUndoneIsLeftOut() async throws {
    let bench = try await bench(failingOn: "n2")
    try await bench.type("touch stuck")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(try await bench.resume(without: "n2") == .done)
    #expect(bench.acts() == ["n1", "n2", "n3"])
  }

  @Test func anOperatorWantsItAllUndone() async throws {
    let bench = try await bench(failingOn: "n3")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["n1", "n2", "n3", "undo-n3", "undo-n2", "undo-n1"])
  }

  @Test func withoutAFinishedNodeItIsRolledBack() async throws {
    let bench = try await bench(failingOn: "n1")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["n1", "undo-n1"])
  }

  @Test func ctrlCPausesItToo() async throws {
    let bench = try Bench(Self.steps)
    let rehearsal = Rehearsal(step: StepID("rolling.n2.act"), moment: .after)
    #expect(try await bench.start(bench.transport(), rehearsal: rehearsal) == .interrupted)
    #expect(bench.acts() == ["n1", "n2", "undo-n2"])
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts().suffix(2) == ["n2", "n3"])
  }

  @Test func aCallerDecidesForTheRunbooksThatItCalls() throws {
    let called = "summary: A loop.\nsteps:\n" + Self.steps.split(separator: "\n").map { "  \($0)\n" }.joined()
    let bench = try Bench("all: { use: mini/loop }", library: ["mini/loop": called])
    #expect(try bench.plan().steps.allSatisfy { $0.turn == nil })
  }

  @Test func anotherRunHasReplacedTheNode() async throws {
    let bench = try await bench(failingOn: "n2")
    #expect(try await bench.start(bench.transport()) == .interrupted)
    let machine = try bench.replay().machine
    var now = try #require(machine.lastMembership)
    #expect(machine.replacedNodes(in: now) == [])
    for index in now.members.indices { now.members[index].id = MemberID("new-\(index)") }
    #expect(machine.replacedNodes(in: now).map(\.rawValue) == ["n2", "n3"], "n1 is finished")
  }

  // MARK: Any order of events

  @Test(
    "guarantees 3 and 6: however often a loop pauses, each act is done once and undone before it is done again"
  )
  func randomRuns() throws {
    let plan = try Bench.planner(Self.steps).plan(PlanningFacts(observation: Bench.observation))
    let seed = SeededRandom.fresh().seed
    var exits: Set<Int> = []
    for round in 0..<300 {
      var walk = Walk(machine: RunMachine(plan: plan), random: SeededRandom(seed: seed &+ UInt64(round)))
      // After a while nothing fails any more, so every run must end.
      for step in 0..<400 where walk.exit == nil { try walk.go(isLucky: step > 100) }
      let exit = try #require(walk.exit, "the run does not end: seed \(walk.random.seed)")
      exits.insert(exit)
      let acts = plan.steps.filter { $0.role == .act }
      let left = Set(walk.machine.skippedTurns.keys)
      if exit == 0 {
        for act in acts where !left.contains(act.turn?.id ?? act.id) {
          #expect(walk.inPlace.contains(TaskKey(act.id, 0)), "\(act.id): seed \(walk.random.seed)")
        }
      }
      if exit == 5 { #expect(walk.inPlace.isEmpty, "seed \(walk.random.seed)") }
    }
    #expect(exits.isSuperset(of: [0, 5]), "\(exits); seed \(seed)")
  }

  private struct Walk {
    var machine: RunMachine
    var random: SeededRandom
    /// The acts that are in effect.
    var inPlace: Set<TaskKey> = []

    var exit: Int? { if case .ended(let exit) = machine.phase { exit } else { nil } }

    mutating func pick<T>(_ good: T, _ others: [T], _ isLucky: Bool) -> T {
      isLucky || Bool.random(using: &random) ? good : others.randomElement(using: &random) ?? good
    }

    mutating func go(isLucky: Bool) throws {
      let seed = random.seed
      let action = try #require(machine.actions.first, "nothing can follow: seed \(seed)")
      switch action {
      case .start(let task):
        try machine.apply(.intended(task: task, node: NodeName("n1"), command: "c", attempt: 1))
        if machine.plan.step(task.step)?.role == .act {
          let isNew = inPlace.insert(task).inserted
          #expect(isNew, "\(task) is done twice: seed \(seed)")
        }
        let outcome = pick(TaskOutcome.done, [.failed(reason: "f"), .unknown(reason: "u")], isLucky)
        try machine.apply(.finished(task: task, outcome: outcome, output: TaskOutput()))
      case .settle(let task):
        let settlement = pick(
          Settlement.done(how: "h"), [.failed(reason: "f"), .neverStarted, .undecidable(reason: "u")], isLucky
        )
        if settlement == .neverStarted { inPlace.remove(task) }
        try machine.apply(.settled(task: task, as: settlement))
      case .undo(let task):
        try machine.apply(.undoIntended(task: task, node: NodeName("n1"), command: "u", attempt: 1))
        let outcome = pick(UndoOutcome.undone, [.stillToUndo(reason: "o")], isLucky)
        if outcome == .undone { inPlace.remove(task) }
        try machine.apply(.undoFinished(task: task, outcome: outcome, output: TaskOutput()))
      case .rollBack(let reason): try machine.apply(.rollingBack(reason: reason))
      case .compare: try machine.apply(.compared(restoration: .restored))
      case .end(exit: 7):
        if let turn = machine.openTurns.first, Int.random(in: 0..<5, using: &random) == 0 {
          try machine.apply(.skipped(turn: turn.id, by: "me", because: "b"))
        }
        try machine.apply(.resumed(by: "me"))
      case .end(let exit): try machine.apply(.ended(exit: exit, summary: RunSummary(happened: "h")))
      case .decide, .ask, .retry: Issue.record("\(action): seed \(seed)")
      }
    }
  }
}

extension Bench {
  /// Runs a command on n1.
  fileprivate func type(_ command: String) async throws {
    _ = try await #require(machines[NodeName("n1")]).run(command)
  }

  /// Resumes the run without a node, as `belay resume --skip` does.
  fileprivate func resume(without node: String) async throws -> ExitCode {
    let (journal, contents) = try JournalWriter.open(journalPath)
    let replay = try RunLog.replay(contents.records)
    let runner = Runner(
      world: try world(transport()), machine: replay.machine,
      journal: journal)
    await runner.skip(StepID("rolling.\(node)"), by: "ann", because: "its disk is broken")
    await runner.resumed(by: "ann")
    return try await runner.run()
  }
}
