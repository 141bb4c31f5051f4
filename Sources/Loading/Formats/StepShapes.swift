import Expressions
import Model
import YAML

extension Shape where Result == DurationText {
  /// A duration, or a reference to an input that holds one.
  static var durationText: Shape {
    let literal = Shape<Duration>.duration
    let forms = { [literal.describedSchema($0), Names.schema(pattern: Names.referencePattern)] }
    return Shape(literal.expected + ", or ${input}", forms: forms) { node, name, problems in
      if let text = node.text, text.text.hasPrefix("${"), text.text.hasSuffix("}") { return .reference(text) }
      return literal.read(node, name, problems).map { .literal($0) }
    }
  }
}

extension Shape where Result == OutputFormat {
  static var outputFormat: Shape {
    let words: KeyValuePairs<String, OutputFormat> = [
      "text": .text, "json": .json, "keys": .keys, "table": .table, "prometheus": .prometheus,
    ]
    let names = words.map(\.key)
    let lines = Shape.mapping("{ lines: 'regular expression' }") { $0.required("lines", .linePattern) }
    let expected = "one of \(names.joined(separator: ", ")), or \(lines.expected)"
    let word: Value.Object = ["enum": .array(names.map { .string($0) })]
    return Shape(expected, forms: { [word, lines.describedSchema($0)] }) { node, name, problems in
      guard let text = node.scalar?.text else { return lines.read(node, name, problems) }
      if let format = words.first(where: { $0.key == text }) { return format.value }
      let help =
        text == "lines"
        ? "write { lines: '(?<name>…)' }: a regular expression with named groups"
        : didYouMean(text, among: names)
      problems.mismatch(node, name, expected: expected, help: help)
      return nil
    }
  }

  private static var linePattern: Shape {
    Shape("a regular expression with named groups") { node, name, problems in
      guard let pattern = Shape<String>.string.read(node, name, problems) else { return nil }
      let format = OutputFormat.lines(pattern: pattern)
      do throws(OutputError) {
        try format.validate()
        return format
      } catch {
        problems.error("bad-pattern", error.message, at: node.location)
        return nil
      }
    }
  }
}

extension Shape where Result == Effect {
  /// `{ add-learner: "${node}" }`
  static var effect: Shape {
    let kinds = Effect.Kind.allCases.map(\.rawValue)
    let expected = "one effect and its node, such as { stop: \"${node}\" }"
    let schema = { (problems: Problems) -> Value.Object in
      let target = Value.object(Shape<Located<Selector>>.selector.describedSchema(problems))
      let others = Effect.Kind.allCases.compactMap(\.keyOfOtherNode).map { ($0, ["type": "string"] as Value) }
      return [
        "type": "object", "properties": .object(Value.Object(kinds.map { ($0, target) } + others)),
        "oneOf": .array(kinds.map { ["required": [.string($0)]] }), "maxProperties": 2,
        "additionalProperties": false,
      ]
    }
    return Shape(expected, schema: schema) { node, name, problems in
      var node = node
      var other: ScalarText?
      if case .mapping(let entries) = node.content, entries.count == 2,
        entries[1].key.value == Effect.Kind(rawValue: entries[0].key.value)?.keyOfOtherNode
      {
        other = entries[1].read(.text, problems)
        node.content = .mapping([entries[0]])
      }
      guard let entry = singleEntry(node, name, expected, problems) else { return nil }
      let target = entry.read(.selector, problems)
      guard let kind = Effect.Kind(rawValue: entry.key.value) else {
        problems.error(
          "unknown-effect", "unknown effect \(quoted(entry.key.value))", at: entry.key.location,
          help: didYouMean(entry.key.value, among: kinds),
          notes: [.init("effects are: \(kinds.joined(separator: ", "))")])
        return nil
      }
      return target.map { Effect(kind: kind, target: $0, other: other) }
    }
  }
}

extension Shape where Result == Rollback {
  /// An author may mean `none` with these words, so belay refuses them as commands.
  private static var unclearWords: [String] { ["no", "None", "nothing", "false"] }

  static func rollback(because: String) -> Shape {
    let expected = "none, a command, or a mapping with \"run\" or \"covered-by\""
    let undo = Shape("how the act is undone") { node, _, problems in readUndo(node, problems) }
    let forms = { (problems: Problems) -> [Value.Object] in
      var command = Shape<ScalarText>.text.describedSchema(problems)
      command["not"] = ["enum": .array([false] + unclearWords.map { .string($0) })]
      return [["const": "none"], command, undo.describedSchema(problems)]
    }
    return Shape(expected, forms: forms) { node, name, problems in
      if case .mapping = node.content { return undo.read(node, name, problems) }
      guard let run = node.text, !unclearWords.contains(run.text) else {
        problems.mismatch(node, name, expected: expected)
        return nil
      }
      return run.text == "none"
        ? Rollback.none(because: because) : .command(UndoCommand(run: run, effect: nil, at: nil))
    }
  }

  private static func readUndo(_ node: YAMLNode, _ problems: Problems) -> Rollback? {
    guard var keys = MappingReader(node, "the rollback", problems) else { return nil }
    let run = keys.optional("run", .text)
    let effect = keys.optional("effect", .effect)
    let at = keys.optional("at", .selector)
    let verify = keys.optional("verify", .text)
    let within = keys.optional("within", .durationText)
    let timeout = keys.optional("timeout", .durationText)
    let cover = keys.optional("covered-by", Shape<StepID>.name.located())
    keys.require(
      oneOf: ["run", "covered-by"], "has neither \"run\" nor \"covered-by\"",
      help: "add \"run:\" with the command that undoes the act")
    keys.finish()

    if let cover {
      for key in ["run", "effect", "at", "verify", "within", "timeout"] {
        keys.forbid(key, "has no effect together with \"covered-by\"")
      }
      return .covered(by: cover)
    }
    if !keys.has("verify"), !keys.unreadable.contains("verify") {
      keys.forbid(
        "within", "belongs to \"verify\"",
        help: "add \"verify:\" with a query, or limit the command with \"timeout:\"")
    }
    guard let run else { return nil }
    var undo = UndoCommand(run: run, effect: effect, at: at)
    (undo.verify, undo.within, undo.timeout) = (verify, within, timeout)
    return .command(undo)
  }
}
