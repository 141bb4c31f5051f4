import Acts
import Loading
import Model
import Testing

@testable import Planning

/// The output of a step after an act cannot be in the reviewed part of a plan.
@Suite struct LateContentTests {
  @Test func aFileNeedsWhatIsKnownWhilePlanning() throws {
    do {
      _ = try PaperCluster().plan(
        """
        first: { act: t, at: n1, run: touch x, rollback: { run: rm x } }
        ask: { diagnose: t, at: n1, run: uptime, out: { load: . } }
        write: { act: t, at: n1, file: { path: /etc/x, content: "${steps.ask.load}" } }
        """)
      Issue.record("it was planned")
    } catch let error as DiagnosticList {
      #expect(error.diagnostics.map(\.code) == ["late-content"])
    }
  }

  @Test func aDiagnosisBeforeEveryActMayBeAsked() throws {
    let plan = try PaperCluster().plan(
      """
      ask: { diagnose: t, at: n1, run: uptime, out: { load: . } }
      write: { act: t, at: n1, file: { path: /etc/x, content: "${steps.ask.load}" } }
      """)
    #expect(plan.steps.count == 2)
  }

  /// In an undo, `here` is the node where the undo runs.
  @Test func anUndoElsewhereSpeaksOfThatNode() throws {
    let plan = try PaperCluster().plan(
      """
      a: { act: t, at: n1, run: touch x, rollback: { at: n2, run: "tell ${here.address}" } }
      b: { act: t, at: n1, run: touch y, rollback: { at: any(members - n1), run: "tell ${here.address}" } }
      """)
    #expect(plan.steps[0].tasks[0].undo?.display == "tell 10.0.0.2")
    #expect(plan.steps[1].tasks[0].undo?.late["here.address"] != nil)
  }

  /// Without an agreed membership the plan is refused, but the runbook has no errors.
  @Test func disagreeingMembersAreNotARunbookError() throws {
    var cluster = PaperCluster()
    cluster.unreachable = ["n1", "n2", "n3"]
    let step = "ask: { diagnose: t, at: any(members), run: uptime }"
    let plan = try cluster.plan(step, system: PaperCluster.system())
    #expect(plan.refusals.contains { $0.reason.contains("no member answered") }, "\(plan.refusals)")
  }
}
