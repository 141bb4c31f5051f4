import Model

/// Changes entries inside `{…}`: JSON objects, YAML flow mappings and TOML inline tables.
struct BracedTable {
  /// How a format writes keys, values and spacing.
  struct Style {
    var key: (String) -> String
    var value: (SettingValue) -> String
    /// Between a key and its value, unless other entries of the table show another style.
    var separator: String
    /// Inside the braces of a table that was empty.
    var padding = ""
    /// Write `a.b = 1` instead of `a = { b = 1 }`.
    var joinsKeys = false
    /// One level of indentation, if tables span several lines.
    var indentUnit: String?
  }

  let bytes: [UInt8]
  let style: Style

  func setting(_ path: ArraySlice<String>, of table: SettingNode, to value: SettingValue)
    throws(EditFault) -> [UInt8]
  {
    guard let entries = table.entries, !path.isEmpty else { return bytes }
    for entry in entries where path.starts(with: entry.keys) {
      return try setting(path.dropFirst(entry.keys.count), in: entry, to: value)
    }
    if let longer = entries.first(where: { $0.keys.starts(with: path) }) {
      throw EditFault("\(SettingPath(Array(path))) is a table here", at: longer.keyRange.lowerBound)
    }
    return inserting(Array(path), value, into: entries, of: table)
  }

  /// Sets the entry's own value if `path` is empty, or else a value inside it.
  func setting(_ path: ArraySlice<String>, in entry: SettingEntry, to value: SettingValue)
    throws(EditFault) -> [UInt8]
  {
    guard path.isEmpty else {
      guard entry.value.isTable else { throw entry.fault("is a value here, not a table") }
      return try setting(path, of: entry.value, to: value)
    }
    if entry.value.isTable { throw entry.fault("is a table here") }
    return entry.value.value == value ? bytes : bytes.replacing(entry.value.range, with: style.value(value))
  }

  private func inserting(
    _ path: [String], _ value: SettingValue, into entries: [SettingEntry], of table: SettingNode
  ) -> [UInt8] {
    guard let last = entries.last else {
      let body = written(
        path, value, separator: style.separator, indent: bytes.indentation(at: table.range.lowerBound))
      return bytes.replacing(table.range, with: body)
    }
    let separator = blankOrNil(last.keyRange.upperBound..<last.value.range.lowerBound) ?? style.separator
    let between = joint(entries, table)
    let indent = String(decoding: between.utf8.reversed().prefix { $0.isBlank }.reversed(), as: UTF8.self)
    return bytes.inserting(
      between + entry(path, value, separator: separator, indent: indent), at: last.range.upperBound)
  }

  /// The text between two entries, copied from the table if possible.
  private func joint(_ entries: [SettingEntry], _ table: SettingNode) -> String {
    if entries.count > 1 {
      let between = entries[entries.count - 2].range.upperBound..<entries[entries.count - 1].range.lowerBound
      if let joint = blankOrNil(between) { return joint }
    }
    if let first = entries.first, let lead = blankOrNil(table.range.lowerBound + 1..<first.range.lowerBound),
      lead.utf8.contains(.newline)
    {
      return "," + lead
    }
    return ", "
  }

  /// The text if it is only punctuation. A comment must not be copied.
  private func blankOrNil(_ range: Range<Int>) -> String? {
    let text = bytes[range]
    guard text.allSatisfy({ $0.isSpace || $0 == .comma || $0 == .colon || $0 == .equals }) else { return nil }
    return String(decoding: text, as: UTF8.self)
  }

  private func entry(_ path: [String], _ value: SettingValue, separator: String, indent: String) -> String {
    if style.joinsKeys || path.count == 1 {
      return path.map(style.key).joined(separator: ".") + separator + style.value(value)
    }
    return style.key(path[0]) + separator
      + written(Array(path.dropFirst()), value, separator: separator, indent: indent)
  }

  /// A whole table with one entry.
  private func written(_ path: [String], _ value: SettingValue, separator: String, indent: String) -> String {
    if let unit = style.indentUnit {
      let inner = bytes.lineEnd + indent + unit
      return "{" + inner + entry(path, value, separator: separator, indent: indent + unit) + bytes.lineEnd
        + indent + "}"
    }
    return "{" + style.padding + entry(path, value, separator: separator, indent: indent) + style.padding
      + "}"
  }

  func removing(_ path: ArraySlice<String>, from table: SettingNode) throws(EditFault) -> [UInt8] {
    guard let entries = table.entries else { return bytes }
    for (index, entry) in entries.enumerated() where path.starts(with: entry.keys) {
      let rest = path.dropFirst(entry.keys.count)
      if rest.isEmpty { return removing(index, of: entries, from: table) }
      return try removing(rest, from: entry.value)
    }
    guard let longer = entries.first(where: { $0.keys.starts(with: path) }) else { return bytes }
    // With dotted keys, the table has no entry of its own that could be removed.
    throw EditFault(
      "\(SettingPath(Array(path))) is a table here: remove its keys", at: longer.keyRange.lowerBound)
  }

  private func removing(_ index: Int, of entries: [SettingEntry], from table: SettingNode) -> [UInt8] {
    if entries.count == 1 { return bytes.replacing(table.range, with: "{}") }
    let range =
      index + 1 < entries.count
      ? entries[index].range.lowerBound..<entries[index + 1].range.lowerBound
      : entries[index - 1].range.upperBound..<entries[index].range.upperBound
    return bytes.replacing(range, with: "")
  }
}
