internal import Model

/// Converts a text like jq's `tonumber`.
func number(from text: String) throws -> Value {
  func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
  let trimmed = Array(text.utf8.drop(while: isSpace).reversed().drop(while: isSpace).reversed())
  if let number = Value(number: trimmed) { return number }
  if text == "nan" { return .number(.nan) }
  if text.isEmpty { throw failure("Expected JSON value (while parsing '')") }
  let isOneToken = text.utf8.allSatisfy { $0.isWordCharacter || "+-.".utf8.contains($0) }
  guard isOneToken, text.utf8.count < 100 else {
    throw failure("\(described(.string(text))) cannot be parsed as a number")
  }
  throw failure(
    "Invalid numeric literal at EOF at line 1, column \(text.utf8.count) (while parsing '\(text)')")
}
