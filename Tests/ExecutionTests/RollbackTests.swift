import Acts
@testable import Execution
import Journal
import Model
@testable import Planning
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

/// Runs that are undone after their end, from the journal on disk.
@Suite struct RollbackTests {
  private static let steps = """
    one: { act: One, at: n1, run: "echo one >> ${node.home}/acts", rollback: { run: "echo undo-one >> ${node.home}/acts" } }
    two: { act: Two, at: n1, run: "echo two >> ${node.home}/acts", rollback: { run: "echo undo-two >> ${node.home}/acts" } }
    file: { act: File, at: n2, file: { path: "${node.home}/f", content: "new" } }
    """
  private static let failing = steps + "\ncheck: { verify: Check, at: n1, run: \"false\" }"

  /// A successful run that has replaced a file.
  private func finished(_ steps: String = RollbackTests.steps) async throws -> Bench {
    let bench = try Bench(steps)
    _ = try await bench.machines[NodeName("n2")]?.run("printf old > f; chmod 600 f")
    let transport = bench.transport()
    let exit = try await bench.start(transport, plan: try await bench.survey(transport))
    #expect(exit == .done)
    return bench
  }

  @Test("guarantee 6: a run that ended well is undone later, files byte for byte from its journal")
  func finishedRun() async throws {
    let bench = try await finished()
    let machine = try #require(bench.machines[NodeName("n2")])
    #expect(machine.text("f") == "new")
    let plan = try await bench.rollback(bench.transport())
    #expect(plan.undos.map(\.task.step.rawValue) == ["file", "two", "one"])
    #expect(plan.undos.allSatisfy { $0.obstacle == nil }, "\(plan.undos)")
    let head = try JournalReader.inspect(bench.journalPath).head

    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"])
    #expect(try await machine.run("cat f; stat -c %a f").stdout.text == "old600\n")
    let replay = try bench.replay()
    #expect(replay.machine.phase == .ended(exit: 5) && replay.machine.restoration == .restored)
    #expect(RollbackPlan.reasonForNoRollback(of: replay.machine) != nil)
    // The rollback continues the same journal, and keeps all earlier records.
    let records = try JournalReader.read(bench.journalPath).records
    #expect(records.contains { $0.head == head })
    #expect(records.filter { $0.kind == "ended" }.count == 2)
    for machine in bench.machines.values {
      let left = try await machine.run("ls -A . .local/state/belay/receipts 2>/dev/null").stdout.text
      #expect(!left.contains("run-1") && !left.contains("belay-"), "\(left)")
    }
  }

  @Test(
    "guarantee 6: a rollback reports and keeps a file that others changed, and undoes it once their change is gone"
  )
  func changedSince() async throws {
    let bench = try await finished()
    let machine = try #require(bench.machines[NodeName("n2")])
    _ = try await machine.run("printf theirs > f")
    let plan = try await bench.rollback(bench.transport())
    #expect(plan.undos.first?.obstacle?.contains("was changed since the run") == true)
    #expect(try await bench.rollBack(bench.transport()) == .needsOperator)
    #expect(machine.text("f") == "theirs")
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"], "the others are undone all the same")
    #expect(try bench.stillToUndo()["file"]?.contains("was changed since the run") == true)

    _ = try await machine.run("printf new > f")
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(machine.text("f") == "old")
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"])
  }

