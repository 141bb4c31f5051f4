import Model

/// Whether a pattern matches only characters without a meaning in a shell. Returns false if in doubt.
package func allowsOnlyPlainText(_ pattern: String) -> Bool {
  var rest = Array(pattern.utf8)[...]
  while let byte = rest.popFirst() {
    switch byte {
    case UInt8(ascii: "\\"): guard isPlainEscape(rest.popFirst()) else { return false }
    case UInt8(ascii: "["): guard isPlainClass(&rest) else { return false }
    case UInt8(ascii: "{"): rest = rest.drop { $0.isDigit || $0 == UInt8(ascii: ",") }.dropFirst()
    case UInt8(ascii: "."): return false
    default: guard isPlain(byte) || "()|*?^$".utf8.contains(byte) else { return false }
    }
  }
  return true
}

private func isPlainEscape(_ byte: UInt8?) -> Bool {
  byte.map { "dw".utf8.contains($0) || "@%+:,./-".utf8.contains($0) } ?? false
}

/// Checks a character class after its `[`, and consumes the `]`.
private func isPlainClass(_ rest: inout ArraySlice<UInt8>) -> Bool {
  var previous: UInt8?
  while let byte = rest.popFirst(), byte != UInt8(ascii: "]") {
    if byte == UInt8(ascii: "\\") {
      guard isPlainEscape(rest.popFirst()) else { return false }
    } else if byte == UInt8(ascii: "-"), let first = previous, let last = rest.first,
      last != UInt8(ascii: "]")
    {
      guard (first...max(first, last)).allSatisfy(isPlain) else { return false }
    } else if !isPlain(byte) {
      return false
    }
    previous = byte
  }
  return true
}
