@testable import Execution
import Model
import Planning
import Report
import Testing

/// The terminal during an `add-node` that fails, at the times of a real run.
@Suite struct LiveScreenTests {
  @Test("a failing run on a whole screen", arguments: [(80, 24), (160, 50)])
  func failingRun(columns: Int, rows: Int) throws {
    let plan = try EtcdScenario.addNode.plan()
    var live = LiveProgress(
      machine: RunMachine(plan: plan), paint: Paint(isOn: false), interrupt: .undoes, at: 0)
    live.expect(try #require(TimeEstimate(plan, past: PlanFormTests.past)))
    var log: [String] = []
    func take(_ event: RunEvent, at time: Double) {
      var rest = (live.take(event, at: time) ?? "")[...]
      while !rest.isEmpty {
        log.append(String(rest.prefix(columns)))
        rest = rest.dropFirst(columns)
      }
    }
    func run(_ step: String, on node: String?, from start: Double, to end: Double) {
      for index in plan.step(StepID(step))?.tasks.indices ?? 0..<0 {
        let task = TaskKey(StepID(step), index)
        take(.intended(task: task, node: node.map { NodeName($0) }, command: "x", attempt: 1), at: start)
        take(.finished(task: task, outcome: .done, output: TaskOutput()), at: end)
      }
    }
    func screen(at time: Double) -> String {
      let lines = (log + live.area(at: time, width: columns - 1)).suffix(rows - 1)
      return "after \(Int(time)) s:\n\(lines.joined(separator: "\n"))\n"
    }
    run("reach", on: "n4", from: 0.1, to: 0.2)
    run("vacant", on: "n4", from: 0.1, to: 0.2)
    for check in ["version", "quota", "read", "same"] {
      run("settings.\(check)", on: "n4", from: 0.2, to: 0.2)
    }
    run("seeds", on: nil, from: 0.1, to: 0.1)
    run("configure", on: "n4", from: 0.2, to: 0.5)
    run("join", on: "n1", from: 1.1, to: 1.4)
    run("start", on: "n4", from: 1.4, to: 5.6)
    let caughtUp = TaskKey(StepID("caught_up"), 0)
    take(.intended(task: caughtUp, node: NodeName("n1"), command: "x", attempt: 1), at: 5.6)
    live.measure(caughtUp, "", left: 10_000, at: 6)
    live.measure(caughtUp, "", left: 7500, at: 66)
    let waiting = screen(at: 67.6)

    let why =
      "expected .[0].Status.raftIndex >= .[1].Status.raftIndex * 0.95; "
      + ".[0].Status.raftIndex is 5000, .[1].Status.raftIndex * 0.95 is 9500"
    take(.finished(task: caughtUp, outcome: .failed(reason: why), output: TaskOutput()), at: 125.7)
    take(.rollingBack(reason: "caught_up: \(why)"), at: 125.7)
    let start = TaskKey(StepID("start"), 0)
    let verdict = try #require(plan.timeline.compactMap(\.verdict).first)
    take(.guarded(task: start, isUndo: true, verdict: verdict), at: 126.5)
    take(.undoIntended(task: start, node: NodeName("n4"), command: "x", attempt: 1), at: 126.6)
    try expectGolden("\(waiting)\n\(screen(at: 128.6))", "live-\(columns)x\(rows)")
  }
}
