import Model
import Platform
import TestSupport

@testable import Loading
@testable import YAML

extension ExampleRunner {
  mutating func shell(_ block: DocBlock) async throws {
    try await run(block.text, exits: block)
  }

  /// OpenSSH itself reads it, for a node of the examples.
  mutating func sshConfig(_ block: DocBlock) async throws {
    _ = try scratch.write(block.text, to: "ssh_config")
    try await run("ssh -F ssh_config -G 192.0.2.11 | grep '^proxyjump '", exits: block)
  }

  /// Runs a command in the page's directory and keeps its output. The word `exits N` on the block gives the exit code.
  mutating func run(_ command: String, exits block: DocBlock) async throws {
    let status = block.words.firstIndex(of: "exits").flatMap { Int32(block.words[$0 + 1]) } ?? 0
    let result = try await Subprocess(
      "/bin/sh", ["-c", command],
      environment: [
        "PATH": "\(BuiltPrograms.directory):/usr/local/bin:/usr/bin:/bin", "HOME": scratch.path,
        "BELAY_HOME": scratch.path(of: ".belay"), "LANG": "C.UTF-8",
      ], directory: scratch.path, timeout: .seconds(300)
    ).run()
    output = result.stdout.text + result.stderr.text
    parsed = nil
    guard result.exit == .status(status) else {
      throw FalseExample("it ends with \(result.exit):\n\(output ?? "")")
    }
  }
}

extension ExampleRunner {
  /// `yaml workflow`: every `run:` in it, by a shell that stops at the first failure.
  mutating func workflow(_ block: DocBlock) async throws {
    let problems = Problems()
    let file = SourceFile(path: block.page, text: block.text)
    guard let node = YAMLReader.read(file, problems) else { throw FalseExample("\(problems.diagnostics)") }
    let scripts = Self.scripts(in: node)
    guard !scripts.isEmpty else { throw FalseExample("it runs nothing") }
    for script in scripts { try await run("set -e\nGITHUB_STEP_SUMMARY=summary.md\n\(script)", exits: block) }
  }

  private static func scripts(in node: YAMLNode) -> [String] {
    switch node.content {
    case .mapping(let entries):
      entries.flatMap { entry -> [String] in
        if entry.key.value == "run", case .scalar(let scalar) = entry.value.content { return [scalar.text] }
        return scripts(in: entry.value)
      }
    case .sequence(let nodes): nodes.flatMap(scripts)
    case .scalar, .refused: []
    }
  }
}
