/// An error in a JSON text, with its byte offset.
package struct JSONError: Error, Equatable, Sendable {
  package var message: String
  package var offset: Int
}

/// A strict JSON reader with limited depth, because the output of remote commands cannot be trusted.
package struct JSONReader: ~Copyable {
  private let bytes: [UInt8]
  private var position = 0
  private let depthLimit: Int

  package static func parse(_ bytes: [UInt8], depthLimit: Int = 256) throws(JSONError) -> Value {
    var reader = JSONReader(bytes: bytes, depthLimit: depthLimit)
    return try reader.document()
  }

  package static func parse(_ text: String, depthLimit: Int = 256) throws(JSONError) -> Value {
    try parse(Array(text.utf8), depthLimit: depthLimit)
  }

  private mutating func document() throws(JSONError) -> Value {
    let value = try value(depth: 0)
    skipSpace()
    guard position == bytes.count else { throw failure("unexpected text after the JSON value") }
    return value
  }

  private func failure(_ message: String) -> JSONError { JSONError(message: message, offset: position) }

  private mutating func skipSpace() {
    while position < bytes.count {
      switch bytes[position] {
      case 0x20, 0x09, 0x0A, 0x0D: position += 1
      default: return
      }
    }
  }

  private mutating func take(_ byte: UInt8) -> Bool {
    guard position < bytes.count, bytes[position] == byte else { return false }
    position += 1
    return true
  }

  private mutating func value(depth: Int) throws(JSONError) -> Value {
    skipSpace()
    guard position < bytes.count else { throw failure("the JSON text ends too early") }
    guard depth < depthLimit else { throw failure("nested more than \(depthLimit) levels deep") }
    switch bytes[position] {
    case UInt8(ascii: "{"): return try object(depth: depth)
    case UInt8(ascii: "["): return try array(depth: depth)
    case UInt8(ascii: "\""): return .string(try string())
    case UInt8(ascii: "t"): return try word("true", .bool(true))
    case UInt8(ascii: "f"): return try word("false", .bool(false))
    case UInt8(ascii: "n"): return try word("null", .null)
    default: return try number()
    }
  }

  private mutating func word(_ word: StaticString, _ value: Value) throws(JSONError) -> Value {
    let expected = Array(word.description.utf8)
    guard bytes[position...].starts(with: expected) else { throw failure("not a JSON value") }
    position += expected.count
    return value
  }

  private mutating func object(depth: Int) throws(JSONError) -> Value {
    position += 1
    var result = Value.Object()
    skipSpace()
    if take(UInt8(ascii: "}")) { return .object(result) }
    repeat {
      skipSpace()
      guard position < bytes.count, bytes[position] == UInt8(ascii: "\"") else {
        throw failure("expected a key in double quotes")
      }
      let key = try string()
      skipSpace()
      guard take(UInt8(ascii: ":")) else { throw failure("expected ':' after the key") }
      result[key] = try value(depth: depth + 1)
      skipSpace()
    } while take(UInt8(ascii: ","))
    guard take(UInt8(ascii: "}")) else { throw failure("expected ',' or '}'") }
    return .object(result)
  }

  private mutating func array(depth: Int) throws(JSONError) -> Value {
    position += 1
    var result: [Value] = []
    skipSpace()
    if take(UInt8(ascii: "]")) { return .array(result) }
    repeat {
      result.append(try value(depth: depth + 1))
      skipSpace()
    } while take(UInt8(ascii: ","))
    guard take(UInt8(ascii: "]")) else { throw failure("expected ',' or ']'") }
    return .array(result)
  }

  private mutating func number() throws(JSONError) -> Value {
    let start = position
    if let whole = smallNumber() { return .number(whole) }
    while position < bytes.count, isNumberByte(bytes[position]) { position += 1 }
    let text = bytes[start..<position]
    guard isJSONNumber(text) else {
      position = start
      throw failure("not a JSON value")
    }
    // A `Double` holds any number of up to 15 characters.
    if text.count <= 15, !text.contains(where: { $0 | 0x20 == UInt8(ascii: "e") }),
      let number = Double(String(decoding: text, as: UTF8.self))
    {
      return .number(number)
    }
    guard let number = Value(number: text) else {
      position = start
      throw failure("the exponent has more than nine digits")
    }
    return number
  }

  /// Fast path for short whole numbers; for anything else it returns nil and reads nothing.
  private mutating func smallNumber() -> Double? {
    var end = position
    var whole = 0
    while end < bytes.count, end - position < 10, bytes[end].isDigit {
      whole = whole * 10 + Int(bytes[end] &- UInt8(ascii: "0"))
      end += 1
    }
    guard end > position, end == bytes.count || !isNumberByte(bytes[end]),
      bytes[position] != UInt8(ascii: "0") || end == position + 1
    else { return nil }
    position = end
    return Double(whole)
  }

  private mutating func string() throws(JSONError) -> String {
    position += 1
    var text: [UInt8] = []
    // Copy runs of ordinary characters at once.
    var start = position
    while position < bytes.count {
      switch bytes[position] {
      case UInt8(ascii: "\""):
        let last = bytes[start..<position]
        position += 1
        return String(decoding: text.isEmpty ? last : text + last, as: UTF8.self)
      case UInt8(ascii: "\\"):
        text += bytes[start..<position]
        text += try escape()
        start = position
      case 0..<0x20: throw failure("a control character in a string is not escaped")
      default: position += 1
      }
    }
    throw failure("the string is never closed")
  }

  private mutating func escape() throws(JSONError) -> [UInt8] {
    position += 1
    guard position < bytes.count else { throw failure("the string is never closed") }
    let byte = bytes[position]
    position += 1
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return [byte]
    case UInt8(ascii: "b"): return [0x08]
    case UInt8(ascii: "f"): return [0x0C]
    case UInt8(ascii: "n"): return [0x0A]
    case UInt8(ascii: "r"): return [0x0D]
    case UInt8(ascii: "t"): return [0x09]
    case UInt8(ascii: "u"): return try unicodeEscape()
    default: throw failure("unknown escape in a string")
    }
  }

  /// A lone surrogate becomes U+FFFD, because some programs cut their output in the middle of a pair.
  private mutating func unicodeEscape() throws(JSONError) -> [UInt8] {
    let first = try fourHexDigits()
    var scalar = UInt32(first)
    if (0xD800..<0xDC00).contains(first), bytes[position...].starts(with: Array("\\u".utf8)) {
      let mark = position
      position += 2
      let second = try fourHexDigits()
      if (0xDC00..<0xE000).contains(second) {
        scalar = 0x10000 + (UInt32(first) - 0xD800) << 10 + (UInt32(second) - 0xDC00)
      } else {
        position = mark
      }
    }
    return Array(String(Character(Unicode.Scalar(scalar) ?? "\u{FFFD}")).utf8)
  }

  private mutating func fourHexDigits() throws(JSONError) -> UInt16 {
    let text = String(decoding: bytes[position...].prefix(4), as: UTF8.self)
    // `UInt16(_:radix:)` would also accept a sign.
    guard text.utf8.count == 4, text.utf8.allSatisfy({ $0.isDigit || $0.isLetter }),
      let digits = UInt16(text, radix: 16)
    else { throw failure("expected four hexadecimal digits after \\u") }
    position += 4
    return digits
  }
}

private func isNumberByte(_ byte: UInt8) -> Bool {
  switch byte {
  case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "+"), UInt8(ascii: "."),
    UInt8(ascii: "e"), UInt8(ascii: "E"):
    true
  default: false
  }
}

/// `-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?`
private func isJSONNumber(_ text: ArraySlice<UInt8>) -> Bool {
  var rest = text
  func digits() -> Int {
    let count = rest.prefix(while: \.isDigit).count
    rest = rest.dropFirst(count)
    return count
  }
  if rest.first == UInt8(ascii: "-") { rest = rest.dropFirst() }
  let leadingZero = rest.first == UInt8(ascii: "0")
  let whole = digits()
  guard whole > 0, !leadingZero || whole == 1 else { return false }
  if rest.first == UInt8(ascii: ".") {
    rest = rest.dropFirst()
    guard digits() > 0 else { return false }
  }
  if rest.first == UInt8(ascii: "e") || rest.first == UInt8(ascii: "E") {
    rest = rest.dropFirst()
    if rest.first == UInt8(ascii: "+") || rest.first == UInt8(ascii: "-") { rest = rest.dropFirst() }
    guard digits() > 0 else { return false }
  }
  return rest.isEmpty
}
