package import Model

/// How to read one value. `expected` describes a valid value for error messages.
package struct Shape<Result> {
  package let expected: String
  /// The valid values as JSON Schema. If nil, belay finds them by trying `body`. This works if `body` reads keys or
  /// uses other shapes. A `body` that checks the text of a scalar should set the schema.
  package let schema: ((Problems) -> Value.Object)?
  private let body: (YAMLNode, String, Problems) -> Result?

  package init(
    _ expected: String, schema: ((Problems) -> Value.Object)? = nil,
    read: @escaping (YAMLNode, String, Problems) -> Result?
  ) {
    self.expected = expected
    self.schema = schema
    self.body = read
  }

  /// A value with several forms, each with its own schema.
  package init(
    _ expected: String, forms: @escaping (Problems) -> [Value.Object],
    read: @escaping (YAMLNode, String, Problems) -> Result?
  ) {
    self.init(expected, schema: { SchemaRecorder.union(forms($0)) }, read: read)
  }

  /// Reports errors itself. The second argument is the value's name in messages.
  package func read(_ node: YAMLNode, _ name: String, _ problems: Problems) -> Result? {
    if let recorder = problems.recorder {
      recorder.learn(describedSchema(problems), at: node.location)
      return nil
    }
    return body(node, name, problems)
  }

  package func describedSchema(_ problems: Problems) -> Value.Object {
    var schema =
      self.schema?(problems) ?? problems.recorder?.explore { _ = body($0, "a value", problems) } ?? [:]
    schema["description"] = .string(expected)
    return schema
  }

  /// A value written as one scalar. `parse` returns nil if the text is invalid.
  package static func scalar(
    _ expected: String, help: @escaping (YAMLScalar?) -> String? = { _ in nil },
    schema: Value.Object = SchemaRecorder.scalar, parse: @escaping (YAMLScalar) -> Result?
  ) -> Shape {
    Shape(expected, schema: { _ in schema }) { node, name, problems in
      if let scalar = node.scalar, !scalar.isNull, let value = parse(scalar) { return value }
      problems.mismatch(node, name, expected: expected, help: help(node.scalar))
      return nil
    }
  }

  /// One of these values, by its name.
  package static func oneOf(_ values: [Result], named name: @escaping (Result) -> String) -> Shape {
    let names = values.map(name)
    return .scalar(
      "one of \(names.joined(separator: ", "))", help: { $0.flatMap { didYouMean($0.text, among: names) } },
      schema: ["enum": .array(names.map { .string($0) })],
      parse: { scalar in values.first { name($0) == scalar.text } })
  }

  package static func mapping(_ expected: String, _ body: @escaping (inout MappingReader) -> Result?) -> Shape
  {
    Shape(expected) { node, name, problems in readMapping(node, name, problems, body) }
  }

  package func map<Mapped>(_ transform: @escaping (Result) -> Mapped) -> Shape<Mapped> {
    Shape<Mapped>(expected, schema: schema) { node, name, problems in
      body(node, name, problems).map(transform)
    }
  }
}

extension Problems {
  package func mismatch(_ node: YAMLNode, _ name: String, expected: String, help: String? = nil) {
    guard !node.isRefused else { return }
    if let recorder {
      // Another scalar may be valid, unless only a mapping or a list is expected.
      let takesScalars =
        !(expected.hasPrefix("a mapping") || expected.hasPrefix("a list")) || expected.contains(", or ")
      if node.scalar == nil || !takesScalars { recorder.refuse(node.location) }
      return
    }
    error(
      node.text != nil ? "bad-value" : "wrong-type", "\(name) must be \(expected), found \(node.found)",
      at: node.location, help: help)
  }
}

extension Shape where Result == ScalarText {
  /// Any scalar, as written: `run: true` is the command `true`.
  package static var text: Shape {
    Shape<YAMLScalar>.scalar("a text", parse: { $0 }).located()
      .map { ScalarText($0.value.text, at: $0.location, layout: $0.value.layout) }
  }
}

extension Shape where Result == String {
  package static var string: Shape { .scalar("a text", parse: \.text) }

  /// `missing: ok`
  package static var ok: Shape { matching("ok", schema: ["const": "ok"]) { $0 == "ok" } }

