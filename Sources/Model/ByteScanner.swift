/// Reads a text byte by byte.
package struct ByteScanner {
  package let bytes: [UInt8]
  package var position: Int

  package init(_ bytes: [UInt8], at position: Int = 0) {
    self.bytes = bytes
    self.position = position
  }

  package var isAtEnd: Bool { position >= bytes.count }
  package var next: UInt8? { peek(0) }
  package var rest: ArraySlice<UInt8> { bytes.dropFirst(position) }

  package func peek(_ distance: Int) -> UInt8? {
    bytes.indices.contains(position + distance) ? bytes[position + distance] : nil
  }

  package mutating func takeNext() -> UInt8? {
    guard let next else { return nil }
    position += 1
    return next
  }

  package mutating func take(_ byte: UInt8) -> Bool { next == byte && takeNext() != nil }

  package mutating func take(_ text: String) -> Bool {
    guard next == text.utf8.first, rest.starts(with: text.utf8) else { return false }
    position += text.utf8.count
    return true
  }

  /// Returns the range of the skipped bytes.
  @discardableResult package mutating func skip(while holds: (UInt8) -> Bool) -> Range<Int> {
    let start = position
    while let next, holds(next) { position += 1 }
    return start..<position
  }

  /// Skips white space, and comments from `#` to the end of the line.
  package mutating func skipSpaceAndComments() {
    skip(while: \.isSpace)
    while take("#") {
      skip { $0 != UInt8(ascii: "\n") }
      skip(while: \.isSpace)
    }
  }

  package func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }
}

/// Classes of ASCII characters. They are inlinable, because lexers in other modules ask for each byte.
extension UInt8 {
  @inlinable package var isDigit: Bool { self &- UInt8(ascii: "0") < 10 }
  @inlinable package var isLetter: Bool { (self | 0x20) &- UInt8(ascii: "a") < 26 }
  @inlinable package var isNameStart: Bool { isLetter || self == UInt8(ascii: "_") }
  @inlinable package var isWordCharacter: Bool { isNameStart || isDigit }
  @inlinable package var isBlank: Bool { self == UInt8(ascii: " ") || self == UInt8(ascii: "\t") }
  @inlinable package var isSpace: Bool { isBlank || self == UInt8(ascii: "\n") || self == UInt8(ascii: "\r") }

  /// The meaning of this byte after a backslash, for the escapes that queries and TOML share.
  package var unescaped: UInt8? {
    zip(#"bfnrt"\"#.utf8, "\u{8}\u{C}\n\r\t\"\\".utf8).first { $0.0 == self }?.1
  }
}
