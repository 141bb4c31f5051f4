internal import Model

/// The formats that `@name` applies to a value, or to each interpolated value of a string.
enum TextFormat: String, CaseIterable, Sendable {
  case text = "@text"
  case json = "@json"
  case csv = "@csv"
  case tsv = "@tsv"
  case html = "@html"
  case uri = "@uri"
  case sh = "@sh"
  case base64 = "@base64"
  case base64d = "@base64d"

  func apply(_ value: Value, _ evaluator: Evaluator) throws -> String {
    let text: String
    switch self {
    case .text: text = try evaluator.text(value)
    case .json: text = try evaluator.json(value)
    case .csv: text = try joined(row(value), by: ",", evaluator)
    case .tsv: text = try joined(row(value), by: "\t", evaluator)
    case .sh: text = try joined(value.arrayValue ?? [value], by: " ", evaluator)
    case .html: text = escaped(try evaluator.text(value)) { Self.htmlEntities[$0] }
    case .uri: text = escaped(try evaluator.text(value), Self.percentEncoded)
    case .base64: text = base64Encoded(Array(try evaluator.text(value).utf8))
    case .base64d: text = try Self.decoded(try evaluator.text(value))
    }
    try evaluator.chargeString(bytes: text.utf8.count)
    return text
  }

  // MARK: Rows

  private func row(_ value: Value) throws -> [Value] {
    guard case .array(let fields) = value else {
      throw failure("\(described(value)) cannot be \(rawValue.dropFirst())-formatted, only array")
    }
    return fields
  }

  private func joined(_ fields: [Value], by separator: String, _ evaluator: Evaluator) throws -> String {
    var bytes = 0
    let texts = try fields.map { field in
      let text = try written(field)
      bytes += text.utf8.count
      try evaluator.chargeString(bytes: bytes)
      return text
    }
    return texts.joined(separator: separator)
  }

  private func written(_ field: Value) throws -> String {
    switch (self, field) {
    case (.sh, .string(let text)): shellQuoted(text)
    case (.sh, .array), (.sh, .object): throw failure("\(described(field)) can not be escaped for shell")
    case (.sh, _): field.json()
    case (.csv, .string(let text)): "\"" + escaped(text) { $0 == "\"" ? "\"\"" : nil } + "\""
    case (_, .string(let text)): escaped(text) { Self.tsvEscapes[$0] }
    case (_, .array), (_, .object): throw failure("\(described(field)) is not valid in a csv row")
    default: field == .null || field.numberValue?.isNaN == true ? "" : field.json()
    }
  }

  // MARK: Bytes

  private static let tsvEscapes: [Unicode.Scalar: String] = [
    "\t": "\\t", "\n": "\\n", "\r": "\\r", "\\": "\\\\",
  ]
  private static let htmlEntities: [Unicode.Scalar: String] = [
    "<": "&lt;", ">": "&gt;", "&": "&amp;", "'": "&apos;", "\"": "&quot;",
  ]

  private static func percentEncoded(_ scalar: Unicode.Scalar) -> String? {
    if scalar.utf8.allSatisfy({ $0.isWordCharacter || "-.!~*'()".utf8.contains($0) }) {
      return nil
    }
    return scalar.utf8.map { ($0 < 16 ? "%0" : "%") + String($0, radix: 16, uppercase: true) }.joined()
  }

  private static func decoded(_ text: String) throws -> String {
    let digits = text.utf8.filter { $0 != UInt8(ascii: "=") }
    guard digits.allSatisfy({ base64Value($0) != nil }) else {
      throw failure("\(described(.string(text))) is not valid base64 data")
    }
    guard digits.count % 4 != 1 else {
      throw failure("\(described(.string(text))) trailing base64 byte found")
    }
    return String(decoding: base64Decoded(digits), as: UTF8.self)
  }
}

/// Characters without a replacement stay as they are.
func escaped(_ text: String, _ replacement: (Unicode.Scalar) -> String?) -> String {
  var bytes: [UInt8] = []
  for scalar in text.unicodeScalars {
    if let replacement = replacement(scalar) { bytes += replacement.utf8 } else { bytes += scalar.utf8 }
  }
  return String(decoding: bytes, as: UTF8.self)
}

/// An incomplete last group gives its complete bytes.
private func base64Decoded(_ digits: [UInt8]) -> [UInt8] {
  var out: [UInt8] = []
  for start in stride(from: 0, to: digits.count, by: 4) {
    let group = digits[start..<min(start + 4, digits.count)].compactMap(base64Value)
    let bits = group.reduce(UInt32(0)) { $0 << 6 | $1 } << UInt32(6 * (4 - group.count))
    for position in 0..<(group.count - 1) { out.append(UInt8(bits >> UInt32(16 - 8 * position) & 255)) }
  }
  return out
}
