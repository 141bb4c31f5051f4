import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing
import Transport

@Suite struct SurveyTests {
  @Test(
    "a plan does without the answers that `max_failures` allows to fail", arguments: [(0, false), (1, true)])
  func tolerated(failures: Int, isReady: Bool) async throws {
    let bench = try Bench(
      """
      look: { diagnose: Look, at: members, max_failures: \(failures), run: echo here, out: { where: . } }
      act: { act: Act, at: n1, run: "true", rollback: { run: "true" } }
      """)
    let plan = try await bench.survey(
      bench.transport {
        $0.node == NodeName("n3") && $0.command.contains("echo here") ? .refuse("no route") : .none
      }
    )
    #expect(plan.refusals.isEmpty == isReady, "\(plan.refusals)")
  }

  @Test(arguments: [false, true]) func aCheckBehindASkippedActKeepsItsCondition(isDue: Bool) async throws {
    let bench = try Bench(
      """
      never: { act: Never, when: '$before.leader == "n3"', at: n1, run: "true", rollback: { run: "true" } }
      look: { diagnose: Look, at: n1, run: echo \(isDue), out: { due: '. == "true"' } }
      fail: { diagnose: Fail, when: $steps.look.due, at: n1, run: "false" }
      """)
    #expect(try await bench.survey(bench.transport()).refusals.isEmpty != isDue)
  }

  private static let skipping = """
    look: { diagnose: Look, at: members, unreachable: skip, run: test ! -e broken && echo here, out: { where: . } }
    all: { diagnose: Count, expect: '[$steps.look.nodes[].node] == ["n1", "n2"]' }
    act: { act: Act, at: n1, run: "true", rollback: { run: "true" } }
    """

  @Test func aCheckSkipsOnlyANodeThatIsUnreachable() async throws {
    let bench = try Bench(Self.skipping)
    let withoutN3 = bench.transport { $0.node == NodeName("n3") ? .refuse("no route") : .none }
    let plan = try await bench.survey(withoutN3)
    #expect(plan.refusals.isEmpty, "\(plan.refusals)")
    #expect(try await bench.start(withoutN3, plan: plan) == .done)

    try replaceFile("\(bench.machines[NodeName("n2")]?.home ?? "")/broken", with: [], mode: 0o644)
    #expect(try await bench.survey(withoutN3).refusals.first?.reason.hasPrefix("n2: ") == true)
  }

  @Test func aCheckDoesNotSkipANodeThatBelayHasReached() async throws {
    let bench = try Bench(Self.skipping)
    let plan = try await bench.survey(
      bench.transport {
        $0.node == NodeName("n3") && $0.command.contains("echo here") ? .refuse("no route") : .none
      })
    #expect(plan.refusals.first?.reason.contains("no route") == true)
  }
}
