import Model

/// A value with its position in the text.
struct SettingNode {
  indirect enum Content {
    /// Nil for values that belay does not interpret, such as dates.
    case scalar(SettingValue?)
    case list([SettingNode])
    case table([SettingEntry])
  }

  var range: Range<Int>
  var content: Content

  /// Nil if a setting cannot hold the value.
  var value: SettingValue? {
    switch content {
    case .scalar(let value): return value
    case .list(let elements):
      let values = elements.map(\.value)
      return values.contains(nil) ? nil : .list(values.compactMap { $0 })
    case .table: return nil
    }
  }

  /// Nil if the value is not a table.
  var entries: [SettingEntry]? { if case .table(let entries) = content { entries } else { nil } }
  var isTable: Bool { entries != nil }

  func leaves(under path: [String] = []) -> [SettingLeaf] {
    entries?.flatMap { $0.value.leaves(under: path + $0.keys) } ?? [(path, range)]
  }
}

/// `key: value` or `a.b = value` inside a table.
struct SettingEntry {
  var keys: [String]
  var keyRange: Range<Int>
  var value: SettingNode

  var range: Range<Int> { keyRange.lowerBound..<max(keyRange.upperBound, value.range.upperBound) }

  /// An error at the key. The message follows the key's name.
  func fault(_ message: String) -> EditFault {
    EditFault("\(SettingPath(keys)) \(message)", at: keyRange.lowerBound)
  }
}

/// The position of a value that is not a table, with the names that lead to it.
typealias SettingLeaf = (path: [String], range: Range<Int>)

/// Refuses duplicate keys, because programs disagree about which one counts.
func refuseDuplicates(_ entries: [SettingEntry]) throws(EditFault) {
  var seen: Set<[String]> = []
  for entry in entries where !seen.insert(entry.keys).inserted {
    throw entry.fault("is there twice in the same table")
  }
}
