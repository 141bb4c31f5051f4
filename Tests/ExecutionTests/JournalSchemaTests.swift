@testable import Execution
import Journal
import Model
import Platform
import TestSupport
import Testing
import Transport

@testable import Planning

@Suite struct JournalSchemaTests {
  private let steps = """
    one:
      act: One
      at: n1
      run: echo one
      rollback: { run: "echo undo" }
    check:
      verify: Check
      at: n1
      run: "false"
    """

  /// The journal of a run that failed and was rolled back.
  private func records() async throws -> [Value] {
    let bench = try Bench(steps)
    _ = try await bench.start(bench.transport())
    let text = String(decoding: try readFile(bench.journalPath, limit: 1 << 24), as: UTF8.self)
    return try text.split(separator: "\n").map { try JSONReader.parse(String($0)) }
  }

  @Test func holdsForAWholeRun() async throws {
    let records = try await records()
    let kinds = Set(records.compactMap { $0["kind"]?.stringValue })
    #expect(kinds.isSuperset(of: ["run-started", "intended", "finished", "undo-finished", "ended"]))
    let findings = try await JSONSchemaChecker(try RunLog.schema()).findings(in: records)
    for findings in findings { #expect(findings.isEmpty, "\(findings.suffix(3))") }
  }

  @Test func holdsForEveryEvent() async throws {
    let record = try #require(try await records().last?.objectValue)
    let task = TaskKey(StepID("one"), 0)
    let output = TaskOutput(exit: 0, stdout: "x", out: ["a": [1, "b"]])
    let verdict = GuardVerdict.example
    var events: [RunEvent] = [
      .decided(step: task.step, runs: true), .observed(purpose: "x", observation: Bench.observation),
      .observed(
        purpose: "x",
        observation: agree([
          NodeReport(node: NodeName("n1"), answer: .unreachable(why: "x", help: nil)),
          NodeReport(node: NodeName("n2"), answer: .noView("x")),
        ])), .guarded(task: task, isUndo: true, verdict: verdict),
      .judged(
        task: task, isUndo: false,
        verdict: DeclaredVerdict(guardName: "x", decision: .warn, reason: "y", evidence: ["z"])),
      .intended(task: task, node: nil, command: "x", attempt: 1), .retried(task: task, again: true, why: "x"),
      .rollingBack(reason: "x"), .undoIntended(task: task, node: NodeName("n1"), command: "x", attempt: 1),
      .interrupted(reason: "x"), .resumed(by: "x"), .reopened(by: "x", why: "y"), .paused(reason: "x"),
      .ruled(task: task, as: .never, by: "x", because: "y"), .confirmed(phrase: "x", by: "y"),
      .signed(
        signature: PlanSignature(
          purpose: .approve, digest: "x", evidence: "x", principals: ["x"], fingerprint: "x", signature: "x",
          allowedSigners: "x")), .awaiting(step: task.step),
      .answered(step: task.step, approved: true, by: "x", why: "y"),
      .locked(fence: Fence(cluster: ClusterName("c"), token: 7), after: "x"), .takenOver(by: "x"),
      .ended(exit: 6, summary: RunSummary(happened: "x", undone: ["y"], stillToUndo: ["z"], next: nil)),
    ]
    events.append(.strayed(node: NodeName("n1")))
    events += [
      .escaped(stop: task.step), .keeping(stop: task, reason: "x"), .restarting(task: task, life: "1"),
    ]
    events.append(.outdated(steps: [task.step]))
    events.append(.postponed(task: task, node: NodeName("n1"), why: "x"))
    events.append(.moved(from: "x", to: "y"))
    events.append(.skipped(turn: task.step, by: "x", because: "y"))
    for outcome: TaskOutcome in [
      .done, .failed(reason: "x"), .refused(reason: "x"), .unnecessary(why: "x"), .unknown(reason: "x"),
    ] {
      events.append(.finished(task: task, outcome: outcome, output: output))
    }
    for settlement: Settlement in [
      .done(how: "x"), .failed(reason: "x"), .without(effect: "x"), .neverStarted, .undecidable(reason: "x"),
    ] {
      events.append(.settled(task: task, as: settlement))
    }
    for outcome: UndoOutcome in [.undone, .nothingToUndo(why: "x"), .stillToUndo(reason: "x")] {
      events.append(.undoFinished(task: task, outcome: outcome, output: output))
    }
    for restoration: Restoration in [.restored, .differs(["x"]), .unknown(reason: "x")] {
      events.append(.compared(restoration: restoration))
    }
    #expect(Set(events.map(\.kind)) == Set(RunEvent.caseNames))
    let written = try events.map { event -> Value in
      let entry = try RunLog.entry(event)
      var copy = record
      copy["kind"] = .string(entry.kind)
      copy["data"] = entry.data
      return .object(copy)
    }
    let checker = JSONSchemaChecker(try RunLog.schema())
    for findings in try await checker.findings(in: written) {
      #expect(findings.isEmpty, "\(findings.suffix(3))")
    }
    let broken: [Value] = written.map { record in
      var copy = record.objectValue ?? [:]
      copy["data"] = ["task": 5]
      return .object(copy)
    }
    for (record, findings) in zip(broken, try await checker.findings(in: broken)) {
      #expect(!findings.isEmpty, "\(record.json())")
    }
  }

  @Test func holdsForAPlanInSeveralRecords() async throws {
    let first = try #require(try await records().first?.objectValue)
    func record(_ kind: String, _ change: (inout Value.Object) -> Void) -> Value {
      var (record, data) = (first, first["data"]?.objectValue ?? [:])
      change(&data)
      record["kind"] = .string(kind)
      record["data"] = .object(data)
      return .object(record)
    }
    let sound = [
      record(RunLog.startKind) { ($0["plan"], $0["planParts"]) = (nil, 2) },
      record(RunLog.partKind) { $0 = ["at": ["steps", 0, "tasks"], "add": [1]] },
    ]
    let wrong = [
      record(RunLog.startKind) { $0["plan"] = nil }, record(RunLog.partKind) { $0 = ["add": [1]] },
      record(RunLog.partKind) { $0 = ["at": [true], "add": [1]] },
    ]
    let checker = JSONSchemaChecker(try RunLog.schema())
    for findings in try await checker.findings(in: sound) { #expect(findings.isEmpty, "\(findings)") }
    for findings in try await checker.findings(in: wrong) { #expect(!findings.isEmpty) }
  }
}

extension GuardVerdict {
  fileprivate static var example: GuardVerdict {
    judge(
      .stop, target: "n1", among: [GuardedMember(name: "n1", isVoter: true, health: .healthy, isLeader: true)]
    )
  }
}
