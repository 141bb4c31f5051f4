import Model
import Platform
import TestSupport
import Testing

/// Kills the real belay at each system call on its journal, or makes the call fail.
///
/// The run first stops at an approval step, so that `strace` can be given the name of its journal. Then a second belay
/// resumes it and gets killed, and a third one continues.
@Suite(.enabled(if: TracedRun.isPossible, "it needs strace and taskset"))
struct JournalKillCampaign {
  /// Each act writes a line, which shows if an act runs twice.
  private static let runbooks: [(steps: [String], check: String, exit: Int, lines: [String])] = [
    (["one", "two | needs: [go]"], "true", 0, ["one", "two"]),
    (["one", "two"], "false", 5, ["one", "two", "undo-one", "undo-two"]),
    (["one", "two", "three | needs: [one]", "four"], "true", 0, ["four", "one", "three", "two"]),
  ]

  @Test(
    "guarantees 3 and 5: after a kill at any system call on the journal, the run resumes and each act runs once"
  )
  func killed() async throws {
    var cases: [(runbook: Int, call: String, number: Int)] = []
    for runbook in 0..<(Campaign.isSoak ? 3 : 1) {
      let calls = try await calls(of: runbook)
      for (call, count) in calls.sorted(by: { $0.key < $1.key }) {
        for number in 1...count { cases.append((runbook, call, number)) }
      }
    }
    // So many calls show that `strace` watches the right file.
    #expect(cases.count > 30)
    var missed = 0
    try await Campaign("journal-kill", ci: cases.count, soak: cases.count).run { one in
      let (runbook, call, number) = cases[one.number]
      let run = try await run(runbook)
      let struck = try await run.resume(strike: "\(call):signal=SIGKILL:when=\(number)")
      if struck.exit == Self.runbooks[runbook].exit { missed += 1 }
      try one.expect(
        [128 + 9, Self.runbooks[runbook].exit].contains(struck.exit), "\(call) \(number): \(struck)")
      return try await end(run, runbook, one)
    }
    // Steps that start together may share a sync. So on a busy machine the last few calls do not always happen.
    #expect(missed <= cases.count / 10)
  }

  @Test(
    "guarantee 7: after a disk error, belay starts nothing and exits with 11; the run can be resumed"
  )
  func failed() async throws {
    let calls = try await calls(of: 0)
    var strikes: [String] = []
    for (call, errors) in [
      ("write", ["EIO", "ENOSPC"]), ("fsync", ["EIO", "ENOSPC"]), ("fallocate", ["EIO"]),
    ] {
      for number in 1...(calls[call] ?? 1) {
        // CI tests one error for each call, in turn.
        let all = errors.flatMap {
          ["\(call):error=\($0):when=\(number)", "\(call):error=\($0):when=\(number)+"]
        }
        strikes += Campaign.isSoak ? all : [all[number % all.count]]
      }
    }
    var missed = 0
    try await Campaign("journal-errors", ci: strikes.count, soak: strikes.count).run { one in
      let run = try await run(0)
      let struck = try await run.resume(strike: strikes[one.number])
      if struck.exit == 0 { missed += 1 }
      try one.expect([11, 0].contains(struck.exit), "\(strikes[one.number]): \(struck)")
      let intents = try run.kinds().count { $0 == "intended" }
      try one.expect(run.lines.count <= intents, "\(run.lines) ran, with \(intents) intents")
      return try await end(run, 0, one)
    }
    #expect(missed <= strikes.count / 10)
  }

  @Test(
    "guarantee 3: after a kill or a disk failure, another machine continues from the store",
    .enabled(if: WorkerBench.isPossible))
  func withAStore() async throws {
    let store = try WorkerBench.server.get().newDatabase()
    let (steps, check, exit, lines) = Self.runbooks[1]
    try await Campaign("journal-kill with a store", ci: 12, soak: 80).run { one in
      let run = try await TracedRun(steps, check: check, store: store)
      let strike = ["write:signal=SIGKILL", "fsync:signal=SIGKILL", "write:error=ENOSPC", "fsync:error=EIO"][
        one.number % 4]
      let struck = try await run.resume(
        strike: "\(strike):when=\(Int.random(in: 1...12, using: &one.random))")
      try one.expect([128 + 9, 11].contains(struck.exit), "\(strike): \(struck)")
      let resumed = try await run.resumeElsewhere()
      try one.expect(
        resumed.exit == exit && run.lines.sorted() == lines, "\(strike): \(run.lines) \(resumed)")
      return "taken over"
    }
  }

  /// The kernel may move the work to another thread. Then count again.
  private func calls(of runbook: Int) async throws -> [String: Int] {
    for _ in 0..<4 {
      if let calls = try await run(runbook).calls() { return calls }
    }
    return try #require(try await run(runbook).calls(), "several threads make the calls on the journal")
  }

  private func run(_ number: Int) async throws -> TracedRun {
    let (steps, check, _, _) = Self.runbooks[number]
    return try await TracedRun(steps, check: check)
  }

  /// The next belay must reach the same end as a run without a failure.
  private func end(_ run: TracedRun, _ runbook: Int, _ one: Campaign.Case) async throws -> String {
    let (_, _, exit, lines) = Self.runbooks[runbook]
    let hadEnded = try run.kinds().last == "ended"
    if !hadEnded {
      let resumed = try await run.resume()
      try one.expect(resumed.exit == exit, "\(resumed)")
    }
    try one.expect(run.lines.sorted() == lines, "\(run.lines)")
    let kinds = try run.kinds()
    try one.expect(kinds.last == "ended", "no end: \(kinds)")
    return hadEnded ? "had ended" : "taken up"
  }
}

