import Expressions
import Model
import YAML

extension InputDeclaration {
  /// The types without their state and choices.
  private static var bareType: Shape<InputType> {
    let types: [InputType] = [
      .node(state: nil), .nodes(state: nil), .cluster, .string, .int, .bool, .duration, .size, .percent,
      .choice([]), .secret,
    ]
    return .oneOf(types, named: \.name)
  }

  /// Keys that only some types support.
  private static let keysOfTypes: [(key: String, types: [InputType])] = [
    ("state", [.node(state: nil), .nodes(state: nil)]), ("choices", [.choice([])]),
    ("pattern", [.string, .secret]), ("leads", [.node(state: nil)]),
    ("min", [.int, .duration, .size, .percent]), ("max", [.int, .duration, .size, .percent]),
  ]

  /// `node: { type: node, state: spare, help: … }`, or only `node: node`.
  static func read(_ entry: YAMLEntry, _ problems: Problems) -> InputDeclaration? {
    let whole = Shape.mapping("a mapping of keys to values") { read(&$0, of: entry.key, problems) }
    let forms = { [bareType.describedSchema($0), whole.describedSchema($0)] }
    let shape = Shape<Self>("a type, or a mapping with it", forms: forms) { node, name, problems in
      guard node.text != nil else { return whole.read(node, name, problems) }
      guard let type = bareType.read(node, name, problems) else { return nil }
      guard !type.isChoice else {
        problems.error(
          "missing-key", "\(name) has no \"choices\"", at: node.location,
          help: "write { type: choice, choices: [a, b] }")
        return nil
      }
      return InputDeclaration(name: entry.key.value, type: type, location: entry.key.location)
    }
    return shape.read(entry.value, "the input \(quoted(entry.key.value))", problems)
  }

  private static func read(_ keys: inout MappingReader, of name: Located<String>, _ problems: Problems)
    -> Self?
  {
    let type = keys.required("type", bareType)
    let state = keys.optional("state", Shape<NodeState>.choice)
    let mustLead = keys.optional("leads", .flag) ?? false
    let choices = keys.optional("choices", .list(of: .string))
    let pattern = keys.optional("pattern", .text)
    let bounds = (min: keys.optional("min", .text), max: keys.optional("max", .text))
    let help = keys.optional("help", .string)
    let standard = keys.optional("default", .text)

    guard let type else { return nil }
    for (key, types) in keysOfTypes where !types.contains(type) {
      keys.forbid(key, "belongs to an input of type \(types.map(\.name).joined(separator: ", "))")
    }
    if type.isChoice, choices?.isEmpty ?? !keys.has("choices") {
      problems.error(
        "missing-key", "\(keys.subject) has no \"choices\"", at: keys.location,
        help: "add \"choices: [a, b]\"")
    }
    var input = InputDeclaration(name: name.value, type: type, location: name.location)
    if input.isNode { input.type = .node(state: state) }
    if input.isNodes { input.type = .nodes(state: state) }
    if type.isChoice { input.type = .choice(choices ?? []) }
    input.help = help ?? ""
    input.mustLead = mustLead
    input.defaultText = standard?.text
    input.limits.pattern = checkedPattern(pattern, problems)
    input.limits.min = input.bound("min", bounds.min, problems)
    input.limits.max = input.bound("max", bounds.max, problems)
    if let min = input.limits.min, let max = input.limits.max, max.number.isLess(than: min.number) {
      problems.error(
        "empty-range", "nothing is at least \(min.text) and at most \(max.text)", at: bounds.max?.location,
        help: "swap \"min\" and \"max\"")
    } else {
      input.checkDefault(standard, problems)
    }
    return input
  }

  private static func checkedPattern(_ text: ScalarText?, _ problems: Problems) -> String? {
    guard let text else { return nil }
    do {
      _ = try TextPattern(text.text)
      return text.text
    } catch {
      problems.error("bad-pattern", "the pattern cannot be read: \(error.message)", at: text.location)
      return nil
    }
  }

  /// Also nil if the type has no bounds; that is reported as a misplaced key.
  private func bound(_ key: String, _ text: ScalarText?, _ problems: Problems) -> InputLimits.Bound? {
    guard let text else { return nil }
    if let number = type.number(text.text) { return InputLimits.Bound(text.text, number) }
    if let problem = type.mismatch(text.text) {
      problems.error(
        "bad-bound", "\"\(key)\" must be \(problem), found \(quoted(text.text))", at: text.location)
    }
    return nil
  }

  private func checkDefault(_ text: ScalarText?, _ problems: Problems) {
    guard let text else { return }
    if type == .secret {
      problems.error(
        "misplaced-key", "a secret cannot have a \"default\": every reader of the file would know it",
        at: text.location,
        help: "remove it; the operator gives it with --set \(name)=@FILE or BELAY_VAR_\(name)")
    } else if let problem = mismatch(text.text) {
      problems.error(
        "bad-default", "\"default\" must be \(problem), found \(quoted(text.text))", at: text.location)
    }
  }
}
