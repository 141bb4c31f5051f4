import Model

/// `KEY=value` lines for a shell or for systemd's `EnvironmentFile=`. belay writes only what both read in the same way.
struct EnvDocument: SettingsDocument {
  let bytes: [UInt8]
  private var entries: [Entry] = []

  private struct Entry {
    var key: String
    var keyRange: Range<Int>
    var value: Range<Int>
    /// The position of a `#` after a blank: a comment for a shell, but part of the value for systemd.
    var ambiguity: Int?
  }

  init(_ bytes: [UInt8]) throws(EditFault) {
    self.bytes = bytes
    var scanner = ByteScanner(file: bytes)
    while !scanner.isAtEnd {
      scanner.skipBlanks()
      if scanner.isAtLineEnd || scanner.next == .hash || scanner.next == UInt8(ascii: ";") {
        scanner.skipToLineEnd()
      } else {
        try readEntry(&scanner)
      }
      scanner.takeLineEnd()
    }
  }

  private mutating func readEntry(_ scanner: inout ByteScanner) throws(EditFault) {
    let start = scanner.position
    if scanner.take("export ") { scanner.skipBlanks() }
    let keyRange = scanner.skip(while: \.isWordCharacter)
    guard !keyRange.isEmpty, scanner.take(.equals) else {
      throw EditFault("a line must be a comment or KEY=value", at: start)
    }
    let value = scanner.position
    var ambiguity: Int?
    while !scanner.isAtLineEnd, let next = scanner.next {
      let place = scanner.position
      if next == .quote || next == .apostrophe {
        try skipQuoted(&scanner)
        continue
      }
      if next == .hash, place > value, bytes[place - 1].isBlank { ambiguity = ambiguity ?? place }
      scanner.position += 1
      if next == .backslash, scanner.isAtLineEnd, !scanner.isAtEnd {
        ambiguity = ambiguity ?? place
        scanner.takeLineEnd()
      }
    }
    let range = bytes.trimmed(value..<scanner.position)
    entries.append(Entry(key: scanner.text(keyRange), keyRange: keyRange, value: range, ambiguity: ambiguity))
  }

  private func skipQuoted(_ scanner: inout ByteScanner) throws(EditFault) {
    let start = scanner.position
    let quote = bytes[start]
    scanner.position += 1
    while let next = scanner.next, next != quote {
      scanner.position += next == .backslash && quote == .quote ? 2 : 1
    }
    guard scanner.take(quote) else { throw EditFault("this text does not end", at: start) }
  }

  /// The value without its quotes; nil if it has several parts, escapes or expansions.
  private static func meaning(_ value: ArraySlice<UInt8>) -> String? {
    if value.allSatisfy(isBare) { return String(decoding: value, as: UTF8.self) }
    guard let first = value.first, value.count > 1, value.last == first else { return nil }
    let inside = value.dropFirst().dropLast()
    guard first == .apostrophe || first == .quote else { return nil }
    let special = first == .quote ? "\"\\$`" : "'"
    return inside.contains(where: special.utf8.contains) ? nil : String(decoding: inside, as: UTF8.self)
  }

  private static func isBare(_ byte: UInt8) -> Bool {
    byte.isWordCharacter || "./:@%+,=-".utf8.contains(byte)
  }

  var leaves: [SettingLeaf] { entries.map { ([$0.key], $0.value) } }

  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8] {
    guard path.count == 1, let key = path.first, key.utf8.allSatisfy(\.isWordCharacter),
      key.utf8.first?.isNameStart == true
    else { throw EditFault("\(SettingPath(path)) is not a valid name for a variable", at: 0) }
    let plain = try value.plainText(in: "an environment file")
    guard let entry = try find(key) else {
      return bytes.insertingLine("\(key)=\(try written(plain))", at: bytes.count)
    }
    if Self.meaning(bytes[entry.value]) == plain { return bytes }
    if let ambiguity = entry.ambiguity {
      throw EditFault("a shell and systemd disagree whether this belongs to \(key)", at: ambiguity)
    }
    return bytes.replacing(entry.value, with: try written(plain))
  }

  func removing(_ path: [String]) throws(EditFault) -> [UInt8] {
    guard path.count == 1, let key = path.first, let entry = try find(key) else { return bytes }
    if let ambiguity = entry.ambiguity {
      throw EditFault("a shell and systemd disagree whether this belongs to \(key)", at: ambiguity)
    }
    return bytes.removingLines(entry.keyRange.lowerBound..<entry.value.upperBound)
  }

  private func find(_ key: String) throws(EditFault) -> Entry? {
    let same = entries.filter { $0.key == key }
    if same.count > 1 {
      throw EditFault(
        "\(key) is set twice, so belay cannot tell which one to change", at: same[1].keyRange.lowerBound)
    }
    return same.first
  }

  /// Writes the value plain, in single quotes, or in double quotes with the four escapes that shells and systemd share.
  private func written(_ text: String) throws(EditFault) -> String {
    guard !text.utf8.contains(where: { $0 < 0x20 && $0 != .tab }) else {
      throw EditFault("an environment file has no way to write this value", at: 0)
    }
    if text.utf8.allSatisfy(Self.isBare) { return text }
    if !text.utf8.contains(.apostrophe) { return "'\(text)'" }
    var escaped = text
    for character in ["\\", "\"", "$", "`"] { escaped = escaped.replacing(character, with: "\\" + character) }
    return "\"\(escaped)\""
  }
}
