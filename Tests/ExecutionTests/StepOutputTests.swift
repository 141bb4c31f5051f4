@testable import Execution
import Model
import Planning
import TestSupport
import Testing
import Transport

/// The `out:` values of steps. They do not depend on the order of the answers, or on whether an answer was lost.
@Suite struct StepOutputTests {
  private let telling = """
    one:
      act: One
      at: n1
      run: echo 41; echo one >> ${node.home}/acts
      parse: json
      out: { answer: . + 1 }
      rollback: { run: "echo undo-one >> ${node.home}/acts" }
    two:
      act: Two
      at: n1
      run: echo two-${steps.one.answer} >> ${node.home}/acts
      rollback: { run: "true" }
    """

  @Test func aLostAnswerLosesNoOutput() async throws {
    let bench = try Bench(telling)
    let transport = bench.transport {
      $0.runs("one.0") && $0.command.contains("echo one") ? .loseAnswer : .none
    }
    #expect(try await bench.start(transport) == .done)
    #expect(bench.acts() == ["one", "two-42"])
    // After a crash, the journal gives the same values.
    #expect(try bench.replay().machine.outputs[StepID("one")]?["answer"] == 42)
  }

  @Test func aLostAnswerIsJudgedAsAnyOther() async throws {
    let bench = try Bench(
      telling.replacing("out: { answer: . + 1 }", with: "expect: . == 40\n  out: { answer: . }"))
    let transport = bench.transport {
      $0.runs("one.0") && $0.command.contains("echo one") ? .loseAnswer : .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == ["one", "undo-one"])
  }

  /// The undo too. Programs that say that they are root's stand for a node where belay works as root.
  @Test(arguments: [
    ("", "expected $before.healthy; $before.healthy is false; n2 is unhealthy"),
    (#", otherwise: '"One is down"'"#, "One is down (n2 is unhealthy)"),
    (", otherwise: '$before.members[1].name'", "n2"),
  ])
  func aStepThatExpectsAHealthyClusterNamesTheUnhealthyMember(otherwise: String, reason: String) async throws
  {
    let bench = try Bench("whole: { verify: All serve, expect: $before.healthy\(otherwise) }")
    var before = Bench.observation
    before.membership?.members[1].health = .unhealthy
    let step = try #require(try bench.plan().steps.first)
    let attempt = await StepChecker(transport: bench.transport(), observer: nil).attempt(
      step, step.tasks[0], in: Scope(nodes: [:], inputs: [:], before: before, now: before))
    #expect(attempt.reason == reason)
  }

  @Test func aStepRunsAsTheUserThatItNames() async throws {
    let bench = try Bench(
      """
      one:
        act: One
        at: n1
        become: ann
        stdin: given
        run: echo "$(id -un) $(cat)" >> ${node.home}/acts
        rollback: { run: "id -un >> ${node.home}/acts" }
      two: { act: Two, at: n1, run: "exit 1", rollback: { run: "true" } }
      """)
    let machine = try #require(bench.machines[NodeName("n1")])
    try machine.install("id", script: "case $1 in -u) echo 0 ;; *) echo ${AS:-root} ;; esac")
    try machine.install(
      "runuser", script: #"[ "$1 $3" = '-u --' ] || exit 9; AS=$2; export AS; shift 3; exec "$@""#)
    // The answer is lost, so belay must ask for the receipt as the same user.
    let transport = bench.transport { $0.stdin.isEmpty ? .none : .loseAnswer }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == ["ann given", "ann"])
    #expect(
      transport.requests.filter { $0.command.contains("one.0") }.map(\.rootFor) == ["ann", "ann", "ann"])
  }

  @Test func theLastNodeWinsInAnyOrderOfAnswers() throws {
    let one = StepID("one")
    for order in [[0, 1, 2], [2, 1, 0], [1, 2, 0]] {
      var outputs = StepOutputs()
      for index in order { outputs.add(["from": .number(Double(index))], of: TaskKey(one, index), on: nil) }
      #expect(outputs[one] == ["from": 2, "nodes": [["from": 0], ["from": 1], ["from": 2]]])
      #expect(outputs.ofSteps == [one: try #require(outputs[one])])
    }
    #expect(StepOutputs()[one] == nil)
  }
}
