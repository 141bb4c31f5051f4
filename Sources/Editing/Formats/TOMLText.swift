import Model

/// A TOML number or boolean; nil for anything else.
func tomlScalar(_ text: String) -> SettingValue? {
  if let flag = Bool(text) { return .bool(flag) }
  let digits = text.utf8.split(separator: UInt8(ascii: "_"), omittingEmptySubsequences: false)
  // An underscore is allowed only between two digits.
  guard digits.dropFirst().allSatisfy({ $0.first?.isWordCharacter == true }),
    digits.dropLast().allSatisfy({ $0.last?.isWordCharacter == true })
  else { return nil }
  let plain = text.replacing("_", with: "")
  for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] where plain.hasPrefix(prefix) {
    let body = plain.dropFirst(2)
    guard body.first?.isHexDigit ?? false else { return nil }
    return Int(body, radix: radix).map { .integer($0) }
  }
  // The rest is a number of JSON, but it may have a plus sign.
  return plain.hasPrefix("+-")
    ? nil : SettingValue(decimal: String(plain.dropFirst(plain.hasPrefix("+") ? 1 : 0)))
}

/// Valid TOML numbers that `SettingValue` cannot hold.
func isTOMLSpecialNumber(_ text: String) -> Bool {
  let unsigned = text.hasPrefix("+") || text.hasPrefix("-") ? text.dropFirst() : text[...]
  return unsigned == "inf" || unsigned == "nan"
    || (text.utf8.count > 18 && unsigned.utf8.allSatisfy(\.isDigit))
}

/// Checks only the shape of dates and times, because belay does not use their value.
func isTOMLDate(_ text: String) -> Bool {
  let shape = text.utf8.map { $0.isDigit ? UInt8(ascii: "0") : $0 }
  let (date, time) = ("0000-00-00".utf8, "00:00:00".utf8)
  guard shape.starts(with: date) else { return shape.starts(with: time) }
  return shape.count == date.count || shape.dropFirst(date.count + 1).starts(with: time)
}

/// A string is written as in JSON: TOML has the same escapes, except `\/`.
func tomlText(_ value: SettingValue) -> String {
  value.written(float: { number in
    let digits = jsonNumber(number)
    return digits.contains(where: { $0 == "." || $0 == "e" }) ? digits : digits + ".0"
  })
}

func tomlKey(_ name: String) -> String {
  let isBare = !name.isEmpty && name.utf8.allSatisfy { $0.isWordCharacter || $0 == .dash }
  return isBare ? name : jsonText(name)
}
