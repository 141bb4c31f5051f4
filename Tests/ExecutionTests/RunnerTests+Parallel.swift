import Execution
import Journal
import Model
import Planning
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

/// Steps that run at the same time.
extension RunnerTests {
  @Test func independentStepsRunTogether() async throws {
    let bench = try Bench(
      """
      a: { act: A, at: n1, run: "echo a >> ${node.home}/acts", rollback: { run: "true" } }
      b: { act: B, needs: [], at: n2, run: "echo b >> ${node.home}/acts", rollback: { run: "true" } }
      """)
    let meeting = Meeting(of: 2)
    let transport = bench.transport { request in
      if request.runs("a.0") || request.runs("b.0") { #expect(await meeting.join(), "nobody came") }
      return .none
    }
    #expect(try await bench.start(transport) == .done)
  }

  /// `mkdir` fails if another node is in the middle of its act.
  @Test func noMoreActsRunAtOnceThanAreAllowed() async throws {
    let place = "/tmp/belay-once-\(UInt64.random(in: 0...UInt64.max))"
    var bench = try Bench(
      """
      one:
        act: One
        at: members
        run: mkdir \(place) && sleep 0.2 && rmdir \(place)
        rollback: { run: "true" }
      """)
    bench.atOnce = 1
    #expect(try await bench.start(bench.transport()) == .done)
  }

  @Test("guarantee 8: of two changes of the membership one waits for the other")
  func oneChangeAtATime() async throws {
    let bench = try Bench(
      """
      a: { act: A, at: n1, effect: { stop: n2 }, run: "echo a >> ${node.home}/acts", rollback: { run: "true" } }
      a_again: { act: A again, at: n1, effect: { start: n2 }, run: "true", rollback: { run: "true" } }
      b: { act: B, needs: [], at: n1, effect: { stop: n3 }, run: "echo b >> ${node.home}/acts", rollback: { run: "true" } }
      """)
    let underWay = Mutex((now: 0, most: 0))
    let transport = bench.transport { request in
      guard request.isAct else { return .none }
      underWay.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
      try? await Task.sleep(for: .milliseconds(50))
      underWay.withLock { $0.now -= 1 }
      return .none
    }
    #expect(try await bench.start(transport) == .done)
    #expect(underWay.withLock { $0.most } == 1)
    // Each act was judged on an observation that was made after the other act had ended.
    let order = try bench.events().compactMap { event -> String? in
      switch event {
      case .observed: "look"
      case .guarded(let task, _, _): "guard \(task.step)"
      case .finished(let task, _, _): "end \(task.step)"
      default: nil
      }
    }
    let a = try #require(order.firstIndex(of: "end a"))
    let b = try #require(order.firstIndex(of: "guard b"))
    #expect(a < b ? order[a..<b].contains("look") : order[b..<a].contains("end b"), "\(order)")
  }

  @Test("guarantee 6: an act that is still being judged when another act fails does not start")
  func lateStart() async throws {
    let bench = try Bench(
      """
      zero: { act: Zero, at: n1, run: "true", rollback: { run: "true" } }
      a: { act: A, needs: [zero], at: n1, run: "false", rollback: { run: "true" } }
      b: { act: B, needs: [zero], at: n1, effect: { stop: n3 }, run: "echo b >> ${node.home}/acts", rollback: { run: "true" } }
      """)
    let path = bench.journalPath
    let transport = bench.transport { request in
      // The observation before b lasts until a has failed.
      for _ in 0..<500 where request.isObservation {
        let records = (try? JournalReader.read(path).records) ?? []
        if records.contains(where: { $0.kind == "finished" && $0.data["task"]?["step"] == "a" }) { break }
        try? await Task.sleep(for: .milliseconds(20))
      }
      return .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == [])
    #expect(!transport.requests.contains { $0.runs("b.0") })
  }
}

/// Returns when all have joined, or after a timeout.
private actor Meeting {
  private let size: Int
  private var present = 0

  init(of size: Int) { self.size = size }

  func join() async -> Bool {
    present += 1
    for _ in 0..<250 {
      if present >= size { return true }
      try? await Task.sleep(for: .milliseconds(20))
    }
    return false
  }
}
