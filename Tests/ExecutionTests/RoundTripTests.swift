import Model
import Planning
import Synchronization
import TestSupport
import Testing
import Transport

@testable import Execution

/// Each wait for a node costs a round trip, which is long over a VPN.
@Suite struct RoundTripTests {
  /// Time passes only when the test or a pause moves it.
  private final class StillClock: RunClock {
    private let time = Mutex(ContinuousClock.now)
    var now: ContinuousClock.Instant { time.withLock { $0 } }
    func sleep(for duration: Duration) async { time.withLock { $0 += duration } }
  }

  @Test func slowAnswersDoNotStretchASteadyCheck() async throws {
    let bench = try Bench("one: { verify: One, at: n1, run: 'true', within: 1m, every: 1s, steady: 4 }")
    let clock = StillClock()
    let transport = bench.transport { _ in
      await clock.sleep(for: .milliseconds(300))
      return .none
    }
    let (step, start) = (try #require(try bench.plan().steps.first), clock.now)
    let attempt = await StepChecker(transport: transport, observer: nil, clock: clock)
      .check(step, step.tasks[0], in: Scope(nodes: [:], inputs: [:], before: nil, now: nil)) { false }
    #expect(attempt.outcome == .done && clock.now - start == .milliseconds(3300))
  }

  /// A command runs after the check's observation, so belay observes the cluster again.
  @Test(arguments: [("", 3), (", at: n1, run: 'true'", 6)])
  func theObservationOfTheLastCheckEndsTheRun(command: String, questions: Int) async throws {
    let bench = try Bench(Bench.twoActs + "well: { verify: Well, expect: $cluster.healthy\(command) }")
    let transport = bench.transport()
    #expect(try await bench.start(transport) == .done)
    #expect(transport.requests.count { $0.command.contains("view.json") } == questions)
  }

  @Test(arguments: [3, 4]) func aJoinedNodeIsAskedAtOnceAndCountsOnlyIfItIsListed(listed: Int) async throws {
    let bench = try Bench(Bench.twoActs, spare: NodeName("n4"))
    try bench.show(members: (1...listed).map { ("n\($0)", "n\($0)") })
    let transport = bench.transport()
    var changes = MembershipChanges()
    changes.joined = [NodeName("n4")]
    let observer = try Observer(
      system: try #require(bench.planner.system), cluster: try #require(bench.planner.cluster),
      nodes: bench.planner.nodeValues, transport: transport)
    #expect(await observer.expecting(changes).observe().reports.count == listed)
    #expect(transport.requests.count == 4)
  }

  @Test func planningRunsAStepOnOnlySoManyNodesAtOnce() async throws {
    let bench = try Bench("one: { diagnose: One, at: members, run: 'true' }")
    let running = Mutex((now: 0, most: 0))
    let transport = bench.transport { _ in
      running.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
      try? await Task.sleep(for: .milliseconds(20))
      running.withLock { $0.now -= 1 }
      return .none
    }
    let observer = try Observer(
      system: try #require(bench.planner.system), cluster: try #require(bench.planner.cluster),
      nodes: bench.planner.nodeValues, transport: bench.transport())
    _ = try await Survey(transport: transport, observer: observer, atOnce: 1).plan(
      with: bench.planner, hostKeys: [:])
    #expect(transport.requests.count == 3 && running.withLock { $0.most } == 1)
  }

  /// For guarantee 8.
  @Test func anOldReadingOfTheLockLetsNoSecondRunIn() async throws {
    let bench = try Bench(Bench.twoActs)
    let transport = bench.transport()
    let lock = ClusterLock(try #require(bench.planner.cluster), through: transport)
    let early = await lock.read(.begin(RunID("a")))
    func take(_ run: String) async throws {
      let note = LockNote(by: "ann", host: "elsewhere", processID: 1, since: "now", run: run)
      _ = try await lock.take(.begin(RunID(run)), note: note, early: early)
    }
    try await take("a")
    #expect(transport.requests.count == 6)
    await #expect(throws: LockRefusal.self) { try await take("b") }
    #expect(await lock.read().holding?.run == RunID("a"))
  }
}
