import Model
import Platform
import TestSupport
import Testing

/// belay in an operator's shell, with unset variables and output that cannot be written.
struct OperatorShellTests {
  @Test("an empty name chooses no run, not even the only one") func emptyRunName() async throws {
    let bench = try ApprovalBench()
    #expect(try await bench.belay("run", "./mark.yaml", "--yes").exit == 0)
    for command in ["rollback", "resume", "show"] {
      let ended = try await bench.belay([command, ""] + (command == "rollback" ? ["--yes"] : []))
      #expect(ended.exit == 2, "\(ended)")
      #expect(ended.err.contains("the run's name is empty"))
    }
    let marks = try readFile(bench.scratch.path(of: "marks"), limit: 99)
    #expect(String(decoding: marks, as: UTF8.self) == "one\n")
  }

  @Test("unwritable output fails a command, but not a run that has acted") func fullDisk()
    async throws
  {
    let bench = try ApprovalBench()
    for (words, exit) in [("plan ./mark.yaml --json", Int32(1)), ("run ./mark.yaml --yes", 0)] {
      let result = try await Subprocess(
        "/bin/sh", ["-c", "exec \(MeasuredProgram.path) \(words) > /dev/full"],
        environment: ["PATH": "/usr/bin:/bin", "BELAY_HOME": bench.scratch.path(of: ".belay")],
        directory: bench.scratch.path
      ).run()
      #expect(result.exit == .status(exit), "\(words): \(result.stderr.text)")
      if exit != 0 { #expect(result.stderr.text.contains("not everything could be shown")) }
    }
  }
}
