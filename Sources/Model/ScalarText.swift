/// A text from a YAML file that knows the position of each byte in the file, also after YAML removed its indentation.
package struct ScalarText: Hashable, Sendable {
  package enum Layout: Hashable, Sendable {
    /// On one line. The content of quoted texts starts one column later.
    case inline(quoted: Bool)
    /// A literal block, with the line of its first content and the indentation that YAML removed.
    case block(firstLine: Int, indent: Int)
    /// Folded or escaped text: only the start has a known position.
    case opaque
  }

  package let text: String
  package let location: SourceLocation
  package let layout: Layout

  package init(_ text: String, at location: SourceLocation, layout: Layout = .opaque) {
    self.text = text
    self.location = location
    self.layout = layout
  }

  /// The file position of a byte of `text`.
  package func location(atByte offset: Int, length: Int = 1) -> SourceLocation {
    let newline = UInt8(ascii: "\n")
    var before = text.utf8.prefix(max(0, offset))
    var place = location
    place.length = max(1, length)
    switch layout {
    case .opaque: return location
    case .inline(let quoted):
      place.column += String(decoding: before, as: UTF8.self).unicodeScalars.count + (quoted ? 1 : 0)
    case .block(let firstLine, let indent):
      // An error at the end of the text belongs to its last line, not to the line below.
      if before.endIndex == text.utf8.endIndex {
        while before.last == newline { before.removeLast() }
      }
      place.line = firstLine + before.count { $0 == newline }
      let lineStart = before.lastIndex(of: newline).map { before[$0...].dropFirst() } ?? before
      place.column = indent + String(decoding: lineStart, as: UTF8.self).unicodeScalars.count + 1
    }
    return place
  }
}
