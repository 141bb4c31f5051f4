import Model

/// Strict JSON. Keys keep their order, and new entries are indented like their neighbours.
struct JSONDocument: SettingsDocument {
  let bytes: [UInt8]
  private let root: SettingNode

  init(_ bytes: [UInt8]) throws(EditFault) {
    // An empty file has no settings yet.
    self.bytes = bytes.allSatisfy(\.isSpace) ? Array("{}\n".utf8) : bytes
    var scanner = JSONScanner(self.bytes)
    root = try scanner.document()
    guard root.isTable else {
      throw EditFault("the file is not a JSON object", at: root.range.lowerBound)
    }
  }

  func setting(_ path: [String], to value: SettingValue) throws(EditFault) -> [UInt8] {
    try table.setting(path[...], of: root, to: value)
  }

  func removing(_ path: [String]) throws(EditFault) -> [UInt8] { try table.removing(path[...], from: root) }

  var leaves: [SettingLeaf] { root.leaves() }

  private var table: BracedTable {
    BracedTable(
      bytes: bytes,
      style: .init(
        key: jsonText, value: { $0.written() }, separator: isSpread ? ": " : separator, indentUnit: indentUnit
      ))
  }

  private var isSpread: Bool { bytes[root.range].contains(.newline) }

  /// Compact JSON has no space after the colon.
  private var separator: String { bytes[root.range].contains(.space) || bytes.count < 4 ? ": " : ":" }

  private var indentUnit: String? {
    guard let first = root.entries?.first else { return "  " }
    guard isSpread else { return nil }
    let unit = bytes.indentation(at: first.range.lowerBound)
    return unit.isEmpty ? "  " : unit
  }
}
