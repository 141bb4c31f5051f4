import Model
import YAML

/// Reads `dialects: { documented: {}, actual: { node: {…}, observe: {…} } }`. Each dialect lists only its differences.
extension SystemReader {
  func readDialects(_ node: YAMLNode, _ defaults: [NodeDefault], _ observe: ObserveRules) -> [SystemDialect] {
    let entries = readEntries(node, "\"dialects\"", problems)
    if entries.isEmpty {
      problems.error(
        "no-dialect", "\"dialects\" names none", at: node.location, help: "leave it out, or name them")
    }
    return entries.compactMap { entry in
      readDefinition(entry, "the dialect", problems) { keys in
        let different = keys.entries(of: "node").compactMap(readNodeDefault)
        let own = keys.optional("observe", .mapping("a mapping") { readChanges(to: observe, &$0) })
        // `${node.dialect}` tells a runbook the cluster's dialect.
        let name = NodeDefault(name: "dialect", value: .constant(.string(entry.key.value)))
        return SystemDialect(
          name: entry.key.value, nodeDefaults: merged(different, into: defaults) + [name],
          observe: own ?? observe)
      }
    }
  }

  /// A dialect may only override existing names. So a runbook can be checked once for all dialects.
  private func merged(_ different: [NodeDefault], into defaults: [NodeDefault]) -> [NodeDefault] {
    var defaults = defaults
    for entry in different {
      guard let index = defaults.firstIndex(where: { $0.name == entry.name }) else {
        problems.error(
          "unknown-value", "\"node\" of the system has no \(quoted(entry.name)) that could be different",
          at: entry.location,
          help: didYouMean(entry.name, among: defaults.map(\.name)) ?? "add it under \"node\" first")
        continue
      }
      defaults[index] = entry
    }
    return defaults
  }

  private func readChanges(to observe: ObserveRules, _ keys: inout MappingReader) -> ObserveRules {
    var observe = observe
    if let timeout = keys.optional("timeout", .duration) { observe.timeout = timeout }
    for question in keys.optional("ask", questions) ?? [] {
      if let index = observe.questions.firstIndex(where: { $0.name == question.name }) {
        observe.questions[index] = question
      } else {
        observe.questions.append(question)
      }
    }
    if let view = keys.optional("view", .text) { observe.view = view }
    if let identify = keys.optional("identify", .text) { observe.identify = identify }
    if let listsDead = keys.optional("lists_dead", .flag) { observe.listsDead = listsDead }
    if let compare = keys.optional("compare", .text) { observe.compare = compare }
    return observe
  }
}

/// Reports clusters with a dialect that their system does not have.
func dialectRule(_ system: ClusterSystem, _ clusters: [Cluster]) -> [Diagnostic] {
  clusters.compactMap { cluster in
    guard cluster.system.value == system.name, let dialect = cluster.dialect,
      system.speaking(dialect.value) == nil
    else { return nil }
    let known = system.dialects.map(\.name)
    return Diagnostic(
      .error, "no-such-dialect", "\(system.name) has no dialect \(quoted(dialect.value))",
      at: dialect.location,
      help: didYouMean(dialect.value, among: known)
        ?? (known.isEmpty ? "it has none: leave the line out" : "it has: \(known.joined(separator: ", "))"))
  }
}
