import Model
import Platform

/// A script that stands in for a system that cannot be installed.
///
/// belay runs it with `describe` on this machine, with `install` in the root of each node before the node boots, and
/// with `ready` on each running member.
struct StandIn: Sendable, Codable {
  /// The script's path on this machine. Each node has a copy.
  var script: String
  /// The unit that faults stop, kill and pause.
  var service: String
  /// The variables `STANDIN_SPEED` and so on, with names such as `speed`.
  var settings: Value.Object
  /// Keys of the cluster in the inventory, such as `vars` and `groups`.
  var cluster: Value.Object
  /// Variables of the nodes in the inventory.
  var variables: Value.Object

  static var programs: [String] { ["python3"] }

  /// Asks the script at `path` about the system that it stands in for.
  static func describe(_ path: String, nodes: [LabRecord.Node], settings: Value.Object) async throws
    -> Self
  {
    // -B: no compiled files beside the scripts, which may be installed for all users.
    let answer = try await Tool("python3").run(
      ["-B", path, "describe"], stdin: question(nodes, settings).json())
    guard let value = try? JSONReader.parse(answer), let service = value["service"]?.stringValue,
      let cluster = value["cluster"]?.objectValue, let variables = value["nodes"]?.objectValue
    else {
      throw LabError(
        "\(path) does not describe itself: {\"service\": …, \"cluster\": {…}, \"nodes\": {…}}",
        help: "it said: \(lastLines(answer))")
    }
    return Self(
      script: path, service: service, settings: settings, cluster: cluster, variables: variables)
  }

  /// The script's input for `describe`, which each node also has in /etc/standin.json.
  static func question(
    _ nodes: [LabRecord.Node], _ settings: Value.Object, node: String? = nil
  ) -> Value {
    var value: Value.Object = [
      "nodes": .array(
        nodes.enumerated().map { index, node in
          [
            "name": .string(node.name), "number": .number(Double(index + 1)),
            "address": .string(node.address), "role": .string(node.role.rawValue),
          ]
        }),
      "settings": .object(settings),
    ]
    value["node"] = node.map { .string($0) }
    return .object(value)
  }
}
