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
}
