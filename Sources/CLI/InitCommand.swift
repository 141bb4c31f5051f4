import Loading
import Model
import Platform
import Report

extension Flag {
  static let clusterSystem = Flag(
    name: "system", value: "NAME", help: "the database; by default belay asks the hosts")
  static let spare = Flag(
    name: "spare", value: "HOST", isRepeatable: true, help: "a machine that may join the cluster later")
}

extension Command {
  static let initialize = Command(
    name: "init", usage: "HOST…|CLUSTER=HOST,HOST…",
    summary: "write a first inventory.yaml for these hosts, and say what to try next",
    flags: [.clusterSystem, .spare, .limit, .ansible, .timeout]
  ) { arguments, session in
    let fleet: AnsibleInventory? =
      if let source = arguments.value(.ansible) { try await AnsibleInventory.read(source) } else { nil }
    guard !arguments.positionals.isEmpty else { throw noHosts(fleet) }
    let path = "inventory.yaml"
    guard fileKind(path, followingLinks: false) == nil else {
      throw Stop(
        .refused, "\(path) already exists", help: "edit it, or move it away")
    }
    let systems = session.library.systemNames
    guard !systems.isEmpty else { throw Stop.noRunbooks }
    var text = "clusters:\n"
    var notes: [AnsibleInventory.Note: [String]] = [:]
    for cluster in try FirstCluster.all(arguments) {
      let lines = try await cluster.lines(arguments, fleet, systems, session)
      text += lines.text
      notes.merge(lines.notes, uniquingKeysWith: +)
    }
    // The same checks as for any other inventory: a host may be no host.
    let inventory = try loadInventory([SourceFile(path: path, text: text)], home: session.home).get(session)
    try replaceFile(path, with: Array(text.utf8), mode: 0o644)
    session.show(notes)
    for cluster in inventory.clusters {
      let count = cluster.nodes.count { $0.state == .member }
      session.print(
        "wrote \(path): cluster \(cluster.name) of \(cluster.system.value) with \(counted(count, "member"))"
      )
    }
    let spare = inventory.clusters.flatMap(\.nodes).first { $0.state == .spare }?.name.rawValue
    session.print(
      """
      next:
        belay trust       show and record the host keys
        belay doctor      check what a run needs
        belay status      show the members
        belay plan add-node \(spare ?? "NAME")   show how a machine would join; changes nothing
      """)
    if spare == nil {
      session.print(
        "Before the last one, add the machine to \(path): NAME: { address: ADDRESS, state: spare }")
    }
    return .done
  }

  private static func noHosts(_ fleet: AnsibleInventory?) -> Stop {
    if let fleet {
      return Stop(
        .usage, "belay init --ansible needs the group of each cluster: orders=GROUP",
        help: "groups: \(fleet.groupNames.commaList)")
    }
    let config = Host.loginDirectory.flatMap { try? readFile(Path.join($0, ".ssh/config"), limit: 1 << 20) }
    let hosts = configuredHosts(String(decoding: config ?? [], as: UTF8.self))
    return Stop(
      .usage, "belay init needs the hosts of a cluster: belay init db1 db2 db3",
      help: hosts.isEmpty ? nil : "your ssh_config names \(hosts.prefix(30).commaList)")
  }
}

extension Session {
  fileprivate func show(_ notes: [AnsibleInventory.Note: [String]]) {
    func list(_ title: String, taken: Bool) {
      let chosen = notes.filter { $0.key.isTaken == taken }
        .map { "\($0.key.name): \($0.key.text)  (\($0.value.commaList))" }.sorted()
      if !chosen.isEmpty { say(title) }
      for line in chosen { say("  \(visible(line))") }
    }
    list("taken from Ansible; delete what means something else there:", taken: true)
    list("not taken from Ansible; add what the system needs by hand:", taken: false)
  }
}

extension Stop {
  static var noRunbooks: Stop {
    Stop(
      .usage, "there are no runbooks here, and belay does everything with runbooks",
      help:
        "they are in the folder runbooks of belay's sources and packages: go there, or name it with BELAY_RUNBOOKS"
    )
  }
}

