import Acts
import Hashing
import Journal
import Model
import Planning
import Platform
import TestSupport
import Testing

@testable import Execution

@Suite struct LargePlanTests {
  private let steps = """
    one: { act: One, at: n1, run: "true", rollback: { run: "true" } }
    """

  @Test("the parts of a plan are small enough, and give the plan again")
  func parts() throws {
    let plan = try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation))
    let whole = try JSONReader.parse(try plan.encoded())
    for limit in [1, 60, 400, 3000, 1 << 20] {
      let parts = whole.parts(limit: limit)
      var joined = Value.null
      for part in parts {
        let isAdded = joined.add(part.value, at: part.path[...])
        #expect(isAdded)
      }
      #expect(joined == whole, "\(limit)")
      #expect((parts.count == 1) == (limit == 1 << 20))
      for part in parts where part.value.objectValue != nil || part.value.arrayValue != nil {
        #expect(part.value.json().utf8.count <= limit + 2)
      }
    }
    var joined: Value = ["steps": [1]]
    for path: [Value] in [
      ["steps", "x"], ["steps", 2], ["steps", -1], ["steps", 0], ["steps", 0, 0], [0],
    ] {
      let isAdded = joined.add([2], at: path[...])
      #expect(!isAdded, "\(path)")
    }
  }

  @Test("guarantee 5: a plan that is larger than a record survives the journal and a crash")
  func journal() throws {
    let scratch = ScratchDirectory(inMemory: true)
    var plan = try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation))
    let task = plan.steps[0].tasks[0]
    guard case .command(var command) = task.kind else { throw FixtureError("no command") }
    plan.steps[0].tasks = (0..<2000).map { number in
      command.display = "\(number) " + String(repeating: "x", count: 9000)
      var copy = task
      copy.kind = .command(command)
      return copy
    }
    #expect(try plan.encoded().count > JournalFormat.recordByteLimit)
    let start = RunLog.Start(
      run: RunID("r"), plan: plan, planDigest: try plan.digest().hex, belay: "1", operatorName: "me",
      host: "here", directory: "/", previousHead: nil)
    let path = scratch.path(of: "j")
    try RunLog.create(path, start).append(
      try RunLog.entry(.observed(purpose: "x", observation: Bench.observation)))
    #expect(try JournalVerification.verify(path).isSound)
    let records = try JournalReader.read(path).records
    let replay = try RunLog.replay(records)
    #expect(replay.start.plan == plan && replay.events.count == 1)

    // A crash cuts off the file. Only a run with its whole plan can have started.
    let bytes = try readFile(path, limit: 1 << 28)
    let ends = bytes.indices.filter { bytes[$0] == UInt8(ascii: "\n") }
    try #require(ends.count == records.count && records.count > 5)
    for (length, isWhole) in [(ends[0] + 1, false), (ends[1] + 99, false), (bytes.count - 1, true)] {
      let cut = try scratch.write(Array(bytes[..<length]), to: "cut")
      try JournalRepair.repair(cut)
      let left = try JournalReader.read(cut).records
      if isWhole {
        #expect(try RunLog.replay(left).events.isEmpty)
      } else {
        #expect { try RunLog.replay(left) } throws: { "\($0)".contains("the run never started") }
      }
    }
    #expect(throws: RunLog.Unreadable.self) { try RunLog.replay([records[0]] + records.dropFirst(2)) }
  }
}
