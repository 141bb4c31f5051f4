import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// The Chainfire stand-in: three members, two spares, one lab for all, reset before each test.
  @Suite(.enabled(if: StandInLab.isPossible, StandInLab.obstacle), StandInLab(system: "chainfire"))
  struct ChainfireTests {}

  /// The same with TLS between all of them.
  @Suite(
    .enabled(if: StandInLab.isPossible, StandInLab.obstacle),
    StandInLab(system: "chainfire", spares: 1, settings: ["speed": "20", "profile": "tls"]))
  struct ChainfireTLSTests {}
}

extension LabDescription {
  /// Resets the lab, and returns a belay for it.
  func chainfire() async throws -> BelayProgram {
    try await reset()
    return try belay()
  }

  /// The state of all nodes that a run may change.
  func chainfireState() async throws -> [String] {
    try await withThrowingTaskGroup(of: String.self) { group in
      for node in nodes { group.addTask { try await output(node.name, "standin snapshot") } }
      return try await group.reduce(into: []) { $0.append($1) }.sorted()
    }
  }

  /// Calls that change the membership, in their order.
  func chainfireChanges() throws -> [StandInCall] {
    try calls().filter {
      $0.text.contains(" member-add ") || $0.text.contains(" member-promote ")
        || $0.text.contains(" member-remove ")
    }
  }

  func chainfireMembers(askedOf name: String = "n2") async throws -> [String] {
    try await output(name, "chainfire-client --endpoint http://127.0.0.1:2379 member-list")
      .split(separator: "\n").map(String.init)
  }

  /// The name of the leader.
  func chainfireLeader(askedOf name: String = "n2", over scheme: String = "http") async throws -> String {
    let address = scheme == "http" ? "127.0.0.1" : try node(name).address
    let certificate =
      scheme == "http"
      ? "" : "--ca-file $PWD/ca.crt --cert-file $(ls $PWD/*-node-*.crt) --key-file $(ls $PWD/*-node-*.key)"
    let status = try await output(
      name,
      "cd /etc/centra-cloud/certs 2>/dev/null; chainfire-client \(certificate) --endpoint \(scheme)://\(address):2379 status"
    )
    let number = try #require(status.split(separator: "\n").first?.split(separator: " ").last)
    return "n\(number)"
  }

  func standIn(_ node: String, _ words: String) async throws {
    _ = try await output(node, "standin \(words)")
  }
}
