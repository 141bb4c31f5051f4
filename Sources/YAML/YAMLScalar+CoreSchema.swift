package import Model

/// The value of a plain scalar in YAML 1.2's core schema.
package enum CoreValue: Equatable {
  case null
  case bool(Bool)
  case int(Int)
  case float(Double)
  /// A number that neither `Int` nor `Double` can hold.
  case exact(ExactNumber)
  case text(String)
}

extension YAMLScalar {
  package var coreValue: CoreValue {
    guard isPlain else { return .text(text) }
    if isNull { return .null }
    switch text {
    case "true", "True", "TRUE": return .bool(true)
    case "false", "False", "FALSE": return .bool(false)
    case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF": return .float(.infinity)
    case "-.inf", "-.Inf", "-.INF": return .float(-.infinity)
    case ".nan", ".NaN", ".NAN": return .float(.nan)
    default: return coreInt ?? coreDecimal ?? .text(text)
    }
  }

  /// A word that is a boolean in YAML 1.1 and a text in YAML 1.2.
  package var isLegacyBoolean: Bool {
    isPlain && ["yes", "no", "on", "off", "y", "n"].contains(text.lowercased())
  }

  private var coreInt: CoreValue? {
    if text.hasPrefix("0o") { return integer(text.dropFirst(2), radix: 8) }
    if text.hasPrefix("0x") { return integer(text.dropFirst(2), radix: 16) }
    return Int(text).map { .int($0) }
  }

  /// `Int(_:radix:)` would also accept a sign.
  private func integer(_ digits: Substring, radix: Int) -> CoreValue? {
    guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && ($0.hexDigitValue ?? 16) < radix }) else {
      return nil
    }
    // A number above 128 bits becomes infinite, which is refused later. It must not become a text.
    guard let number = UInt128(digits, radix: radix) else { return .float(.infinity) }
    return Int(exactly: number).map { .int($0) } ?? Value.integer(number).coreNumber
  }

  private var coreDecimal: CoreValue? { Value(number: text.utf8)?.coreNumber }
}

extension Value {
  fileprivate var coreNumber: CoreValue? {
    switch self {
    case .number(let number): .float(number)
    case .exact(let number): .exact(number)
    default: nil
    }
  }
}
