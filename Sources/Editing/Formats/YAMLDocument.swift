import Model

/// YAML. Block mappings keep their indentation, and flow mappings stay flow mappings.
struct YAMLDocument: SettingsDocument {
  let bytes: [UInt8]
  /// Nil if the file has no content except comments.
  private let root: SettingNode?

  init(_ bytes: [UInt8]) throws(EditFault) {
    self.bytes = bytes
    var tree = YAMLTree(bytes)
    root = try tree.document()
    if let root, !root.isTable {
      throw EditFault(
        "the document is not a mapping", at: root.range.lowerBound)
    }
  }

  var leaves: [SettingLeaf] { root?.leaves() ?? [] }

  private var braced: BracedTable {
    BracedTable(bytes: bytes, style: .init(key: { yamlText($0) }, value: { yamlText($0) }, separator: ": "))
  }

  // MARK: Setting

  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8] {
    guard let root else {
      return bytes.insertingLine(lines(path[...], value, indent: ""), at: bytes.count)
    }
    try refuseAnchors(along: path, in: root, unlessItIs: value)
    return try setting(path[...], of: root, to: value)
  }

  private func setting(_ path: ArraySlice<String>, of table: SettingNode, to value: SettingValue)
    throws(EditFault) -> [UInt8]
  {
    guard isBlock(table), let entries = table.entries, let last = entries.last else {
      return try braced.setting(path, of: table, to: value)
    }
    let indent = String(repeating: " ", count: column(entries[0].keyRange.lowerBound))
    guard let entry = entries.first(where: { path.starts(with: $0.keys) }) else {
      try refuseOpenText(at: last)
      let place = bytes.endOfLine(max(last.range.upperBound, colonEnd(of: last)) - 1)
      return bytes.insertingLine(lines(path, value, indent: indent), at: place)
    }
    let rest = path.dropFirst()
    if rest.isEmpty { return try set(entry, to: value) }
    if entry.value.isTable {
      return try setting(rest, of: entry.value, to: value)
    }
    guard entry.value.range.isEmpty else {
      throw EditFault(
        "\(SettingPath(entry.keys)) is a value here, not a mapping", at: entry.value.range.lowerBound)
    }
    return bytes.insertingLine(
      lines(rest, value, indent: indent + indentUnit), at: bytes.endOfLine(colonEnd(of: entry) - 1))
  }

  private func set(_ entry: SettingEntry, to value: SettingValue) throws(EditFault) -> [UInt8] {
    let node = entry.value
    if node.value == value { return bytes }
    if node.isTable {
      throw EditFault("\(SettingPath(entry.keys)) is a mapping here", at: node.range.lowerBound)
    }
    if node.range.isEmpty { return bytes.inserting(" " + yamlText(value), at: colonEnd(of: entry)) }
    guard case .list = node.content, bytes[node.range.lowerBound] == .dash else {
      return bytes.replacing(node.range, with: yamlText(value))
    }
    if case .list(let elements) = value, !elements.isEmpty {
      let gap = bytes.lineEnd + String(repeating: " ", count: column(node.range.lowerBound)) + "- "
      return bytes.replacing(node.range, with: "- " + elements.map { yamlText($0) }.joined(separator: gap))
    }
    return bytes.removingLines(node.range).inserting(" " + yamlText(value), at: colonEnd(of: entry))
  }

  /// The lines for a value inside new nested mappings.
  private func lines(_ path: ArraySlice<String>, _ value: SettingValue, indent: String) -> String {
    let keys = path.enumerated().map {
      indent + String(repeating: indentUnit, count: $0) + yamlText($1) + ":"
    }
    return keys.joined(separator: bytes.lineEnd) + " " + yamlText(value)
  }

  /// The indentation of the file's first nested mapping.
  private var indentUnit: String {
    for entry in root?.entries ?? [] where isBlock(entry.value) {
      guard let first = entry.value.entries?.first else { continue }
      let depth = column(first.keyRange.lowerBound) - column(entry.keyRange.lowerBound)
      if (1...8).contains(depth) { return String(repeating: " ", count: depth) }
    }
    return "  "
  }

  // MARK: Removing

  func removing(_ path: [String]) throws(EditFault) -> [UInt8] {
    guard let root else { return bytes }
    try refuseAnchors(along: path, in: root, unlessItIs: nil)
    return try removing(path[...], from: root, of: nil)
  }

  private func removing(_ path: ArraySlice<String>, from table: SettingNode, of parent: SettingEntry?)
    throws(EditFault) -> [UInt8]
  {
    guard isBlock(table), let entries = table.entries else {
      return try braced.removing(path, from: table)
    }
    guard let entry = entries.first(where: { path.starts(with: $0.keys) }) else { return bytes }
    if path.count > 1 {
      guard entry.value.isTable else { return bytes }
      return try removing(path.dropFirst(), from: entry.value, of: entry)
    }
    let end = max(entry.range.upperBound, colonEnd(of: entry))
    let lines = bytes.lines(entry.keyRange.lowerBound..<end)
    guard entries.count == 1 else { return bytes.replacing(lines, with: "") }
    // Write `{}` for an empty mapping; without it the value would be null.
    guard let parent else { return bytes.replacing(lines, with: "{}" + bytes.lineEnd) }
    return bytes.replacing(lines, with: "").inserting(" {}", at: colonEnd(of: parent))
  }

  // MARK: Positions

  private func isBlock(_ table: SettingNode) -> Bool {
    !table.range.isEmpty && bytes[table.range.lowerBound] != .openBrace
  }

  private func colonEnd(of entry: SettingEntry) -> Int {
    (bytes[entry.keyRange.upperBound...].firstIndex(of: .colon) ?? entry.keyRange.upperBound) + 1
  }

  private func column(_ offset: Int) -> Int {
    offset - max(bytes.startOfLine(offset), bytes.startOfText)
  }

  /// Refuses to change a value that other places may refer to. `value` is the new value, or nil for a removal.
  private func refuseAnchors(along path: [String], in root: SettingNode, unlessItIs value: SettingValue?)
    throws(EditFault)
  {
    func refuseMark(of node: SettingNode, _ name: String) throws(EditFault) {
      guard let mark = bytes[node.range].first, "&*!".utf8.contains(mark) else { return }
      throw EditFault(
        "\(name) has an anchor, an alias or a tag, and other places may depend on it",
        at: node.range.lowerBound)
    }
    var (node, name) = (root, "the document")
    for key in path {
      try refuseMark(of: node, name)
      guard let entry = node.entries?.first(where: { $0.keys == [key] }) else { return }
      (node, name) = (entry.value, "\(SettingPath(entry.keys))")
    }
    if let value {
      if node.value == value { return }
      try refuseMark(of: node, name)
    }
    let anchor = node.range.first {
      bytes[$0] == UInt8(ascii: "&") && $0 > 0 && " \t\n[{,:".utf8.contains(bytes[$0 - 1])
    }
    guard let anchor, bytes.contains(UInt8(ascii: "*")) else { return }
    throw EditFault("this is an anchor, and other places may depend on it", at: anchor)
  }

  /// Refuses to add after a block text that ends the file without a line feed: the new line would join the text.
  private func refuseOpenText(at entry: SettingEntry) throws(EditFault) {
    var node = entry.value
    while let last = node.entries?.last { node = last.value }
    guard node.range.upperBound == bytes.count, bytes[node.range].contains(.newline) else { return }
    throw EditFault("the file must end with a newline before something can be added", at: bytes.count)
  }
}
