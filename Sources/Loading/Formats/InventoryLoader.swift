import Lint
import YAML
package import Model

/// Reads inventories and combines their clusters. `home` replaces `~`.
package func loadInventory(_ files: [SourceFile], home: String?) -> LoadResult<Inventory> {
  let problems = Problems()
  var clusters: [Cluster] = []
  var firstPlaces: [ClusterName: SourceLocation] = [:]
  for file in files {
    guard let root = YAMLReader.read(file, problems) else { continue }
    for cluster in InventoryReader(path: file.path, home: home, problems: problems).read(root) {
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

/// Settings that the inventory, a cluster and a node inherit from each other.
private struct Inherited {
  var ssh = SSHSettings()
  var variables = Value.Object()

  func overridden(by inner: Inherited) -> Inherited {
    var merged = self
    merged.ssh = inner.ssh.inheriting(ssh)
    for (key, value) in inner.variables.entries { merged.variables[key] = value }
    return merged
  }
}

struct InventoryReader {
  let path: String
  let home: String?
  let problems: Problems

  func read(_ root: YAMLNode) -> [Cluster] {
    guard var keys = MappingReader(root, "the inventory", problems) else { return [] }
    let settings = readSettings(&keys)
    let approvals = readApprovals(&keys)
    let notify = keys.optional("notify", .string)
    let queue = readQueue(&keys, inheriting: QueueSettings())
    let clusters = keys.required(
      "clusters",
      Shape("a mapping of names to clusters") { node, name, problems in
        readEntries(node, name, problems).compactMap { readCluster($0, settings, approvals, notify, queue) }
      })
    keys.finish()
    return clusters ?? []
  }

  private func readSettings(_ keys: inout MappingReader) -> Inherited {
    let reader = SSHSettingsReader(directory: parent(of: path), home: home, problems: problems)
    let ssh = keys.node("ssh").map { reader.read($0, "\"ssh\" of \(keys.subject)") }
    let variables = keys.node("vars").map(readVariables)
    return Inherited(ssh: ssh ?? SSHSettings(), variables: variables ?? [:])
  }

  private func readApprovals(_ keys: inout MappingReader) -> ApprovalRule? {
    let paths = SSHSettingsReader(directory: parent(of: path), home: home, problems: problems).path
    return keys.node("approvals").flatMap {
      ApprovalRuleReader(path: paths, problems: problems).read($0, "\"approvals\" of \(keys.subject)")
    }
  }

  private func readQueue(_ outer: inout MappingReader, inheriting inherited: QueueSettings) -> QueueSettings {
    guard let node = outer.node("queue"),
      var keys = MappingReader(node, "\"queue\" of \(outer.subject)", problems)
    else { return inherited }
    let window = Shape.scalar("days, hours and a time zone, such as Mon-Fri 02:00-04:00 Europe/Berlin") {
      scalar, _ in
      MaintenanceWindow(scalar.text)
    }
    var queue = inherited
    queue.windows = keys.optional("window", .oneOrMore(of: window)) ?? queue.windows
    queue.site = keys.optional("site", .string) ?? queue.site
    queue.runsPerSite = keys.optional("runs_per_site", .int(1...1000)) ?? queue.runsPerSite
    keys.finish()
    return queue
  }

  private func readVariables(_ node: YAMLNode) -> Value.Object {
    let entries = readEntries(node, "\"vars\"", problems)
    return Value.Object(
      entries.compactMap { entry in
        checkNodeVariable(entry.key, problems)
        return entry.value.plainValue(quoted(entry.key.value), problems).map { (entry.key.value, $0) }
      })
  }

  private func readCluster(
    _ entry: YAMLEntry, _ outer: Inherited, _ rule: ApprovalRule?, _ notify: String?, _ queue: QueueSettings
  ) -> Cluster? {
    checkNodeName(entry.key, "the cluster")
    guard var keys = MappingReader(entry.value, "the cluster \(quoted(entry.key.value))", problems) else {
      return nil
    }
    let system = keys.required("system", Shape<String>.systemName.located())
    let dialect = keys.optional("dialect", Shape<String>.string.located())
    let settings = outer.overridden(by: readSettings(&keys))
    let nodes = keys.required(
      "nodes",
      Shape("a mapping of names to nodes") { node, name, problems in
        readEntries(node, name, problems).compactMap { readNode($0, settings) }
      }
    ).map(withBastions)
    let depends = keys.optional("depends", .list(of: Shape<String>.string.located()))
    let groups = keys.node("groups").map { readGroups($0, nodes: nodes ?? []) }
    let approvals = readApprovals(&keys) ?? rule
    let notify = keys.optional("notify", .string) ?? notify
    let queue = readQueue(&keys, inheriting: queue)
    keys.finish()
    guard let system else { return nil }
    var cluster = Cluster(
      name: ClusterName(entry.key.value), system: Located(SystemName(system.value), at: system.location),
      nodes: nodes ?? [], groups: groups ?? [], approvals: approvals, dialect: dialect, notify: notify,
      location: entry.key.location)
    cluster.depends = (depends ?? []).map { Located(ClusterName($0.value), at: $0.location) }
    cluster.queue = queue
    return cluster
  }

  /// `n1: { address: 192.0.2.1 }`, or only `n1: 192.0.2.1`. Without an address it is the name: `db1.example.com: {}`.
  private func readNode(_ entry: YAMLEntry, _ outer: Inherited) -> Node? {
    checkNodeName(entry.key, "the node")
    func node(_ address: String, _ settings: Inherited, state: NodeState? = nil) -> Node {
      Node(
        name: NodeName(entry.key.value), address: address, state: state ?? .member, ssh: settings.ssh,
        variables: settings.variables, location: entry.key.location)
    }
    let mapping = Shape<Node>("a mapping of keys to values") { value, name, problems in
      guard var keys = MappingReader(value, name, problems) else { return nil }
      let address = keys.optional("address", .host)
      let state = keys.optional("state", Shape<NodeState>.choice)
      let settings = outer.overridden(by: readSettings(&keys))
      keys.finish()
      return keys.has("address") && address == nil
        ? nil : node(address ?? entry.key.value, settings, state: state)
    }
    let schema = { (problems: Problems) in
      SchemaRecorder.union([
        Shape<String>.host.describedSchema(problems), mapping.describedSchema(problems), ["type": "null"],
      ])
    }
    let shape = Shape<Node>("an address, or a mapping with it", schema: schema) { value, name, problems in
      guard case .scalar(let scalar) = value.content else { return mapping.read(value, name, problems) }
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
