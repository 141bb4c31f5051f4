import Model
import Platform
import Testing

/// Runs `belay explain` as a program.
@Suite struct ExplainCommandTests {
  private func explain(_ words: String...) async throws -> (exit: SubprocessExit, out: String, err: String) {
    let result = try await Subprocess(
      MeasuredProgram.path, ["explain"] + words,
      environment: ["PATH": "/usr/bin:/bin", "HOME": "/nonexistent", "LANG": "C.UTF-8"],
      outputLimit: 1 << 20, timeout: .seconds(60)
    ).run()
    return (result.exit, result.stdout.text, result.stderr.text)
  }

  @Test func anErrorHasItsExample() async throws {
    let result = try await explain("missing-at")
    #expect(result.exit == .status(0))
    #expect(
      result.out == """
        missing-at: The step runs something, but does not say on which node. Add `at:`.

          a: { diagnose: t, run: uptime }

        """)
  }

  @Test func aLintRuleHasBothSidesOfItsExample() async throws {
    let result = try await explain("kill-hard")
    #expect(result.out.hasPrefix("kill-hard: This kills a process at once. After `kill -9`"), "\(result)")
    #expect(result.out.contains("\n  -   run: pkill -9 node_exporter\n"), "\(result)")
    #expect(result.out.contains("\n  +   run: systemctl stop node_exporter\n"), "\(result)")
  }

  /// An error and a lint rule have this code.
  @Test func aCodeWithTwoMeaningsHasBoth() async throws {
    let result = try await explain("secret-in-command")
    #expect(result.out.contains("secret-in-command: A secret cannot be in a command."), "\(result)")
    #expect(result.out.contains("secret-in-command: This command line contains a secret."), "\(result)")
  }

  @Test func withoutACodeItListsAll() async throws {
    let lines = try await explain().out.split(separator: "\n")
    #expect(
      lines.contains {
        $0.hasPrefix("cycle  ") && $0.contains("  Steps wait for each other, a runbook calls itself, or")
      })
    #expect(lines.contains { $0.hasPrefix("kill-hard  ") && $0.hasSuffix("  This kills a process at once.") })
  }

  @Test func anUnknownCodeIsRefused() async throws {
    let result = try await explain("kil-hard")
    #expect(result.exit == .status(2) && result.err.contains("did you mean \"kill-hard\"?"), "\(result)")
  }
}
