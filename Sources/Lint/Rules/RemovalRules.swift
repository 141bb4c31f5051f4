import Expressions
import Model

extension LintRule {
  static let rmOfRoot = LintRule(
    "rm-of-root", severity: .error, help: "write the full path of the one directory that you mean",
    check: .command(findRootRemoval))

  static let rmOfVariable = LintRule(
    "rm-of-variable", severity: .error, help: "write $${name:?}: the shell then stops if it is empty",
    check: .command(findVariableRemoval))

  static let rmOfReference = LintRule(
    "rm-of-reference", help: "write the path out, or move it aside: mv -- DIR DIR.removed-${run.id}",
    check: .command(findReferenceRemoval))

  static let rmAfterCd = LintRule(
    "rm-after-cd", severity: .error, help: "write `cd DIR || exit`, or give rm the full path",
    check: .script(findRemovalAfterCd))

  static let diskOverwrite = LintRule(
    "disk-overwrite", severity: .error, help: "do this before the machine joins a cluster, not in a runbook",
    check: .command(findDiskOverwrite))
}

extension LintCommand {
  /// Recursive `rm`.
  var isRecursiveRemoval: Bool { program == "rm" && option("-r", "-R", "--recursive") != nil }
}

private let systemDirectories: Set<String> = [
  "", "/", ".", "..", "~", "$HOME", "/bin", "/boot", "/dev", "/etc", "/home", "/lib", "/lib64", "/opt",
  "/proc",
  "/root", "/sbin", "/srv", "/sys", "/usr", "/usr/local", "/var", "/var/lib", "/var/log", "/data", "/mnt",
]

private func findRootRemoval(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.isRecursiveRemoval else { return [] }
  return command.operands.compactMap { word in
    let path = word.directory
    guard systemDirectories.contains(path),
      !path.isEmpty || word.text.hasPrefix("/") || word.text.hasSuffix("*")
    else { return nil }
    return script.finding("this removes all of \(quoted(word.text))", at: word)
  }
}

private func findVariableRemoval(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.isRecursiveRemoval else { return [] }
  return command.operands.compactMap { word in
    let name = word.variables(guarded: false).first { !isCertain($0, in: script) }
    return name.map { script.finding("with $\($0) empty, this removes something else", at: word) }
  }
}

/// Whether the script itself sets the variable to a value that cannot be empty.
private func isCertain(_ name: String, in script: LintScript) -> Bool {
  if let values = script.loopValues[name] { return values.allSatisfy(\.isLiteral) }
  guard let (value, command) = script.assignments[name] else { return false }
  if value.isLiteral { return !value.text.isEmpty }
  return command.makesTemporaryFile
}

private func findReferenceRemoval(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.isRecursiveRemoval else { return [] }
  return command.operands.compactMap { word in
    word.references.first.map { script.finding("this deletes the path in ${\($0.text)}", at: word) }
  }
}

private func findRemovalAfterCd(_ script: LintScript) -> [LintFinding] {
  guard !script.stopsAtFailure else { return [] }
  var place: LintCommand?
  return script.commands.compactMap { command in
    if command.program == "cd" {
      place = command.command.isTested || command.operands.isEmpty ? nil : command
    }
    guard command.program == "rm", let place,
      let word = command.operands.first(where: { isRelative($0) })
    else { return nil }
    return LintFinding(
      "if `cd` fails, this removes files somewhere else", at: script.place(word.range),
      notes: [.init("this may fail", at: script.place(place.words[0].range))])
  }
}

private func isRelative(_ word: ShellCommand.Word) -> Bool {
  guard case .text(let text)? = word.pieces.first?.kind else { return false }
  return !text.hasPrefix("/") && !text.hasPrefix("~")
}

private func findDiskOverwrite(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  let program = command.program
  if program == "mkfs" || program.hasPrefix("mkfs.") || ["wipefs", "shred", "blkdiscard"].contains(program) {
    return [script.finding("\(program) destroys what is there", at: command.words.first)]
  }
  guard program == "dd", let target = command.arguments.first(where: { $0.text.hasPrefix("of=/dev/") }),
    !["of=/dev/null", "of=/dev/stdout"].contains(target.text)
  else { return [] }
  return [script.finding("this overwrites a device", at: target)]
}
