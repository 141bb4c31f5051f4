import Execution
import Model
import Planning
import Platform
import Report
import TestSupport
import Testing

/// A node may answer anything. belay prints it only as harmless text, and never takes it for its own output.
@Suite struct HostileNodeTests {
  private static let forgery = "x\n  ok     forged  act\u{1B}[2J\u{202E}\t\u{9B}1m"

  private func view(of node: NodeName) -> String {
    let names = Bench.names.map(\.rawValue)
    let members = names.map { name -> Value in ["id": .string(name), "name": .string(name), "learner": false]
    }
    let stranger: Value = ["id": .string("4" + Self.forgery), "name": .string(Self.forgery), "learner": true]
    let view: Value = [
      "cluster": .string("k" + Self.forgery), "self": .string(node.rawValue), "term": 1, "index": 10,
      "leader": "n1", "healthy": true, "members": .array(members + [stranger]),
    ]
    return view.json()
  }

  @Test func theOutputOfANodeIsShownAsText() async throws {
    let bench = try Bench(
      #"""
      write:
        act: Write it
        at: n1
        run: printf 'a\tb\n  ok     forged  act\n\033[2J'
        rollback: { run: "printf 'no\\n  ok     forged  act\\n' >&2; exit 3" }
      look:
        verify: The stranger is gone
        needs: [write]
        expect: $cluster.learners | map(.name) == []
      """#)
    for name in Bench.names {
      let machine = try #require(bench.machines[name])
      try replaceFile("\(machine.home)/view.json", with: Array(view(of: name).utf8), mode: 0o644)
    }
    let transport = bench.transport()
    let plan = try await bench.survey(transport)
    #expect(plan.before?.membership?.members.count == 4)
    let exit = try await bench.start(transport, plan: plan)
    #expect(exit == .needsOperator)
    let paint = Paint(isOn: false)
    let run = try bench.replay()
    let texts = [
      PlanText(PlanPage(plan, PlanReview(plan, digest: "0123456789abcdef")), paint: paint).text,
      run.text(paint: paint),
      run.closing(exit: exit, paint: paint),
    ]
    for text in texts {
      #expect(harmless(text) == text, "nothing was left to the last guard")
      for line in text.split(separator: "\n") {
        #expect(!line.drop { $0 == " " }.hasPrefix("ok     forged"), "\(text)")
      }
    }
    #expect(
      texts[1].contains("a       b\n")
        && texts[1].contains("|   ok     forged  act"), "\(texts[1])")
    #expect(texts[1].contains("$cluster.learners | map(.name) is [\"x\\n"), "\(texts[1])")
  }

  @Test func actThatRunsOutOfTimeSaysWhatItLeaves() async throws {
    let bench = try Bench(
      """
      wait:
        act: Wait
        at: n1
        run: echo the door is still open >&2; sleep 30
        timeout: 1s
        rollback: "true"
      """)
    let exit = try await bench.start(bench.transport())
    let summary = try bench.replay().machine.summary(exit: exit, run: bench.run)
    #expect(summary.happened.contains("of the step): the door is still open"), "\(summary)")
  }

  /// An act's own limit may be a second. An undo that was stopped by it would leave the node half changed.
  @Test(arguments: [("sleep 2", ExitCode.rolledBack), ("exit 124", .needsOperator)])
  func anUndoGetsMoreTimeThanItsAct(undo: String, exit: ExitCode) async throws {
    let bench = try Bench(
      """
      write:
        act: Write it
        at: n1
        run: "true"
        timeout: 1s
        rollback: { run: \(undo) }
      look: { verify: Never, needs: [write], expect: $cluster.leader == "n3" }
      """)
    #expect(try await bench.start(bench.transport()) == exit)
    let summary = try bench.replay().machine.summary(exit: exit, run: bench.run)
    let wasStopped = summary.stillToUndo.contains { $0.contains("it took longer than 60 s and was stopped") }
    #expect(wasStopped == (exit == .needsOperator), "\(summary)")
    #expect(summary.happened.contains(#"$cluster.leader is "n1""#), "\(summary)")
  }
}
