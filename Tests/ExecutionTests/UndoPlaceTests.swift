import Execution
import Model
import Planning
import TestSupport
import Testing

/// An undo takes back what its act has done: on that node, and nothing else.
@Suite struct UndoPlaceTests {
  private static let failure = "check: { verify: Check, at: n1, run: 'false' }"

  @Test(arguments: [
    ("run: echo on >> acts, rollback: rm -f acts", [String](), [String]()),
    ("run: echo on >> acts, rollback: { at: leader, run: echo off >> acts }", ["on"], ["off"]),
    (#"file: { path: "${here.home}/acts", content: on }"#, [], []),
  ])
  func afterAnotherNodeHasBecomeTheLeader(_ act: String, _ old: [String], _ new: [String]) async throws {
    let bench = try Bench(
      """
      mark: { act: Mark it, at: leader, \(act) }
      elect:
        act: Stands for an election
        at: members
        run: sed -i 's/"leader":"n1"/"leader":"n2"/' view.json
        rollback: 'true'
      seen: { verify: It leads, expect: $cluster.leader == "n2" }
      \(Self.failure)
      """)
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect([bench.acts(), bench.acts(on: "n2")] == [old, new])
  }

  @Test(arguments: [false, true]) func actThatWasNotNeeded(coversAnother: Bool) async throws {
    let covered = "more: { act: More, at: n1, run: 'true', rollback: { covered-by: seed } }"
    let bench = try Bench(
      """
      seed: { act: Seed it, at: n1, run: "echo not needed: it exists", rollback: echo delete >> acts }
      \(coversAnother ? covered : "")
      \(Self.failure)
      """)
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts() == (coversAnother ? ["delete"] : []))
  }

  @Test func coverThatRunsOnFewerNodes() throws {
    let bench = try Bench(
      """
      one: { act: One, at: n2, run: touch mark, rollback: rm -f mark }
      all: { act: All, at: members, run: touch mark, rollback: { covered-by: one } }
      """)
    #expect(
      try bench.plan().refusals.map(\.reason) == [
        "no step would undo it: one, which covers it, is not undone on n1"
      ])
  }
}
