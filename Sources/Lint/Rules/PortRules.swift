import Model

extension LintRule {
  static let portCollision = LintRule(
    "port-collision", help: "give one of them another port", check: .inventory(findPortCollision))

  static let systemPortCollision = LintRule(
    "system-port-collision", help: "give one of them another port", check: .system(findSystemPortCollision))

  static let systemPlainHTTP = LintRule(
    "system-plain-http", help: "write https://, or ${scheme}:// with a value that the inventory can set",
    check: .system(findSystemPlainHTTP))
}

private func isPortName(_ name: String) -> Bool { name == "port" || name.hasSuffix("_port") }

private func findPortCollision(_ inventory: Inventory) -> [LintFinding] {
  struct Place: Hashable {
    var address: String
    var port: String
  }
  var first: [Place: (node: Node, name: String)] = [:]
  return inventory.clusters.flatMap(\.nodes).flatMap { node in
    node.variables.entries.compactMap { entry -> LintFinding? in
      guard isPortName(entry.key), case .number = entry.value else { return nil }
      let place = Place(address: node.address, port: entry.value.json())
      guard let other = first[place] else {
        first[place] = (node, entry.key)
        return nil
      }
      return LintFinding(
        "\(entry.key) of \(node.name) and \(other.name) of \(other.node.name) are both \(place.port) at \(node.address)",
        at: node.location, notes: [.init("\(other.node.name) is here", at: other.node.location)])
    }
  }
}

private func findSystemPortCollision(_ system: ClusterSystem) -> [LintFinding] {
  var first: [String: NodeDefault] = [:]
  return system.nodeDefaults.compactMap { entry in
    guard isPortName(entry.name), case .constant(let value) = entry.value else { return nil }
    guard let other = first[value.json()] else {
      first[value.json()] = entry
      return nil
    }
    return LintFinding(
      "\(entry.name) and \(other.name) are both \(value.json())", at: entry.location ?? system.location,
      notes: [.init("\(other.name) is here", at: other.location)])
  }
}

private func findSystemPlainHTTP(_ system: ClusterSystem) -> [LintFinding] {
  guard isSecured(system) else { return [] }
  return system.nodeDefaults.compactMap { entry in
    guard case .text(let text) = entry.value, text.text.hasPrefix("http://") else { return nil }
    return LintFinding("the nodes have certificates, but \(entry.name) uses http", at: text.location)
  }
}
