import Execution
import Journal
import Model
import Planning
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

/// Two acts that write a line each, a file, and a verification.
private let steps = """
  one:
    act: One
    at: n1
    run: echo one >> ${node.home}/acts
    rollback: { run: "echo undo-one >> ${node.home}/acts" }
  two:
    act: Two
    at: n1
    effect: { stop: n3 }
    run: echo two >> ${node.home}/acts
    rollback: { effect: { start: n3 }, run: "echo undo-two >> ${node.home}/acts" }
  file:
    act: File
    at: n2
    file: { path: "${node.home}/f", content: "new" }
  check:
    verify: Check
    at: n1
    run: "true"
    expect: "true"
  """

private func failing(_ steps: String) -> String {
  steps.replacing(#"run: "true""#, with: #"run: "false""#)
}

private func failed(_ status: Int = 1) -> FakeTransport.Interference {
  .answer(CommandResult(exit: .status(status)))
}

@Suite struct RunnerTests {
  @Test func success() async throws {
    let bench = try Bench(steps)
    #expect(try await bench.start(bench.transport()) == .done)
    #expect(bench.acts() == ["one", "two"])
    #expect(bench.machines[NodeName("n2")]?.text("f") == "new")
    let replay = try bench.replay()
    #expect(replay.machine.phase == .ended(exit: 0))
    let guarded = replay.events.compactMap {
      if case .guarded(_, _, let verdict) = $0.event { verdict } else { nil }
    }
    #expect(guarded.map(\.decision) == [.allow])
    // A successful run leaves nothing on its nodes.
    for machine in bench.machines.values {
      let left = try await machine.run("ls -A . .local/state/belay/receipts 2>/dev/null").stdout.text
      #expect(!left.contains("run-1") && !left.contains("belay-before"), "\(left)")
    }
  }

  @Test("guarantee 1: an act's intent is on disk before its node hears of it")
  func intentFirst() async throws {
    let bench = try Bench(failing(steps))
    let path = bench.journalPath
    let checked = Mutex(0)
    let transport = bench.transport { request in
      guard request.isAct else { return .none }
      let records = (try? JournalReader.read(path).records) ?? []
      let isThere = records.contains { record in
        guard let step = record.data["task"]?["step"]?.stringValue else { return false }
        let attempt = record.data["attempt"]?.intValue ?? 0
        return record.kind == "intended" && request.runs("\(step).0")
          || record.kind == "undo-intended" && request.runs("\(step).0.undo.\(attempt)")
      }
      #expect(isThere, "\(request.command.suffix(120))")
      checked.withLock { $0 += 1 }
      return .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(checked.withLock { $0 } == 6, "three acts and their undos")
  }

  @Test("guarantee 6: a failed verification is undone in reverse, and the file is as it was")
  func rollback() async throws {
    let bench = try Bench(failing(steps))
    let machine = try #require(bench.machines[NodeName("n2")])
    _ = try await machine.run("printf old > f; chmod 600 f")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["one", "two", "undo-two", "undo-one"])
    #expect(try await machine.run("cat f; stat -c %a f").stdout.text == "old600\n")
    let undone = try bench.events().compactMap {
      if case .undoFinished(let task, .undone, _) = $0 { task.step.rawValue } else { nil }
    }
    #expect(undone == ["file", "two", "one"])
  }

  @Test("guarantee 8: an act that the guard refuses does not start, and earlier acts are undone")
  func guardRefusal() async throws {
    let bench = try Bench(steps)
    // The member was healthy when the plan was made.
    try bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")])
    let transport = bench.transport { request in
      // The member recovers during the rollback.
      if request.runs("one.0.undo.1") { try? bench.show(on: NodeName("n2")) }
      return .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == ["one", "undo-one"])
    let verdicts = try bench.events().compactMap {
      if case .guarded(_, false, let verdict) = $0 { verdict.decision } else { nil }
    }
    #expect(verdicts == [.refuse])
  }

  @Test("guarantee 8: a run that is refused before its first act changes nothing")
  func firstActRefused() async throws {
    let bench = try Bench(
      """
      stop: { act: Stop, at: n1, effect: { stop: n3 }, run: "echo x >> ${node.home}/acts", rollback: { run: "true" } }
      """)
    try bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")])
    let transport = bench.transport()
    #expect(try await bench.start(transport) == .refused)
    #expect(!transport.requests.contains { $0.isAct })
  }

  private static let restarts = """
    one: { act: R, at: n2, effect: { restart: n2 }, run: "true", rollback: { effect: { restart: n2 }, run: "echo undo-one >> ${node.home}/acts" } }
    two: { act: R, at: n3, effect: { restart: n3 }, run: "true", rollback: { effect: { restart: n3 }, run: "true" } }
    check: { verify: V, at: n1, run: "false", expect: "true" }
    """

  @Test(
    "a guard that refuses an undo because a member is just starting is asked again", arguments: [true, false])
  func memberThatIsStarting(isBackSoon: Bool) async throws {
    var bench = try Bench(Self.restarts)
    if isBackSoon { bench.comparing = .seconds(30) }
    let stage = bench
    let looks = Mutex(0)
    let transport = bench.transport { request in
      if request.runs("two.0.undo.1") {
        looks.withLock { $0 = 1 }
        for name in Bench.names { try? stage.show(on: name, unhealthy: [NodeName("n3")]) }
      } else if request.isObservation {
        let count = looks.withLock { looks in
          if looks > 0 { looks += 1 }
          return looks
        }
        // The first observation of three nodes found the member starting.
        if isBackSoon, count > 4 { for name in Bench.names { try? stage.show(on: name) } }
      }
      return .none
    }
    #expect(try await bench.start(transport) == (isBackSoon ? .rolledBack : .needsOperator))
    #expect(bench.acts(on: "n2") == (isBackSoon ? ["undo-one"] : []))
    let owed = try bench.replay().machine.stillToUndo
    #expect(owed.map(\.task.step) == (isBackSoon ? [] : [StepID("one")]))
    #expect(owed.allSatisfy { $0.reason.contains("restart n2 is unsafe") })
    #expect(looks.withLock { $0 } < 40, "it is not waited for without end")
  }

  @Test("guarantee 6: an undo that cannot be done stays pending, and needs an operator")
  func unreachableInTheRollback() async throws {
    let bench = try Bench(failing(steps))
    let transport = bench.transport { request in
      request.runs("two.0.undo.1") ? .refuse("no route to n1") : .none
    }
    #expect(try await bench.start(transport) == .needsOperator)
    // The other acts are undone anyway.
    #expect(bench.acts() == ["one", "two", "undo-one"])
    let replay = try bench.replay()
    #expect(replay.machine.stillToUndo.map(\.task.step) == [StepID("two")])
    let summary = replay.machine.summary(exit: .needsOperator, run: bench.run)
    #expect(summary.stillToUndo == ["undo of two: n1: no route to n1"])
  }

  @Test("guarantee 4: a lost answer is settled by the receipt, and the act is not run again")
  func lostAnswer() async throws {
    let bench = try Bench(steps)
    let transport = bench.transport {
      $0.runs("one.0") && $0.command.contains("echo one") ? .loseAnswer : .none
    }
    #expect(try await bench.start(transport) == .done)
    #expect(bench.acts() == ["one", "two"])
    let settled = try bench.events().contains { if case .settled(_, .done, _) = $0 { true } else { false } }
    #expect(settled)
  }

  @Test("guarantee 3: an act that never reached its node is sent again, and runs once")
  func neverReached() async throws {
    let bench = try Bench(steps)
    let refused = Mutex(false)
    let transport = bench.transport { request in
      guard request.runs("one.0"), request.command.contains("echo one") else { return .none }
      let isFirst = refused.withLock { refused in
        defer { refused = true }
        return !refused
      }
      return isFirst ? .refuse("connection refused") : .none
    }
    #expect(try await bench.start(transport) == .done)
    #expect(bench.acts() == ["one", "two"])
    #expect(try bench.replay().machine.attempts[TaskKey(StepID("one"), 0)] == 2)
  }

  @Test("a node that keeps no receipts is not tried for ever, and nothing is run there")
  func noReceipts() async throws {
    let bench = try Bench(steps)
    _ = try await bench.machines[NodeName("n1")]?.run("mkdir .local; touch .local/state")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts() == [])
    let machine = try bench.replay().machine
    #expect(machine.firstFailure?.contains("n1 started nothing") == true)
    #expect(machine.firstFailure?.contains("the receipt could not be kept") == true)
  }

  @Test func anInterruptionDuringTheObservationStartsNothing() async throws {
    let bench = try Bench(steps)
    let runner = Mutex<Runner?>(nil)
    let transport = bench.transport { request in
      if request.isObservation { await runner.withLock { $0 }?.interrupt("SIGINT") }
      return .none
    }
    let exit = try await bench.start(transport) { begun in runner.withLock { $0 = begun } }
    #expect(exit == .rolledBack)
    #expect(bench.acts() == ["one", "undo-one"])
    // It is too late to interrupt the run: it has ended, and its journal can still be read.
    await runner.withLock { $0 }?.interrupt("SIGINT")
    #expect(try bench.replay().machine.phase == .ended(exit: 5))
  }

  @Test("a rehearsed failure starts a rollback", arguments: Rehearsal.Moment.allCases)
  func rehearsals(_ moment: Rehearsal.Moment) async throws {
    let bench = try Bench(steps)
    let exit = try await bench.start(
      bench.transport(), rehearsal: Rehearsal(step: StepID("two"), moment: moment))
    #expect(exit == .rolledBack)
    // An act that failed before it ran is undone like one that failed halfway, because belay cannot tell them apart.
    let two = moment == .before ? [] : ["two"]
    #expect(bench.acts() == ["one"] + two + ["undo-two", "undo-one"])
  }
}
