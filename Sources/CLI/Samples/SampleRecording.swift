import Execution
import Loading
import Model
import Planning
import Platform
import Report
import SSH
import Transport

extension Session {
  /// Saves a cluster's answers next to its `system.yaml`, and returns the path of that file.
  func recordSample(of name: String, _ arguments: Arguments) async throws -> String {
    let inventory = try await loadInventory(inventoryPaths(arguments))?.value
    let clusters = inventory?.clusters ?? []
    guard let cluster = clusters.first(where: { $0.name.rawValue == name }) else {
      let near = didYouMean(name, among: clusters.map(\.name.rawValue))
      throw Stop(
        .usage, "no cluster is called \"\(name)\"",
        help: near ?? "name its inventory with -i FILE")
    }
    let loaded = library.loadSystem(cluster.system.value)
    let written = try loaded.get(self)
    guard let system = written.speaking(cluster.dialect?.value), let file = loaded.sources.first?.path else {
      throw LoadProblem(diagnostics: library.checkSystems(of: [cluster]), sources: [])
    }
    let transport = try await self.transport(to: SSHEndpoint.all(cluster.nodes, arguments), arguments)
    let observer = try cluster.observer(of: system, through: transport)
    // This also finds spares that have become members.
    let reports = await observer.observe().reports
    let sample = Sample(
      directory: Path.join(Path.join(Path.parent(of: file), "samples"), cluster.name.rawValue))
    var reached = 0
    for report in reports {
      if case .unreachable(let why, _) = report.answer {
        say("\(report.node) is unreachable: \(visible(why))")
        continue
      }
      reached += 1
      for (question, command) in try observer.commands(for: report.node) {
        let request = CommandRequest(node: report.node, command: command, timeout: system.observe.timeout)
        try save(try await transport.run(request), at: sample.answer(of: report.node, to: question))
      }
    }
    await transport.close()
    guard reached > 0 else { throw Stop(.unreachable, "no node could be reached; nothing was saved") }
    try replaceFile(sample.inventory, with: Array(Sample.inventoryText(cluster).utf8), mode: 0o644)
    say("saved what \(reached) nodes answered in \(sample.directory); read it before you share it")
    return file
  }

  /// A failed command is saved as a missing file.
  private func save(_ result: CommandResult, at path: String) throws {
    guard result.exit.isSuccess else {
      if fileKind(path) == .file { try removeFile(path) }
      return
    }
    try makeDirectory(Path.parent(of: path), mode: 0o755)
    try replaceFile(path, with: result.stdout.bytes, mode: 0o644)
  }
}

extension Sample {
  /// The cluster's inventory without its SSH settings, as JSON, which is valid YAML.
  fileprivate static func inventoryText(_ cluster: Cluster) -> String {
    func text(_ text: String) -> String { Value.string(text).json() }
    let nodes = cluster.nodes.map { node in
      let variables =
        node.variables.entries.isEmpty ? "" : ", vars: \(Value.object(node.variables).json())"
      return "      \(text(node.name.rawValue)): "
        + "{ address: \(text(node.address)), state: \(node.state.rawValue)\(variables) }\n"
    }
    let dialect = cluster.dialect.map { "    dialect: \(text($0.value))\n" } ?? ""
    return "clusters:\n  \(text(cluster.name.rawValue)):\n    system: \(cluster.system.value)\n\(dialect)"
      + "    nodes:\n\(nodes.joined())"
  }
}
