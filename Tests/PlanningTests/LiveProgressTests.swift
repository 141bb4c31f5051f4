@testable import Execution
import Model
import Planning
import Report
import Testing

/// The progress of a run at a terminal.
@Suite struct LiveProgressTests {
  private func progress(
    before step: String? = nil, _ interrupt: LiveProgress.Interrupt = .undoes,
    _ change: (inout Plan) -> Void = { _ in }
  ) throws -> LiveProgress {
    var plan = try EtcdScenario.addNode.plan()
    change(&plan)
    var live = LiveProgress(
      machine: RunMachine(plan: plan), paint: Paint(isOn: false), interrupt: interrupt, at: 0)
    for earlier in plan.steps.prefix(while: { $0.id.rawValue != step }) where step != nil {
      for task in earlier.tasks.indices.map({ TaskKey(earlier.id, $0) }) {
        _ = live.take(intended(task, on: "n1"), at: 1)
        _ = live.take(done(task), at: 1)
      }
    }
    return live
  }

  private func intended(_ task: TaskKey, on node: String) -> RunEvent {
    .intended(task: task, node: NodeName(node), command: "x", attempt: 1)
  }

  private func done(_ task: TaskKey) -> RunEvent {
    .finished(task: task, outcome: .done, output: TaskOutput())
  }

  private func key(_ step: String) -> TaskKey { TaskKey(StepID(step), 0) }

  @Test func aFinishedStepIsOneLineWithItsTime() throws {
    var live = try progress(before: "join")
    #expect(live.take(intended(key("join"), on: "n1"), at: 2) == nil)
    let line = live.take(done(key("join")), at: 5)
    #expect(line == "  ok     join: Announce it to the cluster as a learner  @n1  3 s")
  }

  @Test func theAreaSaysWhatRunsAndWhatComesNext() throws {
    var live = try progress(before: "join")
    _ = live.take(intended(key("join"), on: "n1"), at: 2)
    let area = live.area(at: 4, width: 79)
    #expect(area[0] == "  doing   join: Announce it to the cluster as a learner  @n1  2 s")
    #expect(area[1].hasPrefix("  then    start: Start and enable etcd on it") && area[1].hasSuffix("  @n4"))
    #expect(area[2].hasPrefix("  then    caught_up: ") && area.count == 5, "\(area)")
    #expect(area[4] == "  9 of 15 steps · 3 voters, quorum 2, tolerates 1 more failure · 4 s", "\(area)")
  }

  /// The promise must be readable at 80 columns.
  private func promise(_ live: LiveProgress) -> String? { live.area(at: 9, width: 79).dropLast().last }

  @Test func controlCUndoesOnlyWhatARollbackWouldUndo() throws {
    var live = try progress(before: "configure")
    #expect(promise(live) == "  Ctrl-C stops; nothing was changed yet")
    _ = live.take(intended(key("configure"), on: "n4"), at: 2)
    #expect(promise(live) == "  Ctrl-C undoes 1 act")
    #expect(promise(try progress(before: "start")) == "  Ctrl-C undoes 2 acts")
    let partly = try progress(before: "start") { plan in
      for index in plan.steps.indices where plan.steps[index].id.rawValue == "join" {
        plan.steps[index].undo = .none(because: "a test")
      }
    }
    #expect(promise(partly) == "  Ctrl-C undoes 1 act; 1 act cannot be undone")
    #expect(promise(try progress(before: "start", .keeps)) == "  Ctrl-C stops, and keeps what is done")
    #expect(
      promise(try progress(before: "start", .leaves)) == "  Ctrl-C closes this view; the run goes on")
  }

  @Test func afterTheEndControlCPromisesNothing() throws {
    var live = try progress(before: "no step, so all are done")
    let summary = RunSummary(happened: "x", undone: [], stillToUndo: [], next: nil)
    _ = live.take(.ended(exit: 0, summary: summary), at: 2)
    #expect(promise(live) == "  the run has ended")
  }

  @Test func aRollbackShowsWhatIsUndoneNext() throws {
    var live = try progress(before: "start")
    _ = live.take(.interrupted(reason: "stopped by SIGINT"), at: 2)
    #expect(promise(live) == "  stopping; Ctrl-C again ends belay at once")
    _ = live.take(.rollingBack(reason: "stopped by SIGINT"), at: 3)
    _ = live.take(.undoIntended(task: key("join"), node: NodeName("n1"), command: "x", attempt: 1), at: 3)
    let area = live.area(at: 3, width: 79)
    #expect(area[0].hasPrefix("  undoing join: ") && area[1].hasPrefix("  to undo configure: "), "\(area)")
  }

  @Test func aCheckThatPollsShowsWhatIsLeft() throws {
    let caughtUp = key("caught_up")
    var live = try progress(before: "caught_up")
    _ = live.take(intended(caughtUp, on: "n1"), at: 0)
    live.measure(caughtUp, "expected more", left: nil, at: 1)
    #expect(live.area(at: 1, width: 120)[1] == "          expected more")
    live.measure(caughtUp, "", left: 10_000, at: 1)
    live.measure(caughtUp, "", left: 2500, at: 4)
    #expect(live.area(at: 4, width: 120)[1] == "          ███████████████░░░░░ 75 %, 2,500 left, about 1 s")
  }

  @Test func earlierRunsSayHowLongAStepTakes() throws {
    var live = try progress(before: "join")
    let past = try EtcdScenario.addNode.plan().steps.map { ($0.id, 30.0) }
    let plan = try EtcdScenario.addNode.plan()
    live.expect(try #require(TimeEstimate(plan, past: [Dictionary(uniqueKeysWithValues: past)])))
    _ = live.take(intended(key("join"), on: "n1"), at: 2)
    let area = live.area(at: 4, width: 79)
    #expect(area[0].hasSuffix("  @n1  2 s (usually 30 s)") && area[0].count <= 79, "\(area)")
    #expect(live.area(at: 4, width: 120).last?.hasSuffix("4 s (usually 6 min)") == true, "\(area)")
  }

  @Test func noLineIsWiderThanTheTerminal() throws {
    let caughtUp = key("caught_up")
    var live = try progress(before: "caught_up")
    _ = live.take(intended(caughtUp, on: "n1"), at: 0)
    live.measure(caughtUp, String(repeating: "wide 文 ", count: 40), left: nil, at: 1)
    for width in [40, 79, 200] {
      for line in live.area(at: 2, width: width) { #expect(line.count <= width, "\(line)") }
    }
  }
}
