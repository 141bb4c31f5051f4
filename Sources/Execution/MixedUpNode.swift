package import Model
package import Transport

/// A node whose `ssh: host` leads to the machine of another node. An act would change the wrong machine. Observations
/// do not show this, because the member still answers at the node's own address.
package struct MixedUpNode: Hashable, Sendable {
  package var node: NodeName
  package var host: String
  package var other: NodeName
  /// The other node's address, which that machine has.
  package var address: String

  package var text: String {
    "`ssh: host` of \(node) is \(host), but this is the machine of \(other) (it has the address \(address)): "
      + "correct it in the inventory"
  }

  /// Asks the machines of all nodes that are not reached at their own address. A machine behind address translation has
  /// no node's address, and is not taken for another's.
  package static func find(
    among nodes: [Node], asking names: Set<NodeName>? = nil, through transport: any CommandTransport
  ) async
    -> [MixedUpNode]
  {
    await inParallel(nodes.filter { names?.contains($0.name) ?? true }) { node -> MixedUpNode? in
      guard let host = node.ssh.host, host != node.address else { return nil }
      let request = CommandRequest(node: node.name, command: "cat /proc/net/fib_trie", timeout: .seconds(10))
      guard let result = try? await transport.run(request), result.problem == nil else { return nil }
      let local = localAddresses(result.stdout.text)
      guard !local.contains(node.address), let other = nodes.first(where: { local.contains($0.address) })
      else { return nil }
      return MixedUpNode(node: node.name, host: host, other: other.name, address: other.address)
    }.compactMap(\.self).sorted { $0.node < $1.node }
  }

  /// In the kernel's routing table each address stands on a line before its kind: `|-- 192.0.2.11`, `/32 host LOCAL`.
  private static func localAddresses(_ table: String) -> Set<String> {
    var local: Set<String> = []
    var address = ""
    for line in table.split(separator: "\n") {
      let words = line.split(separator: " ")
      if words.first == "|--", words.count == 2 { address = String(words[1]) }
      if words == ["/32", "host", "LOCAL"] { local.insert(address) }
    }
    return local
  }
}
