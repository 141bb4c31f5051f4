import Model
import YAML

/// Steps that contain other steps: `for` repeats its own, `use` runs those of another runbook.
extension StepReader {
  /// Deeper loops could not be reviewed.
  static let depthLimit = 4

  /// These steps need no role and no title.
  func compositeRole(_ keys: inout MappingReader) -> (role: Step.Role, title: ScalarText)? {
    guard let key = ["for", "use"].first(where: keys.has) else { return nil }
    return (.act, ScalarText("", at: keys.location(of: key)))
  }

  func readInnerSteps(_ keys: inout MappingReader) -> [WrittenStep] {
    guard let node = keys.node("steps") else { return [] }
    guard depth < Self.depthLimit else {
      problems.error("too-deep", "loops are nested deeper than \(Self.depthLimit)", at: node.location)
      return []
    }
    if !keys.has("for") {
      keys.forbid(
        "steps", "belongs to a step with \"for\"",
        help: "add \"for: { member: members }\", or write the steps side by side")
    }
    return readSteps(node, problems, surroundings, depth: depth + 1)
  }

  func readLoop(_ keys: inout MappingReader, serial: [BatchSize], inner: [WrittenStep]) -> StepLoop? {
    let onFailure = keys.optional("on_failure", Shape<WhenTurnFails>.choice)
    guard let clause = readVariable(&keys, "for") else { return nil }
    keys.require(
      oneOf: ["steps"], "repeats nothing", at: keys.location(of: "for"),
      help: "add \"steps:\" with the steps to run for each")
    var loop = StepLoop(
      variable: clause.variable, over: clause.over, serial: serial, steps: inner.compactMap(\.step))
    loop.onFailure = onFailure
    return loop
  }

  func readCall(_ keys: inout MappingReader) -> RunbookCall? {
    let name = keys.optional("use", Shape<String>.runbookName.map { RunbookName($0) }.located())
    let arguments = readArguments(&keys)
    guard let name else { return nil }
    let loaded = surroundings.runbooks(name.value.rawValue)
    guard let callee = loaded.value else {
      keys.markUnreadable("use")
      let first = loaded.diagnostics.first { $0.severity == .error }
      problems.error(
        "bad-use", "the runbook \(name.value) cannot be used: \(first?.message ?? "it is not valid")",
        at: name.location,
        help: first?.location == nil ? first?.help : "`belay check \(name.value)` says more")
      return nil
    }
    return RunbookCall(name: name, arguments: arguments, runbook: callee.runbook)
  }

  /// `with: { node: "${member}" }`
  private func readArguments(_ keys: inout MappingReader) -> [RunbookCall.Argument] {
    if !keys.has("use") {
      keys.forbid(
        "with", "belongs to a step with \"use\"",
        help: "add \"use:\" with the runbook that takes these inputs")
    }
    return keys.entries(of: "with").compactMap { entry in
      entry.read(.text, problems).map { RunbookCall.Argument(name: entry.key, value: $0) }
    }
  }
}

extension Shape where Result == BatchSize {
  static var batchSize: Shape {
    let schema: Value.Object = [
      "anyOf": [
        ["type": "integer", "minimum": 0, "maximum": 10_000],
        ["type": "string", "pattern": "^0*(100|[0-9]{1,2})%$"],
      ]
    ]
    return .scalar("a number of nodes such as 1, or a share of them such as 25%", schema: schema) { scalar in
      if case .integer(let count) = scalar.coreValue, (0...10_000).contains(count) { return .count(count) }
      guard scalar.text.hasSuffix("%"), let percent = Int(scalar.text.dropLast()), (0...100).contains(percent)
      else { return nil }
      return .percent(percent)
    }
  }
}
