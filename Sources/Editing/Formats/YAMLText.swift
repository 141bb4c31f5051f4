import Model

func yamlText(_ value: SettingValue) -> String { value.written(string: yamlText, float: yamlNumber) }

/// Plain if every version of YAML reads it as a string; otherwise in double quotes with JSON's escapes.
func yamlText(_ text: String) -> String {
  if isPlainText(text) { return text }
  var written = ""
  for scalar in jsonText(text).unicodeScalars {
    if isUnprintable(scalar) {
      let digits = String(scalar.value, radix: 16, uppercase: true)
      written += "\\u" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    } else {
      written.unicodeScalars.append(scalar)
    }
  }
  return written
}

/// Characters that YAML 1.1 treats as line ends or does not allow.
private func isUnprintable(_ scalar: Unicode.Scalar) -> Bool {
  switch scalar.value {
  case 0x7F...0x9F, 0x2028, 0x2029, 0xFEFF, 0xFFFE, 0xFFFF: true
  default: false
  }
}

private func isPlainText(_ text: String) -> Bool {
  guard let first = text.utf8.first, first.isNameStart || first == UInt8(ascii: "/") else { return false }
  let allowed = Array("/.-+@%".utf8)
  return text.utf8.allSatisfy { $0.isWordCharacter || allowed.contains($0) }
    && !wordsWithMeaning.contains(text.lowercased())
}

private let wordsWithMeaning: Set<String> = [
  "true", "false", "yes", "no", "on", "off", "y", "n", "null", "_",
]

/// YAML 1.1 accepts a floating-point number with an exponent only if it also has a decimal point.
private func yamlNumber(_ number: Double) -> String {
  let digits = jsonNumber(number)
  if digits.contains(".") { return digits }
  guard let exponent = digits.firstIndex(of: "e") else { return digits + ".0" }
  return digits[..<exponent] + ".0" + digits[exponent...]
}

/// The value of a plain scalar on one line; nil for null, and if versions of YAML disagree.
func yamlScalar(_ text: String) -> SettingValue? {
  switch text {
  case "true", "True", "TRUE": .bool(true)
  case "false", "False", "FALSE": .bool(false)
  case _ where isPlainText(text): .string(text)
  // Versions of YAML disagree about exponents.
  default: text.utf8.contains(where: \.isLetter) ? nil : SettingValue(decimal: text)
  }
}
