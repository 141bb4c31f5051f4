@testable import Execution
import Model
import Planning
import Testing

/// The rollback of a step with `serial:`.
@Suite struct BatchRollbackTests {
  private let batched = (0..<3).map { TaskKey(StepID("each"), $0) }

  /// A rollback that begins after an act in two batches: n1, then n2 and n3.
  private func batchedRollback() throws -> RunMachine {
    let steps = """
      each: { act: Each, at: members, serial: [1, 2], run: "true", rollback: { run: "true" } }
      check: { verify: Check, at: n1, run: "true", expect: "true" }
      """
    var run = RunMachine(plan: try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation)))
    for task in batched {
      try run.apply(.intended(task: task, node: Bench.names[task.index], command: "true", attempt: 1))
      try run.apply(.finished(task: task, outcome: .done, output: TaskOutput()))
    }
    try run.start("check")
    try run.apply(.finished(task: key("check"), outcome: .failed(reason: "no"), output: TaskOutput()))
    try run.apply(.rollingBack(reason: "no"))
    return run
  }

  @Test("the batches of `serial:` are undone one after the other, the last one first")
  func batches() throws {
    var run = try batchedRollback()
    #expect(run.actions == [.undo(batched[1]), .undo(batched[2])])
    for task in batched[1...] {
      #expect(!run.actions.contains(.undo(batched[0])))
      try run.apply(.undoIntended(task: task, node: Bench.names[task.index], command: "u", attempt: 1))
      try run.apply(.undoFinished(task: task, outcome: .undone, output: TaskOutput()))
    }
    #expect(run.actions == [.undo(batched[0])])
  }

  @Test("a failed undo holds back the next batch, unless it has changed nothing", arguments: [1, 75])
  func failedBatch(exit: Int) async throws {
    let bench = try Bench(
      """
      each:
        act: Each
        at: members
        serial: 1
        run: "true"
        rollback: "echo undo >> ${here.home}/acts; [ ${here.name} != n2 ] || exit \(exit)"
      check: { verify: Check, at: n1, run: "false" }
      """)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n3") == ["undo"] && bench.acts(on: "n2") == ["undo"])
    #expect(bench.acts() == (exit == 75 ? ["undo"] : []))
    #expect(try bench.replay().machine.stillToUndo.count == (exit == 75 ? 1 : 2))
  }

  @Test("guarantee 5: the journal of an older belay, which undid all batches at once, can still be read")
  func allBatchesAtOnce() throws {
    var run = try batchedRollback()
    for task in batched {
      try run.apply(.undoIntended(task: task, node: Bench.names[task.index], command: "u", attempt: 1))
    }
    for task in batched { try run.apply(.undoFinished(task: task, outcome: .undone, output: TaskOutput())) }
    #expect(run.actions == [.compare])
  }
}
