internal import Model

/// Writes a record's data as JSON on one line, without secrets. Escapes every character that could move the cursor,
/// colour the terminal or reverse the reading direction.
struct DataWriter {
  let mask: SecretMask

  /// False when the value nests too deep to be read back.
  func write(_ value: Value, depth: Int = 0, into out: inout [UInt8]) -> Bool {
    guard depth < JournalFormat.depthLimit else { return false }
    switch value {
    case .number where !mask.isEmpty, .exact where !mask.isEmpty: writeMasked(number: value, into: &out)
    case .null, .bool, .number, .exact: value.write(into: &out)
    case .string(let text): writeString(text, into: &out)
    case .array(let elements):
      out.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        guard write(element, depth: depth + 1, into: &out) else { return false }
      }
      out.append(UInt8(ascii: "]"))
    case .object(let object):
      out.append(UInt8(ascii: "{"))
      for (index, entry) in object.entries.enumerated() {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        writeString(entry.key, into: &out)
        out.append(UInt8(ascii: ":"))
        guard write(entry.value, depth: depth + 1, into: &out) else { return false }
      }
      out.append(UInt8(ascii: "}"))
    }
    return true
  }

  /// A secret of digits may have been parsed as a number.
  private func writeMasked(number: Value, into out: inout [UInt8]) {
    let text = number.json()
    let masked = mask.apply(text)
    if masked == text { out += text.utf8 } else { escape(masked, into: &out) }
  }

  private func writeString(_ text: String, into out: inout [UInt8]) {
    escape(mask.isEmpty ? text : mask.apply(text), into: &out)
  }
}

/// Copies everything between two escaped characters at once. Most texts need no escape at all.
private func escape(_ text: String, into out: inout [UInt8]) {
  out.append(UInt8(ascii: "\""))
  let bytes = text.utf8Span.span
  var copied = 0
  var index = 0
  while index < bytes.count {
    let byte = bytes[index]
    if isPlain(byte) {
      index += 1
      continue
    }
    let scalar = text.unicodeScalars[text.utf8.index(text.startIndex, offsetBy: index)]
    let width = UTF8.width(scalar)
    if byte < 0x80 || isInvisible(scalar) {
      append(bytes.extracting(copied..<index), to: &out)
      escape(scalar, into: &out)
      copied = index + width
    }
    index += width
  }
  append(bytes.extracting(copied..<bytes.count), to: &out)
  out.append(UInt8(ascii: "\""))
}

func append(_ bytes: Span<UInt8>, to out: inout [UInt8]) {
  unsafe bytes.withUnsafeBufferPointer { unsafe out.append(contentsOf: $0) }
}

private func isPlain(_ byte: UInt8) -> Bool {
  byte >= 0x20 && byte < 0x7F && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
}

private func escape(_ scalar: Unicode.Scalar, into out: inout [UInt8]) {
  switch scalar {
  case "\"", "\\":
    out.append(UInt8(ascii: "\\"))
    out.append(UInt8(truncatingIfNeeded: scalar.value))
  case "\n": out.append("\\n" as StaticString)
  case "\t": out.append("\\t" as StaticString)
  case "\r": out.append("\\r" as StaticString)
  default:
    for unit in UTF16.encode(scalar) ?? UTF16.encodedReplacementCharacter {
      out.append("\\u" as StaticString)
      out.append(hex: UInt32(unit), digits: 4)
    }
  }
}

/// Control characters, line and paragraph separators, and format characters, such as joiners, tags and marks that
/// change the reading direction.
private func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
  switch scalar.properties.generalCategory {
  case .control, .format, .lineSeparator, .paragraphSeparator: true
  default: false
  }
}