/// A run on the controller that has stopped at an approval step before its first act.
struct TracedRun {
  struct Result: CustomStringConvertible {
    var exit: Int
    var text: String
    var description: String { "exit \(exit)\n\(text)" }
  }

  private let scratch = ScratchDirectory()
  private let journal: String

  static var isPossible: Bool {
    ["strace", "taskset"].allSatisfy { fileKind("/usr/bin/\($0)") == .file }
  }

  init(_ steps: [String], check: String, store: String? = nil) async throws {
    if let store { _ = try scratch.write("store: \(store)\n", to: "belay.yaml") }
    let acts = steps.map { step in
      let parts = step.split(separator: " | ").map(String.init)
      return """
          \(parts[0]):
            act: Write a line
            at: controller
            run: echo \(parts[0]) >> lines
            rollback: { run: "echo undo-\(parts[0]) >> lines" }
            \(parts.dropFirst().first ?? "timeout: 1m")

        """
    }
    let text = """
      runbook: lines
      summary: Write lines.
      steps:
        go: { approve: "Go on?", within: 30s }
      \(acts.joined())  check: { verify: "All is well", at: controller, needs: [\(steps.map { $0.prefix { $0 != " " } }.joined(separator: ", "))], run: "\(check)", within: 1ms, every: 1ms }

      """
    _ = try scratch.write(text, to: "lines.yaml")
    let environment = Self.environment(scratch)
    let stopped = try await Subprocess(
      MeasuredProgram.path, ["run", "./lines.yaml", "--yes"], environment: environment,
      directory: scratch.path, timeout: .seconds(120)
    ).run()
    let runs = scratch.path(of: ".belay/runs")
    let name = try listDirectory(runs).first { $0.hasSuffix(".jsonl") }
    journal = Path.join(runs, try #require(name, "\(stopped.stderr.text)"))
  }

  private static func environment(_ scratch: ScratchDirectory) -> [String: String] {
    [
      "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": scratch.path,
      "BELAY_HOME": scratch.path(of: ".belay"), "LANG": "C.UTF-8",
    ]
  }

  var lines: [String] {
    let bytes = (try? readFile(scratch.path(of: "lines"), limit: 1 << 16)) ?? []
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  /// The kinds of all complete records.
  func kinds() throws -> [String] {
    let text = String(decoding: try readFile(journal, limit: 1 << 24), as: UTF8.self)
    return text.split(separator: "\n", omittingEmptySubsequences: false).dropLast().compactMap {
      (try? JSONReader.parse(String($0)))?["kind"]?.stringValue
    }
  }

  /// Resumes the run. `strike`: what strace does to one of the calls on the journal.
  func resume(strike: String? = nil) async throws -> Result {
    let belay = [MeasuredProgram.path, "resume", "last", "--approve", "go"]
    return try await execute(
      strike.map { Self.traced(journal, ["-e", "inject=\($0)", "-o", "/dev/null"]) + belay } ?? belay)
  }

  /// Resumes the run without the files of the first belay.
  func resumeElsewhere() async throws -> Result {
    let run = String(Path.name(of: journal).dropLast(".jsonl".count))
    return try await execute([
      "env", "BELAY_HOME=other", MeasuredProgram.path, "resume", run, "--approve", "go",
    ])
  }

  /// The number of calls on the journal, by name; nil if several threads made them.
  func calls() async throws -> [String: Int]? {
    let trace = scratch.path(of: "trace")
    let belay = [MeasuredProgram.path, "resume", "last", "--approve", "go"]
    let result = try await execute(Self.traced(journal, ["-o", trace]) + belay)
    try #require([0, 5].contains(result.exit), "\(result)")
    var threads: Set<Substring> = []
    var calls: [String: Int] = [:]
    for line in String(decoding: try readFile(trace, limit: 1 << 24), as: UTF8.self).split(separator: "\n") {
      // The thread id, possibly padded, and the call.
      let words = line.split(separator: /\ +/, maxSplits: 1)
      guard words.count == 2, let name = words[1].split(separator: "(").first, words[1].contains("("),
        name.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "_" })
      else { continue }
      threads.insert(words[0])
      calls[String(name), default: 0] += 1
    }
    // strace counts the calls of each thread separately. With several threads a number would be ambiguous.
    return threads.count == 1 ? calls : nil
  }

  /// Uses a single processor, so that one thread makes all calls.
  private static func traced(_ journal: String, _ options: [String]) -> [String] {
    ["taskset", "-c", processor, "strace", "-f", "-qq", "-e", "signal=none", "-P", journal] + options
  }

  /// The first processor that this process may use.
  private static let processor: String = {
    let status = (try? readFile("/proc/self/status", limit: 1 << 16)) ?? []
    let line = String(decoding: status, as: UTF8.self).split(separator: "\n")
      .first { $0.hasPrefix("Cpus_allowed_list:") }
    return line?.split { !$0.isNumber }.first.map(String.init) ?? "0"
  }()

  private func execute(_ words: [String]) async throws -> Result {
    let result = try await Subprocess(
      words[0], Array(words.dropFirst()), environment: Self.environment(scratch), directory: scratch.path,
      timeout: .seconds(120)
    ).run()
    let exit =
      switch result.exit {
      case .status(let status): Int(status)
      case .signal(let signal): 128 + Int(signal)
      case .timedOut, .cancelled: -1
      }
    return Result(exit: exit, text: result.stderr.text + result.stdout.text)
  }
}
