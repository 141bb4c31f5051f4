import Expressions
import Model
import YAML

/// A call must pass all required inputs, with the right types.
extension RunbookRules {
  func checkCall(_ step: Step) {
    guard let call = step.call else { return }
    if let system = call.runbook.system, system != runbook.system {
      problems.error(
        "foreign-system", "\(call.name.value) is for clusters of \(system)", at: call.name.location,
        help: "use a runbook of the same system")
    }
    for argument in call.arguments { checkArgument(argument, of: call) }
    let given = Set(call.arguments.map(\.name.value))
    let needed = call.runbook.inputs.filter { $0.defaultText == nil && !given.contains($0.name) }
    guard let first = needed.first, !isUnreadable("with", in: step) else { return }
    let names = needed.map { quoted($0.name) }.joined(separator: ", ")
    problems.error(
      "missing-input", "\(call.name.value) also needs \(names)", at: call.name.location,
      help: "add it to \"with:\"", notes: [.init("declared here", at: first.location)])
  }

  private func checkArgument(_ argument: RunbookCall.Argument, of call: RunbookCall) {
    let (name, text) = (argument.name.value, argument.value.text)
    guard let input = call.runbook.input(name) else {
      return problems.error(
        "unknown-input", "\(call.name.value) has no input \(quoted(name))", at: argument.name.location,
        help: didYouMean(name, among: call.runbook.inputs.map(\.name)))
    }
    func mismatch(_ expected: String) {
      problems.error(
        "bad-argument", "\(quoted(name)) must be \(expected), found \(quoted(text))",
        at: argument.value.location, notes: [.init("declared here", at: input.location)])
    }
    let roots = argument.value.referenceUses.compactMap(\.reference.path.first)
    // A single node is valid where several are expected.
    let fitting = runbook.inputs.lazy.filter { $0.isNode || $0.isNodes && input.isNodes }
    if input.type == .secret {
      mismatch("given by the operator, as every secret: a runbook that takes one cannot be used by others")
    } else if !text.contains("${") {
      if let expected = input.mismatch(text) { mismatch(expected) }
    } else if let late = roots.first(where: { lateRoots.contains($0) || $0 == "here" }) {
      problems.error(
        "late-argument", "${\(late)…} is not known when the plan is made", at: argument.value.location,
        help: "pass inputs, loop variables and ${before…}")
    } else if input.type.isOfNodes, !fitting.contains(where: { text == "${\($0.name)}" }) {
      mismatch("a node: ${…} with an input or a loop variable that holds one")
    }
  }
}
