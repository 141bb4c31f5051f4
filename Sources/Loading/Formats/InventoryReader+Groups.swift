import Model
import YAML

extension InventoryReader {
  /// `groups: { zone-a: [n1, n2], zone-b: ["n[3-5]"] }`
  func readGroup(_ entry: YAMLEntry, of nodes: [Node]) -> NodeGroup? {
    let names = nodes.map(\.name.rawValue)
    checkNodeName(entry.key, "the group")
    if let node = nodes.first(where: { $0.name.rawValue == entry.key.value }) {
      problems.error(
        "reserved-name", "the group \(quoted(entry.key.value)) has the name of a node",
        at: entry.key.location,
        help: "rename one of them: `at: \(entry.key.value)` must mean one thing",
        notes: [.init("the node is here", at: node.location)])
    }
    guard let written = entry.read(.list(of: Shape<String>.string.located()), problems) else { return nil }
    var members: [NodeName] = []
    for text in written {
      for name in expanded(text) {
        if !names.contains(name.rawValue) {
          problems.error(
            "unknown-node",
            "the group \(quoted(entry.key.value)) names \(quoted(name.rawValue)), which is not in the cluster",
            at: text.location,
            help: didYouMean(name.rawValue, among: names)
              ?? "the nodes are: \(names.joined(separator: ", "))")
        } else if !members.contains(name) {
          members.append(name)
        }
      }
    }
    return NodeGroup(name: entry.key.value, members: members, location: entry.key.location)
  }

  private func expanded(_ text: Located<String>) -> [NodeName] {
    do throws(NodeRange.Failure) {
      return try NodeRange(text.value)?.names ?? [NodeName(text.value)]
    } catch {
      problems.error("bad-range", error.message, at: text.location, help: error.help)
      return []
    }
  }
}
