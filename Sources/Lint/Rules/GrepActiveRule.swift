import Expressions
import Model

/// Words that are also part of their opposite.
private let opposites = [
  "active": "inactive", "healthy": "unhealthy", "Ready": "NotReady", "ready": "notready",
  "available": "unavailable",
  "reachable": "unreachable", "synced": "unsynced", "locked": "unlocked",
]

extension LintRule {
  static let grepActive = LintRule(
    "grep-active", help: "match the whole line with grep -x, or the whole word with grep -w",
    check: .command(findGrepActive))
}

private func findGrepActive(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard ["grep", "egrep", "fgrep", "zgrep"].contains(command.program), command.option("-x", "-w") == nil,
    command.option("--line-regexp", "--word-regexp") == nil,
    let pattern = command.value("-e", "--regexp") ?? command.operands.first, pattern.isLiteral
  else { return [] }
  let text = pattern.text.hasSuffix("$") ? String(pattern.text.dropLast()) : pattern.text
  guard let opposite = opposites[text] else { return [] }
  return [script.finding("\(quoted(text)) is also found in \(quoted(opposite))", at: pattern)]
}
