internal import Model

enum Order: Sendable { case less, equal, greater }

extension Value {
  /// jq's order of all values: null, false, true, numbers, strings, arrays, objects.
  /// A NaN on the left is less than every number and never equal to one.
  static func order(_ a: Value, _ b: Value) -> Order {
    switch (a, b) {
    case (.number(let a), .number(let b)):
      return a < b ? .less : (a == b ? .equal : (a.isNaN ? .less : .greater))
    case (.number, .exact), (.exact, .number), (.exact, .exact):
      return a == b ? .equal : (a.isLess(than: b) || a.numberValue?.isNaN == true ? .less : .greater)
    case (.string(let a), .string(let b)):
      return sameBytes(a, b) ? .equal : (precedesByBytes(a, b) ? .less : .greater)
    case (.array(let a), .array(let b)): return order(a, b)
    case (.object(let a), .object(let b)): return order(a, b)
    default: return order(a.rank, b.rank)
    }
  }

  var rank: Int {
    switch self {
    case .null: 0
    case .bool(false): 1
    case .bool(true): 2
    case .number, .exact: 3
    case .string: 4
    case .array: 5
    case .object: 6
    }
  }

  private static func order<Number: Comparable>(_ a: Number, _ b: Number) -> Order {
    a < b ? .less : (a == b ? .equal : .greater)
  }

  private static func order(_ a: [Value], _ b: [Value]) -> Order {
    for (a, b) in zip(a, b) {
      let order = order(a, b)
      if order != .equal { return order }
    }
    return order(a.count, b.count)
  }

  /// Compares the sorted keys first, then the values in the order of the keys.
  private static func order(_ a: Object, _ b: Object) -> Order {
    let keys = a.sortedKeys
    let byKeys = order(keys.map(Value.string), b.sortedKeys.map(Value.string))
    if byKeys != .equal { return byKeys }
    return order(keys.map { a[$0] ?? .null }, keys.map { b[$0] ?? .null })
  }

  /// jq's `contains`.
  func contains(_ part: Value) -> Bool {
    switch (self, part) {
    case (.object(let whole), .object(let part)):
      part.entries.allSatisfy { whole[$0.key]?.contains($0.value) ?? false }
    case (.array(let whole), .array(let part)):
      part.allSatisfy { wanted in whole.contains { $0.contains(wanted) } }
    case (.string(let whole), .string(let part)):
      part.isEmpty || !byteRanges(of: part, in: whole, limit: 1).isEmpty
    default: Value.order(self, part) == .equal
    }
  }
}

/// Where `part` stands in `whole`. The search continues after each match.
func byteRanges(of part: String, in whole: String, limit: Int = .max) -> [Range<Int>] {
  let part = Array(part.utf8)
  let whole = Array(whole.utf8)
  var ranges: [Range<Int>] = []
  var start = 0
  while start + part.count <= whole.count, ranges.count < limit, let first = part.first {
    let isMatch = whole[start] == first && whole[start...].starts(with: part)
    if isMatch { ranges.append(start..<start + part.count) }
    start += isMatch ? part.count : 1
  }
  return ranges
}

/// The strings before, between and after the byte ranges.
func pieces(of whole: String, between ranges: [Range<Int>]) -> [Value] {
  let bytes = Array(whole.utf8)
  let starts = [0] + ranges.map(\.upperBound)
  let ends = ranges.map(\.lowerBound) + [bytes.count]
  return zip(starts, ends).map { .string(text(bytes[$0..<max($0, $1)])) }
}
