import Model

extension ByteScanner {
  init(file bytes: [UInt8]) { self.init(bytes, at: bytes.startOfText) }

  var isAtLineEnd: Bool { isAtEnd || next == .newline || (next == .carriageReturn && peek(1) == .newline) }

  mutating func skipBlanks() { skip(while: \.isBlank) }

  /// Stops before the line feed.
  mutating func skipToLineEnd() {
    while !isAtLineEnd { position += 1 }
  }

  mutating func takeLineEnd() {
    _ = take(.carriageReturn)
    _ = take(.newline)
  }
}

extension UInt8 {
  static let newline = UInt8(ascii: "\n")
  static let carriageReturn = UInt8(ascii: "\r")
  static let space = UInt8(ascii: " ")
  static let tab = UInt8(ascii: "\t")
  static let hash = UInt8(ascii: "#")
  static let comma = UInt8(ascii: ",")
  static let colon = UInt8(ascii: ":")
  static let quote = UInt8(ascii: "\"")
  static let apostrophe = UInt8(ascii: "'")
  static let backslash = UInt8(ascii: "\\")
  static let dash = UInt8(ascii: "-")
  static let equals = UInt8(ascii: "=")
  static let openBrace = UInt8(ascii: "{")
  static let closeBrace = UInt8(ascii: "}")
  static let openBracket = UInt8(ascii: "[")
  static let closeBracket = UInt8(ascii: "]")
}

extension [UInt8] {
  func replacing(_ range: Range<Int>, with text: String) -> [UInt8] {
    Array(self[..<range.lowerBound]) + Array(text.utf8) + Array(self[range.upperBound...])
  }

  func inserting(_ text: String, at offset: Int) -> [UInt8] { replacing(offset..<offset, with: text) }

  /// The line ending that the text uses.
  var lineEnd: String {
    guard let first = firstIndex(of: .newline), first > 0, self[first - 1] == .carriageReturn else {
      return "\n"
    }
    return "\r\n"
  }

  /// The position after a byte order mark.
  var startOfText: Int { starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0 }

  func startOfLine(_ offset: Int) -> Int { self[..<offset].lastIndex(of: .newline).map { $0 + 1 } ?? 0 }

  /// The position after the line feed of the line that contains `offset`.
  func endOfLine(_ offset: Int) -> Int { self[offset...].firstIndex(of: .newline).map { $0 + 1 } ?? count }

  /// The whole lines that the range touches.
  func lines(_ range: Range<Int>) -> Range<Int> {
    startOfLine(range.lowerBound)..<endOfLine(range.upperBound - 1)
  }

  func removingLines(_ range: Range<Int>) -> [UInt8] { replacing(lines(range), with: "") }

  /// The range without the blanks at its end.
  func trimmed(_ range: Range<Int>) -> Range<Int> {
    range.lowerBound..<(self[range].lastIndex { !$0.isBlank }.map { $0 + 1 } ?? range.lowerBound)
  }

  func indentation(at offset: Int) -> String {
    String(decoding: self[startOfLine(offset)...].prefix { $0.isBlank }, as: UTF8.self)
  }

  /// Inserts `line` as a new line. `offset` must be the start of a line or the end of the text.
  func insertingLine(_ line: String, at offset: Int) -> [UInt8] {
    let isOpen = offset > 0 && self[offset - 1] != .newline
    return inserting(isOpen ? lineEnd + line : line + lineEnd, at: offset)
  }

  /// Inserts `line` below the range, with the same indentation.
  func insertingLine(_ line: String, below range: Range<Int>) -> [UInt8] {
    insertingLine(indentation(at: range.lowerBound) + line, at: lines(range).upperBound)
  }

  /// Adds `[name]` with its first line at the end, after an empty line.
  func addingSection(_ name: String, with line: String) -> [UInt8] {
    let gap = allSatisfy(\.isSpace) || suffix(2) == [.newline, .newline] ? "" : lineEnd
    return insertingLine("\(gap)[\(name)]\(lineEnd)\(line)", at: count)
  }
}
