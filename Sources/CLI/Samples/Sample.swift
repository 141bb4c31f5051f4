import Execution
import Loading
import Model
import Planning
import Platform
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
      let foreign = [
        Diagnostic(
          .error, "bad-sample",
          "the sample is of \(cluster.system.value)\(dialect), which \(written.name) is not",
          at: cluster.system.location, help: "correct it, or record the sample again")
      ]
      return (foreign, loaded.sources)
    }
    let values = Dictionary(
      uniqueKeysWithValues: cluster.nodes.map { ($0.name, nodeValues($0, system: system)) })
    do {
      let answers = try answers(cluster, system, values)
      let observer = try Observer(
        system: system, cluster: cluster, nodes: values, transport: answers.saved)
      let seen = await observer.observe()
      let verdict = SampleVerdict(self, system, seen, complete: answers.complete)
      return (answers.problems + verdict.diagnostics, loaded.sources)
    } catch {
      return ([Diagnostic(.error, "bad-sample", "\(directory): \(error)")], loaded.sources)
    }
  }

  private func answers(
    _ cluster: Cluster, _ system: ClusterSystem, _ values: [NodeName: Value.Object]
  ) throws -> (saved: SavedAnswers, complete: Set<NodeName>, problems: [Diagnostic]) {
    let asker = try Observer(system: system, cluster: cluster, nodes: values, transport: SavedAnswers())
    var saved = SavedAnswers()
    var complete: Set<NodeName> = []
    let names = cluster.nodes.map(\.name.rawValue)
    var problems = try strangers(in: directory, among: names + ["inventory.yaml"], "node")
    for node in cluster.nodes.map(\.name) {
      let folder = Path.join(directory, node.rawValue)
      guard fileKind(folder) == .directory else { continue }
      let commands = try asker.commands(for: node)
      problems += try strangers(in: folder, among: commands.keys.sorted(), "question")
      saved.printed[node] = [:]
      for (question, command) in commands {
        let path = answer(of: node, to: question)
        if fileKind(path) != nil { saved.printed[node]?[command] = try readFile(path, limit: 1 << 20) }
      }
      if commands.values.allSatisfy({ saved.printed[node]?[$0] != nil }) { complete.insert(node) }
    }
    return (saved, complete, problems)
  }

  /// Reports files with an unknown name.
  private func strangers(in folder: String, among known: [String], _ kind: String) throws -> [Diagnostic] {
    try listDirectory(folder).filter { !$0.hasPrefix(".") && !known.contains($0) }.sorted().map { name in
      Diagnostic(
        .error, "bad-sample", "\(Path.join(folder, name)) belongs to no \(kind)",
        help: didYouMean(name, among: known)
          ?? "remove it; there are: \(known.commaList)")
    }
  }
}

/// Checks the observation that a system made from saved answers.
private struct SampleVerdict {
  private let sample: Sample
  private let system: ClusterSystem
  private let seen: Observation
  /// The nodes with an answer to every question.
  private let complete: Set<NodeName>

  init(_ sample: Sample, _ system: ClusterSystem, _ seen: Observation, complete: Set<NodeName>) {
    self.complete = complete
    self.sample = sample
    self.system = system
    self.seen = seen
  }

  var diagnostics: [Diagnostic] {
    let view = system.observe.view.location
    let source = "with the answers in \(sample.directory)"
    guard let membership = seen.membership else {
      let silent = seen.reports.compactMap { report -> Diagnostic.Note? in
        guard case .silent(let why) = report.answer else { return nil }
        return Diagnostic.Note("\(report.node): \(why)")
      }
      return [
        Diagnostic(
          .error, "no-membership",
          "\(source), the views give no membership: \(seen.disagreements.joined(separator: "; "))", at: view,
          help: "correct \"ask\" or \"view\"; `belay help check` says how answers are recorded", notes: silent
        )
      ]
    }
    let unread = seen.reports.compactMap { report -> String? in
      guard case .silent(let why) = report.answer, complete.contains(report.node) else { return nil }
      return "\(why) (on \(report.node))"
    }
    var found = (seen.disagreements + unread).map {
      Diagnostic(.error, "wrong-view", "\(source): \($0)", at: view)
    }
    if membership.leader == nil, system.voting.hasLeader {
      found.append(
        Diagnostic(
          .error, "no-leader", "\(source), no member leads", at: view,
          help: "\"leader\" must be the \"id\" of a member, and most voters must name the same one"))
    }
    return found + membership.members.filter { $0.node == nil }.map(unknown)
  }

  private func unknown(_ member: Member) -> Diagnostic {
    Diagnostic(
      .error, "unknown-member",
      "with the answers in \(sample.directory), the member \(member.label) is not a node of its inventory",
      at: system.observe.identify.location,
      help: "correct \"identify\", or add the node to \(sample.inventory)",
      notes: [.init("$member is \(Value.object(member.record).json())")])
  }
}
