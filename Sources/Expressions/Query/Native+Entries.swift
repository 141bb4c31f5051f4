internal import Model

extension Native {
  /// Common functions that combine many parts. They build the result at once instead of copying it for each part.
  static let entryFunctions: [String: ValueFunction] = [
    "add/0": { value, _, evaluator in
      try sumOfAlike(value, evaluator) ?? evaluator.elements(of: value).reduce(.null, evaluator.add)
    },
    "to_entries/0": { value, _, evaluator in
      guard case .array(let keys) = try keys(value, sorted: false, evaluator) else { return .null }
      var entries: [Value] = []
      for key in keys {
        let member = try value.member(key)
        try evaluator.checkDepth(of: member, under: 2)
        entries.append(["key": key, "value": member])
      }
      return .array(entries)
    },
    "from_entries/0": { value, _, evaluator in
      .object(Value.Object(try evaluator.elements(of: value).map(keyAndValue)))
    },
    "join/1": { value, arguments, evaluator in try join(value, by: arguments[0], evaluator) },
  ]

  private static func keyAndValue(of entry: Value) throws -> (String, Value) {
    var key = Value.null
    for name in ["key", "Key", "name", "Name"] where !key.isTruthy {
      key = try entry.member(.string(name))
    }
    return (try key.objectKey, entry["value"] ?? entry["Value"] ?? .null)
  }

  /// Joins strings, numbers, booleans and null. The separator's type matters only with at least two elements.
  private static func join(_ value: Value, by separator: Value, _ evaluator: Evaluator) throws -> Value {
    var joined = ""
    func append(_ part: Value) throws {
      switch part {
      case .null: break
      case .string(let text):
        joined += text
        try evaluator.charge(1 + text.utf8.count >> 6)
        guard joined.utf8.count <= evaluator.limits.stringBytes else {
          throw exceeded("the query builds a string of more than \(evaluator.limits.stringBytes) bytes")
        }
      default: throw failure("\(described(.string(joined))) and \(described(part)) cannot be added")
      }
    }
    for (index, element) in try evaluator.elements(of: value).enumerated() {
      if index > 0 { try append(separator) }
      switch element {
      case .bool, .number, .exact: try append(.string(try evaluator.json(element)))
      default: try append(element)
      }
    }
    return .string(joined)
  }

  /// The sum of elements that are all strings, all arrays or all objects; nil for mixed types.
  private static func sumOfAlike(_ value: Value, _ evaluator: Evaluator) throws -> Value? {
    guard case .array(let elements) = value, let first = elements.first else { return nil }
    guard elements.allSatisfy({ $0.rank == first.rank }) else { return nil }
    switch first {
    case .string: return try join(value, by: .null, evaluator)
    case .array:
      let parts = elements.compactMap(\.arrayValue)
      for part in parts { try evaluator.charge(1 + part.count >> 3) }
      return .array(Array(parts.joined()))
    case .object:
      let parts = elements.compactMap(\.objectValue)
      for part in parts { try evaluator.charge(1 + part.count) }
      return .object(Value.Object(parts.flatMap(\.entries).map { ($0.key, $0.value) }))
    default: return nil
    }
  }
}
