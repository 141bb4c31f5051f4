import Expressions
import Model
import YAML

/// Adds to each cluster the clusters that its own dependencies need. Reports unknown names and cycles.
func followDependencies(_ clusters: [Cluster], _ problems: Problems) -> [Cluster] {
  let all = Dictionary(clusters.map { ($0.name, $0) }) { first, _ in first }
  return clusters.map { cluster in
    var followed = cluster
    followed.depends = []
    var open = cluster.depends
    while let next = open.popLast() {
      guard let other = all[next.value] else {
        // The cluster that names it reports it.
        guard cluster.depends.contains(where: { $0.location == next.location }) else { continue }
        problems.error(
          "unknown-cluster", "there is no cluster \(quoted(next.value.rawValue))", at: next.location,
          help: didYouMean(next.value.rawValue, among: clusters.map(\.name.rawValue))
            ?? "add its inventory with -i FILE")
        continue
      }
      guard next.value != cluster.name else {
        problems.error(
          "cycle", "the cluster \(quoted(cluster.name.rawValue)) depends on itself", at: next.location)
        continue
      }
      guard !followed.depends.contains(where: { $0.value == next.value }) else { continue }
      followed.depends.append(next)
      open += other.depends
    }
    followed.depends.sort { $0.value < $1.value }
    return followed
  }
}

/// Warns of two nodes with the same address. This is almost always a typo, and one machine would count as two members.
func checkAddresses(of cluster: Cluster, _ problems: Problems) {
  let first = Dictionary(cluster.nodes.map { ($0.address, $0) }) { first, _ in first }
  for node in cluster.nodes {
    guard let other = first[node.address], other.name != node.name else { continue }
    problems.report(
      Diagnostic(
        .warning, "duplicate-address",
        "the nodes \"\(other.name)\" and \"\(node.name)\" have the same address \(node.address)",
        at: node.location, help: "check which machine each of them is",
        notes: [.init("\"\(other.name)\" is here", at: other.location)]))
  }
}

/// Reports values of the inventory that refer to a value which their node does not have.
func valueRule(_ system: ClusterSystem, _ clusters: [Cluster]) -> [Diagnostic] {
  clusters.filter { $0.system.value == system.name }.flatMap { cluster in
    // All nodes of a cluster usually share the mistake, so the first one is enough.
    cluster.nodes.lazy.map { node in
      let known = ["name", "address", "state"] + system.nodeDefaults.map(\.name) + node.variables.keys
      return node.variables.entries.flatMap { key, value in
        TextTemplate.parse(value.stringValue ?? "").template.references.compactMap {
          reference -> Diagnostic? in
          guard let root = reference.path.first, root == key || !known.contains(root) else { return nil }
          return Diagnostic(
            .error, "unknown-value",
            "\(quoted(key)) of \(node.name) uses ${\(reference.text)}, which is not another value of this node",
            at: node.location,
            help: didYouMean(root, among: known.filter { $0 != key }) ?? "for a plain text, write $${")
        }
      }
    }.first { !$0.isEmpty } ?? []
  }
}
