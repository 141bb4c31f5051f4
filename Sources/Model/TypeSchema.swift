/// Makes the JSON Schema of a type by decoding it without input: records each member that the type asks for, and
/// answers with a placeholder. New members of plans and events thus appear in the schema by themselves.
package struct TypeSchema {
  /// A schema and a placeholder value of the type.
  package typealias Known<Subject> = (schema: Value.Object, placeholder: Subject)

  /// Whether objects must not have additional members.
  package let isClosed: Bool
  private var depth = 0
  /// Stops at types that contain themselves. No other type is nested so deeply.
  private static let depthLimit = 32

  private static let plainTypes: [Known<any Sendable>] = [
    (["type": "string"], ""), (["type": "boolean"], false), (["type": "integer"], 0),
    (["type": "number"], 0.0),
    (["type": "object"], Value.Object()), ([:], Value.null),
  ]

  package init(isClosed: Bool) { self.isClosed = isClosed }

  package struct Unknown: Error, CustomStringConvertible {
    package var description: String
  }

  package func schema(of type: (some Decodable).Type) throws -> Value.Object { try learn(type).schema }

  package func learn<Subject: Decodable>(_ type: Subject.Type) throws -> Known<Subject> {
    guard depth < Self.depthLimit else { throw Unknown(description: "\(type) contains itself") }
    for (schema, example) in Self.plainTypes where Swift.type(of: example) == type {
      if let placeholder = example as? Subject { return (schema, placeholder) }
    }
    var inner = self
    inner.depth += 1
    if let described = type as? any SchemaDescribed.Type, let known = try inner.ask(described, as: type) {
      return known
    }
    if let words = type as? any CaseIterable.Type, let known = inner.words(words, as: type) { return known }
    let names = (type as? any SchemaCases.Type)?.caseNames
    let shapes = try (names.map { $0.map { $0 } } ?? [nil]).map { (name: String?) -> Known<Subject> in
      let members = MemberRecorder(inner, caseName: name)
      do {
        let value = try Subject(from: members)
        return (members.schema, value)
      } catch is DecodingError {
        throw Unknown(
          description: name.map { "\(type) has no case \($0)" }
            ?? "\(type) does not decode from nothing; an enum has to list its cases (SchemaCases)")
      }
    }
    guard let first = shapes.first else { throw Unknown(description: "\(type) has no cases") }
    if shapes.count == 1 { return first }
    return (["anyOf": .array(shapes.map { .object($0.schema) })], first.placeholder)
  }

  private func ask<Described: SchemaDescribed, Subject>(
    _ described: Described.Type, as type: Subject.Type
  ) throws -> Known<Subject>? {
    guard let placeholder = Described.placeholder as? Subject else { return nil }
    return (try Described.schema(self), placeholder)
  }

  /// An enum with string values.
  private func words<Words: CaseIterable, Subject>(_ words: Words.Type, as type: Subject.Type) -> Known<
    Subject
  >? {
    let names = Words.allCases.compactMap { ($0 as? any RawRepresentable)?.rawValue as? String }
    guard let first = Words.allCases.first as? Subject, names.count == Words.allCases.count else {
      return nil
    }
    return (["enum": .array(names.map { .string($0) })], first)
  }
}

/// An enum with associated values. Swift encodes only the current case, so the type must list its cases.
/// A test compares the lists with real plans.
package protocol SchemaCases {
  static var caseNames: [String] { get }
}

/// A container, whose schema depends on its elements.
package protocol SchemaDescribed {
  static func schema(_ types: TypeSchema) throws -> Value.Object
  static var placeholder: Self { get }
}

extension Array: SchemaDescribed where Element: Decodable {
  package static func schema(_ types: TypeSchema) throws -> Value.Object {
    ["type": "array", "items": .object(try types.schema(of: Element.self))]
  }
  package static var placeholder: [Element] { [] }
}

extension Dictionary: SchemaDescribed where Key == String, Value: Decodable {
  package static func schema(_ types: TypeSchema) throws -> Model.Value.Object {
    ["type": "object", "additionalProperties": .object(try types.schema(of: Value.self))]
  }
  package static var placeholder: [String: Value] { [:] }
}

extension Optional: SchemaDescribed where Wrapped: Decodable {
  package static func schema(_ types: TypeSchema) throws -> Value.Object {
    ["anyOf": [["type": "null"], .object(try types.schema(of: Wrapped.self))]]
  }
  package static var placeholder: Wrapped? { nil }
}
