package import Model

/// Reads known keys one by one, then reports all others.
/// There is no separate list of keys: the calls define the format.
package struct MappingReader {
  package let location: SourceLocation
  /// The name of the mapping in messages, for example `the step "join"`.
  package let subject: String
  /// Keys with an invalid value. They are already reported, so they do not count as missing.
  package private(set) var unreadable: Set<String> = []

  package let problems: Problems
  private let recorded: SchemaRecorder.Mapping?
  private let entries: [YAMLEntry]
  private var known: [String] = []
  private var missing: [(keys: [String], diagnostic: Diagnostic)] = []

  /// Reports an error and returns nil if the node is not a mapping.
  package init?(_ node: YAMLNode, _ subject: String, _ problems: Problems) {
    guard let entries = node.entries(problems) else {
      problems.mismatch(
        node, subject, expected: "a mapping of keys to values",
        help: node.isList ? "write \"key: value\" without a dash before it" : nil)
      return nil
    }
    self.recorded = problems.recorder?.beginMapping(at: node.location)
    self.location = node.location
    self.subject = subject
    self.problems = problems
    self.entries = entries
  }

  package mutating func optional<Result>(_ key: String, _ shape: Shape<Result>) -> Result? {
    guard let node = node(key) else { return nil }
    let value = shape.read(node, "\"\(key)\"", problems)
    if value == nil { unreadable.insert(key) }
    return value
  }

  package mutating func required<Result>(_ key: String, _ shape: Shape<Result>) -> Result? {
    require(oneOf: [key], "has no \"\(key)\"", help: "add \"\(key):\" with \(shape.expected)")
    return optional(key, shape)
  }

  /// The position of each key.
  package var places: [String: SourceLocation] {
    Dictionary(entries.map { ($0.key.value, $0.key.location) }) { first, _ in first }
  }

  /// `finish` reports it if all of these keys are missing, unless one is only misspelt. `problem` follows the subject.
  package mutating func require(
    oneOf keys: [String], code: String = "missing-key", _ problem: String, at place: SourceLocation? = nil,
    help: String
  ) {
    guard !keys.contains(where: has) else { return }
    recorded?.required.append(keys)
    missing.append(
      (keys, Diagnostic(.error, code, "\(subject) \(problem)", at: place ?? location, help: help)))
  }

  /// Reports the key if it is present. `reason` follows its name.
  package func forbid(_ key: String, _ reason: @autoclosure () -> String, help: String? = nil) {
    guard has(key) else { return }
    problems.error("misplaced-key", "\"\(key)\" \(reason())", at: location(of: key), help: help)
  }

  /// The entries below a key, whose names the author chooses.
  package mutating func entries(of key: String) -> [YAMLEntry] {
    node(key).map { readEntries($0, "\"\(key)\"", problems) } ?? []
  }

  /// The value of a key, for readers that need more than a `Shape`.
  package mutating func node(_ key: String) -> YAMLNode? {
    if let recorded { return problems.recorder?.property(key, of: recorded) }
    known.append(key)
    return entries.first { $0.key.value == key }?.value
  }

  /// Marks a key whose value has the right shape but is invalid.
  package mutating func markUnreadable(_ key: String) { unreadable.insert(key) }

  package func has(_ key: String) -> Bool { entries.contains { $0.key.value == key } }

  package func location(of key: String) -> SourceLocation {
    entries.first { $0.key.value == key }?.key.location ?? location
  }

  /// Reports unknown and missing keys. Call it once, after reading the last key.
  package mutating func finish() {
    let absent = known.filter { !has($0) }
    for entry in entries where !known.contains(entry.key.value) {
      let key = entry.key.value
      let meant =
        problems.isFull
        ? nil
        : suggestion(for: key, among: absent) ?? otherNames[key]?.first(where: absent.contains)
          ?? suggestion(for: key, among: known)
      if let meant { unreadable.insert(meant) }
      problems.error(
        "unknown-key", "unknown key \(quoted(key)) in \(subject)", at: entry.key.location,
        help: meant.map { "did you mean \"\($0)\"?" },
        notes: [.init("known here: \(known.joined(separator: ", "))")])
    }
    for (keys, diagnostic) in missing where unreadable.isDisjoint(with: keys) { problems.report(diagnostic) }
  }
}

/// Reads a mapping with `body`, then reports its unknown and missing keys.
/// `body` must ask for all keys before it returns, also if one is invalid.
package func readMapping<Result>(
  _ node: YAMLNode, _ subject: String, _ problems: Problems, _ body: (inout MappingReader) -> Result?
) -> Result? {
  guard var keys = MappingReader(node, subject, problems) else { return nil }
  defer { keys.finish() }
  return body(&keys)
}

/// Names that other tools use for belay's keys.
private let otherNames: [String: [String]] = [
  "hosts": ["at", "nodes"], "shell": ["run"], "command": ["run"], "cmd": ["run"], "register": ["out"],
  "loop": ["each"], "with_items": ["each"], "depends_on": ["needs", "depends"], "host": ["address"],
  "ip": ["address"],
  "ansible_host": ["address"], "ansible_user": ["ssh"], "ansible_port": ["ssh"], "port": ["ssh"],
  "user": ["ssh"], "tasks": ["steps"], "description": ["summary", "help"],
]

/// The entries of a mapping whose keys are chosen by the author.
/// `atLeast` is only for the schema; the caller reports missing entries.
package func readEntries(
  _ node: YAMLNode, _ subject: String, _ problems: Problems, atLeast minimum: Int = 0
) -> [YAMLEntry] {
  guard let entries = node.entries(problems) else {
    problems.mismatch(
      node, subject, expected: "a mapping of names to values",
      help: node.isList
        ? "give each element a name in place of its dash"
        : node.scalar?.isNull == true ? "indent the lines below that belong to it" : nil)
    return []
  }
  if let recorder = problems.recorder {
    return [recorder.entry(ofMappingAt: node.location, count: minimum...Int.max)]
  }
  return entries
}

extension YAMLNode {
  /// The entries of a mapping, or nil. While recording a schema, a new probe counts as an empty mapping,
  /// because the caller expects one.
  package func entries(_ problems: Problems) -> [YAMLEntry]? {
    if case .mapping(let entries) = content { return entries }
    guard let recorder = problems.recorder else { return nil }
    if isRefused { return [] }
    recorder.refuse(location)
    return nil
  }
}
