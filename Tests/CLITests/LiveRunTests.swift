import Model
import Platform
import TestSupport
import Testing
import Transport

@testable import CLI
@testable import Execution

/// The live view while an act runs.
@Suite struct LiveRunTests {
  private let act = RunMachine.RunningAct(
    task: TaskKey(StepID("a"), 0), node: NodeName("n1"), receipt: Receipt(run: RunID("r1"), name: "a.0"))

  private func look(_ answer: FakeTransport.Interference, mayShowOutput: Bool = true) async -> Receipt
    .Progress?
  {
    let transport = FakeTransport { _ in answer }
    return await LiveRun.Nodes(run: RunID("r1"), transport: transport, mayShowOutput: mayShowOutput)
      .look(at: act)
  }

  /// The node may have printed only half of a secret so far.
  @Test func aRunWithSecretsShowsNoOutput() async {
    let output = CapturedOutput(bytes: Array("7\nthe password is hunt".utf8))
    let answer = FakeTransport.Interference.answer(CommandResult(exit: .status(0), stdout: output))
    #expect(await look(answer) == Receipt.Progress(arrived: 7, line: "the password is hunt"))
    #expect(await look(answer, mayShowOutput: false) == Receipt.Progress(arrived: 7))
    #expect(await look(.refuse("it is off")) == nil)
    #expect(await look(.answer(CommandResult(exit: .unknown(reason: "cut off")))) == nil)
  }

  private func write(_ act: String, in scratch: ScratchDirectory) throws {
    _ = try scratch.write(
      """
      runbook: slow
      summary: Take a while.
      steps:
        slow:
          act: Copy the data
          at: controller
          run: \(act)
          rollback: none
          because: it changes nothing
      """, to: "slow.yaml")
  }

  /// Runs `belay` at a terminal in a directory with this act.
  private func screen(_ act: String, _ arguments: String, in scratch: ScratchDirectory) async throws -> String
  {
    try write(act, in: scratch)
    let result = try await Subprocess(
      "script", ["-qec", "'\(MeasuredProgram.path)' \(arguments)", "/dev/null"],
      environment: ["PATH": "/usr/bin:/bin", "HOME": scratch.path, "NO_COLOR": "1", "TERM": "xterm"],
      directory: scratch.path
    ).run()
    #expect(result.isSuccess, "\(result)")
    return result.stdout.text
  }

  @Test(.timeLimit(.minutes(1))) func theLastLineOfARunningActIsOnTheScreen() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    let shown = try await screen("echo reading block 7; sleep 6", "run ./slow.yaml --yes", in: scratch)
    #expect(shown.contains("          | reading block 7"), "\(shown)")
    #expect(
      shown.contains("\u{1B}[J") && !shown.contains("\u{1B}[0m"), "it moves the cursor, without colours")
  }

  /// Ctrl-S stops the output, as a link that hangs does.
  @Test(.timeLimit(.minutes(2))) func inTmuxAStalledTerminalSkipsOldPictures() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    try write("until [ -e go ]; do sleep 0.1; done", in: scratch)
    let script = """
      t() { tmux -u -f /dev/null -S socket "$@"; }
      see() { for _ in $(seq 300); do t capture-pane -p > "$2"; grep -qE "$1" "$2" && return; sleep 0.1; done; exit 1; }
      trap 'touch go; t kill-server' EXIT
      t new-session -d -x 80 -y 24 "'\(MeasuredProgram.path)' run ./slow.yaml --yes; sleep 60"
      see 'doing.* [0-9]+ s' during
      t send-keys C-s; sleep 0.5; t pipe-pane "cat > '$PWD/sent'"; sleep 6
      t send-keys C-q; touch go
      see '^done' after
      """
    let result = try await Subprocess(
      "/bin/sh", ["-c", script],
      environment: ["PATH": "/usr/bin:/bin", "HOME": scratch.path, "SHELL": "/bin/sh"],
      directory: scratch.path, timeout: .seconds(100)
    ).run()
    func text(_ name: String) throws -> String { try FixtureFiles.read(scratch.path(of: name)) }
    let (during, sent, after) = (try text("during"), try text("sent"), try text("after"))
    #expect(result.isSuccess && during.ranges(of: "doing").count == 1, "\(during)")
    #expect(
      after.contains("ok     slow") && !after.contains("doing") && !after.contains("Ctrl-C"), "\(after)")
    let seconds = sent.matches(of: /doing[^\r\n]* ([0-9]+) s/).compactMap { Int($0.1) }
    #expect(seconds.first.map { !seconds.contains($0 + 2) } == true, "\(seconds)")
  }

  @Test func plainLinesStayWhereTheyAre() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    let shown = try await screen("sleep 1", "run ./slow.yaml --yes --plain", in: scratch)
    #expect(
      shown.contains("  act    slow @controller: Copy the data") && !shown.contains("\u{1B}"), "\(shown)")
  }

  @Test(.timeLimit(.minutes(1))) func anotherOperatorSeesTheSame() async throws {
    let scratch = ScratchDirectory(inMemory: true)
    let act = "touch begun; until [ -e go ]; do sleep 0.05; done"
    async let run = screen(act, "run ./slow.yaml --yes", in: scratch)
    for _ in 0..<1000 where fileKind(scratch.path(of: "begun")) == nil {
      try await Task.sleep(for: .milliseconds(10))
    }
    async let watched = screen(act, "watch", in: scratch)
    try await Task.sleep(for: .seconds(2))
    _ = try scratch.write("", to: "go")
    let (own, other) = try await (run, watched)
    #expect(own.contains("  doing   slow: Copy the data  @controller"), "\(own)")
    #expect(other.contains("  doing   slow: Copy the data  @controller"), "\(other)")
    #expect(other.contains("Ctrl-C closes this view; the run goes on"), "\(other)")
  }

  /// This run prints more than a pipe holds, and its reader waits for the act before it reads.
  @Test(.timeLimit(.minutes(1))) func aTerminalThatStandsStillDelaysNoAct() async throws {
    let bench = try ApprovalBench()
    let looks = (1...3).map { "  look\($0): { diagnose: Print much, at: controller, run: cat much }\n" }
    _ = try bench.scratch.write(String(repeating: "x", count: 60_000), to: "much")
    _ = try bench.scratch.write(
      "runbook: loud\nsummary: Print much, then act.\nsteps:\n" + looks.joined()
        + "  act: { act: Write it, at: controller, run: touch mark, rollback: { run: rm -f mark },"
        + " needs: [look1, look2, look3] }\n", to: "loud.yaml")
    let script = """
      { '\(MeasuredProgram.path)' run ./loud.yaml --yes > /dev/null; echo $? > code; } 2>&1 |
        { n=0; until [ -e mark ] || [ $n = 400 ]; do sleep 0.05; n=$((n+1)); done; [ -e mark ] && cat | wc -c; }
      """
    let result = try await Subprocess("/bin/sh", ["-c", script], directory: bench.scratch.path).run()
    let count = Int(result.stdout.text.filter(\.isNumber)) ?? 0
    #expect(count > 1 << 16, "the act was done before anything was read: \(result)")
  }
}
