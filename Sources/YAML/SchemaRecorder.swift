package import Model

/// Finds out which documents a format's readers accept: runs them without a document and records what they ask for as
/// JSON Schema. The readers stay the only definition of a format, so new keys appear in the schema by themselves.
///
/// While a `Problems` has a recorder, every node is a probe. Its location is the index of a place in this recorder.
package final class SchemaRecorder {
  fileprivate final class Place {
    /// Evaluated at the end, when the readers have asked for everything below this place.
    var alternatives: [() -> Value.Object] = []
    var isRefused = false
    /// For a key: the names that it may have.
    var name: Value.Object?

    var schema: Value.Object { SchemaRecorder.union(alternatives.map { $0() }) }
  }

  /// The keys that a `MappingReader` asks for.
  final class Mapping {
    fileprivate var properties: [(key: String, value: Place)] = []
    /// At least one key of each group is required.
    var required: [[String]] = []

    fileprivate var schema: Value.Object {
      var schema: Value.Object = ["type": "object"]
      schema["properties"] = .object(Value.Object(properties.map { ($0.key, .object($0.value.schema)) }))
      let single = required.filter { $0.count == 1 }.joined()
      if !single.isEmpty { schema["required"] = .array(single.map { .string($0) }) }
      let choices: [Value] = required.filter { $0.count > 1 }.map { keys in
        ["anyOf": .array(keys.map { ["required": [.string($0)]] })]
      }
      if !choices.isEmpty { schema["allOf"] = .array(choices) }
      schema["additionalProperties"] = false
      return schema
    }
  }

  private var places: [Place] = []
  private var depth = 0
  /// Stops at shapes that contain themselves. Each level is tried three times, so a larger limit would be slow.
  private static let depthLimit = 6
  /// Any scalar, because most readers use its text as written.
  package static let scalar: Value.Object = ["type": ["string", "number", "boolean"]]

  package init() {}

  /// A node that stands for any valid content.
  package func probe(_ content: YAMLNode.Content = .refused) -> YAMLNode {
    places.append(Place())
    return YAMLNode(content: content, location: SourceLocation(file: "schema", line: places.count, column: 1))
  }

  private func place(_ probe: SourceLocation) -> Place { places[probe.line - 1] }

  // MARK: Recording

  func learn(_ schema: Value.Object, at location: SourceLocation) {
    place(location).alternatives.append { schema }
  }

  /// The reader does not accept this kind of node here.
  func refuse(_ location: SourceLocation) { place(location).isRefused = true }

  package func learnName(_ schema: Value.Object, at key: SourceLocation) { place(key).name = schema }

  func beginMapping(at location: SourceLocation) -> Mapping {
    let mapping = Mapping()
    place(location).alternatives.append { mapping.schema }
    return mapping
  }

  /// A probe for the value of a key.
  func property(_ key: String, of mapping: Mapping) -> YAMLNode {
    let node = probe()
    mapping.properties.append((key, place(node.location)))
    return node
  }

  /// One entry that stands for all entries with names chosen by the author.
  package func entry(ofMappingAt location: SourceLocation, count: ClosedRange<Int>) -> YAMLEntry {
    let entry = YAMLEntry(key: Located("name", at: probe().location), value: probe())
    let (key, value) = (place(entry.key.location), place(entry.value.location))
    place(location).alternatives.append {
      var schema: Value.Object = ["type": "object"]
      if let name = key.name { schema["propertyNames"] = .object(name) }
      schema["additionalProperties"] = .object(value.schema)
      if count.lowerBound > 0 { schema["minProperties"] = .integer(count.lowerBound) }
      if count.upperBound < .max { schema["maxProperties"] = .integer(count.upperBound) }
      return schema
    }
    return entry
  }

  // MARK: Results

  /// Tries a reader on each kind of node if it has no schema of its own. A reader that checks the text of a scalar
  /// seems to accept every scalar.
  package func explore(_ read: (YAMLNode) -> Void) -> Value.Object {
    guard depth < Self.depthLimit else { return [:] }
    depth += 1
    defer { depth -= 1 }
    let element = probe()
    let scalar = YAMLScalar(text: "text", isPlain: true, layout: .opaque)
    let kinds: [(YAMLNode.Content, unlearnt: () -> Value.Object)] = [
      (.scalar(scalar), { Self.scalar }),
      (.sequence([element]), { ["type": "array", "items": .object(self.schema(at: element.location))] }),
      (.mapping([]), { ["type": "object"] }),
    ]
    var accepted: [Value.Object] = []
    var isAnything = true
    for (content, unlearnt) in kinds {
      let node = probe(content)
      read(node)
      let learnt = place(node.location).alternatives.map { $0() }
      let takesAll = learnt.isEmpty && !place(node.location).isRefused
      isAnything = isAnything && takesAll
      accepted += takesAll ? [unlearnt()] : learnt
    }
    return isAnything ? [:] : Self.union(accepted)
  }

  package func schema(at location: SourceLocation) -> Value.Object { place(location).schema }

  /// A schema that accepts any of these, without duplicates.
  package static func union(_ schemas: [Value.Object]) -> Value.Object {
    var distinct: [Value.Object] = []
    for schema in schemas where !distinct.contains(schema) { distinct.append(schema) }
    return distinct.count > 1 ? ["anyOf": .array(distinct.map { .object($0) })] : distinct.first ?? [:]
  }
}
