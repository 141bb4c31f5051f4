import Execution
import Model
import Synchronization
import TestSupport
import Testing

/// Members hear of changes late, so belay looks twice before it relies on a missing effect.
@Suite struct SecondLookTests {
  @Test("guarantee 6: an effect that appears late is undone", arguments: [true, false])
  func lateEffect(comesRound: Bool) async throws {
    let bench = try Bench(
      """
      one:
        act: One
        at: n1
        run: echo one >> ${node.home}/acts; exit 1
        landed: $cluster.members | any(.index == 11)
        rollback: { run: "echo undo-one >> ${node.home}/acts" }
      """)
    let looks = Mutex<Int?>(nil)
    let transport = bench.transport { request in
      if request.runs("one.0") { looks.withLock { $0 = 0 } }
      guard request.isObservation else { return .none }
      let count = looks.withLock { looks in
        looks = looks.map { $0 + 1 }
        return looks ?? 0
      }
      // The first observation of three nodes is over.
      if comesRound, count == 4 { for name in Bench.names { try? bench.show(on: name, index: 11) } }
      return .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == (comesRound ? ["one", "undo-one"] : ["one"]))
  }

  @Test(
    "belay waits a limited time for a member that registers by itself, and removes it",
    arguments: [true, false])
  func memberThatComesByItself(comes: Bool) async throws {
    var bench = try Bench(
      """
      start:
        act: Start it
        at: n4
        run: "true"
        landed: $cluster.members | any(.name == "n4")
        rollback: { effect: { remove: n4 }, run: "echo remove ${here.member.id} >> ${here.home}/acts" }
      check: { verify: Check, at: n1, run: "false" }
      """, spare: NodeName("n4"), system: "  lists_dead: true")
    bench.comparing = .seconds(3)
    let looks = Mutex(0)
    let transport = bench.transport { [bench] request in
      guard comes, request.isObservation,
        looks.withLock({
          $0 += 1; return $0
        }) == 7
      else { return .none }
      try? bench.show(members: ["n1", "n2", "n3", "n4"].map { ($0, "id-\($0)") })
      return .none
    }
    let end = try await bench.start(transport, plan: try await bench.survey(transport))
    #expect(bench.acts(on: "n4") == (comes ? ["remove id-n4"] : []))
    // The fake cluster does not remove the member, so it stays there if it has come.
    #expect(end == (comes ? .needsOperator : .rolledBack))
  }
}
