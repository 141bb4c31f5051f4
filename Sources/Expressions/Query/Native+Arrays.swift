internal import Model

extension Native {
  static let arrayFunctions: [String: ValueFunction] = [
    "first/0": { value, _, _ in try value.member(.number(0)) },
    "last/0": { value, _, _ in try value.member(.number(-1)) },
    "nth/1": { value, arguments, _ in try value.member(arguments[0]) },
    "keys/0": { value, _, evaluator in try keys(value, sorted: true, evaluator) },
    "keys_unsorted/0": { value, _, evaluator in try keys(value, sorted: false, evaluator) },
    "has/1": { value, arguments, _ in
      switch (value, arguments[0].rounded) {
      case (.null, .string), (.null, .number): return .bool(false)
      case (.object(let object), .string(let key)): return .bool(object[key] != nil)
      case (.array(let elements), .number(let index)):
        return .bool(index >= 0 && index < Double(elements.count))
      default:
        throw failure("Cannot check whether \(value.typeName) has a \(arguments[0].typeName) key")
      }
    },
    "contains/1": { value, arguments, evaluator in
      try evaluator.chargeForSize(of: value)
      try evaluator.chargeForSize(of: arguments[0])
      if case (.array(let whole), .array(let part)) = (value, arguments[0]) {
        try evaluator.charge(whole.count &* part.count)
      }
      guard value.rank == arguments[0].rank else {
        throw failure(
          "\(described(value)) and \(described(arguments[0])) cannot have their containment checked")
      }
      return .bool(value.contains(arguments[0]))
    },
    "reverse/0": { value, _, evaluator in
      switch value {
      case .null, .array([]), .string(""), .number(0): return .array([])
      case .object(let object) where object.isEmpty: return .array([])
      case .array(let elements):
        try evaluator.charge(elements.count >> 3)
        return .array(elements.reversed())
      case .bool: throw failure("\(described(value)) has no length")
      default: throw failure("Cannot index \(value.typeName) with number")
      }
    },
    "flatten/0": { value, _, evaluator in .array(try flattened(value, .infinity, evaluator)) },
    "flatten/1": { value, arguments, evaluator in
      let depth = try arguments[0].number(or: "flatten depth must be a number, not \(arguments[0].typeName)")
      guard depth >= 0 else { throw failure("flatten depth must not be negative") }
      return .array(try flattened(value, depth, evaluator))
    },
    "transpose/0": { value, _, evaluator in try transposed(value, evaluator) },
    "indices/1": { value, arguments, evaluator in try indices(of: arguments[0], in: value, evaluator) },
    "index/1": { value, arguments, evaluator in
      try indices(of: arguments[0], in: value, evaluator).member(.number(0))
    },
    "rindex/1": { value, arguments, evaluator in
      try indices(of: arguments[0], in: value, evaluator).member(.number(-1))
    },
  ]

  static func keys(_ value: Value, sorted: Bool, _ evaluator: Evaluator) throws -> Value {
    switch value {
    case .array(let elements):
      try evaluator.charge(elements.count >> 2)
      return .array(elements.indices.map { .number(Double($0)) })
    case .object(let object):
      try evaluator.charge(object.count)
      return .array((sorted ? object.sortedKeys : object.keys).map(Value.string))
    default: throw failure("\(described(value)) has no keys")
    }
  }

  private static func flattened(_ value: Value, _ depth: Double, _ evaluator: Evaluator) throws -> [Value] {
    try evaluator.elements(of: value).flatMap { element in
      element.arrayValue == nil || depth == 0 ? [element] : try flattened(element, depth - 1, evaluator)
    }
  }

  /// Rows can be anything with a length, because only their elements are read.
  private static func transposed(_ value: Value, _ evaluator: Evaluator) throws -> Value {
    let rows = try evaluator.elements(of: value)
    let width = try rows.reduce(0.0) { max($0, try length($1, evaluator).numberValue ?? 0) }
    if case .object(let object) = value {
      if object.isEmpty { throw failure("Range bounds must be numeric") }
      if width > 0 { throw failure("Cannot index object with number") }
    }
    var columns: [Value] = []
    for column in 0..<wholeIndex(width.rounded(.up)) {
      try evaluator.charge(1 + rows.count)
      columns.append(.array(try rows.map { try $0.member(.integer(column)) }))
    }
    return .array(columns)
  }

  /// jq counts positions in strings in bytes.
  private static func indices(of wanted: Value, in value: Value, _ evaluator: Evaluator) throws -> Value {
    try evaluator.chargeForSize(of: value)
    switch (value, wanted) {
    case (.string(let text), .string(let part)):
      try evaluator.charge(text.utf8.count >> 3)
      guard !part.isEmpty else { throw failure("an empty string stands everywhere and has no index") }
      return .array(byteRanges(of: part, in: text).map { .integer($0.lowerBound) })
    case (.array, .array(let part)):
      try evaluator.charge(part.count)
      return try value.member(wanted)
    case (.array, _): return try value.member(.array([wanted]))
    default: return try value.member(wanted)
    }
  }
}
