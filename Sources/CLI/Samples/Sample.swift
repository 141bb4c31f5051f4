import Execution
import Loading
import Model
import Planning
import Platform
import Report
import Transport

/// Saved answers of a cluster, next to its `system.yaml`. `belay check` runs the system's `view` on them. The files are
/// `samples/NAME/inventory.yaml`, and `samples/NAME/NODE/QUESTION` with the output of the command. If a file is
/// missing, the command failed.
struct Sample {
  let directory: String

  static func all(beside system: String) -> [Sample] {
    let folder = Path.join(Path.parent(of: system), "samples")
    let names = ((try? listDirectory(folder)) ?? []).filter { !$0.hasPrefix(".") }.sorted()
    return names.map { Sample(directory: Path.join(folder, $0)) }.filter {
      fileKind($0.directory) == .directory
    }
  }

  var inventory: String { Path.join(directory, "inventory.yaml") }
  func answer(of node: NodeName, to question: String) -> String {
    Path.join(Path.join(directory, node.rawValue), question)
  }
}

/// Answers commands from the saved files instead of the nodes.
struct SavedAnswers: CommandTransport {
  /// The output of each command, by node.
  var printed: [NodeName: [String: [UInt8]]] = [:]

  func run(_ request: CommandRequest) async throws(TransportFailure) -> CommandResult {
    guard let commands = printed[request.node] else {
      throw TransportFailure(node: request.node, kind: .unreachable, message: "no answers are saved")
    }
    guard let bytes = commands[request.command] else {
      let why = CapturedOutput(bytes: Array("no answer is saved".utf8))
      return CommandResult(exit: .status(1), stderr: why)
    }
    return CommandResult(exit: .status(0), stdout: CapturedOutput(bytes: bytes))
  }

  func close() async {}
}

extension Sample {
  /// The errors that these answers reveal in the system, and errors in the sample itself.
  func problems(with written: ClusterSystem) async -> (diagnostics: [Diagnostic], sources: [SourceFile]) {
    let loaded = loadInventory(paths: [inventory], home: nil)
    let errors = loaded.diagnostics.filter { $0.severity == .error }
    guard let cluster = loaded.value?.clusters.first else {
      let empty = Diagnostic(.error, "bad-sample", "\(inventory) has no cluster")
      return (errors.isEmpty ? [empty] : errors, loaded.sources)
    }
    guard cluster.system.value == written.name, let system = written.speaking(cluster.dialect?.value) else {
      let dialect = cluster.dialect.map { " in the dialect \"\($0.value)\"" } ?? ""
      let foreign = Diagnostic(
        .error, "bad-sample",
        "the sample is of \(cluster.system.value)\(dialect), which \(written.name) is not",
        at: cluster.system.location, help: "correct it, or record the sample again")
      return ([foreign], loaded.sources)
    }
    do {
      let answers = try answers(cluster, system)
      let seen = try await cluster.observer(of: system, through: answers.saved).observe()
      return (answers.problems + problems(in: seen, system, complete: answers.complete), loaded.sources)
    } catch {
      return ([Diagnostic(.error, "bad-sample", "\(directory): \(error)")], loaded.sources)
    }
  }

  private func answers(
    _ cluster: Cluster, _ system: ClusterSystem
  ) throws -> (saved: SavedAnswers, complete: Set<NodeName>, problems: [Diagnostic]) {
    let asker = try cluster.observer(of: system, through: SavedAnswers())
    var saved = SavedAnswers()
    var complete: Set<NodeName> = []
    let names = cluster.nodes.map(\.name.rawValue)
    var problems = try unknownFiles(in: directory, among: names + ["inventory.yaml"], "node")
    for node in cluster.nodes.map(\.name) {
      let folder = Path.join(directory, node.rawValue)
      guard fileKind(folder) == .directory else { continue }
      let commands = try asker.commands(for: node)
      problems += try unknownFiles(in: folder, among: commands.keys.sorted(), "question")
      saved.printed[node] = [:]
      for (question, command) in commands {
        let path = answer(of: node, to: question)
        if fileKind(path) != nil { saved.printed[node]?[command] = try readFile(path, limit: 1 << 20) }
      }
      if commands.values.allSatisfy({ saved.printed[node]?[$0] != nil }) { complete.insert(node) }
    }
    return (saved, complete, problems)
  }

  private func unknownFiles(in folder: String, among known: [String], _ kind: String) throws -> [Diagnostic] {
    try listDirectory(folder).filter { !$0.hasPrefix(".") && !known.contains($0) }.sorted().map { name in
      Diagnostic(
        .error, "bad-sample", "\(Path.join(folder, name)) belongs to no \(kind)",
        help: didYouMean(name, among: known)
          ?? "remove it; there are: \(known.commaList)")
    }
  }

  /// Checks the observation that a system made from the answers. `complete`: the nodes that answered every question.
  private func problems(in seen: Observation, _ system: ClusterSystem, complete: Set<NodeName>)
    -> [Diagnostic]
  {
    let view = system.observe.view.location
    let source = "with the answers in \(directory)"
    let failures = seen.reports.compactMap { report in
      if case .noView(let why) = report.answer, report.down == nil {
        (node: report.node, why: why)
      } else {
        nil
      }
    }
    guard let membership = seen.membership else {
      return [
        Diagnostic(
          .error, "no-membership",
          "\(source), the views give no membership: \(seen.disagreements.joined(separator: "; "))", at: view,
          help: "correct \"ask\" or \"view\"; `belay help check` says how answers are recorded",
          notes: failures.map { Diagnostic.Note("\($0.node): \($0.why)") })
      ]
    }
    let unread = failures.filter { complete.contains($0.node) }.map { "\($0.why) (on \($0.node))" }
    var found = (seen.disagreements + unread).map {
      Diagnostic(.error, "wrong-view", "\(source): \($0)", at: view)
    }
    if membership.leader == nil, system.voting.hasLeader {
      found.append(
        Diagnostic(
          .error, "no-leader", "\(source), no member leads", at: view,
          help: "\"leader\" must be the \"id\" of a member, and most voters must name the same one"))
    }
    for member in membership.members where member.node == nil && !member.isArbitrator {
      found.append(
        Diagnostic(
          .error, "unknown-member", "\(source), the member \(member.label) is not a node of its inventory",
          at: system.observe.identify.location, help: "correct \"identify\", or add the node to \(inventory)",
          notes: [.init("$member is \(Value.object(member.record).json())")]))
    }
    return found
  }
}
