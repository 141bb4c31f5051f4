import Execution
import Journal
import Model
import Planning
import Platform
import TestSupport
import Testing

@testable import CLI

/// The output of a run for programs and other people.
@Suite struct RunOutputTests {
  @Test func jsonHasEachRecordAndThenTheSummary() async throws {
    let bench = try EvidenceBench()
    let ended = try await bench.bench.belay("run", "./mark.yaml", "--yes", "--json")
    let name = try #require(try listDirectory(bench.runs).first { $0.hasSuffix(".jsonl") })
    let journal = String(decoding: try bench.bytes(bench.journal(name)), as: UTF8.self)
    #expect(ended.exit == 0 && ended.out.hasPrefix(journal), "\(ended)")
    let rest = ended.out.dropFirst(journal.count)
    let summary = try JSONReader.parse(String(rest))
    #expect(summary["state"] == "done" && summary["run"]?.stringValue.map { name.hasPrefix($0) } == true)
    // A later process prints only what it adds.
    let undone = try await bench.bench.belay("rollback", "last", "--yes", "--json")
    #expect(undone.out.split(separator: "\n").first?.contains(#""kind":"reopened""#) == true, "\(undone)")
  }

  @Test func jsonBeginsWithTheFirstRecordIfThePlanHasSeveralParts() async throws {
    let bench = try ApprovalBench()
    let steps = (0..<20).map {
      "  s\($0): { act: Read, at: controller, run: wc -c, stdin: \"${what}\", rollback: { run: \"true\" } }\n"
    }
    let head = "runbook: large\nsummary: Many long inputs.\ninputs:\n  what: { type: string }\nsteps:\n"
    _ = try bench.scratch.write(head + steps.joined(), to: "large.yaml")
    _ = try bench.scratch.write(String(repeating: "x", count: 250_000), to: "what")
    let ended = try await bench.belay("run", "./large.yaml", "--set", "what=@what", "--yes", "--json")
    let first = try JSONReader.parse(String(ended.out.prefix { $0 != "\n" }))
    #expect(ended.exit == 0 && first["seq"] == 0 && first["data"]?["planParts"] != nil)
  }

  @Test func aReaderThatStopsReadingStopsNoRun() async throws {
    let bench = try EvidenceBench()
    let script = "'\(MeasuredProgram.path)' run ./mark.yaml --yes --json | true"
    let result = try await Subprocess("/bin/sh", ["-c", script], directory: bench.bench.scratch.path).run()
    #expect(result.isSuccess && bench.bench.marks == "one\n", "\(result)")
  }

  @Test func runsCanBeChosen() async throws {
    let bench = try EvidenceBench()
    for _ in 0..<3 { try await bench.run() }
    #expect(try await bench.bench.belay("rollback", "last", "--yes").exit == 0)
    func lines(_ arguments: String...) async throws -> Int {
      try await bench.bench.belay(["runs"] + arguments).out.split(separator: "\n").count
    }
    #expect(try await lines() == 3)
    // `belay show` does not suggest itself as the next command.
    let shown = try await bench.bench.belay("show", "last")
    #expect(shown.out.contains("\nresult  ") && !shown.out.contains("\nnext  "), "\(shown)")
    #expect(try await lines("--last", "2") == 2)
    #expect(try await lines("--state", "done") == 2)
    #expect(try await lines("--state", "rolled") == 1)
    #expect(try await lines("--limit", "orders") == 0)
    #expect(try await lines("--since", "2026-01-01") == 3)
    #expect(try await lines("--since", "9999-01-01") == 0)
    #expect(try await bench.bench.belay("runs", "--since", "yesterday").exit == 2)
    let metrics = try await bench.bench.belay("runs", "--prometheus").out
    #expect(metrics.contains(#"runbook="mark",state="done"} 2.0"#), "\(metrics)")
  }

  @Test func theLastRunIsOneOfThisMachine() async throws {
    let bench = try EvidenceBench()
    for _ in 0..<2 { try await bench.run() }
    let journals = try listDirectory(bench.runs).filter { $0.hasSuffix(".jsonl") }.sorted()
    // The store of a team leaves this mark beside the journal of another machine.
    try replaceFile(bench.journal(journals[1]) + ".copy", with: [])
    let shown = try JSONReader.parse(try await bench.bench.belay("show", "last", "--json").out)
    #expect(shown["run"]?.stringValue.map { journals[0].hasPrefix($0) } == true, "\(shown)")
    #expect(shown["exit"] == 0, "\(shown)")
  }

