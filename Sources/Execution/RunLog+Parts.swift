package import Journal
package import Model

/// The plan of a run takes the first record of its journal, and more records if it is too large for one.
extension RunLog {
  package static let partKind = "plan-part"

  /// The journal's escapes make a text at most three times longer. So a part of this size always fits into one record.
  private static let partByteLimit = 4 << 20

  /// Creates the journal of a run. On return, the whole plan is on disk.
  package static func create(
    _ path: String, _ start: Start, mask: SecretMask = .none, storage: any JournalStorage = DiskStorage()
  ) throws -> JournalWriter {
    var data = try binding(start)
    let parts = data["plan"]?.parts(limit: partByteLimit) ?? []
    let isDivided = parts.count > 1
    if isDivided {
      data["plan"] = nil
      data["planParts"] = .integer(parts.count)
    }
    let journal = try JournalWriter.create(
      path, kind: startKind, binding: data, mask: mask, storage: storage)
    // Each has a sync of its own, so a crash can damage only the last one.
    for part in isDivided ? parts : [] {
      try journal.append(
        JournalEntry(kind: partKind, data: ["at": .array(part.path), "add": part.value]))
    }
    return journal
  }

  /// The data of the first record with the whole plan, and the number of records that hold it. Nil if some are missing:
  /// the run never started.
  package static func beginning(_ records: [JournalRecord]) throws -> (data: Value, recordCount: Int)? {
    guard let first = records.first, first.kind == startKind else {
      throw Unreadable(description: "the journal does not begin with a run")
    }
    guard let count = first.data["planParts"]?.intValue, var data = first.data.objectValue else {
      return (first.data, 1)
    }
    guard count < records.count else { return nil }
    var plan = Value.null
    for record in records.dropFirst().prefix(max(0, count)) {
      guard record.kind == partKind, let path = record.data["at"]?.arrayValue,
        path.count <= JournalFormat.depthLimit, plan.add(record.data["add"] ?? .null, at: path[...])
      else { throw Unreadable(description: "record \(record.sequence) is not a part of the plan") }
    }
    data["plan"] = plan
    return (.object(data), count + 1)
  }
}

extension Value {
  /// One part of a large value, and the keys and indexes that lead to its place.
  struct Part {
    var path: [Value]
    var value: Value
  }

  /// Divides arrays and objects until each part has at most `limit` bytes of JSON. A longer text stays whole.
  func parts(limit: Int) -> [Part] {
    guard json().utf8.count > limit else { return [Part(path: [], value: self)] }
    var parts: [Part] = []
    divide(limit, at: [], into: &parts)
    return parts
  }

  /// Only for a value that is larger than the limit.
  private func divide(_ limit: Int, at path: [Value], into parts: inout [Part]) {
    let members: [(key: Value, value: Value)]
    switch self {
    case .array(let elements): members = elements.enumerated().map { (.integer($0), $1) }
    case .object(let object): members = object.entries.map { (.string($0.key), $0.value) }
    default: members = []
    }
    if members.isEmpty { return parts.append(Part(path: path, value: self)) }
    var group: [(key: Value, value: Value)] = []
    var groupSize = 0
    func close() {
      if group.isEmpty { return }
      let value: Value =
        if case .array = self {
          .array(group.map(\.value))
        } else {
          .object(Object(group.map { ($0.key.stringValue ?? "", $0.value) }))
        }
      parts.append(Part(path: path, value: value))
      (group, groupSize) = ([], 0)
    }
    for member in members {
      let size = member.key.json().utf8.count + member.value.json().utf8.count + 2
      if groupSize + size > limit { close() }
      if size > limit {
        member.value.divide(limit, at: path + [member.key], into: &parts)
      } else {
        group.append(member)
        groupSize += size
      }
    }
    close()
  }

  /// The same as jq's `setpath(path; getpath(path) + part)`. False if the part does not belong there.
  mutating func add(_ part: Value, at path: ArraySlice<Value>) -> Bool {
    guard let key = path.first else {
      switch (self, part) {
      case (.null, _): self = part
      case (.array(let elements), .array(let more)): self = .array(elements + more)
      case (.object(var object), .object(let more)):
        for (key, value) in more.entries { object[key] = value }
        self = .object(object)
      default: return false
      }
      return true
    }
    if self == .null { self = key.stringValue == nil ? [] : [:] }
    switch (self, key) {
    case (.object(var object), .string(let key)):
      var member = object[key] ?? .null
      guard member.add(part, at: path.dropFirst()) else { return false }
      object[key] = member
      self = .object(object)
    case (.array(var elements), _):
      guard let index = key.intValue, (0...elements.count).contains(index) else { return false }
      if index == elements.count { elements.append(.null) }
      guard elements[index].add(part, at: path.dropFirst()) else { return false }
      self = .array(elements)
    default: return false
    }
    return true
  }
}
