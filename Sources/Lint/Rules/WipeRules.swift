import Expressions
import Model

extension LintRule {
  static let wipeWithoutEffect = LintRule(
    "wipe-without-effect", severity: .error,
    help: "add `effect: { wipe: \"${node}\" }` with the node whose data is deleted",
    check: .runbook(findWipeWithoutEffect))

  static let wipeBeforeCopy = LintRule(
    "wipe-before-copy",
    help: "move it aside instead: mv -T -- DIR DIR.removed-${run.id}; or archive it in a step before",
    check: .runbook(findWipeBeforeCopy))

  static let repairBeforeCheck = LintRule(
    "repair-before-check", help: "first run the consistency check, and take a copy",
    check: .runbook(findRepairBeforeCheck))

  static let moveBeforeBackupCheck = LintRule(
    "move-before-backup-check",
    help: "add a `diagnose` step before it that reads the backup: tar -tzf FILE >/dev/null",
    check: .runbook(findMoveBeforeBackupCheck))

  static let moveThroughLink = LintRule(
    "move-through-link", help: "write `cd -P DIR && mv -T -- OLD NEW`, or use a `move-aside:` act",
    check: .command(findMoveThroughLink))
}

/// Whether the path is a data directory of the cluster's service, judged by names.
private func isData(_ word: ShellCommand.Word, _ script: LintScript) -> Bool {
  guard word.isLiteral else { return word.references.contains { $0.path.last?.contains("data") == true } }
  guard ["/var/lib/", "/data/", "/srv/", "/var/db/"].contains(where: { word.text.hasPrefix($0) }) else {
    return false
  }
  guard let system = script.system?.rawValue else { return true }
  let named = script.nodeDefaults.contains { entry in
    guard entry.name.contains("data"), case .text(let text) = entry.value else { return false }
    return !text.text.isEmpty && word.text.hasPrefix(text.text)
  }
  return named || word.text.contains(system) || word.text.contains("data")
}

private func wipes(_ runbook: LintRunbook) -> [(script: LintScript, word: ShellCommand.Word, index: Int)] {
  runbook.acts.enumerated().flatMap { index, act in
    let words =
      act.command.isRecursiveRemoval
      ? act.command.operands
      : act.command.program == "find" && act.command.hasArgument("-delete")
        ? Array(act.command.operands.prefix(1)) : []
    return words.filter { isData($0, act.script) }.map { (act.script, $0, index) }
  }
  .prefix(wipeLimit).map { $0 }
}

/// More findings would not help, and the rule takes quadratic time.
private let wipeLimit = 50

private func findWipeWithoutEffect(_ runbook: LintRunbook) -> [LintFinding] {
  // A server goes on with its open files, and misses its directory only at the next start.
  let moves = runbook.acts.compactMap { script, command -> (LintScript, ShellCommand.Word)? in
    guard command.program == "mv", script.system != nil, let source = command.operands.first,
      isData(source, script), !source.references.contains(where: { $0.path == ["run", "id"] }),
      let step = script.step, !runbook.isSpare(script.at), !runbook.isGone(script.at, before: step)
    else { return nil }
    return (script, source)
  }
  return (wipes(runbook).map { ($0.script, $0.word) } + moves).compactMap { script, word in
    guard let effect = script.effect, effect.kind == .wipe else {
      return script.finding("this wipes data, but no guard checks it", at: word)
    }
    if [nil, .controller, effect.target.value].contains(script.at) { return nil }
    return script.finding(
      "this may wipe another member than its effect names", at: word,
      help: "name the same node in `at:` and in the effect")
  }
}

private let copiers: Set<String> = [
  "cp", "mv", "tar", "rsync", "scp", "zip", "zfs", "btrfs", "lvcreate", "cpio", "restic", "borg", "etcdctl",
  "etcdutl",
]

private func findWipeBeforeCopy(_ runbook: LintRunbook) -> [LintFinding] {
  wipes(runbook).compactMap { script, word, index in
    let path = word.directory
    let isCopied = runbook.acts.prefix(index).contains { _, command in
      copiers.contains(command.program)
        && (command.hasArgument("snapshot") || command.arguments.contains { $0.text.contains(path) })
    }
    return isCopied ? nil : script.finding("this wipes \(path) without a copy", at: word)
  }
}

private func findRepairBeforeCheck(_ runbook: LintRunbook) -> [LintFinding] {
  var isChecked = false
  return runbook.forward.compactMap { script, command in
    if command.program.hasPrefix("fsck")
      || command.hasArgument("checkconsistency", "check", "verify", "scrub", "-n")
    {
      isChecked = true
    }
    guard !isChecked, !["nodetool", "ceph", "echo", "printf", "grep"].contains(command.program) else {
      return nil
    }
    if command.program == "xfs_repair" {
      return script.finding("this repairs before anything was checked", at: command.words.first)
    }
    return command.arguments.first { $0.text == "repair" }.map {
      script.finding("this repairs without a check before it, and deletes what it cannot read", at: $0)
    }
  }
}

private func findMoveBeforeBackupCheck(_ runbook: LintRunbook) -> [LintFinding] {
  let commands = runbook.forward
  let moves = commands.enumerated().filter {
    $0.element.script.part == .act && $0.element.command.program == "mv"
  }
  return moves.prefix(wipeLimit).compactMap { index, entry in
    let (script, move) = entry
    guard let source = move.operands.first, isData(source, script),
      let archive = commands.dropFirst(index + 1).lazy.compactMap({ restored($0.command) }).first,
      !commands.prefix(index).contains(where: { reads($0.command, archive) })
    else { return nil }
    return script.finding("this moves the data away before the backup is checked", at: move.words.first)
  }
}

private func findMoveThroughLink(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "mv", command.operands.count == 2, let target = command.operands.last,
    command.option("-T", "--no-target-directory", "-t", "--target-directory") == nil,
    !target.text.hasSuffix("/"),
    target.references.contains(where: { $0.path.last == "data_dir" || $0.path == ["run", "id"] })
  else { return [] }
  return [script.finding("the user of the database could put a link at this name", at: target)]
}

/// The archive that `tar` unpacks.
private func restored(_ command: LintCommand) -> ShellCommand.Word? {
  guard command.program == "tar", command.option("-x", "--extract") != nil else { return nil }
  let cluster = command.arguments.firstIndex { $0.text.hasPrefix("-") && $0.text.hasSuffix("f") }
  return command.value("-f", "--file") ?? cluster.flatMap(command.word(after:))
}

private func reads(_ command: LintCommand, _ archive: ShellCommand.Word) -> Bool {
  guard ["[", "[[", "test", "ls", "stat", "tar", "gzip", "sha256sum"].contains(command.program) else {
    return false
  }
  return command.arguments.contains { word in
    word.text == archive.text || !Set(word.variables).isDisjoint(with: archive.variables)
  }
}
