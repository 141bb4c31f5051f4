import Model

/// INI files, including systemd units: `[section]` and `key = value`. Comments start with `#` or `;` on their own line.
/// Values may continue on lines with deeper indentation.
struct INIDocument: SettingsDocument {
  let bytes: [UInt8]
  private var sections: [Section] = [Section(name: nil, header: nil)]

  private struct Section {
    var name: String?
    var header: Range<Int>?
    var entries: [Entry] = []
  }

  private struct Entry {
    var key: String
    var keyRange: Range<Int>
    /// `=` or `:` with the blanks around it; nil if the key has no value.
    var separator: String?
    var value: Range<Int>
    /// A line ends with `\`. Programs disagree about which lines then belong to the value.
    var isContinued: Bool

    var range: Range<Int> { keyRange.lowerBound..<value.upperBound }
  }

  init(_ bytes: [UInt8]) throws(EditFault) {
    self.bytes = bytes
    var scanner = ByteScanner(file: bytes)
    while !scanner.isAtEnd {
      let line = scanner.position
      scanner.skipBlanks()
      if scanner.isAtLineEnd || scanner.next == .hash || scanner.next == UInt8(ascii: ";") {
        scanner.skipToLineEnd()
      } else if continues(line, scanner.position) {
        extendLastEntry(&scanner)
      } else if scanner.next == .openBracket {
        try readHeader(&scanner)
      } else {
        try readEntry(&scanner)
      }
      scanner.takeLineEnd()
    }
  }

  private func continues(_ line: Int, _ content: Int) -> Bool {
    guard let entry = sections.last?.entries.last else { return false }
    let own = entry.keyRange.lowerBound - bytes.startOfLine(entry.keyRange.lowerBound)
    return content - line > own || (entry.isContinued && endsInBackslash(entry.value))
  }

  private mutating func extendLastEntry(_ scanner: inout ByteScanner) {
    guard var entry = sections[sections.count - 1].entries.popLast() else { return }
    scanner.skipToLineEnd()
    entry.value = bytes.trimmed(entry.value.lowerBound..<scanner.position)
    if endsInBackslash(entry.value) { entry.isContinued = true }
    sections[sections.count - 1].entries.append(entry)
  }

  private func endsInBackslash(_ range: Range<Int>) -> Bool { bytes[range].last == .backslash }

  private mutating func readHeader(_ scanner: inout ByteScanner) throws(EditFault) {
    let start = scanner.position
    scanner.skipToLineEnd()
    guard let close = bytes[start..<scanner.position].lastIndex(of: .closeBracket) else {
      throw EditFault("] is missing after the section's name", at: start)
    }
    let name = scanner.text(start + 1..<close)
    sections.append(Section(name: name, header: start..<close + 1))
  }

  private mutating func readEntry(_ scanner: inout ByteScanner) throws(EditFault) {
    let start = scanner.position
    while !scanner.isAtLineEnd, scanner.next != .equals, scanner.next != .colon { scanner.position += 1 }
    let key = bytes.trimmed(start..<scanner.position)
    guard !key.isEmpty else { throw EditFault("expected a key before this", at: start) }
    if !scanner.isAtLineEnd { scanner.position += 1 }
    let separator = key.upperBound..<scanner.skip(while: \.isBlank).upperBound
    scanner.skipToLineEnd()
    let value = bytes.trimmed(separator.upperBound..<scanner.position)
    let entry = Entry(
      key: scanner.text(key), keyRange: key,
      separator: bytes.trimmed(separator).isEmpty ? nil : scanner.text(separator), value: value,
      isContinued: endsInBackslash(value))
    sections[sections.count - 1].entries.append(entry)
  }

  var leaves: [SettingLeaf] {
    sections.flatMap { section in
      section.entries.map { entry in ([section.name, entry.key].compactMap { $0 }, entry.value) }
    }
  }

