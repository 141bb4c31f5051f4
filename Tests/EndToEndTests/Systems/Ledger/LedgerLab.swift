import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// One lab for everything of Ledger; each test begins with a reset.
  @Suite(
    .enabled(if: StandInLab.isPossible, StandInLab.obstacle),
    StandInLab(system: "ledger", settings: ["speed": "50"]))
  struct OnLedger {}
}

/// A freshly reset Ledger cluster, and a belay for it.
struct LedgerLab {
  let lab: LabDescription
  let belay: BelayProgram
  let before: String

  /// How the nodes run, according to the inventory.
  enum Platform: String { case units, containers, pods }

  /// `profile` is how the server behaves. A noisy one is slow, and prints what no document shows.
  init(_ profile: String = "documented", in platform: Platform = .units, noisy: Bool = false) async throws {
    lab = try StandInLab.lab
    _ = try await lab.output("n1", "standin play \(profile)")
    try await lab.reset()
    var belay = try BelayProgram(inventory: lab.files.inventory)
    var inventory = String(decoding: try readFile(lab.files.inventory, limit: 1 << 20), as: UTF8.self)
    if profile == "actual" {
      let schema = "vars: { schema: /etc/ledger/ledger.protoset }"
      inventory = inventory.replacing("system: ledger\n", with: "system: ledger\n    \(schema)\n")
    }
    if platform != .units {
      inventory = inventory.replacing(#/ n(\d): (.*)vars: \{\}/#) { node -> String in
        let number = Int(node.1) ?? 0
        let name = platform == .pods ? "pod: ledger-\(number - 1)" : "container: ledger-node\(number)"
        return " n\(number): \(node.2)vars: { \(name) }"
      }
    }
    belay.inventory = try belay.scratch.write(inventory, to: "inventory.yaml")
    self.belay = belay
    if noisy { try await lab.fault(in: "ledger", "noisy") }
    before = try await lab.snapshot()
  }

  func run(_ words: String...) async throws -> BelayProgram.Result {
    try await belay.run(words + ["--yes"])
  }

  func fault(_ words: String) async throws { try await lab.fault(in: "ledger", words) }
  func heal() async throws { _ = try await lab.output("n1", "standin heal") }

  /// The cluster, its settings, data and units are as they were.
  func isUnchanged() async throws -> Bool {
    let now = try await lab.snapshot()
    if now != before { print("before:\n\(before)\nnow:\n\(now)") }
    return now == before
  }

  /// The lines of the snapshot that name members, without their identifiers.
  func members() async throws -> [String] {
    try await lab.snapshot().split(separator: "\n").filter { $0.hasPrefix("member ") }.map { line in
      let address = line.split(separator: " ")[2].split(separator: ":")[0]
      return lab.nodes.first { $0.address == address }?.name ?? String(address)
    }
  }

  func leader() throws -> String { try lab.ledgerLeader() }

  /// The requests that change membership or leadership, with sender and target: `n1: JoinCluster n4`.
  func changes() throws -> [String] {
    try lab.calls().compactMap { call in
      guard
        let match = call.text.firstMatch(
          of: /(?:"node_id": "(\d+)".*)?\/(JoinCluster|LeaveCluster|TransferLeadership)$/)
      else { return nil }
      return "\(call.node): \(match.2)" + (match.1.map { " \($0)" } ?? "")
    }
  }
}

extension LabDescription {
  /// The leader according to the servers.
  func ledgerLeader() throws -> String {
    let truth = try JSONReader.parse(
      try readFile(Path.join(files.shared, "truth.json"), limit: 1 << 20))
    let members = truth["members"]?.arrayValue ?? []
    let leading = try #require(members.first { $0["id"] == truth["leader"] })
    let address = leading["address"]?.stringValue?.split(separator: ":").first.map(String.init)
    return try #require(nodes.first { $0.address == address }).name
  }
}
