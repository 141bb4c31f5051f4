import Model

/// Parses TOML 1.0: headers and entries line by line, and values into nodes with their positions.
struct TOMLScanner {
  private var scanner: ByteScanner
  /// The names in `[[…]]` so far.
  private var arrays: [[String]] = []
  private static let depthLimit = 64

  init(_ bytes: [UInt8]) { scanner = ByteScanner(file: bytes) }

  struct Section {
    var names: [String]
    var header: Range<Int>?
    /// True for `[[names]]` and for tables inside of it.
    var isArray: Bool
    var entries: [SettingEntry] = []

    func path(of entry: SettingEntry) -> [String] { names + entry.keys }
  }

  /// The lines before the first header, then one section for each header.
  mutating func sections() throws(EditFault) -> [Section] {
    var sections = [Section(names: [], header: nil, isArray: false)]
    while !scanner.isAtEnd {
      scanner.skipBlanks()
      if scanner.next == .openBracket {
        sections.append(try header())
      } else if !scanner.isAtLineEnd, scanner.next != .hash {
        sections[sections.count - 1].entries.append(try entry(depth: 0))
      }
      scanner.skipBlanks()
      if scanner.next == .hash { scanner.skipToLineEnd() }
      guard scanner.isAtLineEnd else { throw fault("the line must end here") }
      scanner.takeLineEnd()
    }
    return sections
  }

  private func fault(_ message: String) -> EditFault { EditFault(message, at: scanner.position) }

  private mutating func header() throws(EditFault) -> Section {
    let start = scanner.position
    scanner.position += 1
    let isArray = scanner.take(.openBracket)
    let names = try key().names
    guard scanner.take(.closeBracket), !isArray || scanner.take(.closeBracket) else {
      throw fault("\(isArray ? "]]" : "]") must stand here")
    }
    if isArray { arrays.append(names) }
    return Section(
      names: names, header: start..<scanner.position, isArray: arrays.contains(where: names.starts))
  }

  private mutating func entry(depth: Int) throws(EditFault) -> SettingEntry {
    let (names, range) = try key()
    guard scanner.take(.equals) else { throw fault("expected = after the key") }
    scanner.skipBlanks()
    return SettingEntry(keys: names, keyRange: range, value: try value(depth: depth))
  }

  /// A dotted key with the blanks around it.
  private mutating func key() throws(EditFault) -> (names: [String], range: Range<Int>) {
    scanner.skipBlanks()
    let start = scanner.position
    var names: [String] = []
    var end = start
    repeat {
      scanner.skipBlanks()
      if scanner.next == .quote || scanner.next == .apostrophe {
        guard !isAtLongString else { throw fault("a key must be on one line") }
        names.append(try string() ?? "")
      } else {
        let word = scanner.skip { $0.isWordCharacter || $0 == .dash }
        guard !word.isEmpty else { throw fault("expected a key") }
        names.append(scanner.text(word))
      }
      end = scanner.position
      scanner.skipBlanks()
    } while scanner.take(UInt8(ascii: "."))
    return (names, start..<end)
  }

  // MARK: Values

  private mutating func value(depth: Int) throws(EditFault) -> SettingNode {
    guard depth < Self.depthLimit else { throw fault("nested more than \(Self.depthLimit) levels deep") }
    let start = scanner.position
    let content: SettingNode.Content =
      switch scanner.next {
      case .quote, .apostrophe: .scalar(try string().map(SettingValue.string))
      case .openBracket: .list(try list(depth))
      case .openBrace: .table(try inlineTable(depth))
      default: .scalar(try word())
      }
    return SettingNode(range: start..<scanner.position, content: content)
  }

  private mutating func list(_ depth: Int) throws(EditFault) -> [SettingNode] {
    scanner.position += 1
    var elements: [SettingNode] = []
    scanner.skipSpaceAndComments()
    while scanner.next != .closeBracket {
      elements.append(try value(depth: depth + 1))
      scanner.skipSpaceAndComments()
      if !scanner.take(.comma) { break }
      scanner.skipSpaceAndComments()
    }
    guard scanner.take(.closeBracket) else { throw fault("expected a comma or ]") }
    return elements
  }

  private mutating func inlineTable(_ depth: Int) throws(EditFault) -> [SettingEntry] {
    scanner.position += 1
    var entries: [SettingEntry] = []
    scanner.skipBlanks()
    while !scanner.take(.closeBrace) {
      guard entries.isEmpty || scanner.take(.comma) else { throw fault("expected a comma or }") }
      entries.append(try entry(depth: depth + 1))
      scanner.skipBlanks()
    }
    try refuseDuplicates(entries)
    for entry in entries {
      for other in entries where other.keys.count > entry.keys.count && other.keys.starts(with: entry.keys) {
        throw EditFault(
          "\(SettingPath(entry.keys)) is a value and a table at once", at: other.keyRange.lowerBound)
      }
    }
    return entries
  }

  private var isAtLongString: Bool { scanner.peek(1) == scanner.next && scanner.peek(2) == scanner.next }

  /// Nil for a multi-line string. Its value is not decoded, so an edit always replaces it.
  private mutating func string() throws(EditFault) -> String? {
    let start = scanner.position
    let quote = scanner.next
    let isLong = isAtLongString
    scanner.position += isLong ? 3 : 1
    var text: [UInt8] = []
    while let next = scanner.next, next != .newline || isLong {
      if next == .backslash, quote == .quote {
        try escape(into: &text, isLong: isLong)
      } else if next == quote, isLong, isAtLongString {
        // Up to two quotes may stand directly before the three closing ones.
        let run = scanner.rest.prefix { $0 == quote }.count
        scanner.position += run <= 5 ? run : 3
        return nil
      } else {
        scanner.position += 1
        if next == quote, !isLong { return String(decoding: text, as: UTF8.self) }
        text.append(next)
      }
    }
    throw EditFault("this text does not end", at: start)
  }

  private mutating func escape(into text: inout [UInt8], isLong: Bool) throws(EditFault) {
    let start = scanner.position
    scanner.position += 1
    guard let letter = scanner.takeNext() else { throw EditFault("this text does not end", at: start) }
    if let byte = letter.unescaped { return text.append(byte) }
    if letter.isSpace, isLong { return }
    guard "uU".utf8.contains(letter) else { throw EditFault("TOML has no such escape", at: start) }
    let count = letter == UInt8(ascii: "u") ? 4 : 8
    let digits = String(decoding: scanner.rest.prefix(count), as: UTF8.self)
    guard digits.utf8.count == count, let scalar = UInt32(digits, radix: 16).flatMap(Unicode.Scalar.init)
    else {
      throw EditFault("this escape names no character", at: start)
    }
    text += scalar.utf8
    scanner.position += count
  }

  /// A number, a boolean or a date.
  private mutating func word() throws(EditFault) -> SettingValue? {
    func isPart(_ byte: UInt8) -> Bool { byte.isWordCharacter || "+-.:".utf8.contains(byte) }
    let start = scanner.position
    // A space may separate a date from its time.
    if scanner.skip(while: isPart).count == 10, scanner.peek(1)?.isDigit == true, scanner.take(.space) {
      scanner.skip(while: isPart)
    }
    let text = scanner.text(start..<scanner.position)
    guard !text.isEmpty else { throw fault("expected a value") }
    let value = tomlScalar(text)
    guard value != nil || isTOMLDate(text) || isTOMLSpecialNumber(text) else {
      throw EditFault("a text needs quotes, and this is not a number, boolean or date", at: start)
    }
    return value
  }
}
