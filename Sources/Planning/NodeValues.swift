package import Model

internal import Expressions

/// A node's values. The inventory's values win over the system's defaults.
/// Both may refer to other values of the same node.
package func nodeValues(_ node: Node, system: ClusterSystem?) -> Value.Object {
  var values: Value.Object = [
    "name": .string(node.name.rawValue), "address": .string(node.address),
    "state": .string(node.state.rawValue),
  ]
  var open: [(name: String, template: TextTemplate)] = []
  for (key, value) in node.variables.entries {
    if case .string(let text) = value, text.contains("${") {
      open.append((key, TextTemplate.parse(text).template))
    } else {
      values[key] = value
    }
  }
  for entry in system?.nodeDefaults ?? [] where values[entry.name] == nil && node.variables[entry.name] == nil
  {
    switch entry.value {
    case .constant(let value): values[entry.name] = value
    case .text(let text): open.append((entry.name, TextTemplate.parse(text.text).template))
    }
  }
  // Values may refer to each other in any order. Each round resolves at least one, or the loop ends.
  var waiting = Int.max
  while open.count < waiting {
    waiting = open.count
    open.removeAll { name, template in
      guard let text = template.rendered(from: values) else { return false }
      values[name] = .string(text)
      return true
    }
  }
  // In a query, each text is greater than each number. So `replicas: "2"` would pass `>= 3`.
  for entry in system?.nodeDefaults ?? [] {
    guard case .constant(.number) = entry.value, let text = values[entry.name]?.stringValue,
      let number = Int(text), "\(number)" == text, text.count <= 15
    else { continue }
    values[entry.name] = .number(Double(number))
  }
  return values
}

extension ScalarText {
  /// The text with the values of one node; nil if one is missing, or if the text is empty.
  package func rendered(for node: Value.Object) -> String? {
    TextTemplate.parse(text).template.rendered(from: node).flatMap { $0.isEmpty ? nil : $0 }
  }
}

extension TextTemplate {
  /// The text with every reference replaced from `values`; nil if one is missing.
  fileprivate func rendered(from values: Value.Object) -> String? {
    struct Missing: Error {}
    return try? render { reference in
      guard let value = Value.object(values).at(reference.path)?.asText else { throw Missing() }
      return value
    }
  }
}

extension Value {
  /// The value at a dotted path; nil if any part of the path is missing.
  package func at(_ path: some Collection<String>) -> Value? {
    path.reduce(Optional(self)) { $0?[$1] }
  }

  /// The value as text in a command or a file; nil for null.
  package var asText: String? {
    switch self {
    case .null: nil
    case .string(let text): text
    default: json()
    }
  }
}