  @Test func aRunIsShownAsAPageToo() async throws {
    let bench = try EvidenceBench()
    try await bench.run()
    let page = try await bench.bench.belay("show", "last", "--html")
    #expect(
      page.exit == 0 && page.out.contains("<h1>Run: mark</h1>") && page.out.contains("sound, "), "\(page)")
    let same = try await bench.bench.belay("diff", "last", "last")
    #expect(same.exit == 0, "\(same)")
  }

  @Test func oneStepIsShownAlone() async throws {
    let bench = try EvidenceBench()
    try await bench.run()
    let run = try await bench.bench.belay("show", "last", "--step", "mark")
    #expect(run.exit == 0 && run.out.hasPrefix("What happened\n"), "\(run)")
    #expect(run.out.contains("echo one >> marks") && !run.out.contains("next  "), "\(run)")
    #expect(try await bench.bench.belay("plan", "./mark.yaml", "--out", "a.plan").exit == 0)
    let plan = try await bench.bench.belay("show", "a.plan", "--step", "mark")
    #expect(plan.out.contains("1. act mark: Write the line") && !plan.out.contains("Digest"), "\(plan)")
    let wrong = try await bench.bench.belay("show", "last", "--step", "mrak")
    #expect(wrong.exit == 2 && wrong.err.contains("did you mean \"mark\"?"), "\(wrong)")
  }

  @Test func aNoticeGoesToTheCommandOfTheInventory() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    let plan = try await plan()
    let out = scratch.path(of: "notice")
    let notifier = Notifier(
      target: "cat > '\(out).part' && mv '\(out).part' '\(out)'; echo told", run: RunID("r1"),
      runbook: plan.runbook,
      mask: .none, log: scratch.path(of: "notify.log"))
    notifier.take(.rollingBack(reason: "it's \"full\""))
    for _ in 0..<1000 where fileKind(out) == nil { try await Task.sleep(for: .milliseconds(10)) }
    let notice = try JSONReader.parse(try readFile(out, limit: 9999))
    #expect(notice["event"] == "rollback" && notice["text"] == "rolling back: it's \"full\"", "\(notice)")
    #expect(notice["next"] == "belay show r1")
  }

  @Test(.timeLimit(.minutes(1))) func aNoticeIsPostedToAURL() async throws {
    let receiver = PostReceiver()
    let scratch = ScratchDirectory(inMemory: true)
    let notifier = Notifier(
      target: "\(try await receiver.address())/hook?to=[ops]", run: RunID("r1"),
      runbook: RunbookName("mark"), mask: .none, log: scratch.path(of: "notify.log"))
    notifier.tell(.ended, "it's <!channel> & \"done\"")
    let post = try await receiver.post()
    #expect(post["path"] == "/hook?to=[ops]")
    let notice = try JSONReader.parse(Array((post["body"]?.stringValue ?? "").utf8))
    let text = "mark: it's &lt;!channel&gt; &amp; \"done\"\nnext: `belay show r1`"
    #expect(notice["text"]?.stringValue == text && notice["event"] == "ended", "\(notice)")
  }

  /// Another run has the lock now, but this one can still be resumed.
  @Test func aRunThatLostItsLockHasStoppedAndNotEnded() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    var machine = RunMachine(plan: try await plan())
    try machine.apply(.takenOver(by: "another run"))
    let out = scratch.path(of: "notice")
    let notifier = Notifier(
      target: "cat > '\(out).part' && mv '\(out).part' '\(out)'", run: RunID("r1"),
      runbook: machine.plan.runbook,
      mask: .none, log: scratch.path(of: "notify.log"))
    notifier.end(machine, machine.summary(exit: .busy, run: RunID("r1")), .busy)
    for _ in 0..<1000 where fileKind(out) == nil { try await Task.sleep(for: .milliseconds(10)) }
    let notice = try JSONReader.parse(try readFile(out, limit: 9999))
    #expect(notice["event"] == "stopped" && notice["exit"] == 8, "\(notice)")
  }

  private func plan() async throws -> Plan {
    let bench = try ApprovalBench()
    #expect(try await bench.belay("plan", "./mark.yaml", "--out", "a.plan").exit == 0)
    return try PlanFile.read(bench.scratch.path(of: "a.plan")).plan
  }
}
