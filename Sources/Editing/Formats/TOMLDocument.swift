import Model

/// TOML. New entries go into their table; a missing table is added at the end.
struct TOMLDocument: SettingsDocument {
  let bytes: [UInt8]
  private let sections: [Section]

  private typealias Section = TOMLScanner.Section

  init(_ bytes: [UInt8]) throws(EditFault) {
    self.bytes = bytes
    var scanner = TOMLScanner(bytes)
    sections = try scanner.sections()
    try refuseContradictions()
  }

  /// Refuses names that are defined twice. Inside `[[…]]`, compares only entries of the same element.
  private func refuseContradictions() throws(EditFault) {
    var headers: Set<[String]> = []
    var values: [[String]: SettingEntry] = [:]
    var tables: Set<[String]> = []
    for section in sections {
      try refuseDuplicates(section.entries)
      if section.isArray { continue }
      if let header = section.header {
        guard headers.insert(section.names).inserted else {
          throw EditFault(
            "the table [\(SettingPath(section.names))] is there twice", at: header.lowerBound)
        }
        tables.formUnion(section.names.indices.map { Array(section.names[...$0]) })
      }
      for entry in section.entries {
        let path = section.path(of: entry)
        guard values.updateValue(entry, forKey: path) == nil else {
          throw EditFault("\(SettingPath(path)) is there twice", at: entry.keyRange.lowerBound)
        }
        tables.formUnion(path.indices.dropLast().map { Array(path[...$0]) })
      }
    }
    guard let (both, entry) = values.first(where: { tables.contains($0.key) }) else { return }
    throw EditFault("\(SettingPath(both)) is a value and a table at once", at: entry.keyRange.lowerBound)
  }

  var leaves: [SettingLeaf] {
    var elements = 0
    return sections.flatMap { section in
      // Elements of `[[…]]` have no names, so number them.
      if section.isArray { elements += 1 }
      let names = section.isArray ? ["[\(elements)]"] + section.names : section.names
      return section.entries.flatMap { $0.value.leaves(under: names + $0.keys) }
    }
  }

  private var braced: BracedTable {
    BracedTable(
      bytes: bytes,
      style: .init(key: tomlKey, value: tomlText, separator: " = ", padding: " ", joinsKeys: true))
  }

  // MARK: Setting

  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8] {
    for section in sections {
      if section.isArray {
        try refuseElement(path, section)
        continue
      }
      for entry in section.entries where path.starts(with: section.path(of: entry)) {
        return try braced.setting(path[section.path(of: entry).count...], in: entry, to: value)
      }
      let inner = section.entries.first { section.path(of: $0).starts(with: path) }
      if let place = section.names.starts(with: path) ? section.header : inner?.keyRange {
        throw EditFault("\(SettingPath(path)) is a table here", at: place.lowerBound)
      }
    }
    return add(path, value)
  }

  private func refuseElement(_ path: [String], _ section: Section) throws(EditFault) {
    let isNamed = path.starts(with: section.names) || section.names.starts(with: path)
    guard isNamed, let header = section.header else { return }
    throw EditFault(
      "\(SettingPath(section.names)) is a list of tables, so belay cannot tell which one to change",
      at: header.lowerBound)
  }

  private func add(_ path: [String], _ value: SettingValue) -> [UInt8] {
    let table = Array(path.dropLast())
    func line(under names: [String]) -> String {
      path.dropFirst(names.count).map(tomlKey).joined(separator: ".") + " = " + tomlText(value)
    }
    if let section = sections.last(where: { !$0.isArray && $0.names == table }) {
      guard let last = section.entries.last?.range ?? section.header else {
        return addFirst(line(under: table))
      }
      return bytes.insertingLine(line(under: table), below: last)
    }
    // If the table exists only through dotted keys, add the new key next to them.
    for section in sections where !section.isArray && table.starts(with: section.names) {
      let last = section.entries.last { section.path(of: $0).dropLast().starts(with: table) }
      if let last { return bytes.insertingLine(line(under: section.names), below: last.range) }
    }
    return bytes.addingSection(table.map(tomlKey).joined(separator: "."), with: line(under: table))
  }

  /// Adds the first entry that belongs to no table.
  private func addFirst(_ line: String) -> [UInt8] {
    guard let first = sections.dropFirst().first?.header else {
      return bytes.insertingLine(line, at: bytes.count)
    }
    // Insert above the first header and its comment.
    var place = bytes.startOfLine(first.lowerBound)
    while place > 0 {
      let above = bytes.startOfLine(place - 1)
      guard bytes[above...].first(where: { !$0.isBlank }) == .hash else { break }
      place = above
    }
    // Stay after a byte order mark.
    if place == 0 { place = bytes.startOfText }
    return bytes.inserting(line + bytes.lineEnd + bytes.lineEnd, at: place)
  }

  // MARK: Removing

  func removing(_ path: [String]) throws(EditFault) -> [UInt8] {
    var unwanted: [Range<Int>] = []
    for section in sections {
      if section.isArray {
        try refuseElement(path, section)
        continue
      }
      if let header = section.header, section.names.starts(with: path) {
        let end = section.entries.last?.range.upperBound ?? header.upperBound
        unwanted.append(bytes.lines(header.lowerBound..<end))
        continue
      }
      for entry in section.entries {
        let own = section.path(of: entry)
        if own.starts(with: path) {
          unwanted.append(bytes.lines(entry.range))
        } else if path.starts(with: own) {
          return try braced.removing(path[own.count...], from: entry.value)
        }
      }
    }
    var result = bytes
    for range in unwanted.reversed() { result.removeSubrange(range) }
    return result
  }
}
