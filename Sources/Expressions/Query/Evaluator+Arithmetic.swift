internal import Model

extension Evaluator {
  /// Comparing two values takes at most as long as walking one of them.
  func order(_ a: Value, _ b: Value) throws -> Order {
    try chargeForSize(of: a)
    return Value.order(a, b)
  }

  func add(_ a: Value, _ b: Value) throws -> Value {
    switch (a.rounded, b.rounded) {
    case (.null, _): return b
    case (_, .null): return a
    case (.number(let a), .number(let b)): return .number(a + b)
    case (.string(let a), .string(let b)):
      try chargeString(bytes: a.utf8.count + b.utf8.count)
      return .string(a + b)
    case (.array(let a), .array(let b)):
      try charge(1 + (a.count + b.count) >> 6)
      return .array(a + b)
    case (.object(var a), .object(let b)):
      try charge(a.count >> 4 + b.count)
      for (key, value) in b.entries { a[key] = value }
      return .object(a)
    default: throw failure("\(described(a)) and \(described(b)) cannot be added")
    }
  }

  func subtract(_ a: Value, _ b: Value) throws -> Value {
    switch (a.rounded, b.rounded) {
    case (.number(let a), .number(let b)): return .number(a - b)
    case (.array(let elements), .array(let unwanted)):
      try charge(elements.count &* unwanted.count)
      return .array(try elements.filter { a in try !unwanted.contains { try order(a, $0) == .equal } })
    default: throw failure("\(described(a)) and \(described(b)) cannot be subtracted")
    }
  }

  func multiply(_ a: Value, _ b: Value) throws -> Value {
    switch (a.rounded, b.rounded) {
    case (.number(let a), .number(let b)): return .number(a * b)
    case (.string(let text), .number(let times)), (.number(let times), .string(let text)):
      guard times > 0 else { return .null }
      let count = max(1, wholeIndex(times))
      guard count <= limits.stringBytes else { throw exceeded("the query repeats a string too often") }
      try chargeString(bytes: text.utf8.count.multipliedReportingOverflow(by: count).partialValue)
      return .string(String(repeating: text, count: count))
    case (.object(let a), .object(let b)): return .object(try merge(a, b))
    default: throw failure("\(described(a)) and \(described(b)) cannot be multiplied")
    }
  }

  private func merge(_ a: Value.Object, _ b: Value.Object) throws -> Value.Object {
    var merged = a
    for (key, new) in b.entries {
      try charge()
      if case .object(let new) = new, case .object(let old) = merged[key] ?? .null {
        merged[key] = .object(try merge(old, new))
      } else {
        merged[key] = new
      }
    }
    return merged
  }

  func divide(_ a: Value, _ b: Value) throws -> Value {
    switch (a.rounded, b.rounded) {
    case (.number(let dividend), .number(let divisor)):
      guard divisor != 0 else {
        throw failure("\(described(a)) and \(described(b)) cannot be divided because the divisor is zero")
      }
      return .number(dividend / divisor)
    case (.string(let text), .string(let separator)): return try split(text, separator)
    default: throw failure("\(described(a)) and \(described(b)) cannot be divided")
    }
  }

  func remainder(_ a: Value, _ b: Value) throws -> Value {
    guard case (.number(let dividend), .number(let divisor)) = (a.rounded, b.rounded) else {
      throw failure("\(described(a)) and \(described(b)) cannot be divided (remainder)")
    }
    let whole = machineInteger(divisor)
    guard whole != 0 else {
      throw failure(
        "\(described(a)) and \(described(b)) cannot be divided (remainder) because the divisor is zero")
    }
    return .number(Double(whole == -1 ? 0 : machineInteger(dividend) % whole))
  }

  func split(_ text: String, _ separator: String) throws -> Value {
    try chargeString(bytes: text.utf8.count)
    if text.isEmpty { return .array([]) }
    if separator.isEmpty {
      try charge(text.utf8.count >> 3)
      return .array(text.unicodeScalars.map { .string(String($0)) })
    }
    let ranges = byteRanges(of: separator, in: text, limit: limits.steps)
    try charge(ranges.count + 1)
    return .array(pieces(of: text, between: ranges))
  }

  // MARK: Sizes

  /// Charges for walking the whole value.
  func chargeForSize(of value: Value) throws {
    switch value {
    case .null, .bool, .number, .exact: break
    case .string(let text): try charge(text.utf8.count >> 6)
    case .array(let elements):
      try charge(elements.count >> 3)
      for element in elements { try chargeForSize(of: element) }
    case .object(let object):
      try charge(1 + object.count >> 2)
      for (_, element) in object.entries { try chargeForSize(of: element) }
    }
  }

  /// Refuses values that would nest too deeply, because values are walked and released by recursion.
  func checkDepth(of value: Value, under levels: Int) throws {
    guard levels <= limits.valueDepth else {
      throw exceeded("the query builds a value nested more than \(limits.valueDepth) levels deep")
    }
    switch value {
    case .null, .bool, .number, .exact, .string: break
    case .array(let elements):
      try charge(1 + elements.count >> 3)
      for element in elements { try checkDepth(of: element, under: levels + 1) }
    case .object(let object):
      try charge(1 + object.count >> 3)
      for (_, element) in object.entries { try checkDepth(of: element, under: levels + 1) }
    }
  }
}

/// Converts a number to a 64-bit integer like C does on this machine.
private func machineInteger(_ number: Double) -> Int64 {
  Int64(exactly: number.rounded(.towardZero)) ?? .min
}

/// A value for messages: its type and the start of its text.
func described(_ value: Value) -> String { "\(value.typeName) (\(value.excerpt(limit: 14)))" }

extension Value {
  /// The start of the value's JSON, cut like in jq's messages.
  func excerpt(limit: Int) -> String {
    var bytes: [UInt8] = []
    write(into: &bytes, limit: limit + 1)
    guard bytes.count > limit else { return String(decoding: bytes, as: UTF8.self) }
    return String(decoding: bytes.prefix(limit - 3), as: UTF8.self) + "..."
  }
}
