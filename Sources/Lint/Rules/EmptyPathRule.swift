import Expressions
import Model

extension LintRule {
  static let emptyPath = LintRule(
    "empty-path", help: "test it first: [ -n \"$name\" ] || exit 1; or use it as $${name:?}",
    check: .script(findEmptyPath))
}

private let searches: Set<String> = ["head", "tail", "ls", "find", "grep", "awk", "sed", "cut", "sort"]
private let pathUsers: Set<String> = [
  "tar", "rm", "cp", "mv", "rsync", "scp", "gunzip", "gzip", "zcat", "unzip", "cat", "chown", "chmod",
  "install",
]

private func findEmptyPath(_ script: LintScript) -> [LintFinding] {
  // The variables that may be empty, each with the place where it is set.
  var doubtful: [String: Range<Int>] = [:]
  var findings: [LintFinding] = []
  for command in script.commands {
    if ["[", "[[", "test"].contains(command.program) {
      for name in command.arguments.flatMap(\.variables) { doubtful[name] = nil }
    }
    if pathUsers.contains(command.program) {
      for word in command.arguments {
        guard let name = word.variables(guarded: false).first(where: doubtful.keys.contains) else { continue }
        let note = Diagnostic.Note("it is set here", at: doubtful.removeValue(forKey: name).map(script.place))
        let message = "$\(name) is empty if the search finds nothing"
        findings.append(LintFinding(message, at: script.place(word.range), notes: [note]))
      }
    }
    // After a guarded use such as `${x:?}` the value cannot be empty.
    for word in command.words { for name in word.variables(guarded: true) { doubtful[name] = nil } }
    for assignment in command.command.assignments where command.words.isEmpty {
      let last = command.command.inner.last?.words.first?.text ?? ""
      let isSearch = assignment.value.pieces.contains { $0.kind == .output } && searches.contains(last)
      doubtful[assignment.name] = isSearch && !command.command.isTested ? assignment.value.range : nil
    }
  }
  return findings
}
