@testable import Acts
@testable import Execution
import Model
import Planning
import Report
import Testing

/// The progress of a running act, at a terminal.
@Suite struct LiveActTests {
  /// Announces a new member, and has begun after 2 s.
  private func progress(_ change: (inout PlannedStep) -> Void = { _ in }) throws -> LiveProgress {
    var plan = try EtcdScenario.addNode.plan()
    let index = try #require(plan.steps.firstIndex { $0.id.rawValue == "join" })
    change(&plan.steps[index])
    var live = LiveProgress(
      machine: RunMachine(plan: plan), paint: Paint(isOn: false), interrupt: .undoes, at: 0)
    for step in plan.steps[..<index] {
      for task in step.tasks.indices.map({ TaskKey(step.id, $0) }) {
        _ = live.take(.intended(task: task, node: NodeName("n1"), command: "x", attempt: 1), at: 1)
        _ = live.take(.finished(task: task, outcome: .done, output: TaskOutput()), at: 1)
      }
    }
    _ = live.take(.intended(task: join, node: NodeName("n1"), command: "x", attempt: 1), at: 2)
    return live
  }

  private let join = TaskKey(StepID("join"), 0)
  private let run = RunID("r1")

  private func act(_ live: LiveProgress) throws -> RunMachine.RunningAct {
    try #require(live.runningActs(of: run, at: 4).first)
  }

  @Test func onlyActsThatTakeLongAreLookedAt() throws {
    var live = try progress()
    #expect(live.runningActs(of: run, at: 3) == [])
    #expect(try act(live).receipt == Receipt(run: run, name: "join.0") && act(live).node == NodeName("n1"))
    _ = live.take(.interrupted(reason: "a test"), at: 5)
    _ = live.take(.finished(task: join, outcome: .done, output: TaskOutput()), at: 5)
    _ = live.take(.rollingBack(reason: "a test"), at: 5)
    #expect(live.runningActs(of: run, at: 9) == [])
    _ = live.take(.undoIntended(task: join, node: NodeName("n2"), command: "x", attempt: 1), at: 5)
    let undo = try #require(live.runningActs(of: run, at: 9).first)
    #expect(undo.receipt.name == "join.0.undo.1" && undo.node == NodeName("n2"))
  }

  @Test func itsLastLineIsShownAndCannotMoveTheCursor() throws {
    var live = try progress()
    live.hear(Receipt.Progress(line: "\u{1B}[2Jmember\tadded"), of: try act(live), at: 5)
    #expect(live.area(at: 5, width: 79)[1] == "          | \\u{1B}[2Jmember      added")
    live.hear(Receipt.Progress(line: String(repeating: "文", count: 99)), of: try act(live), at: 5)
    #expect(live.area(at: 5, width: 40)[1].count < 40)
    _ = live.take(.finished(task: join, outcome: .done, output: TaskOutput()), at: 6)
    live.hear(Receipt.Progress(line: "too late"), of: try act(try progress()), at: 6)
    #expect(!live.area(at: 6, width: 79).contains { $0.contains("|") })
  }

  @Test func aCopyHasABar() throws {
    let file = FileDigest(sha256: "x", size: 4 << 20)
    let copy = PlannedCopy(source: "/a", path: "/b", mode: nil, owner: nil, content: file)
    var live = try progress { $0.tasks[0].kind = .copy(copy) }
    live.hear(Receipt.Progress(arrived: 1 << 20), of: try act(live), at: 4)
    #expect(live.area(at: 4, width: 79)[1] == "          █████░░░░░░░░░░░░░░░ 25 %, 3 MiB left")
    live.hear(Receipt.Progress(arrived: 2 << 20), of: try act(live), at: 6)
    #expect(live.area(at: 6, width: 79)[1] == "          ██████████░░░░░░░░░░ 50 %, 2 MiB left, about 4 s")
    #expect(live.area(at: 8, width: 79)[1].hasSuffix("about 2 s"))
  }

  /// `rsync`, `curl`, `pv` and many others print their progress.
  @Test func aPercentageThatRisesIsABarToo() throws {
    var live = try progress()
    func area(_ line: String, at time: Double) throws -> [String] {
      live.hear(Receipt.Progress(line: line), of: try act(live), at: time)
      return Array(live.area(at: time, width: 79)[1...2])
    }
    #expect(try area("the disk is 50% full", at: 4)[0] == "          | the disk is 50% full")
    let begun = try area("  1,234  10%  1.2MB/s", at: 6)
    #expect(begun[0] == "          |   1,234  10%  1.2MB/s")
    let later = try area("  9,876  30%  1.2MB/s", at: 8)
    #expect(later[0] == "          ██████░░░░░░░░░░░░░░ 30 %, about 7 s")
    #expect(later[1] == "          |   9,876  30%  1.2MB/s")
    #expect(try area("done", at: 9)[0] == "          | done")
  }

  @Test func fiveHundredNodesAreOneLineAndOneLook() throws {
    var live = try progress { $0.tasks = Array(repeating: $0.tasks[0], count: 500) }
    for index in 1..<500 {
      let node = NodeName("n\(index + 1)")
      _ = live.take(
        .intended(task: TaskKey(StepID("join"), index), node: node, command: "x", attempt: 1), at: 2)
    }
    let area = live.area(at: 4, width: 79)
    #expect(area[0].hasSuffix("  @500 nodes  2 s") && area.count == 5, "\(area)")
    #expect(live.runningActs(of: run, at: 4).count == 1)
    live.hear(Receipt.Progress(line: "added"), of: try act(live), at: 5)
    #expect(live.area(at: 5, width: 79)[1] == "          | n1: added")
  }
}
