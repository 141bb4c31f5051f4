import Model

/// The names that `${…}` and `$…` can use at one place of a runbook.
struct VisibleNames {
  /// Built-in names. Inputs and loop variables cannot use them.
  static let reservedNames: Set<String> = [
    "here", "leader", "cluster", "before", "inputs", "steps", "each", "run", "ENV", "__loc__",
  ]
  /// The fields that every node has.
  static let builtInNodeFields: Set<String> = ["name", "address", "state", "member"]

  /// When belay evaluates an expression: before all steps, once for a step, on each of its nodes, for its undo, or
  /// after all steps of a diagnosis.
  enum Moment { case start, step, task, undo, findings }

  let rules: RunbookRules
  let moment: Moment
  /// Nil for expressions outside of steps.
  var step: Step?
  /// Whether `${token}` may refer to a secret.
  var allowsSecrets = false

  private var inputs: [InputDeclaration] { rules.runbook.inputs }
  private var isOnANode: Bool { moment == .task || moment == .undo }

  /// Names available besides inputs, loop variables and the step's own node.
  private var fixed: [String] {
    switch moment {
    case .start: ["inputs"]
    case .step, .task, .undo: ["leader", "cluster", "before", "inputs", "steps", "run"]
    case .findings: ["cluster", "inputs", "it", "nodes", "steps"]
    }
  }

  /// Steps that have certainly finished, so their outputs exist.
  private var finished: Set<StepID> {
    guard let step else { return moment == .start ? [] : Set(rules.outputs.keys) }
    let known = rules.graph.ancestors(of: step.id).union(rules.outside.keys)
    // The undo of a step can use the step's own outputs.
    return moment == .undo ? known.union([step.id]) : known
  }

  // MARK: Names

  /// The node inputs, which queries see under their own names.
  var nodeInputs: [String] { inputs.filter(\.type.isOfNodes).map(\.name) }
  var loopVariables: [String] { isOnANode ? step?.each.map { [$0.variable] } ?? [] : [] }

  private func roots(_ spelling: Spelling) -> [String] {
    let loop = loopVariables.isEmpty || spelling == .reference ? [] : ["each"]
    let own = (spelling == .reference ? inputs.map(\.name) : nodeInputs) + loopVariables
    // Without an input of that name, `node` means the same as `here`.
    let place = (hasPlace ? ["here", "node"] : []).filter { !own.contains($0) }
    return own + place + fixed + loop
  }

  /// Whether the step runs on a node, so that `here` has a value.
  private var hasPlace: Bool {
    guard isOnANode, let at = step?.at?.value else { return false }
    return at != .controller
  }

  // MARK: Checking a path

  func problem(with path: [String], _ spelling: Spelling) -> Diagnostic? {
    guard let root = path.first, !rules.unreadableInputs.contains(root) else { return nil }
    let rest = path.dropFirst()
    if let problem = secretProblem(path) { return problem }
    guard roots(spelling).contains(root) else { return unknownRoot(root, spelling) }
    switch root {
    case "cluster", "before", "run": return nil
    case "it" where fixed.contains("it"), "nodes" where fixed.contains("nodes"): return nil
    case "inputs": return inputProblem(rest)
    case "steps": return stepProblem(rest)
    default:
      let isPlain = inputs.contains { $0.name == root && !$0.isNode } && !loopVariables.contains(root)
      return isPlain ? plainInputProblem(rest, of: root) : fieldProblem(rest)
    }
  }

  private func secretProblem(_ path: [String]) -> Diagnostic? {
    let name = path.first == "inputs" ? path.dropFirst().first : path.first
    guard !allowsSecrets, let name, inputs.contains(where: { $0.name == name && $0.type == .secret }),
      !loopVariables.contains(name)
    else { return nil }
    return Diagnostic(
      .error, "secret-in-command",
      "the secret \(quoted(name)) would be seen here: in the plan, the journal or a list of processes",
      help: "a secret is allowed in the content of a \"file:\" and in \"stdin:\" of a command")
  }

  private func unknownRoot(_ root: String, _ spelling: Spelling) -> Diagnostic {
    let written = spelling.write(root)
    if spelling == .variable, inputs.contains(where: { $0.name == root }) {
      return Diagnostic(
        .error, "unknown-variable", "\(written) is not bound: only inputs of type node or nodes are",
        help: "write $inputs.\(root)")
    }
    if root == "here" || root == "node" {
      return Diagnostic(
        .error, "no-place", "\(written) is the node of a step, but there is none here",
        help: "name an input of type node\(isOnANode ? ", or add \"at:\" to the step" : "")")
    }
    return unknownName(root, spelling, among: roots(spelling))
  }

  private func inputProblem(_ path: ArraySlice<String>) -> Diagnostic? {
    guard let name = path.first, !rules.unreadableInputs.contains(name) else { return nil }
    guard let input = rules.runbook.input(name) else {
      return Diagnostic(
        .error, "unknown-input", "there is no input \(quoted(name))",
        help: didYouMean(name, among: inputs.map(\.name)))
    }
    let rest = path.dropFirst()
    return input.isNode ? fieldProblem(rest) : plainInputProblem(rest, of: name)
  }

  private func plainInputProblem(_ path: ArraySlice<String>, of name: String) -> Diagnostic? {
    guard let field = path.first else { return nil }
    if inputs.contains(where: { $0.name == name && $0.isNodes }) {
      return Diagnostic(
        .error, "no-fields",
        "the input \(quoted(name)) is a list of nodes, so it has no \(quoted(field))",
        help: "take one step for each of them: each: { one: ${\(name)} }")
    }
    return Diagnostic(
      .error, "no-fields", "the input \(quoted(name)) is not a node, so it has no \(quoted(field))")
  }

  private func stepProblem(_ path: ArraySlice<String>) -> Diagnostic? {
    guard let name = path.first else { return nil }
    let id = StepID(name)
    guard rules.isWritten(id) || rules.outputs[id] != nil else {
      return Diagnostic(
        .error, "unknown-step", "there is no step \(quoted(name))",
        help: didYouMean(name, among: finished.map(\.rawValue).sorted()))
    }
    guard finished.contains(id) else {
      return Diagnostic(
        .error, "step-not-done",
        "the step \(quoted(name)) is not certain to be done before \(step.map { quoted($0.id.rawValue) } ?? "this")",
        help: "add it to \"needs\", or move it above")
    }
    let known = (rules.outputs[id] ?? []) + (moment == .findings ? ["ok", "problem", "nodes"] : [])
    return unknownOutput(
      path.dropFirst().first, of: quoted(name), among: known, help: "add it under \"out:\" of that step")
  }

  /// Checks a field of a node. Skips the check if the system is unknown.
  private func fieldProblem(_ path: ArraySlice<String>) -> Diagnostic? {
    guard let field = path.first, let system = rules.known.system else { return nil }
    return unknownField(
      field, of: system.name, among: rules.nodeFields, isSure: rules.known.clusters != nil)
  }
}
