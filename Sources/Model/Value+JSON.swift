extension Value {
  /// Compact JSON on one line, like `jq -c`. `sortedKeys` makes it canonical.
  package func json(sortedKeys: Bool = false) -> String {
    var out: [UInt8] = []
    write(into: &out, sortedKeys: sortedKeys)
    return String(decoding: out, as: UTF8.self)
  }

  /// Stops soon after `limit` bytes, for excerpts of large values.
  package func write(into out: inout [UInt8], sortedKeys: Bool = false, limit: Int = .max) {
    guard out.count < limit else { return }
    switch self {
    case .null: out.append("null" as StaticString)
    case .bool(let flag): out.append(flag ? "true" : "false" as StaticString)
    case .number(let number): writeJSONNumber(number, into: &out)
    case .exact(let number): out += number.text.utf8.prefix(limit - out.count)
    case .string(let text): writeJSONString(text, into: &out, limit: limit)
    case .array(let elements):
      out.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() where out.count < limit {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        element.write(into: &out, sortedKeys: sortedKeys, limit: limit)
      }
      out.append(UInt8(ascii: "]"))
    case .object(let object):
      out.append(UInt8(ascii: "{"))
      let keys = sortedKeys ? object.sortedKeys : object.keys
      for (index, key) in keys.enumerated() where out.count < limit {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        writeJSONString(key, into: &out, limit: limit)
        out.append(UInt8(ascii: ":"))
        (object[key] ?? .null).write(into: &out, sortedKeys: sortedKeys, limit: limit)
      }
      out.append(UInt8(ascii: "}"))
    }
  }
}

/// Same result as `jsonNumber`, but faster for whole numbers.
package func writeJSONNumber(_ number: Double, into out: inout [UInt8]) {
  if let whole = Int64(exactly: number), whole.magnitude < 1 << 53, whole != 0 || number.sign == .plus {
    if whole < 0 { out.append(UInt8(ascii: "-")) }
    out.append(decimal: whole.magnitude)
  } else {
    out += jsonNumber(number).utf8
  }
}

/// The shortest digits that read back as the same number, with an exponent only to avoid many zeros.
/// NaN becomes null and infinity the largest finite number, because JSON has neither.
package func jsonNumber(_ number: Double) -> String {
  if number.isNaN { return "null" }
  if number.isInfinite {
    return jsonNumber(number < 0 ? -Double.greatestFiniteMagnitude : .greatestFiniteMagnitude)
  }
  return DecimalDigits(number)?.text ?? "null"
}

package func writeJSONString(
  _ text: String, into out: inout [UInt8], limit: Int = .max, escapesDelete: Bool = true
) {
  out.append(UInt8(ascii: "\""))
  for byte in text.utf8 {
    if out.count >= limit { return }
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"): out += [UInt8(ascii: "\\"), byte]
    case 0x08: out += "\\b".utf8
    case 0x09: out += "\\t".utf8
    case 0x0A: out += "\\n".utf8
    case 0x0C: out += "\\f".utf8
    case 0x0D: out += "\\r".utf8
    case 0x7F where !escapesDelete: out.append(byte)
    case 0..<0x20, 0x7F:
      out.append("\\u" as StaticString)
      out.append(hex: UInt32(byte), digits: 4)
    default: out.append(byte)
    }
  }
  out.append(UInt8(ascii: "\""))
}
