import Model
import Platform

/// Builds a recorded lab: keys, nodes, the cluster, and the files with which belay and ssh find it.
struct LabBuilder {
  let record: LabRecord
  let files: LabFiles

  func build(_ progress: (String) -> Void) async throws -> LabDescription {
    try await makeKeys()
    let names = record.nodes.map(\.name).joined(separator: ", ")
    progress("starting \(record.kind == .machines ? "machines" : "sshd and etcd on") \(names)")
    try await LabControl.backend(record, files).start()
    try writeKnownHosts()
    try writeInventory()
    try await wait(for: record.nodes, to: "answer ssh", atMost: .seconds(60)) {
      try await failure(of: "true", on: $0)
    }
    progress("every node answers ssh; waiting until the cluster takes changes of its members")
    try await wait(
      for: record.members, to: "get \(record.system) ready",
      atMost: .seconds(record.standIn == nil ? 60 : 480)
    ) {
      try await record.standIn == nil ? refusalOfEtcd(on: $0) : failure(of: "standin ready", on: $0)
    }
    var finished = record
    finished.phase = .up
    try finished.save(in: files)
    return try await LabControl.describe(finished, files)
  }

  private func makeKeys() async throws {
    let keygen = try Tool("ssh-keygen")
    func generate(_ path: String, _ comment: String) async throws {
      try await keygen.run(["-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path])
    }
    try await generate(files.identity, "belay lab \(record.id)")
    for node in record.nodes {
      try makeDirectory(files.node(node.name))
      try await generate(files.hostKey(of: node.name), node.name)
    }
  }

  private func writeKnownHosts() throws {
    var lines = ""
    for node in record.nodes {
      let key = try readText("\(files.hostKey(of: node.name)).pub", limit: 4096)
      let host = record.port == 22 ? node.address : "[\(node.address)]:\(record.port)"
      // The key file holds "type key comment". known_hosts needs no comment.
      lines += "\(host) \(key.split(separator: " ").prefix(2).joined(separator: " "))\n"
    }
    try replaceFile(files.knownHosts, with: Array(lines.utf8))
  }

  private func writeInventory() throws {
    let port = record.port == 22 ? "" : "\n  port: \(record.port)"
    let nodes = record.nodes.map { node in
      let variables = variables(of: node).map { ", vars: \($0.json())" } ?? ""
      return "\n      \(node.name): { address: \(node.address), state: \(node.role.rawValue)\(variables) }"
    }
    let settings = record.standIn?.cluster.entries.map { "\n    \($0.key): \($0.value.json())" } ?? []
    let text = """
      # Written by `belay lab up`; `belay lab down` removes it.
      ssh:
        user: \(scalar(record.user))\(port)
        identity: \(scalar(files.identity))
        known_hosts: \(scalar(files.knownHosts))
      clusters:
        \(record.cluster):
          system: \(record.system)\(settings.joined())
          nodes:\(nodes.joined())

      """
    try replaceFile(files.inventory, with: Array(text.utf8))
  }

  /// Each node has its own paths, so that a runbook does not change the settings of this machine's own etcd.
  private func variables(of node: LabRecord.Node) -> Value? {
    if let standIn = record.standIn { return standIn.variables[node.name] }
    guard record.kind == .loopback else { return nil }
    return [
      "env_file": .string(files.etcdSettings(of: node.name)),
      "data_dir": .string(files.etcdData(of: node.name)),
    ]
  }

  /// A YAML scalar: plain if that is safe, otherwise quoted as in JSON, which YAML reads in the same way.
  private func scalar(_ text: String) -> String {
    let isPlain = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._".contains($0)) }
    return isPlain && (text.hasPrefix("/") || text == "root") ? text : Value.string(text).json()
  }

  /// Polls each node until `obstacle` returns nil.
  private func wait(
    for nodes: [LabRecord.Node], to goal: String, atMost limit: Duration,
    _ obstacle: (LabRecord.Node) async throws -> String?
  ) async throws {
    let deadline = ContinuousClock.now + limit
    for node in nodes {
      var last: String?
      _ = try await poll(atMost: deadline - .now, every: .milliseconds(200)) {
        last = try await obstacle(node)
        return last == nil
      }
      if let last {
        throw LabError(
          "\(node.name) did not \(goal) in time; it said last: \(last)",
          help: "its log is \(files.log(of: node.name))")
      }
    }
  }

  /// A member refuses changes until it has been connected to all others for five seconds. No command shows this. So
  /// belay proposes a member whose peer URL exists already. etcd refuses it as unhealthy at first, and as a duplicate
  /// later. In both cases nothing changes.
  private func refusalOfEtcd(on member: LabRecord.Node) async throws -> String? {
    let answer = try await Tool("etcdctl").attempt([
      "--endpoints=\(member.clientURL)", "--command-timeout=2s", "member", "add", "belay-lab-probe",
      "--learner", "--peer-urls=\(member.peerURL)",
    ])
    let refusal = lastLines(answer.stderr.text, 1)
    return refusal.lowercased().contains("peer urls already exists") ? nil : refusal
  }

  /// Runs a command on a node over SSH, as a user of the lab would.
  private func failure(of command: String, on node: LabRecord.Node) async throws -> String? {
    let result = try await Tool("ssh").attempt(loginOptions + ["\(record.user)@\(node.address)", command])
    return result.isSuccess ? nil : lastLines(result.stderr.text + result.stdout.text, 2)
  }

  private var loginOptions: [String] {
    let settings = [
      "BatchMode=yes", "IdentitiesOnly=yes", "ConnectTimeout=2", "StrictHostKeyChecking=yes",
      // The default key exchange takes half of the time that a connection needs.
      "KexAlgorithms=curve25519-sha256", "UserKnownHostsFile=\"\(files.knownHosts)\"",
      "GlobalKnownHostsFile=none",
    ]
    return ["-F", "none", "-i", files.identity, "-p", "\(record.port)"] + settings.flatMap { ["-o", $0] }
  }
}

extension String {
  var trimmedLine: String { split(whereSeparator: \.isNewline).first.map(String.init) ?? "" }
}
