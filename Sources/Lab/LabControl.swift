import Model
import Platform

/// Local clusters to try runbooks on: `belay lab up|down|status|fault`.
package enum LabControl {
  /// Creates a lab. Returns when every node can be reached and the cluster would accept a membership change. A lab that
  /// is up already is left alone. One that is only half there is removed first.
  package static func up(_ spec: LabSpec, progress: (String) -> Void = { _ in }) async throws
    -> LabDescription
  {
    try spec.validate()
    let files = try LabFiles(absolute: spec.directory)
    try makeDirectory(files.directory)
    let lock = try openDirectory(files.directory)
    guard try lock.tryLock() else { throw busy(files) }
    if let record = try LabRecord.load(from: files) {
      var description = try await describe(record, files)
      if record.phase == .up, description.nodes.contains(where: { $0.condition != .gone }) {
        try refuseOther(spec, than: description)
        description.wasAlreadyUp = true
        return description
      }
      progress("removing what is left of an earlier lab in \(files.directory)")
      try await destroy(record, files)
      try makeDirectory(files.directory)
    }
    let record = try await plan(spec, progress)
    try record.save(in: files)
    do {
      return try await LabBuilder(record: record, files: files).build(progress)
    } catch {
      let logs = tails(record, files)
      progress("that failed; removing what was made")
      // In a new task, because this one may have been cancelled.
      try? await Task { try await destroy(record, files) }.value
      if var failure = error as? LabError, !logs.isEmpty {
        failure.message += "\nthe nodes' logs end with:\n\(logs)"
        throw failure
      }
      throw error
    }
  }

  /// Ends and removes a lab completely. False if there was none.
  @discardableResult
  package static func down(directory: String, progress: (String) -> Void = { _ in }) async throws -> Bool {
    let files = try LabFiles(absolute: directory)
    guard fileKind(files.directory) == .directory else { return false }
    let lock = try openDirectory(files.directory)
    guard try lock.tryLock() else { throw busy(files) }
    guard let record = try LabRecord.load(from: files) else { return false }
    progress("removing lab \(record.id): \(record.nodes.map(\.name).joined(separator: ", "))")
    try await destroy(record, files)
    return true
  }

  /// The current state of the lab in the directory; nil if there is none.
  package static func status(directory: String) async throws -> LabDescription? {
    let files = try LabFiles(absolute: directory)
    guard let record = try LabRecord.load(from: files) else { return nil }
    return try await describe(record, files)
  }

  package static func fault(directory: String, node: String, kind: LabFault) async throws {
    let files = try LabFiles(absolute: directory)
    guard let record = try LabRecord.load(from: files) else {
      throw LabError("there is no lab in \(files.directory)", help: "belay lab up")
    }
    try refuseUnprivileged(record)
    try await backend(record, files).inject(kind, into: try record.node(node))
  }
}

extension LabControl {
  private static func plan(_ spec: LabSpec, _ progress: (String) -> Void) async throws -> LabRecord {
    var kind = spec.kind ?? .machines
    // A missing program is an error, because it can be installed. Only other obstacles lead to a loopback lab.
    if kind == .machines, Host.isRoot { try Tool.require(MachineBackend.programs) }
    if kind == .machines, let obstacle = try await MachineBackend.obstacle() {
      guard spec.kind == nil else { throw LabError("cannot make machines: \(obstacle)") }
      progress("\(obstacle): making nodes on loopback addresses instead")
      kind = .loopback
    }
    let database = spec.standIn == nil ? ["etcd", "etcdctl"] : StandIn.programs
    try Tool.require((kind == .loopback ? LoopbackBackend.programs : []) + database)
    if spec.standIn != nil, kind == .loopback {
      throw LabError(
        "\(spec.system) needs a lab with real machines",
        help: "run `belay lab up` as root, without --rootless")
    }
    let id = randomHex(digits: 6)
    let network =
      kind == .machines
      ? try await MachineNetwork.chooseFreePrefix() : try LoopbackBackend.chooseFreePrefix()
    let nodes = (1...spec.members + spec.spares).map { number in
      LabRecord.Node(
        name: "n\(number)", address: "\(network).\(10 + number)",
        role: number <= spec.members ? .member : .spare)
    }
    var standIn: StandIn?
    if let script = spec.standIn {
      let settings = spec.settings.sorted { $0.key < $1.key }.map { ($0.key, Value.string($0.value)) }
      standIn = try await StandIn.describe(script, nodes: nodes, settings: Value.Object(settings))
    }
    return LabRecord(
      id: id, phase: .starting, kind: kind, system: spec.system, cluster: "lab",
      user: kind == .machines ? "root" : try await Tool("id").run(["-un"]).trimmedLine,
      port: kind == .machines ? 22 : LoopbackBackend.port, network: network, nodes: nodes,
      standIn: standIn,
      controlGroups: kind == .machines
        ? try ControlGroups.mountPoints().map { Path.join($0, "belay-\(id)") } : [])
  }

  static func backend(_ record: LabRecord, _ files: LabFiles) -> any Backend {
    switch record.kind {
    case .machines: MachineBackend(record: record, files: files)
    case .loopback: LoopbackBackend(record: record, files: files)
    }
  }

  static func describe(_ record: LabRecord, _ files: LabFiles) async throws -> LabDescription {
    let backend = backend(record, files)
    var nodes: [LabNode] = []
    for node in record.nodes {
      let condition = await backend.condition(of: node)
      let answer =
        condition == .running ? try await backend.systemctl(["is-active", record.service], on: node) : nil
      nodes.append(
        LabNode(
          name: node.name, address: node.address, port: record.port, role: node.role, condition: condition,
          service: answer?.stdout.text.trimmedLine))
    }
    return LabDescription(
      system: record.system, cluster: record.cluster, kind: record.kind, id: record.id,
      directory: files.directory, files: files, user: record.user, nodes: nodes)
  }

  private static func destroy(_ record: LabRecord, _ files: LabFiles) async throws {
    try refuseUnprivileged(record)
    try await backend(record, files).destroy()
    try files.remove()
  }

  private static func refuseOther(_ spec: LabSpec, than lab: LabDescription) throws(LabError) {
    let members = lab.nodes.count { $0.role == .member }
    let same = members == spec.members && lab.nodes.count - members == spec.spares
    guard same, spec.kind == nil || spec.kind == lab.kind else {
      throw LabError(
        """
        another lab is up in \(lab.directory): \(lab.cluster), \(members) members and \
        \(lab.nodes.count - members) spares, kind \(lab.kind.rawValue)
        """,
        help: "belay lab down, or name another directory")
    }
  }

  private static func refuseUnprivileged(_ record: LabRecord) throws(LabError) {
    guard record.kind == .loopback || Host.isRoot else {
      throw LabError("this lab's machines were made by root", help: "run the same command with sudo")
    }
  }

  private static func busy(_ files: LabFiles) -> LabError {
    LabError(
      "another belay is making or removing the lab in \(files.directory)", help: "wait until it is done")
  }

  private static func tails(_ record: LabRecord, _ files: LabFiles) -> String {
    record.nodes.compactMap { node in
      let log = (try? readText(files.log(of: node.name), limit: 4 << 20)) ?? ""
      return log.isEmpty ? nil : "\(node.name): \(lastLines(log, 3))"
    }.joined(separator: "\n")
  }
}