  @Test("guarantee 6: a pending undo on an unreachable node is done when the node is back")
  func pendingUndoIsDoneLater() async throws {
    let bench = try Bench(Self.failing)
    let away = bench.transport {
      $0.node == NodeName("n2") && $0.runs("file.0.undo.1") ? .refuse("no route") : .none
    }
    #expect(try await bench.start(away) == .needsOperator)
    let pendingWork = try bench.replay().machine.pendingWork
    #expect(pendingWork.map(\.kind) == [.undo] && pendingWork[0].node == NodeName("n2"))
    #expect(
      pendingWork[0].command?.hasPrefix("put the previous ") == true && pendingWork[0].why == "n2: no route")
    let plan = try await bench.rollback(bench.transport())
    #expect(plan.undos.map(\.note) == ["still pending since the last rollback: n2: no route"])
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"], "each once")
    #expect(bench.machines[NodeName("n2")]?.text("f") == nil)
  }

  @Test("guarantees 3 and 5: the rollback of a finished run can be continued after belay died at a write")
  func everywhere() async throws {
    let whole = FaultyStorage()
    let model = try await finished()
    #expect(try await model.rollBack(model.transport(), storage: whole) == .rolledBack)
    let moments = whole.operations.indices.filter { ["append", "sync"].contains(whole.operations[$0]) }
    #expect(moments.count >= 12)
    // Each moment costs a run and a rollback, so each test run takes a quarter of them.
    var random = SeededRandom.fresh()
    let offset = Int.random(in: 0..<4, using: &random)
    let chosen = moments.filter { $0 % 4 == offset }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for moment in chosen {
        group.addTask {
          let bench = try await finished()
          let storage = FaultyStorage(
            .init(at: moment, code: 5, bytesWritten: moment % 3 * 20, isForGood: true))
          await #expect(throws: JournalError.self) {
            try await bench.rollBack(bench.transport(), storage: storage)
          }
          if case .ended(exit: 5) = try bench.replayAfterRepair().machine.phase { return }
          // Once the journal has the request to undo the run, both `resume` and `rollback` lead there.
          let isKnown = try bench.replay().machine.reopening != nil
          let exit =
            isKnown && moment.isMultiple(of: 2)
            ? try await bench.resume(bench.transport()) : try await bench.rollBack(bench.transport())
          #expect(exit == .rolledBack, "died at \(moment)")
          #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"], "died at \(moment)")
          #expect(bench.machines[NodeName("n2")]?.text("f") == "old", "died at \(moment)")
        }
      }
      try await group.waitForAll()
    }
  }

  // MARK: The cluster

  private static let removal = """
    look: { act: It looks first, at: n1, effect: { stop: n2 }, run: "true", rollback: { run: "true" } }
    add:
      act: Add
      at: n1
      run: echo add >> ${node.home}/acts
      landed: '$cluster.members | any(.name == "n3")'
      rollback: { effect: { remove: n3 }, run: "echo remove ${node.member.id} >> ${here.home}/acts" }
    """

  @Test("guarantee 6: a member that is gone, or another one by that name, is not removed by an old run")
  func membersOfOthers() async throws {
    for (now, exit, text) in [
      ([("n1", "n1"), ("n2", "n2")], ExitCode.needsOperator, "the cluster does not show its effect"),
      ([("n1", "n1"), ("n2", "n2"), ("n3", "other")], .needsOperator, "has been replaced"),
    ] {
      let bench = try await finished(Self.removal)
      try bench.show(members: now)
      let plan = try await bench.rollback(bench.transport())
      #expect(!plan.changes.isEmpty)
      let said = plan.needless.map(\.why) + plan.undos.compactMap(\.obstacle)
      #expect(said.contains { $0.contains(text) }, "\(said)")
      #expect(try await bench.rollBack(bench.transport()) == exit)
      #expect(bench.acts() == ["add"], "nothing was removed")
    }
  }

  @Test("a member that has left for good is not waited for")
  func nothingToWaitFor() async throws {
    var bench = try Bench(
      """
      leave: { act: Leave, at: n1, effect: { remove: n3 }, run: "true", rollback: none, because: it has gone, final: false }
      check: { verify: Check, at: n1, run: "false" }
      """)
    bench.comparing = .seconds(60)
    let transport = bench.transport { [bench] request in
      if request.runs("leave.0") { try? bench.show(members: [("n1", "n1"), ("n2", "n2")]) }
      return .none
    }
    let began = ContinuousClock.now
    #expect(try await bench.start(transport, plan: try await bench.survey(transport)) == .needsOperator)
    #expect(try bench.replay().machine.restoration == .differs(["missing: n3 voter"]))
    #expect(began.duration(to: .now) < .seconds(20), "it was waited for")
  }

  @Test("guarantee 6: after a rollback the cluster is restored, partly restored, or its state is unknown")
  func comparison() async throws {
    var bench = try await finished()
    bench.offline = .zero
    try bench.show(members: [("n1", "n1"), ("n2", "n2")])
    #expect(try await bench.rollBack(bench.transport()) == .needsOperator)
    #expect(try bench.replay().machine.restoration == .differs(["missing: n3 voter"]))
    let minority = bench.transport {
      $0.isObservation && $0.node != NodeName("n1") ? .refuse("no route") : .none
    }
    #expect(try await bench.rollBack(minority) == .needsOperator)
    guard case .unknown? = try bench.replay().machine.restoration else {
      Issue.record("a minority answered, yet it is known")
      return
    }
    // If no node answers, belay's own network may be down. This says nothing about the cluster.
    let silent = bench.transport { $0.isObservation ? .refuse("no route") : .none }
    #expect(try await bench.rollBack(silent) == .interrupted)
    #expect(try bench.replay().machine.restoration == nil)
    for name in Bench.names { try bench.show(on: name) }
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(try bench.replay().machine.restoration == .restored)
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"], "each once")
  }

  // MARK: Outcomes that an operator settles

  @Test(
    "guarantee 4: an operator settles an unknown outcome under their name, unless belay can find it out",
    arguments: [Ruling.done, .failed, .never])
  func word(_ ruling: Ruling) async throws {
    let key = TaskKey(StepID("two"), 0)
    let word = OperatorRuling(ruling: ruling, by: "ann", because: "I looked")
    for isLost in ruling == .done ? [true, false] : [true] {
      let bench = try Bench(Self.steps)
      try await bench.dies(while: "two")
      if isLost {
        _ = try await bench.machines[NodeName("n1")]?.run("rm .local/state/belay/receipts/run-1/two.0.exit")
      }
      let exit = try await bench.settle(bench.transport(), [key: word])
      let ruled = try bench.events().filter { if case .ruled = $0 { true } else { false } }
      guard isLost else {
        #expect(exit == .done && ruled.isEmpty && bench.acts() == ["one", "two"], "its receipt knows better")
        continue
      }
      #expect(ruled == [.ruled(task: key, as: ruling, by: "ann", because: "I looked")])
      switch ruling {
      case .done: #expect(exit == .done && bench.acts() == ["one", "two"])
      case .failed: #expect(exit == .rolledBack && bench.acts() == ["one", "two", "undo-two", "undo-one"])
      case .never: #expect(exit == .done && bench.acts() == ["one", "two", "two"])
      case .undone: break
      }
    }
  }

  @Test func aPausedRunCanBeResumed() async throws {
    let bench = try Bench(Self.steps)
    let pausing = RunnerBox()
    let transport = bench.transport { request in
      if request.runs("two.0") { await pausing.runner?.pause("Ctrl-C") }
      return .none
    }
    #expect(try await bench.start(transport, begun: { pausing.runner = $0 }) == .interrupted)
    #expect(bench.acts() == ["one", "two"], "what was in flight has ended, and nothing is undone")
    pausing.runner = nil
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts() == ["one", "two"])
  }
}

private final class RunnerBox: Sendable {
  private let held = Mutex<Runner?>(nil)
  var runner: Runner? {
    get { held.withLock { $0 } }
    set { held.withLock { $0 = newValue } }
  }
}
