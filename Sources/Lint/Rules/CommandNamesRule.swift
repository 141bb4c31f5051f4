import Expressions
import Model

extension LintRule {
  static let commandNames = LintRule(
    "command-names", help: "use type, which takes several names", check: .command(findSeveralNames))
}

private func findSeveralNames(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "command", let first = command.arguments.first, ["-v", "-V"].contains(first.text),
    command.arguments.count > 2
  else { return [] }
  let second = command.arguments[2]
  return [script.finding("\(quoted(second.text)) is not looked for", at: second)]
}
