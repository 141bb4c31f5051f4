import Execution
import Model
import Platform
import TestSupport
import Testing

/// Clients go on working between the checks of a plan and those of its run.
@Suite struct PremiseTests {
  private static let act = "act: Write, at: n1, run: 'echo x >> ${here.home}/acts', rollback: { run: 'true' }"
  private static let when = #"when: $steps.look.found == "yes""#
  private static let command =
    "{ act: Use, at: n1, run: 'echo ${steps.look.found} >> ${here.home}/acts', rollback: { run: 'true' } }"
  private static let file =
    "{ act: Use, at: n1, file: { path: '${here.home}/made', content: '${steps.look.found}' } }"
  private static let setting =
    "{ act: Use, at: n1, file: { path: '${here.home}/made', format: env, create: true, set: { A: '${steps.look.found}' } } }"
  private static let check = "{ diagnose: Check, \(when), at: n1, run: 'true' }"

  @Test(
    "a run refuses if the results of its checks would have made another plan",
    arguments: [
      (check, "no", "yes", ExitCode.refused), (check, "yes", "no", .done), (check, "no", "other", .done),
      ("{ \(when), \(act) }", "yes", "no", .refused), ("{ \(when), \(act) }", "no", "yes", .refused),
      ("{ \(when), \(act) }", "yes", "yes", .done),
      (command, "n2", "n3", .refused), (command, "n2", "n2", .done),
      (file, "n2", "n3", .refused), (file, "n2", "n2", .done),
      (setting, "n2", "n3", .refused), (setting, "n2", "n2", .done),
    ], [false, true])
  func changed(_ row: (step: String, planned: String, found: String, end: ExitCode), isCalled: Bool)
    async throws
  {
    let steps = """
      look: { diagnose: Look, at: n1, run: 'cat ${here.home}/state', out: { found: . } }
      maybe: \(row.step)
      last: { \(Self.act) }
      """
    let library = ["mini/outer": "summary: Outer.\nsteps:\n  " + steps.replacing("\n", with: "\n  ")]
    let bench = try Bench(isCalled ? "all: { use: mini/outer }" : steps, library: library)
    let state = try #require(bench.machines[NodeName("n1")]).home + "/state"
    try replaceFile(state, with: Array(row.planned.utf8), mode: 0o644)
    let plan = try await bench.survey(bench.transport())
    try replaceFile(state, with: Array(row.found.utf8), mode: 0o644)
    #expect(try await bench.start(bench.transport(), plan: plan) == row.end)
    #expect(bench.acts().isEmpty == (row.end == .refused))
    guard row.end == .refused, !isCalled else { return }
    let reason =
      row.planned == "n2"
      ? #"look now gives "n3" for found, but the plan uses "n2". Plan again"#
      : "the plan \(row.planned == "yes" ? "runs" : "skips") maybe, but the result of look has changed since. Plan again"
    let reasons = try bench.events().compactMap { event -> String? in
      if case .finished(_, .refused(let reason), _) = event { reason } else { nil }
    }
    #expect(reasons == [reason])
  }
}
