@testable import Execution
import Model
import Planning
import TestSupport
import Testing
import Transport

/// A check that lacks a program, or goes on after an error, says neither yes nor no.
@Suite struct IgnoredErrorTests {
  private static let system = "before_run: 'members() ( fail the login is wrong )'"

  private func attempt(_ command: String, _ judging: String = "") async throws -> StepChecker.Attempt {
    let bench = try Bench(
      "check: { verify: The port is closed, at: n1, run: '\(command)'\(judging) }", system: Self.system)
    let step = try #require(try bench.plan().steps.first)
    return await StepChecker(transport: bench.transport(), observer: nil).attempt(
      step, step.tasks[0], in: Scope(nodes: [:], inputs: [:], before: nil, now: nil))
  }

  @Test(arguments: [("sed", false), ("command sed", true)])
  func aTextDoesNotMakeSedRunAProgram(program: String, runs: Bool) async throws {
    let attempt = try await attempt(#"key="x/echo ran/e;s/x"; echo x | \#(program) "s/$key/y/" | grep ran"#)
    #expect((attempt.outcome == .done) == runs, "\(attempt.outcome)")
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
    ("! members | grep -q n4", "the login is wrong"),
    ("for one in $(members); do exit 1; done", "the login is wrong"),
    ("[ -z \"$(members)\" ]", "the login is wrong"), ("! grep -q force /no/file", "grep: /no/file"),
    ("[ -z \"$(ls -A /no/data)\" ]", "ls: "), ("if [ \"\" -gt 5 ]; then exit 1; fi", "[: "),
    ("! timeout 5 no-such-probe", "timeout: "), ("cd /no/data; true", "cd: "),
  ])
  func aFailedQuestionIsNotNothingFound(command: String, error: String) async throws {
    let attempt = try await attempt(command, ", out: { found: . }")
    #expect(!attempt.isAnswered && !attempt.isDenied && attempt.output.out.isEmpty)
    #expect(attempt.reason.hasPrefix("belay could not check this: ") && attempt.reason.contains(error))
  }

  @Test func failSaysOnlyItsSentence() async throws {
    let denied = try await attempt("members")
    #expect(denied.isDenied && denied.reason == "exit status 1: the login is wrong")
    let handled = try await attempt("said=$(members 2>&1) || echo \"$said\"", ", out: { said: . }")
    #expect(handled.output.out["said"] == "the login is wrong")
  }

  @Test(arguments: [("members | wc -l", 3), ("members 2>/dev/null | wc -l", 0)])
  func soDoesAQuestionOfAnObservation(command: String, doubted: Int) async throws {
    let bench = try Bench(Bench.twoActs, system: Self.system, question: "more: { run: \(command) }")
    let reports = try #require(try await bench.survey(bench.transport()).before).reports
    #expect(reports.count { $0.view?.doubt == "more: the login is wrong" } == doubted)
  }

  @Test(arguments: [
    "! grep -qs force /no/file", "! members 2>/dev/null", "echo grep: warning: stray >&2",
    "trap \"\" PIPE; seq 1000000 | head -n 1", "echo Picked up JAVA_TOOL_OPTIONS: -Xmx1g >&2",
    "! command -v no-such-probe || no-such-probe",
    "echo /etc/profile.d/prompt.sh: line 3: starship: command not found >&2",
  ])
  func expectedErrorsAndWarningsDoNotCount(command: String) async throws {
    #expect(try await attempt(command).outcome == .done)
  }
}
