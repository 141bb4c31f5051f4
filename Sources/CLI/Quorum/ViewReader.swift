import Model
import Platform

/// Reads views from standard input: one JSON object on each line, or a pretty-printed one, from a line with only `{` to
/// a line that starts with `}`.
struct ViewReader: ~Copyable {
  struct View {
    /// The first line of the view.
    var line: Int
    var bytes: [UInt8]
    /// Why the view cannot be parsed.
    var problem: String?
  }

  /// Enough for thousands of members.
  static let sizeLimit = 1 << 20

  private var lines = InputLines(of: 0, limit: sizeLimit)
  private var number = 0
  private var pending: (line: InputLines.Line, number: Int)?

  mutating func next() throws -> View? {
    while let (line, number) = try take() {
      switch line {
      case .tooLong:
        return View(line: number, bytes: [], problem: "the line is longer than \(byteSize(Self.sizeLimit))")
      case .text(let bytes):
        let text = bytes.drop(while: isBlank)
        if text.isEmpty { continue }
        let isOpen = text.first == UInt8(ascii: "{") && text.dropFirst().allSatisfy(isBlank)
        return isOpen ? try block(from: bytes, at: number) : View(line: number, bytes: bytes)
      }
    }
    return nil
  }

  private mutating func block(from first: [UInt8], at start: Int) throws -> View {
    var bytes = first
    while let (line, number) = try take() {
      // After an incomplete view, the next line with `{` starts a new one.
      guard case .text(let more) = line, more.first != UInt8(ascii: "{"),
        bytes.count + more.count < Self.sizeLimit
      else {
        pending = (line, number)
        break
      }
      bytes += [UInt8(ascii: "\n")] + more
      if more.first == UInt8(ascii: "}") { break }
    }
    return View(line: start, bytes: bytes)
  }

  private mutating func take() throws -> (InputLines.Line, Int)? {
    if let held = pending.take() { return held }
    guard let line = try lines.next() else { return nil }
    number += 1
    return (line, number)
  }
}

extension ViewReader.View {
  /// For example `line 3, column 14`, counted in characters as editors do.
  func place(ofByte offset: Int) -> String {
    let before = bytes.prefix(max(0, offset))
    let line = before.count { $0 == UInt8(ascii: "\n") }
    let start = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let column = String(decoding: before[start...], as: UTF8.self).count + 1
    return "line \(self.line + line), column \(column)"
  }

  /// The place where the key first appears, or the start of the view.
  func place(ofKey key: String) -> String {
    let name = Array("\"\(key)\"".utf8)
    let offset = bytes.indices.first { bytes[$0] == name[0] && bytes[$0...].starts(with: name) }
    return place(ofByte: offset ?? 0)
  }
}

private func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
