import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// The tutorial as a reader follows it: every command, and every line of output that it shows.
  @Suite struct TutorialTests {
    @Test(
      .enabled(if: EtcdLab.hasEtcd, "needs etcd-server, etcd-client and openssh-server"),
      .timeLimit(.minutes(10)))
    func everyCommandDoesWhatThePageShows() async throws {
      let page = String(
        decoding: try readFile(Path.join(BelayProgram.packageRoot, "docs/tutorial.md"), limit: 1 << 20),
        as: UTF8.self)
      let commands = Self.commands(in: page)
      try #require(commands.count > 10)
      var belay = try BelayProgram()
      belay.variables["PATH"] = "\(Path.parent(of: BelayProgram.path)):\(belay.environment["PATH"] ?? "")"
      let script = commands.map { "\($0.text)\nstatus=$?; echo '#end'; (exit $status)\n" }.joined()
      let result = try await Subprocess(
        "/bin/bash", ["-c", "exec 2>&1\n" + script], environment: belay.environment,
        directory: belay.scratch.path,
        outputLimit: 8 << 20, timeout: .seconds(500)
      ).run()
      _ = try await belay.run("lab", "down")
      let outputs = result.stdout.text.split(separator: "#end\n", omittingEmptySubsequences: false)
      try #require(outputs.count == commands.count + 1, "\(result.stdout.text)")
      for (command, output) in zip(commands, outputs) {
        var lines = Self.lines(of: String(output).replacing(belay.scratch.path, with: "/home/you"))[...]
        for expected in Self.lines(of: command.output) where expected != "…" {
          guard let found = lines.firstIndex(of: expected) else {
            Issue.record("\(command.text) does not print \"\(expected)\" (here), but:\n\(output)")
            break
          }
          lines = lines[(found + 1)...]
        }
      }
    }

    /// The test has no terminal, so commands that would ask get `--yes`.
    private static func commands(in page: String) -> [(text: String, output: String)] {
      var commands: [(text: String, output: String)] = []
      var isOpen = false
      for line in page.split(separator: "\n", omittingEmptySubsequences: false) {
        if line.hasPrefix("```") {
          isOpen = line == "```console"
        } else if isOpen, line.hasPrefix("$ ") {
          let text = String(line.dropFirst(2))
          let asks = text.contains("-node ") && !text.contains(" plan ") && !text.contains("--yes")
          commands.append((text + (asks ? " --yes" : ""), ""))
        } else if isOpen, !commands.isEmpty {
          commands[commands.count - 1].output += line + "\n"
        }
      }
      return commands
    }

    /// Whole lines, without what differs each time: addresses, the name of the lab, which member leads, and the times
    /// that a log has and a terminal does not.
    private static func lines(of text: String) -> [String] {
      text.replacing(#/(?m)^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ /#, with: "").replacing(#/\n *↳ /#, with: " ")
        .replacing(/127\.\d+\.\d+\.\d+/, with: "ADDRESS")
        .replacing(/lab [0-9a-f]{6}/, with: "lab ID").replacing(/(@|now )n[1-4]\b/) { "\($0.output.1)MEMBER" }
        .split(separator: "\n").map(String.init)
    }
  }
}
