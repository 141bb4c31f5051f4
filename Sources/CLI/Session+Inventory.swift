import Loading
import Model
import Platform
import Report

extension Session {
  func inventoryPaths(_ arguments: Arguments) -> [String] {
    let named = arguments.values(.inventory)
    if !named.isEmpty { return named }
    if let paths = Host.environment("BELAY_INVENTORY") { return paths.split(separator: ":").map(String.init) }
    return fileKind("inventory.yaml") == .file ? ["inventory.yaml"] : []
  }

  func loadInventory(_ paths: [String]) async throws -> (value: Inventory, sources: [SourceFile])? {
    if paths.isEmpty { return nil }
    let result = Loading.loadInventory(paths: paths, printed: try await printedInventories(paths), home: home)
    return (try result.get(self), result.sources)
  }

  /// Runs the programs among the paths. Each prints an inventory, for example of a cloud.
  func printedInventories(_ paths: [String]) async throws -> [String: SourceFile] {
    var printed: [String: SourceFile] = [:]
    for path in paths where !path.hasSuffix(".yaml") && !path.hasSuffix(".yml") && isProgram(path) {
      let program = path.contains("/") ? path : "./\(path)"
      func failure(_ why: String, _ said: String = "") -> Stop {
        Stop(
          .invalid, "the inventory program \(path) failed: \(why)",
          details: said.isEmpty ? [] : [String(said.prefix(400))],
          help: "it must print an inventory as YAML or JSON, at most 1 MiB, and end with status 0 within 60 s"
        )
      }
      let result: SubprocessResult
      do {
        result = try await Subprocess(program, [], outputLimit: 1 << 20, timeout: .seconds(60)).run()
      } catch {
        throw failure("\(error)")
      }
      guard result.isSuccess else { throw failure("\(result.exit)", result.stderr.text) }
      guard !result.stdout.isTruncated else { throw failure("it printed more than 1 MiB") }
      printed[path] = SourceFile(path: path, text: result.stdout.text)
    }
    return printed
  }

  /// The named clusters, or all clusters of the inventory.
  func clusters(_ arguments: Arguments) async throws -> [Cluster] {
    guard let inventory = try await loadInventory(inventoryPaths(arguments))?.value else {
      throw Stop(
        .usage, "there is no inventory, so there are no clusters",
        help: "name one with -i FILE, or try `belay lab up` and use the inventory it writes")
    }
    if arguments.positionals.isEmpty { return inventory.clusters }
    return try arguments.positionals.map { try inventory.cluster($0) }
  }

  func inventory(_ arguments: Arguments) async throws -> Inventory {
    guard let inventory = try await loadInventory(inventoryPaths(arguments))?.value else {
      throw Stop(
        .usage, "there is no inventory, so there are no nodes",
        help: "name one with -i FILE, or set BELAY_INVENTORY")
    }
    return inventory
  }

  func nodes(_ names: [String], _ arguments: Arguments) async throws -> [Node] {
    try await inventory(arguments).nodes(names, limit: arguments.value(.limit))
  }
}

extension Inventory {
  /// The nodes with these names, of these clusters, or of these groups; without a name, all nodes. `n1,n2` is two names.
  func nodes(_ names: [String], limit: String?) throws -> [Node] {
    let clusters = try limit.map { [try cluster($0)] } ?? clusters
    let all = clusters.flatMap(\.nodes)
    if names.isEmpty { return all }
    var chosen: [Node] = []
    for name in names.flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init) })
    {
      let found = clusters.flatMap { cluster in
        let members = cluster.group(name)?.members ?? [NodeName(name)]
        return cluster.name.rawValue == name
          ? cluster.nodes : cluster.nodes.filter { members.contains($0.name) }
      }
      // Two clusters may each have an n1, and a command must reach the right machine.
      for node in found {
        guard
          let other = (chosen + found).first(where: { $0.name == node.name && $0.machine != node.machine })
        else { continue }
        throw Stop(
          .usage, "there are two nodes \(node.name), at \(node.machine) and \(other.machine)",
          help: "say which with --limit CLUSTER")
      }
      guard !found.isEmpty else {
        let known = clusters.map(\.name.rawValue) + all.map(\.name.rawValue)
        let near = didYouMean(name, among: known)
        throw Stop(.usage, "no node or cluster is called \"\(name)\"", help: near)
      }
      for node in found where !chosen.contains(where: { $0.name == node.name }) { chosen.append(node) }
    }
    return chosen
  }

  func cluster(_ name: String) throws(Stop) -> Cluster {
    if let cluster = clusters.first(where: { $0.name.rawValue == name }) { return cluster }
    let names = clusters.map(\.name.rawValue)
    let help =
      if let cluster = clusters.first(where: { $0.nodes.contains { $0.name.rawValue == name } }) {
        "it is a node of \(cluster.name)"
      } else {
        didYouMean(name, among: names)
          ?? "the inventory has \(names.prefix(8).commaList)\(names.count > 8 ? ", …" : "")"
      }
    throw Stop(.usage, "no cluster is called \"\(name)\"", help: help)
  }
}

extension Node {
  /// Behind one address, each port may lead to another machine.
  fileprivate var machine: String { address + (ssh.port.map { " port \($0)" } ?? "") }
}
