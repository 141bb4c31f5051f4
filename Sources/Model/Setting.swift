/// The configuration formats in which belay can change single keys.
package enum SettingsFormat: String, CaseIterable, Sendable {
  case toml, json, yaml, ini, env

  /// The format by the file's name; nil if the name does not tell.
  package init?(fileName: String) {
    let name = fileName.split(separator: "/").last ?? ""
    switch name.split(separator: ".", omittingEmptySubsequences: false).last {
    case "toml": self = .toml
    case "json": self = .json
    case "yaml", "yml": self = .yaml
    case "ini", "cfg", "service", "socket", "timer", "mount": self = .ini
    case "env": self = .env
    default: return nil
    }
  }
}

package enum SettingValue: Hashable, Sendable {
  case string(String)
  case integer(Int)
  case float(Double)
  /// A number that neither `Int` nor `Double` can hold.
  case exact(ExactNumber)
  case bool(Bool)
  case list([SettingValue])

  /// Nil for null, objects, and infinite or NaN numbers.
  package init?(_ value: Value) {
    switch value {
    case .string(let text): self = .string(text)
    case .bool(let flag): self = .bool(flag)
    case .number(let number):
      guard number.isFinite else { return nil }
      self = value.intValue.map { .integer($0) } ?? .float(number)
    case .exact(let number): self = value.intValue.map { .integer($0) } ?? .exact(number)
    case .array(let elements):
      let values = elements.compactMap { SettingValue($0) }
      guard values.count == elements.count else { return nil }
      self = .list(values)
    case .null, .object: return nil
    }
  }
}

/// One change to a file's settings.
package struct SettingEdit: Hashable, Sendable {
  package var path: SettingPath
  /// Nil removes the key.
  package var value: SettingValue?

  package init(_ path: SettingPath, to value: SettingValue?) {
    self.path = path
    self.value = value
  }
}

/// A path such as `storage.path`: table names, then the key. A name that contains a dot is quoted: `a."b.c".d`.
package struct SettingPath: Hashable, Sendable, CustomStringConvertible {
  package var names: [String]

  package init(_ names: [String]) { self.names = names }

  /// Nil if the text is not a valid path.
  package init?(written text: String) {
    var names: [String] = []
    var rest = text[...]
    while true {
      let name: Substring
      if let quote = rest.first, quote == "\"" || quote == "'" {
        rest.removeFirst()
        guard let end = rest.firstIndex(of: quote) else { return nil }
        name = rest[..<end]
        rest = rest[rest.index(after: end)...]
      } else {
        name = rest.prefix { $0 != "." }
        rest = rest.dropFirst(name.count)
        guard !name.contains(where: { $0 == "\"" || $0 == "'" || $0.isWhitespace }) else { return nil }
      }
      guard !name.isEmpty else { return nil }
      names.append(String(name))
      if rest.isEmpty { break }
      guard rest.removeFirst() == ".", names.count < 32 else { return nil }
    }
    self.names = names
  }

  package var description: String {
    names.map { $0.contains(".") || $0.contains(" ") ? "\"\($0)\"" : $0 }.joined(separator: ".")
  }
}
