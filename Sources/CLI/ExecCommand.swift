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
    // One word is a command line as typed; several words are a program and its arguments.
    let command = words.count == 1 ? words[0] : words.map(shellWord).joined(separator: " ")
    let nodes = try await session.nodes(chosen, arguments)
    let transport = try await session.transport(to: SSHEndpoint.all(nodes, arguments), arguments)
    let replies = try await inParallel(nodes, atMost: arguments.forks()) {
      await ExecAnswer.of($0.name, to: command, transport)
    }
    await transport.close()
    let groups = Dictionary(grouping: replies, by: \.answer).mapValues { $0.map(\.node) }
    // The most frequent answer comes first: `--diff` compares the others with it.
    let answers = replies.map(\.answer).withoutRepetitions.map { (answer: $0, nodes: groups[$0] ?? []) }
      .sorted { $0.nodes.count > $1.nodes.count }
    for (index, (answer, nodes)) in answers.enumerated() {
      let usual = arguments.has(.diff) && index > 0 ? answers[0].answer : nil
      session.print(answer.text(of: nodes, beside: usual, paint: session.outputPaint))
    }
    session.sayHelps(replies.map { ($0.node, $0.help) })
    // Log the command after the answers: a full disk must not hide them.
    let exits = Value.object(.init(replies.map { ($0.node.rawValue, $0.answer.exit?.asJSON ?? .null) }))
    let line = jsonLine(["time": "\(Timestamp.now)", "by": Host.userName, "command": command, "exits": exits])
    try append([line], to: Path.join(RunStore.directory, "exec.jsonl"))
    if groups.keys.allSatisfy({ $0.exit == 0 }) { return .done }
    return groups.keys.allSatisfy { $0.exit == nil } ? .unreachable : .refused
  }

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

/// One node's answer. `exit` is nil if there is none, and `output` says why.
private struct ExecAnswer: Hashable {
  var exit: Int?
  var output: String

  static func of(_ node: NodeName, to command: String, _ transport: SSHTransport) async -> (
    node: NodeName, answer: ExecAnswer, help: String?
  ) {
    do throws(TransportFailure) {
      let result = try await transport.run(
        CommandRequest(node: node, command: command, timeout: .seconds(300)))
      guard case .status(let status) = result.exit else {
        return (node, ExecAnswer(output: result.failureText), nil)
      }
      let cut = result.stdout.truncation.map { "\n\($0)" } ?? ""
      return (node, ExecAnswer(exit: status, output: result.stdout.text + cut + result.stderr.text), nil)
    } catch {
      return (node, ExecAnswer(output: error.message), error.help)
    }
  }

  func text(of nodes: [NodeName], beside usual: ExecAnswer?, paint: Paint) -> String {
    let names = foldedNames(nodes) + (nodes.count > 1 ? " (\(nodes.count))" : "")
    let end = exit.map { $0 == 0 ? "" : "exit status \($0)" } ?? "no answer"
    var text = paint(names, .strong) + ":" + (end.isEmpty ? "" : " " + paint(end, .error)) + "\n"
    let lines = output.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    let shown = usual.map { changedLines(from: $0.output, to: output) } ?? lines
    for line in shown where !(line.isEmpty && line == shown.last) { text += "  \(visible(line))\n" }
    return text
  }
}