/// A cluster that the operator named by its hosts.
private struct FirstCluster {
  /// Its part of the inventory, and what became of the variables of its hosts.
  struct Lines {
    var text = ""
    var notes: [AnsibleInventory.Note: [String]] = [:]
  }

  var name: String
  var members: [String] = []
  var spares: [String] = []

  /// `orders=db1,db2` names its cluster. Other words belong to `--limit`, or to the cluster `main`.
  static func all(_ arguments: Arguments) throws(Stop) -> [FirstCluster] {
    var clusters: [FirstCluster] = []
    func add(_ word: String, _ role: WritableKeyPath<FirstCluster, [String]>) throws(Stop) {
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      // An unset variable of a script must not become a host.
      if parts.contains("") { throw Stop(.usage, "\"\(word)\" names no host") }
      let name = parts.count == 2 ? parts[0] : arguments.value(.limit) ?? clusters.first?.name ?? "main"
      let index = clusters.firstIndex { $0.name == name } ?? clusters.count
      if index == clusters.count { clusters.append(FirstCluster(name: name)) }
      clusters[index][keyPath: role] += parts[parts.count - 1].split(separator: ",").map(String.init)
    }
    for word in arguments.positionals { try add(word, \.members) }
    for word in arguments.values(.spare) { try add(word, \.spares) }
    return clusters
  }

  func lines(
    _ arguments: Arguments, _ fleet: AnsibleInventory?, _ systems: [String], _ session: Session
  ) async throws -> Lines {
    let named = arguments.value(.clusterSystem).map {
      (word: $0, system: DatabaseSearch.otherNames[$0] ?? $0)
    }
    if let named, !systems.contains(named.system) {
      throw Stop(.usage, "there is no system \"\(named.word)\"", help: "there are: \(systems.commaList)")
    }
    // Only the variables from Ansible depend on the system.
    let given = fleet == nil ? try await givenNodes() : ""
    func lines(_ system: String) async throws -> Lines {
      var lines =
        if let fleet { try await ansibleNodes(of: fleet, system, session) } else { Lines(text: given) }
      lines.text = "  \(name):\n    system: \(system)\n    nodes:\n\(lines.text)"
      return lines
    }
    if let named { return try await lines(named.system) }
    let draft = SourceFile(path: "inventory.yaml", text: "clusters:\n" + (try await lines(systems[0])).text)
    let nodes = try loadInventory([draft], home: session.home).get(session).clusters.flatMap(\.nodes)
    return try await lines(
      try await DatabaseSearch.system(
        on: nodes.filter { $0.state == .member }, known: systems, arguments, session))
  }

  private func givenNodes() async throws -> String {
    let spare = try spares.flatMap { try GivenHost.all($0) }
    let hosts = try members.flatMap { try GivenHost.all($0) }.filter { !spare.contains($0) } + spare
    var text = ""
    for (index, name) in nodeNames(of: hosts).enumerated() {
      text += await hosts[index].line(named: name, isSpare: spare.contains(hosts[index]))
    }
    return text
  }

  /// Takes over the variables that the system knows.
  private func ansibleNodes(of fleet: AnsibleInventory, _ system: String, _ session: Session) async throws
    -> Lines
  {
    let known = session.library.loadSystem(SystemName(system)).value
    let wanted = Set((known?.nodeDefaults ?? []).map(\.name))
    // A group may hold the spares too.
    let spare = try fleet.hosts(spares)
    let hosts = try fleet.hosts(members).filter { !spare.contains($0) } + spare
    var lines = Lines()
    for (index, name) in nodeNames(of: hosts.map { GivenHost($0) }).enumerated() {
      let line = await fleet.line(
        for: hosts[index], named: name, isSpare: spare.contains(hosts[index]), wanted: wanted)
      lines.text += line.text
      for note in line.notes { lines.notes[note, default: []].append(name) }
    }
    return lines
  }
}
