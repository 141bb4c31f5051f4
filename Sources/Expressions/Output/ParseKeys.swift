internal import Model

/// Parses lines of `key: value`, `key = value` or `key=value`; the first separator counts.
/// Values stay strings, so that 64-bit identifiers keep all digits.
func parseKeys(_ output: [OutputLine]) throws(OutputError) -> Value {
  var object = Value.Object()
  for line in output {
    let bytes = line.trimmed
    if bytes.isEmpty || bytes.first == UInt8(ascii: "#") { continue }
    guard let (key, value) = keyAndValue(bytes) else {
      throw line.failure("expected `key: value` or `key = value`")
    }
    object[text(key)] = .string(text(value))
  }
  return .object(object)
}

private func keyAndValue(_ line: ArraySlice<UInt8>) -> (ArraySlice<UInt8>, ArraySlice<UInt8>)? {
  // A key in quotes may contain a separator.
  let quote = UInt8(ascii: "\"")
  let rest = line.first == quote ? line.dropFirst().drop { $0 != quote } : line
  guard let mark = rest.firstIndex(where: ":=".utf8.contains) else { return nil }
  let key = unquoted(trim(line[..<mark]))
  return key.isEmpty ? nil : (key, unquoted(trim(line[(mark + 1)...])))
}

private func unquoted(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
  let quote = UInt8(ascii: "\"")
  return text.count >= 2 && text.first == quote && text.last == quote ? text.dropFirst().dropLast() : text
}
