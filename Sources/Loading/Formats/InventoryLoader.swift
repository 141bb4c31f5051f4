import Lint
package import Model
import YAML

/// Reads inventories and combines their clusters. `home` replaces `~`.
package func loadInventory(_ files: [SourceFile], home: String?) -> LoadResult<Inventory> {
  let problems = Problems()
  var clusters: [Cluster] = []
  var firstPlaces: [ClusterName: SourceLocation] = [:]
  for file in files {
    guard let root = YAMLReader.read(file, problems) else { continue }
    for cluster in InventoryReader(directory: parent(of: file.path), home: home, problems: problems).read(
      root)
    {
      if let first = firstPlaces[cluster.name] {
        problems.error(
          "duplicate-cluster", "the cluster \"\(cluster.name)\" is defined twice", at: cluster.location,
          help: "rename one of them, or leave one inventory out",
          notes: [.init("first defined here", at: first)])
      } else {
        firstPlaces[cluster.name] = cluster.location
        clusters.append(cluster)
      }
    }
  }
  let inventory = Inventory(clusters: followDependencies(clusters, problems))
  for cluster in clusters { checkAddresses(of: cluster, problems) }
  lint(inventory, in: files).forEach(problems.report)
  return LoadResult(inventory, problems, sources: files)
}

/// Settings that a cluster inherits from its inventory. A node inherits the first two from its cluster.
private struct Inherited {
  var ssh = SSHSettings()
  var variables = Value.Object()
  var approvals: ApprovalRule?
  var notify: String?
  var queue = QueueSettings()
}

struct InventoryReader {
  /// Relative paths start at the inventory's directory, not at the working directory.
  let directory: String
  let home: String?
  let problems: Problems

  private static let mostApprovals = 20

  func read(_ root: YAMLNode) -> [Cluster] {
    readMapping(root, "the inventory", problems) { keys in
      var settings = readNodeSettings(&keys, inheriting: Inherited())
      readRunSettings(&keys, into: &settings)
      return keys.required(
        "clusters", .entries("a mapping of names to clusters") { readCluster($0, settings) })
    } ?? []
  }

  private func readSection(
    _ key: String, of outer: inout MappingReader, _ body: (inout MappingReader) -> Void
  ) {
    guard let node = outer.node(key) else { return }
    readMapping(node, "\"\(key)\" of \(outer.subject)", problems) { body(&$0) }
  }

  private func readNodeSettings(_ keys: inout MappingReader, inheriting outer: Inherited) -> Inherited {
    var settings = outer
    readSection("ssh", of: &keys) { settings.ssh = readSSH(&$0, inheriting: outer.ssh) }
    for entry in keys.entries(of: "vars") {
      checkNodeVariable(entry.key, problems)
      guard let value = entry.value.plainValue(quoted(entry.key.value), problems) else { continue }
      settings.variables[entry.key.value] = value
    }
    return settings
  }

  private func readRunSettings(_ keys: inout MappingReader, into settings: inout Inherited) {
    readSection("approvals", of: &keys) { keys in
      let required = keys.required("required", .int(1...Self.mostApprovals))
      let signers = keys.required("allowed_signers", path)
      guard let required, let signers else { return }
      settings.approvals = ApprovalRule(required: required, allowedSigners: signers)
    }
    settings.notify = keys.optional("notify", .string) ?? settings.notify
    readSection("queue", of: &keys) { [outer = settings.queue] keys in
      let expected = "days, hours and a time zone, such as Mon-Fri 02:00-04:00 Europe/Berlin"
      let window = Shape.scalar(expected, parse: { MaintenanceWindow($0.text) })
      settings.queue.windows = keys.optional("window", .oneOrMore(of: window)) ?? outer.windows
      settings.queue.site = keys.optional("site", .string) ?? outer.site
      settings.queue.runsPerSite = keys.optional("runs_per_site", .int(1...1000)) ?? outer.runsPerSite
    }
  }

