@testable import Execution
import Model
import Planning
import TestSupport
import Testing
import Transport

/// A check that lacks a program says neither yes nor no.
@Suite struct MissingProgramTests {
  private func attempt(_ command: String, _ judging: String = "") async throws -> StepChecker.Attempt {
    let bench = try Bench("check: { verify: The port is closed, at: n1, run: '\(command)'\(judging) }")
    let step = try #require(try bench.plan().steps.first)
    return await StepChecker(transport: bench.transport(), observer: nil).attempt(
      step, step.tasks[0], in: Scope(nodes: [:], inputs: [:], before: nil, now: nil))
  }

  @Test(arguments: [
    ("! no-such-probe", ""), ("no-such-probe || exit 1", ""), ("no-such-probe | cat", ", expect: . == \"\""),
    ("no-such-probe || echo closed", ", out: { state: . }, expect: . == \"open\""),
  ])
  func itHasNoAnswer(command: String, judging: String) async throws {
    let attempt = try await attempt(command, judging)
    #expect(attempt.outcome != .done && !attempt.isDenied && attempt.output.out.isEmpty)
    #expect(attempt.reason.contains(/no-such-probe: (command )?not found/), "\(attempt.reason)")
  }

  @Test(arguments: [
    "! command -v no-such-probe || no-such-probe",
    "echo /etc/profile.d/prompt.sh: line 3: starship: command not found >&2",
  ])
  func optionalProgramsAndStartupFilesDoNotCount(command: String) async throws {
    #expect(try await attempt(command).outcome == .done)
  }
}
