package import Model

/// Changes settings and keeps comments, order and spacing. Throws rather than return a broken file.
package func editSettings(
  _ text: String, as format: SettingsFormat, _ edits: [SettingEdit]
) throws(EditError) -> String {
  var bytes = Array(text.utf8)
  do throws(EditFault) {
    guard bytes.count <= sizeLimit else {
      throw EditFault("the file is larger than \(sizeLimit >> 20) MiB", at: 0)
    }
    var document = try parse(bytes, format)
    for edit in edits {
      let changed =
        if let value = edit.value { try document.setting(edit.path.names, to: value) } else {
          try document.removing(edit.path.names)
        }
      if changed == bytes { continue }
      guard let after = try? parse(changed, format) else {
        throw EditFault("\(edit.path) cannot be changed here: the file would become invalid", at: 0)
      }
      try check(edit, before: document, after: after)
      bytes = changed
      document = after
    }
    return String(decoding: bytes, as: UTF8.self)
  } catch {
    throw error.located(in: bytes)
  }
}

/// Some steps take quadratic time, so the size is limited.
private let sizeLimit = 1 << 20

/// A parsed text that can change one setting at a time. Each change returns the whole new text.
protocol SettingsDocument {
  init(_ bytes: [UInt8]) throws(EditFault)
  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8]
  func removing(_ path: [String]) throws(EditFault) -> [UInt8]
  var bytes: [UInt8] { get }
  var leaves: [SettingLeaf] { get }
}

extension SettingsDocument {
  /// The raw text of every value, by path.
  fileprivate var values: [[String]: ArraySlice<UInt8>] {
    var values: [[String]: ArraySlice<UInt8>] = [:]
    for (path, same) in Dictionary(grouping: leaves, by: \.path) {
      // systemd and shells allow a key several times. Number the later values to tell them apart.
      for (turn, leaf) in same.enumerated() {
        values[turn == 0 ? path : ["", "\(turn)"] + path] = bytes[leaf.range]
      }
    }
    return values
  }
}

private func parse(_ bytes: [UInt8], _ format: SettingsFormat) throws(EditFault) -> any SettingsDocument {
  if let offset = firstForbiddenByte(in: bytes) {
    throw EditFault("a control character is not allowed in a text file", at: offset)
  }
  if format == .yaml, let offset = firstForeignLineEnd(in: bytes) {
    throw EditFault("some versions of YAML read this character as a line break", at: offset)
  }
  return switch format {
  case .toml: try TOMLDocument(bytes)
  case .json: try JSONDocument(bytes)
  case .yaml: try YAMLDocument(bytes)
  case .ini: try INIDocument(bytes)
  case .env: try EnvDocument(bytes)
  }
}

/// A carriage return is allowed only before a line feed, because programs disagree about a single one.
private func firstForbiddenByte(in bytes: [UInt8]) -> Int? {
  bytes.indices.first { index in
    switch bytes[index] {
    case .newline, .tab: false
    case .carriageReturn: index + 1 >= bytes.count || bytes[index + 1] != .newline
    case let byte: byte < 0x20 || byte == 0x7F
    }
  }
}

/// U+0085, U+2028 and U+2029.
private func firstForeignLineEnd(in bytes: [UInt8]) -> Int? {
  bytes.indices.first { index in
    let next = bytes[index...].prefix(3)
    return next.starts(with: [0xC2, 0x85]) || next.elementsEqual([0xE2, 0x80, 0xA8])
      || next.elementsEqual([0xE2, 0x80, 0xA9])
  }
}

/// A final safety check: only the named key may have changed.
private func check(
  _ edit: SettingEdit, before: any SettingsDocument, after: any SettingsDocument
) throws(EditFault) {
  let path = edit.path.names
  func others(_ document: any SettingsDocument) -> [[String]: ArraySlice<UInt8>] {
    // Leave out the parents of the path: they had no value of their own before.
    document.values.filter { !$0.key.starts(with: path) && !path.starts(with: $0.key) }
  }
  guard others(before) == others(after), (after.values[path] != nil) == (edit.value != nil) else {
    throw EditFault("\(edit.path) cannot be changed here without changing something else", at: 0)
  }
}
