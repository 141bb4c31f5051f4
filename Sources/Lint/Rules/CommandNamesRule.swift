import Expressions
import Model

extension LintRule {
  static let commandNames = LintRule(
    "command-names", help: "use type, which takes several names", check: .command(findSeveralNames))
}

private func findSeveralNames(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "command", let first = command.arguments.first, ["-v", "-V"].contains(first.text),
    let second = command.arguments.dropFirst(2).first
  else { return [] }
  return [script.finding("\(quoted(second.text)) is not looked for", at: second)]
}
