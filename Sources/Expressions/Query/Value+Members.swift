internal import Model

/// Reads members, with jq's rules and messages.
extension Value {
  /// `value[key]`: a field, an element, a slice, or the positions of one array in another.
  func member(_ key: Value) throws -> Value {
    switch (self, key.rounded) {
    case (.object(let object), .string(let name)): return object[name] ?? .null
    case (.array(let elements), .number(let index)):
      guard let whole = Int(exactly: index) else { return .null }
      let position = whole < 0 ? whole + elements.count : whole
      return elements.indices.contains(position) ? elements[position] : .null
    case (.array(let elements), .object(let bounds)):
      return .array(Array(elements[try sliceRange(bounds, count: elements.count)]))
    case (.string(let text), .object(let bounds)):
      let scalars = Array(text.unicodeScalars)
      let range = try sliceRange(bounds, count: scalars.count)
      return .string(String(String.UnicodeScalarView(scalars[range])))
    case (.array(let elements), .array(let wanted)): return .array(occurrences(of: wanted, in: elements))
    case (.null, .string), (.null, .number), (.null, .object): return .null
    case (_, .string(let name)): throw failure("Cannot index \(typeName) with string \"\(name)\"")
    default: throw failure("Cannot index \(typeName) with \(key.typeName)")
    }
  }

  var objectKey: String {
    get throws { try string(or: "Cannot use \(described(self)) as object key") }
  }

  /// Throws the message if the value has another type.
  func string(or message: @autoclosure () -> String) throws -> String {
    guard let stringValue else { throw failure(message()) }
    return stringValue
  }

  /// Throws the message if the value has another type.
  func number(or message: @autoclosure () -> String) throws -> Double {
    guard let numberValue else { throw failure(message()) }
    return numberValue
  }
}

/// Truncates a number to an index. Numbers far out of range stay out of range.
func wholeIndex(_ number: Double) -> Int {
  if number.isNaN { return 0 }
  return Int(max(-1e15, min(1e15, number.rounded(.towardZero))))
}

/// The range that `{"start":…,"end":…}` selects from `count` elements.
private func sliceRange(_ bounds: Value.Object, count: Int) throws -> Range<Int> {
  func bound(_ name: String, or missing: Double) throws -> Double {
    switch (bounds[name] ?? .null).rounded {
    case .null: missing
    case .number(let number): number < 0 ? number + Double(count) : number
    default: throw failure("Start and end indices of an array slice must be numbers")
    }
  }
  let size = Double(count)
  let start = try bound("start", or: 0)
  let end = try bound("end", or: size)
  let lower = start.isNaN ? 0 : max(0, min(start, size))
  let upper = end.isNaN ? 0 : max(lower, min(end, size))
  return Int(lower)..<max(Int(lower), Int(upper.rounded(.up)))
}

/// Every position at which `wanted` starts in `elements`.
private func occurrences(of wanted: [Value], in elements: [Value]) -> [Value] {
  guard !wanted.isEmpty, wanted.count <= elements.count else { return [] }
  return (0...(elements.count - wanted.count))
    .filter { start in
      wanted.indices.allSatisfy { Value.order(elements[start + $0], wanted[$0]) == .equal }
    }
    .map { .number(Double($0)) }
}
