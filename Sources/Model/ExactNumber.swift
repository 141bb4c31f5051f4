/// A number such as 9007199254740993 that a `Double` cannot hold, with all its digits.
package struct ExactNumber: Hashable, Sendable {
  /// The number in JSON. Equal numbers have equal texts.
  package let text: String
  /// The nearest `Double`.
  package let double: Double

  package var isWhole: Bool { !text.utf8.contains { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: "e") } }
}

extension Value {
  /// Reads a number exactly. Nil if the text is not a number or its exponent has more than nine digits.
  /// Also accepts `+1`, `01`, `.5` and `5.`, which JSON does not.
  package init?(number text: some Collection<UInt8>) {
    guard let digits = DecimalDigits(text), let double = Double(digits.text) else { return nil }
    // A `Double` holds every decimal number of up to 15 digits, unless it is extremely large or small.
    let isOrdinary = digits.digits.count <= 15 && abs(digits.point) < 300
    if isOrdinary || DecimalDigits(double) == digits {
      self = .number(double)
    } else {
      self = .exact(ExactNumber(text: digits.text, double: double))
    }
  }

  package static func integer(_ number: some BinaryInteger) -> Value {
    if let small = Int64(exactly: number), small.magnitude <= 1 << 53 { return .number(Double(small)) }
    return Value(number: number.description.utf8) ?? .number(Double(number))
  }

  /// The negated number; nil if the value is not a number.
  package var negated: Value? {
    switch self {
    case .number(let number): .number(-number)
    case .exact(let number):
      Value(number: (number.text.hasPrefix("-") ? String(number.text.dropFirst()) : "-" + number.text).utf8)
    default: nil
    }
  }

  /// The value for arithmetic: exact numbers become the nearest `Double`.
  package var rounded: Value { if case .exact(let number) = self { .number(number.double) } else { self } }

  /// Compares two numbers exactly; false if one is not a number.
  package func isLess(than other: Value) -> Bool {
    guard let a = numberValue, let b = other.numberValue else { return false }
    if a != b { return a < b }
    guard let own = exactDigits, let others = other.exactDigits else {
      // The nearest `Double` of an exact number may be infinity, but the number is still smaller.
      return a > 0
        ? exactDigits != nil && other.exactDigits == nil : exactDigits == nil && other.exactDigits != nil
    }
    return own < others
  }

  private var exactDigits: DecimalDigits? {
    switch self {
    case .number(let number): DecimalDigits(number)
    case .exact(let number): DecimalDigits(number.text.utf8)
    default: nil
    }
  }
}

/// The number `0.digits` times ten to the power of `point`.
/// Zero has no digits; other numbers have no zeros at either end.
struct DecimalDigits: Comparable {
  var isNegative = false
  var digits: [UInt8] = []
  var point = 0

  /// The fewest digits that read back as the same `Double`; nil for infinity and NaN.
  init?(_ number: Double) { self.init(number.description.utf8) }

  init?(_ text: some Collection<UInt8>) {
    var rest = text[...]
    if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") {
      isNegative = sign == UInt8(ascii: "-")
      rest = rest.dropFirst()
    }
    let whole = rest.prefix(while: \.isDigit)
    rest = rest.dropFirst(whole.count)
    digits.append(contentsOf: whole)
    if rest.first == UInt8(ascii: ".") {
      let fraction = rest.dropFirst().prefix(while: \.isDigit)
      rest = rest.dropFirst(1 + fraction.count)
      digits.append(contentsOf: fraction)
    }
    guard !digits.isEmpty, let exponent = Self.exponent(rest) else { return nil }
    let zeros = digits.prefix { $0 == UInt8(ascii: "0") }.count
    digits.removeFirst(zeros)
    while digits.last == UInt8(ascii: "0") { digits.removeLast() }
    point = digits.isEmpty ? 0 : whole.count - zeros + exponent
  }

  /// The limit of nine digits prevents an overflow and keeps comparisons fast.
  private static func exponent(_ text: some Collection<UInt8>) -> Int? {
    guard let mark = text.first else { return 0 }
    var digits = text.dropFirst()
    if digits.first == UInt8(ascii: "-") || digits.first == UInt8(ascii: "+") { digits = digits.dropFirst() }
    guard mark | 0x20 == UInt8(ascii: "e"), !digits.isEmpty, digits.allSatisfy(\.isDigit),
      digits.drop(while: { $0 == UInt8(ascii: "0") }).count <= 9
    else { return nil }
    return Int(String(decoding: text.dropFirst(), as: UTF8.self))
  }

  /// Uses an exponent only if the number would need many zeros.
  /// Whole numbers of up to 40 digits never get one, because they may be identifiers.
  var text: String {
    let sign = isNegative ? "-" : ""
    if digits.isEmpty { return sign + "0" }
    let all = String(decoding: digits, as: UTF8.self)
    if point <= -4 || point > max(40, digits.count + 15) { return sign + scientific(all) }
    if point <= 0 { return sign + "0." + String(repeating: "0", count: -point) + all }
    if point >= digits.count { return sign + all + String(repeating: "0", count: point - digits.count) }
    return sign + all.prefix(point) + "." + all.dropFirst(point)
  }

  private func scientific(_ digits: String) -> String {
    let fraction = digits.count > 1 ? "." + digits.dropFirst() : ""
    let exponent = point - 1
    let size = String(abs(exponent))
    return "\(digits.prefix(1))\(fraction)e\(exponent < 0 ? "-" : "+")\(size.count < 2 ? "0" : "")\(size)"
  }

  static func < (a: Self, b: Self) -> Bool {
    if a.signum != b.signum { return a.signum < b.signum }
    return a.isNegative ? b.hasSmallerSize(than: a) : a.hasSmallerSize(than: b)
  }

  private var signum: Int { digits.isEmpty ? 0 : isNegative ? -1 : 1 }

  private func hasSmallerSize(than other: Self) -> Bool {
    point == other.point ? digits.lexicographicallyPrecedes(other.digits) : point < other.point
  }

  /// Ignores the sign of zero.
  static func == (a: Self, b: Self) -> Bool {
    a.signum == b.signum && a.point == b.point && a.digits == b.digits
  }
}
