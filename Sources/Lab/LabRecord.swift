import FoundationEssentials
import Model
import Platform

/// Everything that a lab has created or will create. It is saved first, so that `down` can always remove everything.
struct LabRecord: Sendable, Codable {
  enum Phase: String, Codable { case starting, up }

  struct Node: Sendable, Codable {
    var name: String
    var address: String
    var role: LabRole
  }

  private enum CodingKeys: String, CodingKey {
    case format, id, phase, kind, system, cluster, user, port, network, nodes
    case standIn = "stand_in"
    case controlGroups = "control_groups"
  }

  var format = 1
  /// Six hexadecimal digits. The names of namespaces, links, control groups and machines contain them.
  var id: String
  var phase: Phase
  var kind: LabKind
  var system: String
  var cluster: String
  var user: String
  var port: Int
  /// The first three bytes of the nodes' addresses: `10.77.3`.
  var network: String
  var nodes: [Node]
  /// Nil for etcd, which really runs.
  var standIn: StandIn?
  /// The control group directories made for this lab, one per hierarchy; empty for loopback labs.
  var controlGroups: [String]

  /// The database's systemd unit on a member.
  var service: String { standIn?.service ?? system }
  var members: [Node] { nodes.filter { $0.role == .member } }
  func node(_ name: String) throws(LabError) -> Node {
    if let node = nodes.first(where: { $0.name == name }) { return node }
    throw LabError(
      "the lab has no node \"\(name)\"",
      help: "its nodes are: \(nodes.map(\.name).joined(separator: ", "))")
  }

  func save(in files: LabFiles) throws {
    try replaceFile(files.record, with: Array(JSONEncoder().encode(self)))
  }

  /// Nil when there is no lab in the directory.
  static func load(from files: LabFiles) throws -> LabRecord? {
    guard fileKind(files.record) != nil else { return nil }
    let record = try? JSONDecoder().decode(Self.self, from: Data(readFile(files.record, limit: 1 << 20)))
    // `down` removes paths that contain the id, and kills every process in the control groups.
    guard let record, record.format == 1, record.id.utf8.count == 6, record.id.allSatisfy(\.isHexDigit),
      record.controlGroups.allSatisfy({ $0.hasSuffix("/belay-\(record.id)") })
    else {
      throw LabError(
        "\(files.record) is not the record of a lab that this version of belay can read",
        help: "if belay was upgraded, use the version that made the lab for `belay lab down`")
    }
    return record
  }
}
