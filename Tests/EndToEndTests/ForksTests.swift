import TestSupport
import Testing

/// Two steps that may run together. Each fails if the other one runs.
@Suite struct ForksTests {
  @Test(arguments: [
    ("plan", "diagnose", ""),
    (
      "diagnose", "diagnose",
      "findings: { both: { severity: critical, when: '$steps.a.problem or $steps.b.problem', means: both ran } }"
    ),
    ("run --yes", "act", ""),
  ])
  func forksLimitsTheCommandsOfAllSteps(command: String, role: String, rest: String) async throws {
    let belay = try BelayProgram()
    let undo = role == "act" ? ", rollback: { run: 'true' }" : ""
    let step =
      "{ \(role): Alone, needs: [], at: controller, run: mkdir busy && sleep 1 && rmdir busy\(undo) }"
    _ = try belay.scratch.write(
      "runbook: two\nsummary: Two steps.\nsteps:\n  a: \(step)\n  b: \(step)\n\(rest)", to: "two.yaml")
    let words = command.split(separator: " ").map(String.init) + ["./two.yaml", "--forks"]
    let alone = try await belay.run(words + ["1"])
    #expect(alone.exit == 0, "\(alone)")
    let together = try await belay.run(words + ["2"])
    #expect(together.exit != 0, "\(together)")
  }
}