  // MARK: Setting

  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8] {
    let (section, key) = try names(path)
    let text = try iniText(value)
    if let entry = try find(section, key) {
      // A key without a separator is not the same as an empty value.
      if entry.separator != nil, bytes[entry.value].elementsEqual(text.utf8) { return bytes }
      try refuseContinued(entry)
      return bytes.replacing(
        entry.keyRange.upperBound..<entry.value.upperBound,
        with: (entry.separator ?? separator(in: nil)) + text)
    }
    let line = key + separator(in: section) + text
    guard let found = sections.first(where: { $0.name == section }) else {
      return bytes.addingSection(section ?? "", with: line)
    }
    if let last = found.entries.last {
      try refuseContinued(last)
      return bytes.insertingLine(line, below: last.range)
    }
    guard let header = found.header else {
      return bytes.inserting(line + bytes.lineEnd, at: bytes.startOfText)
    }
    return bytes.insertingLine(line, at: bytes.endOfLine(header.upperBound - 1))
  }

  private func names(_ path: [String]) throws(EditFault) -> (section: String?, key: String) {
    let key = path.last ?? ""
    let section = path.count == 2 ? path.first : nil
    let isKey = !key.utf8.contains { $0 == .equals || $0 == .colon || $0 == .newline }
    let isSection = !(section ?? "").utf8.contains { $0 == .closeBracket || $0 == .newline }
    guard path.count <= 2, isKey, isSection, let first = key.utf8.first, !"#;[ ".utf8.contains(first) else {
      throw EditFault(
        "\(SettingPath(path)) names no key of an INI file: write section.key, with a name that has a dot in quotes",
        at: 0)
    }
    return (section, key)
  }

  private func find(_ section: String?, _ key: String) throws(EditFault) -> Entry? {
    let all = sections.filter { $0.name == section }.flatMap(\.entries)
    let same = all.filter { $0.key == key }
    if same.count > 1 {
      throw EditFault(
        "\(key) is there several times, so belay cannot tell which one to change",
        at: same[1].keyRange.lowerBound)
    }
    if same.isEmpty, let near = all.first(where: { $0.key.lowercased() == key.lowercased() }) {
      throw EditFault(
        "\(near.key) is here, and many programs read it as \(key): write it the same way",
        at: near.keyRange.lowerBound)
    }
    return same.first
  }

  private func refuseContinued(_ entry: Entry) throws(EditFault) {
    guard entry.isContinued else { return }
    throw EditFault(
      "a line ends with \\ here, and whether it goes on depends on the program", at: entry.keyRange.lowerBound
    )
  }

  /// The separator that other entries use.
  private func separator(in section: String?) -> String {
    let neighbours = sections.filter { $0.name == section } + sections
    return neighbours.flatMap(\.entries).first { !$0.value.isEmpty && $0.separator != nil }?.separator
      ?? " = "
  }

  private func iniText(_ value: SettingValue) throws(EditFault) -> String {
    let text = try value.plainText(in: "an INI file")
    let isBare = text.first?.isWhitespace != true && text.last?.isWhitespace != true && text.last != "\\"
    guard isBare, !text.utf8.contains(where: { $0 < 0x20 && $0 != .tab }) else {
      throw EditFault("an INI file has no way to write this value", at: 0)
    }
    return text
  }

  // MARK: Removing

  func removing(_ path: [String]) throws(EditFault) -> [UInt8] {
    if path.count == 1, let section = sections.first(where: { $0.name == path[0] }),
      let header = section.header
    {
      let end = (section.entries.last?.range ?? header).upperBound
      if let last = section.entries.last { try refuseContinued(last) }
      guard sections.count(where: { $0.name == path[0] }) == 1 else {
        throw EditFault("the section [\(path[0])] is there several times", at: header.lowerBound)
      }
      return bytes.removingLines(header.lowerBound..<end)
    }
    let (section, key) = try names(path)
    guard let entry = try find(section, key) else { return bytes }
    try refuseContinued(entry)
    return bytes.removingLines(entry.range)
  }
}