  private func readCluster(_ entry: YAMLEntry, _ outer: Inherited) -> Cluster? {
    checkNodeName(entry.key, "the cluster")
    return readMapping(entry.value, "the cluster \(quoted(entry.key.value))", problems) { keys in
      let system = keys.required("system", Shape<String>.systemName.map { SystemName($0) }.located())
      let dialect = keys.optional("dialect", Shape<String>.string.located())
      var settings = readNodeSettings(&keys, inheriting: outer)
      let nodes = keys.required("nodes", .entries("a mapping of names to nodes") { readNode($0, settings) })
      let depends = keys.optional("depends", .list(of: Shape<ClusterName>.name.located()))
      let groups = keys.entries(of: "groups").compactMap { readGroup($0, of: nodes ?? []) }
      readRunSettings(&keys, into: &settings)
      guard let system else { return nil }
      var cluster = Cluster(
        name: ClusterName(entry.key.value), system: system, nodes: withBastions(nodes ?? []),
        location: entry.key.location)
      cluster.dialect = dialect
      cluster.depends = depends ?? []
      cluster.groups = groups
      cluster.approvals = settings.approvals
      cluster.notify = settings.notify
      cluster.queue = settings.queue
      return cluster
    }
  }

  /// `n1: { address: 192.0.2.1 }`, or only `n1: 192.0.2.1`. Without an address it is the name: `db1.example.com: {}`.
  private func readNode(_ entry: YAMLEntry, _ outer: Inherited) -> Node? {
    checkNodeName(entry.key, "the node")
    func node(_ address: String, _ settings: Inherited, state: NodeState? = nil) -> Node {
      Node(
        name: NodeName(entry.key.value), address: address, state: state ?? .member, ssh: settings.ssh,
        variables: settings.variables, location: entry.key.location)
    }
    let mapping = Shape<Node>.mapping("a mapping of keys to values") { keys in
      let address = keys.optional("address", .host)
      let state = keys.optional("state", Shape<NodeState>.choice)
      let settings = readNodeSettings(&keys, inheriting: outer)
      return keys.has("address") && address == nil
        ? nil : node(address ?? entry.key.value, settings, state: state)
    }
    let forms = { [Shape<String>.host.describedSchema($0), mapping.describedSchema($0), ["type": "null"]] }
    let shape = Shape<Node>("an address, or a mapping with it", forms: forms) { value, name, problems in
      guard let scalar = value.scalar else { return mapping.read(value, name, problems) }
      if scalar.isNull { return node(entry.key.value, outer) }
      return Shape<String>.host.read(value, name, problems).map { node($0, outer) }
    }
    return shape.read(entry.value, "the node \(quoted(entry.key.value))", problems)
  }

  /// A bastion may be a node of the cluster, which inherits `jump` too: it is reached through the bastions before it.
  private func withBastions(_ nodes: [Node]) -> [Node] {
    let places = Dictionary(nodes.map { ($0.name.rawValue, $0.placeForJump) }, uniquingKeysWith: { $1 })
    return nodes.map { node in
      let hops = node.ssh.jump?.prefix { $0 != node.name.rawValue }
      var node = node
      node.ssh.jump = hops.flatMap { $0.isEmpty ? nil : $0.map { places[$0] ?? $0 } }
      return node
    }
  }

  func checkNodeName(_ name: Located<String>, _ what: String) {
    problems.recorder?.learnName(["pattern": .string(Names.nodeNamePattern)], at: name.location)
    if !Names.isNodeName(name.value) {
      problems.error(
        "bad-name", "\(what) \(quoted(name.value)) has a name that is not allowed", at: name.location,
        help: "begin with a letter or a digit; go on with letters, digits, dots, - and _")
    } else if SelectorParser.words[name.value] != nil || name.value == "any" {
      problems.error(
        "reserved-name",
        "\(what) cannot be called \"\(name.value)\": `at: \(name.value)` means something else",
        at: name.location)
    }
  }
}

extension Node {
  /// As `ssh -J` takes it.
  fileprivate var placeForJump: String {
    let host = ssh.host ?? address
    return (ssh.user.map { "\($0)@" } ?? "") + (host.contains(":") ? "[\(host)]" : host)
      + (ssh.port.map { ":\($0)" } ?? "")
  }
}
