import Expressions
import Model

extension LintRule {
  static let textMayRun = LintRule(
    "text-may-run",
    help: "add a `pattern:`, or the program to `data_programs:` in system.yaml if it takes any text as data",
    check: .runbook(findTextThatMayRun))
}

private func findTextThatMayRun(_ runbook: LintRunbook) -> [LintFinding] {
  let programs = runbook.system?.dataPrograms ?? []
  let texts = runbook.runbook.inputs.filter(\.canBeAnyText).map(\.name)
  return runbook.scripts.compactMap { script in
    let template = ShellTemplate.parse(script.text.text).template
    let use = template.parts.lazy.compactMap { part -> ShellTemplate.Use? in
      guard case .reference(let use) = part else { return nil }
      let path =
        use.reference.path.first == "inputs" ? use.reference.path.dropFirst() : use.reference.path[...]
      return path.first == "steps" || path.count == 1 && texts.contains(path.first ?? "") ? use : nil
    }.first
    guard let use, let interpreter = script.parsed.interpreter(besides: Set(programs)) else { return nil }
    return LintFinding(
      "${\(use.reference.text)} can hold any text, and \(quoted(interpreter.name)) might run it as code",
      at: script.place(use.offset..<use.offset + use.length), help: interpreter.help)
  }
}

extension InputDeclaration {
  fileprivate var canBeAnyText: Bool {
    switch type {
    case .string: !(limits.pattern.map(allowsOnlyPlainText) ?? false)
    case .choice(let choices): choices.contains { specialCharacter(in: $0) != nil }
    default: false
    }
  }
}
