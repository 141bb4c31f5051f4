package import Model

extension YAMLScalar {
  /// The value in YAML 1.2's core schema; nil for null. Unlike `Value`, it keeps 1 and 1.0 apart.
  package var coreValue: SettingValue? {
    guard isPlain else { return .string(text) }
    if isNull { return nil }
    switch text {
    case "true", "True", "TRUE": return .bool(true)
    case "false", "False", "FALSE": return .bool(false)
    case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF": return .float(.infinity)
    case "-.inf", "-.Inf", "-.INF": return .float(-.infinity)
    case ".nan", ".NaN", ".NAN": return .float(.nan)
    default: return coreInt ?? coreDecimal ?? .string(text)
    }
  }

  /// A word that is a boolean in YAML 1.1 and a text in YAML 1.2.
  package var isLegacyBoolean: Bool {
    isPlain && ["yes", "no", "on", "off", "y", "n"].contains(text.lowercased())
  }

  private var coreInt: SettingValue? {
    if text.hasPrefix("0o") { return integer(text.dropFirst(2), radix: 8) }
    if text.hasPrefix("0x") { return integer(text.dropFirst(2), radix: 16) }
    return Int(text).map { .integer($0) }
  }

  /// `Int(_:radix:)` would also accept a sign.
  private func integer(_ digits: Substring, radix: Int) -> SettingValue? {
    guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && ($0.hexDigitValue ?? 16) < radix }) else {
      return nil
    }
    // A number above 128 bits becomes infinite, which is refused later. It must not become a text.
    guard let number = UInt128(digits, radix: radix) else { return .float(.infinity) }
    return Int(exactly: number).map { .integer($0) } ?? Value.integer(number).coreNumber
  }

  private var coreDecimal: SettingValue? { Value(number: text.utf8)?.coreNumber }
}

extension Value {
  fileprivate var coreNumber: SettingValue? {
    switch self {
    case .number(let number): .float(number)
    case .exact(let number): .exact(number)
    default: nil
    }
  }
}
