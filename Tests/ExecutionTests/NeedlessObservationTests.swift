import Execution
import Model
import Planning
import Testing

/// An observation takes seconds while machines are down, so a check makes one only if it reads the result.
@Suite struct NeedlessObservationTests {
  @Test(arguments: [
    ("$here.name != null", 1), ("($here | .name) != null", 1), ("$here.member.healthy", 2),
    ("$here | .member.healthy", 2), ("$cluster.healthy", 2),
  ])
  func observations(_ query: String, _ count: Int) async throws {
    let bench = try Bench(
      "look: { diagnose: Look, at: n1, run: 'true', expect: '\(query)' }",
      question: "count: { run: 'echo asked | tee -a ${here.home}/acts' }")
    #expect(try await bench.survey(bench.transport()).isApplicable)
    #expect(bench.acts().count == count)
  }

  private static let slowQuestion = "count: { run: 'echo asked | tee -a ${here.home}/acts; sleep 1' }"
  private static let onAll = "at: [n1, n2, n3], run: 'true', expect: $here.member.healthy"

  @Test func theTasksOfAStepShareOneInAPlan() async throws {
    let bench = try Bench(
      "a: { diagnose: A, \(Self.onAll) }\nb: { diagnose: B, \(Self.onAll) }", question: Self.slowQuestion)
    #expect(try await bench.survey(bench.transport()).isApplicable)
    #expect(bench.acts().count == 3, "one for the plan, and a new one for each step")
  }

  @Test func theTasksOfAStepShareOneInARun() async throws {
    var counts: [Int] = []
    for check in [Self.onAll, "at: n1, run: 'true', expect: $here.member.healthy"] {
      let bench = try Bench("a: { verify: A, \(check) }", question: Self.slowQuestion)
      #expect(try await bench.start(bench.transport()) == .done)
      counts.append(bench.acts().count)
    }
    #expect(counts[0] == counts[1] && counts[0] > 0)
  }
}
