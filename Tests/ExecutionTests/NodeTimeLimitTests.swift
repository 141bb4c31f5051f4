import Glibc
import Model
import Platform
import SSH
import TestSupport
import Testing
import Transport

/// The time limit that belay puts around each check, run by real shells.
@Suite struct NodeTimeLimitTests {
  @Test(
    "a node ends a command that times out, also with the `timeout` of busybox",
    arguments: LocalShell.Kind.allCases.filter(\.isInstalled))
  func ends(_ kind: LocalShell.Kind) async throws {
    let machine = try LocalShell(kind)
    let slow = CommandRequest(
      node: NodeName("n1"), command: "(trap '' TERM; exec sleep 60) & echo $! > process; sleep 60; echo over",
      timeout: .zero)
    let result = try await machine.run(slow.script)
    #expect(!result.isSuccess)
    #expect(result.stdout.text == "")
    let process = try #require(machine.text("process").flatMap { pid_t($0.dropLast()) })
    // On a busy machine, a killed process needs a moment to end.
    for _ in 0..<100 where isRunning(process) { try await Task.sleep(for: .milliseconds(20)) }
    #expect(!isRunning(process))
    let quick = CommandRequest(node: NodeName("n1"), command: "cat; echo \"it's\"; exit 3")
    let answer = try await machine.run(quick.script, stdin: Array("in\n".utf8))
    #expect(answer.exit == .status(3))
    #expect(answer.stdout.text == "in\nit's\n")
  }

  /// belay has closed the connection, so the shell's own messages have no reader. In every fourth try, this once left a
  /// process behind.
  @Test func endsEverythingWithoutAReader() async throws {
    let machine = try LocalShell()
    let slow = CommandRequest(
      node: NodeName("n1"), command: "(trap '' TERM; exec sleep 60) & echo $! >> processes; sleep 60 & wait",
      timeout: .zero)
    _ = try await machine.run(
      "for i in $(seq 40); do (\(slow.script)) 2>&1 </dev/null | sleep 0.3 & done; wait")
    let processes = try #require(machine.text("processes")).split(separator: "\n").compactMap { pid_t($0) }
    #expect(processes.count == 40)
    for _ in 0..<300 where processes.contains(where: isRunning) {
      try await Task.sleep(for: .milliseconds(20))
    }
    #expect(processes.filter(isRunning) == [])
  }

  private func isRunning(_ process: pid_t) -> Bool {
    kill(process, 0) == 0 && !((try? FixtureFiles.read("/proc/\(process)/stat")) ?? ") Z").contains(") Z")
  }
}
