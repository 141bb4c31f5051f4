import Editing
import Model
import YAML

/// `set: { storage.path: /data }` and `remove: [a.b]` of a `file:`.
struct FileEdits {
  var format: SettingsFormat
  var settings: [WrittenSetting]
  /// Whether to create a missing file.
  var creates: Bool

  init?(_ keys: inout MappingReader, path: ScalarText?) {
    let format = keys.optional("format", Shape<SettingsFormat>.choice)
    let creates = keys.optional("create", .flag)
    let set = keys.optional("set", .settings)
    let remove = keys.optional("remove", .list(of: Shape<WrittenSetting>.removal))
    guard keys.has("set") || keys.has("remove") else {
      for key in ["format", "create"] { keys.forbid(key, "belongs to \"set\" and \"remove\"") }
      return nil
    }
    guard let path else { return nil }
    guard let format = format ?? SettingsFormat(fileName: path.text) else {
      if !keys.has("format") {
        let formats = SettingsFormat.allCases.map(\.rawValue).joined(separator: ", ")
        keys.problems.error(
          "missing-format", "the name \(quoted(path.text)) does not say which format the file has",
          at: path.location, help: "add \"format:\" with one of \(formats)")
      }
      return nil
    }
    (self.format, settings, self.creates) = (format, (set ?? []) + (remove ?? []), creates ?? false)
  }

  /// The new content; nil after a refusal.
  func applied(to path: String, on site: some PlanningSite) -> String? {
    func refused(_ reason: String) -> String? {
      site.refuse(reason)
      return nil
    }
    let found = site.expected(.content(path))
    var old = ""
    switch found?.content ?? .unknown {
    case .present(let content, _, _): old = content
    case .absent: if !creates { return refused("\(path) does not exist. Write `create: true` to create it") }
    case .unknown: return refused("\(path) cannot be edited: \(found?.failure ?? "it could not be read")")
    }
    if old.contains("\u{FFFD}") { return refused("\(path) is not a UTF-8 text") }
    if old.contains(Secret.shown) {
      return refused("\(path): belay cannot edit a file that holds a secret of this run")
    }
    do throws(EditError) {
      return try editSettings(
        old, as: format, settings.map { SettingEdit($0.path, to: $0.value?.resolved(on: site)) })
    } catch {
      return refused("\(path):\(error)")
    }
  }
}

struct WrittenSetting {
  var path: SettingPath
  /// Nil removes the key.
  var value: WrittenValue?
  var location: SourceLocation
}

/// A setting's value; its texts may contain references.
indirect enum WrittenValue {
  case text(ScalarText)
  case constant(SettingValue)
  case list([WrittenValue])

  var texts: [ScalarText] {
    switch self {
    case .text(let text): [text]
    case .constant: []
    case .list(let elements): elements.flatMap(\.texts)
    }
  }

  /// A text that is exactly one reference keeps the type of its value.
  func resolved(on site: some PlanningSite) -> SettingValue {
    switch self {
    case .constant(let value): value
    case .list(let elements): .list(elements.map { $0.resolved(on: site) })
    case .text(let text): site.value(of: text).flatMap { SettingValue($0) } ?? .string(site.text(text))
    }
  }
}

extension Shape where Result == [WrittenSetting] {
  fileprivate static var settings: Shape {
    let list: Value.Object = ["type": "array", "items": .object(SchemaRecorder.scalar)]
    let value: Value = ["anyOf": [.object(SchemaRecorder.scalar), .object(list)]]
    let schema: Value.Object = ["type": "object", "additionalProperties": value]
    return Shape("a mapping of dotted keys to values", schema: { _ in schema }) { node, name, problems in
      guard case .mapping(let entries) = node.content else {
        problems.mismatch(node, name, expected: "a mapping of dotted keys to values")
        return nil
      }
      return entries.compactMap { entry in
        guard let path = settingPath(entry.key, problems),
          let value = entry.value.settingValue(quoted(entry.key.value), problems)
        else { return nil }
        return WrittenSetting(path: path, value: value, location: entry.key.location)
      }
    }
  }
}

extension Shape where Result == WrittenSetting {
  fileprivate static var removal: Shape {
    Shape("a dotted key") { node, name, problems in
      guard let text = Shape<String>.string.read(node, name, problems) else { return nil }
      return settingPath(Located(text, at: node.location), problems)
        .map { WrittenSetting(path: $0, value: nil, location: node.location) }
    }
  }
}

private func settingPath(_ key: Located<String>, _ problems: Problems) -> SettingPath? {
  if let path = SettingPath(written: key.value) { return path }
  problems.error(
    "bad-key", "\(quoted(key.value)) is not the name of a setting", at: key.location,
    help: "write names with dots between them; put a name that contains a dot in quotes: 'a.\"b.c\"'")
  return nil
}

extension YAMLNode {
  fileprivate func settingValue(_ name: String, _ problems: Problems, inList: Bool = false) -> WrittenValue? {
    switch content {
    case .scalar(let scalar):
      switch scalar.coreValue {
      case .string: return text.map { .text($0) }
      case .float(let number) where !number.isFinite: break
      case let value?: return .constant(value)
      case nil: break
      }
    case .sequence(let nodes) where !inList:
      let values = nodes.map { $0.settingValue("an element of \(name)", problems, inList: true) }
      return values.contains { $0 == nil } ? nil : .list(values.compactMap { $0 })
    case .sequence, .mapping, .refused: break
    }
    problems.mismatch(
      self, name,
      expected: inList ? "a text, a number or a boolean" : "a text, a number, a boolean or a list of them",
      help: "a table is set key by key, as in \"table.key: value\"")
    return nil
  }
}
