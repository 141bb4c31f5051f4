import Execution
import Model
import Platform
import Report
import SSH
import Transport

extension Flag {
  static let diff = Flag(name: "diff", help: "show how other outputs differ from the most common one")
}

extension Command {
  static let exec = Command(
    name: "exec", usage: "CLUSTER|NODE… -- COMMAND",
    summary: "run one command on many nodes, to look at something; no guard, no undo",
    flags: [.inventory, .limit, .diff, .forks, .timeout]
  ) { arguments, session in
    let words = arguments.afterDashes ?? []
    let chosen = Array(arguments.positionals.dropLast(words.count))
    guard !chosen.isEmpty, !words.isEmpty else {
      throw UsageError("belay exec needs nodes and a command: belay exec orders -- uptime")
    }
    let command = commandLine(words)
    let nodes = try await session.nodes(chosen, arguments)
    let transport = try await session.transport(to: SSHEndpoint.all(nodes, arguments), arguments)
    let answers = try await inParallel(nodes, atMost: arguments.forks()) { await ask($0, command, transport) }
    await transport.close()
    let groups = ExecGroup.folded(answers)
    for (index, group) in groups.enumerated() {
      let usual = arguments.has(.diff) && index > 0 ? groups[0] : nil
      session.print(group.text(beside: usual, paint: session.outputPaint))
    }
    session.sayHelps(answers.map { ($0.node, $0.help) })
    // After the answers: a full disk must not hide them.
    try ExecLog.note(command, answers)
    if groups.allSatisfy(\.isSuccess) { return .done }
    return answers.allSatisfy { $0.exit == nil } ? .unreachable : .refused
  }
}

extension Command {
  /// Refuses `belay exec orders df -h`: without `--`, the flags of `df` would be belay's, and `df` might be a node.
  static func refuseExecWithoutDashes(_ words: [String]) throws(UsageError) {
    let (flags, rest) = splitLeadingFlags(words, known: exec.flags)
    guard !words.contains("--"), let chosen = rest.first, rest.count > 1, !rest[1].hasPrefix("-") else {
      return
    }
    let line = (flags + [chosen, "--"] + rest.dropFirst()).map(shellWord).joined(separator: " ")
    throw UsageError("put `--` between the nodes and the command: belay exec \(line)")
  }
}

/// One word is a command line as typed; several words are a program and its arguments.
private func commandLine(_ words: [String]) -> String {
  words.count == 1 ? words[0] : words.map(shellWord).joined(separator: " ")
}

/// One node's answer. `exit` is nil if there is none, and `output` says why.
private struct ExecAnswer: Sendable {
  var node: NodeName
  var exit: Int?
  var output: String
  var help: String?
}

private func ask(_ node: Node, _ command: String, _ transport: SSHTransport) async -> ExecAnswer {
  do throws(TransportFailure) {
    let result = try await transport.run(
      CommandRequest(node: node.name, command: command, timeout: .seconds(300)))
    guard case .status(let status) = result.exit else {
      return ExecAnswer(node: node.name, exit: nil, output: result.failureText)
    }
    let cut = result.stdout.truncation.map { "\n\($0)" } ?? ""
    return ExecAnswer(
      node: node.name, exit: status, output: result.stdout.text + cut + result.stderr.text)
  } catch {
    return ExecAnswer(node: node.name, exit: nil, output: error.message, help: error.help)
  }
}

/// Nodes that gave the same answer.
private struct ExecGroup {
  var nodes: [NodeName]
  var exit: Int?
  var output: String

  var isSuccess: Bool { exit == 0 }

  /// The largest group first.
  static func folded(_ answers: [ExecAnswer]) -> [ExecGroup] {
    var groups: [ExecGroup] = []
    for answer in answers {
      if let index = groups.firstIndex(where: { $0.exit == answer.exit && $0.output == answer.output }) {
        groups[index].nodes.append(answer.node)
      } else {
        groups.append(ExecGroup(nodes: [answer.node], exit: answer.exit, output: answer.output))
      }
    }
    return groups.enumerated().sorted {
      ($1.element.nodes.count, $0.offset) < ($0.element.nodes.count, $1.offset)
    }.map(\.element)
  }

  func text(beside usual: ExecGroup?, paint: Paint) -> String {
    let names = foldedNames(nodes) + (nodes.count > 1 ? " (\(nodes.count))" : "")
    let end = exit.map { $0 == 0 ? "" : "exit status \($0)" } ?? "no answer"
    var text = paint(names, .strong) + ":" + (end.isEmpty ? "" : " " + paint(end, .error)) + "\n"
    let lines = output.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    let shown = usual.map { changedLines(from: $0.output, to: output) } ?? lines
    for line in shown where !(line.isEmpty && line == shown.last) { text += "  \(visible(line))\n" }
    return text
  }
}

/// Who looked at what: a line for each command, in `.belay/exec.jsonl`.
private enum ExecLog {
  static func note(_ command: String, _ answers: [ExecAnswer]) throws {
    let exits = Value.object(.init(answers.map { ($0.node.rawValue, $0.exit?.asJSON ?? .null) }))
    let line = jsonLine(["time": "\(Timestamp.now)", "by": Host.userName, "command": command, "exits": exits])
    try append([line], to: Path.join(RunStore().directory, "exec.jsonl"))
  }
}
