/// The text as one word of any POSIX shell.
package func shellQuoted(_ text: String) -> String {
  var bytes: [UInt8] = [UInt8(ascii: "'")]
  bytes.reserveCapacity(text.utf8.count + 2)
  for byte in text.utf8 {
    if byte == UInt8(ascii: "'") { bytes += "'\\''".utf8 } else { bytes.append(byte) }
  }
  bytes.append(UInt8(ascii: "'"))
  return String(decoding: bytes, as: UTF8.self)
}

/// The same for people who read or type the command: a plain word gets no quotes.
package func shellWord(_ text: String) -> String {
  let isPlain = text.utf8.allSatisfy { isAlphanumeric($0, or: "-_./:@,+~") }
  return isPlain && !text.isEmpty ? text : shellQuoted(text)
}
