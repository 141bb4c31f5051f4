@testable import Execution
import Model
import Planning
import Synchronization
import TestSupport
import Testing
import Transport

/// Time passes only while the run waits, and jumps when the machine sleeps.
private final class LeapingClock: RunClock {
  private let lead = Mutex(Duration.zero)
  var now: ContinuousClock.Instant { .now + lead.withLock { $0 } }
  func sleep(for duration: Duration) async {
    leap(duration)
    try? await Task.sleep(for: .milliseconds(1))
  }
  func leap(_ duration: Duration) { lead.withLock { $0 += duration } }
}

/// Runs whose machine sleeps or loses its network at some moment.
@Suite struct OldObservationTests {
  private static let steps = """
    one:
      act: One
      at: n1
      effect: { stop: n3 }
      run: echo one >> ${node.home}/acts
      rollback: { effect: { start: n3 }, run: "echo undo-one >> ${node.home}/acts" }
    two:
      act: Two
      at: n1
      effect: { restart: n3 }
      run: echo two >> ${node.home}/acts
      rollback: { effect: { restart: n3 }, run: "echo undo-two >> ${node.home}/acts" }
    check: { verify: Check, at: n1, run: "CHECK", expect: "true" }
    """

  private static func bench(_ check: String = "true") throws -> Bench {
    var bench = try Bench(steps.replacing("CHECK", with: check))
    bench.clock = LeapingClock()
    return bench
  }

  /// Sleeps for an hour when this event is recorded for the first time, and changes the cluster meanwhile.
  private static func sleeping(
    _ bench: inout Bench, at kind: String, _ step: String, change: @escaping @Sendable (Bench) -> Void
  ) {
    let stage = bench
    let isOver = Mutex(false)
    bench.progress = { event in
      let task: TaskKey? =
        switch event {
        case .guarded(let task, _, _), .intended(let task, _, _, _), .undoIntended(let task, _, _, _): task
        default: nil
        }
      guard event.kind == kind, task?.step == StepID(step) else { return }
      guard
        isOver.withLock({ isOver in
          defer { isOver = true }; return !isOver
        })
      else { return }
      (stage.clock as? LeapingClock)?.leap(.seconds(3600))
      change(stage)
    }
  }

  @Test(
    "guarantee 8: an act is not sent on a verdict from before the machine slept",
    arguments: ["guarded", "intended"], [true, false])
  func judgedAgain(_ moment: String, isWorse: Bool) async throws {
    var bench = try Self.bench()
    Self.sleeping(&bench, at: moment, "two") { bench in
      if isWorse { try? bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")]) }
    }
    let transport = bench.transport()
    let exit = try await bench.start(transport)
    let verdicts = try bench.events().compactMap {
      if case .guarded(let task, false, let verdict) = $0, task.step == StepID("two") {
        verdict.decision
      } else {
        nil
      }
    }
    #expect(verdicts == [.allow, isWorse ? .refuse : .allow])
    #expect(transport.requests.count { $0.runs("two.0") } == (isWorse ? 0 : 1))
    #expect(isWorse ? exit != .done : exit == .done)
  }

  @Test(
    "guarantee 6: an undo is not sent on a verdict from before the machine slept", arguments: [true, false])
  func undoJudgedAgain(isWorse: Bool) async throws {
    var bench = try Self.bench("false")
    Self.sleeping(&bench, at: "undoIntended", "two") { bench in
      if isWorse { try? bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")]) }
    }
    #expect(try await bench.start(bench.transport()) == (isWorse ? .needsOperator : .rolledBack))
    #expect(bench.acts().contains("undo-two") == !isWorse)
  }

  /// `slow` observes the cluster before leadership moves, and ends after `seen` has observed it again.
  @Test(
    "a slow step does not bring an old observation back",
    arguments: ["run: sleep 2, expect: $cluster.agreed", "run: 'true', when: $cluster.agreed"])
  func slowStep(keys: String) async throws {
    let move = #"sed -i 's/"leader":"n1"/"leader":"n2"/' ${here.home}/view.json"#
    let bench = try Bench(
      """
      first: { act: First, at: n1, run: "true", rollback: { run: "true" } }
      slow: { verify: Slow, needs: [first], at: n1, \(keys) }
      move:
        act: Another leads
        needs: [first]
        at: members
        run: |
          sleep 0.5
          \(move)
        rollback: { run: "true" }
      seen: { verify: Seen, needs: [move], expect: $cluster.leader == "n2" }
      last: { verify: Last, needs: [slow, seen], at: leader, run: "true" }
      """)
    let lateAnswers = Mutex(keys.contains("when") ? Set(Bench.names) : [])
    let transport = bench.transport { request in
      guard request.isObservation, !request.isAct, lateAnswers.withLock({ $0.remove(request.node) }) != nil
      else { return .none }
      try? await Task.sleep(for: .seconds(2))
      return .answer(
        CommandResult(exit: .status(0), stdout: .init(bytes: Array(Bench.view(of: request.node).utf8))))
    }
    #expect(try await bench.start(transport) == .done)
    let places = try bench.events().compactMap { event -> NodeName? in
      if case .intended(let task, let node, _, _) = event, task.step == StepID("last") { node } else { nil }
    }
    #expect(places == [NodeName("n2")])
  }

  enum Outage: String, CaseIterable { case inAct, beforeAct, inCheck, inUndo }

  @Test(
    "while all nodes are unreachable, no step fails: the run waits, or stops and is resumed",
    arguments: Outage.allCases, [true, false])
  func offline(_ outage: Outage, comesBack: Bool) async throws {
    var bench = try Self.bench(outage == .inUndo ? "false" : "true")
    bench.offline = .seconds(120)
    let isDown = Mutex(false)
    let refused = Mutex(0)
    let transport = bench.transport { request in
      let starts =
        switch outage {
        case .inAct: request.runs("two.0")
        case .beforeAct: request.runs("one.0")
        case .inCheck: request.command == "true"
        case .inUndo: request.runs("two.0.undo.1")
        }
      if isDown.withLock({ $0 }) {
        let count = refused.withLock {
          $0 += 1; return $0
        }
        if !comesBack || count < 100 { return .refuse("network is unreachable") }
        return .none
      }
      if starts {
        isDown.withLock { $0 = true }
        return outage == .inCheck
          ? .refuse("network is unreachable") : outage == .beforeAct ? .none : .loseAnswer
      }
      return .none
    }
    let end = outage == .inUndo ? ExitCode.rolledBack : .done
    let exit = try await bench.start(transport)
    #expect(exit == (comesBack ? end : .interrupted))
    if !comesBack {
      let machine = try bench.replay().machine
      #expect(
        machine.stillToUndo.isEmpty && machine.undecided.isEmpty
          && machine.stopReason?.contains("no node") == true
      )
      #expect(outage == .inUndo || machine.firstFailure == nil)
      #expect(try await bench.resume(bench.transport()) == end)
    }
    #expect(bench.acts() == (outage == .inUndo ? ["one", "two", "undo-two", "undo-one"] : ["one", "two"]))
  }
}