  package static func matching(
    _ expected: String, schema: Value.Object, _ isValid: @escaping (String) -> Bool
  ) -> Shape {
    .scalar(expected, schema: schema) { isValid($0.text) ? $0.text : nil }
  }
}

extension Shape where Result: Identifier {
  package static var name: Shape { Shape<String>.string.map { Result($0) } }
}

extension Shape where Result == Bool {
  package static var flag: Shape {
    let help = "yes, no, on and off are texts here: write true or false"
    return .scalar(
      "true or false", help: { $0?.isLegacyBoolean == true ? help : nil }, schema: ["type": "boolean"],
      parse: { if case .bool(let flag) = $0.coreValue { flag } else { nil } })
  }
}

extension Shape where Result == Int {
  package static func int(_ range: ClosedRange<Int>) -> Shape {
    let expected =
      range.upperBound == .max
      ? "a whole number from \(range.lowerBound) on"
      : "a whole number from \(range.lowerBound) to \(range.upperBound)"
    // The limits are for numbers, and the pattern for texts.
    var schema: Value.Object = [
      "type": ["integer", "string"], "pattern": "^[0-9]+$", "minimum": .number(Double(range.lowerBound)),
    ]
    if range.upperBound != .max { schema["maximum"] = .number(Double(range.upperBound)) }
    return .scalar(expected, schema: schema) { scalar in
      let isNumber = scalar.text.utf8.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
      let quoted = isNumber ? Int(scalar.text) : nil
      let number: Int? = if case .integer(let plain) = scalar.coreValue { plain } else { quoted }
      return number.flatMap { range.contains($0) ? $0 : nil }
    }
  }
}

extension Shape where Result == Duration {
  package static var duration: Shape {
    .scalar(
      "a duration such as 500ms, 30s, 2m or 1m30s", schema: Names.schema(pattern: Names.durationPattern)
    ) { scalar in
      Duration(written: scalar.text).flatMap { $0 > .zero ? $0 : nil }
    }
  }
}

extension Shape where Result: RawRepresentable & CaseIterable, Result.RawValue == String {
  package static var choice: Shape { oneOf(Array(Result.allCases)) { $0.rawValue } }
}

extension Shape where Result: Sendable {
  package func located() -> Shape<Located<Result>> {
    Shape<Located<Result>>(expected, schema: schema) { node, name, problems in
      body(node, name, problems).map { Located($0, at: node.location) }
    }
  }
}

extension Shape {
  package static func list<Element>(of element: Shape<Element>) -> Shape where Result == [Element] {
    let expected = "a list, each \(element.expected)"
    let schema = { (problems: Problems) -> Value.Object in
      ["type": "array", "items": .object(element.describedSchema(problems))]
    }
    return Shape(expected, schema: schema) { node, name, problems in
      guard case .sequence(let nodes) = node.content else {
        problems.mismatch(node, name, expected: expected, help: "write [a, b], or one \"- a\" a line")
        return nil
      }
      // Read every element even after an error, so that all errors are reported.
      let elements = nodes.map { element.read($0, "an element of \(name)", problems) }
      return elements.contains { $0 == nil } ? nil : elements.compactMap { $0 }
    }
  }

  /// A mapping whose keys are chosen by the author. Invalid entries are left out.
  package static func entries<Element>(_ expected: String, _ read: @escaping (YAMLEntry) -> Element?) -> Shape
  where Result == [Element] {
    Shape(expected) { node, name, problems in readEntries(node, name, problems).compactMap(read) }
  }

  /// One value, or a list of them.
  package static func oneOrMore<Element>(of element: Shape<Element>) -> Shape where Result == [Element] {
    let expected = "\(element.expected) or a list of them"
    let forms = { [element.describedSchema($0), list(of: element).describedSchema($0)] }
    return Shape(expected, forms: forms) { node, name, problems in
      if node.isList { return list(of: element).read(node, name, problems) }
      return element.read(node, name, problems).map { [$0] }
    }
  }
}

extension YAMLEntry {
  package func read<Result>(_ shape: Shape<Result>, _ problems: Problems) -> Result? {
    shape.read(value, quoted(key.value), problems)
  }
}
