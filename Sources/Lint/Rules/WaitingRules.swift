import Expressions

extension LintRule {
  static let unboundedLoop = LintRule(
    "unbounded-loop", help: "make it a verify step with `within:` and `every:`, or count the rounds",
    check: .script(findUnboundedLoop))

  static let fixedSleep = LintRule(
    "fixed-sleep", help: "poll instead: a `verify` step with `within:` and `every:`",
    check: .command(findFixedSleep))

  static let neverReturns = LintRule(
    "never-returns", help: "limit it with a count or `timeout 10 …`, or poll with `within:`",
    check: .word("this does not end by itself", endless))

  static let needsAPerson = LintRule(
    "needs-a-person", help: "use a command that prints and ends; change files with `file:`",
    check: .word("this waits for input at a terminal", interactive))

  static let sudoPassword = LintRule(
    "sudo-password", help: "write sudo -n", check: .script(findSudoPassword))
}

private let numericTests: Set<String> = ["-lt", "-le", "-gt", "-ge"]

private func findUnboundedLoop(_ script: LintScript) -> [LintFinding] {
  var loops: [Int: (loop: ShellCommand.Loop, isBounded: Bool)] = [:]
  for command in script.commands {
    for loop in command.loops where loop.keyword == "while" || loop.keyword == "until" {
      // A loop over input ends with the input.
      let readsInput = loop.isCondition && command.program == "read"
      let isBounded = loops[loop.offset]?.isBounded ?? false
      loops[loop.offset] = (loop, isBounded || readsInput || counts(command) || command.isTimeLimited)
    }
  }
  return loops.values.filter { !$0.isBounded }.sorted { $0.loop.offset < $1.loop.offset }.map { entry in
    let range = entry.loop.offset..<entry.loop.offset + entry.loop.keyword.utf8.count
    return LintFinding("this loop may never end", at: script.place(range))
  }
}

/// Whether the command shows that the loop counts its rounds or checks the time.
private func counts(_ command: LintCommand) -> Bool {
  let words = command.words + command.command.assignments.map(\.value)
  if words.contains(where: {
    $0.pieces.contains { $0.kind == .arithmetic } || $0.variables.contains("SECONDS")
  }) {
    return true
  }
  switch command.program {
  case "let", "expr", "date", "shift", "getopts": return true
  case "[", "[[", "test": return command.arguments.contains { numericTests.contains($0.text) }
  default: return false
  }
}

private func findFixedSleep(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "sleep", command.loops.isEmpty, !command.isBackground,
    command.verb != "infinity"
  else { return [] }
  return [script.finding("this waits for a fixed time, and checks nothing", at: command.words.first)]
}

private let samplers: Set<String> = ["iostat", "vmstat", "mpstat", "pidstat", "sar", "dstat"]

/// The word that makes a command run forever.
private func endless(_ command: LintCommand) -> ShellCommand.Word? {
  guard !command.isTimeLimited, !command.isBackground else { return nil }
  let program = command.words.first
  switch command.program {
  case "ping", "ping6": return command.option("-c", "-w") == nil ? program : nil
  case "journalctl": return command.option("-f", "--follow")
  case "tail": return command.option("-f", "-F", "--follow")
  case "dmesg": return command.option("-w", "--follow")
  case "tcpdump": return command.option("-c") == nil ? program : nil
  case "nc", "ncat", "netcat": return command.option("-l")
  case "sleep": return command.operands.first { $0.text == "infinity" }
  case "etcdctl": return command.operands.first { $0.text == "watch" }
  case "kubectl" where command.verb == "get": return command.option("-w", "--watch")
  case "kubectl", "docker", "podman": return command.verb == "logs" ? command.option("-f", "--follow") : nil
  case "cargo": return command.verb == "run" ? program : nil
  case _ where samplers.contains(command.program):
    let numbers = command.operands.filter { Int($0.text) != nil }
    return numbers.count == 1 ? numbers[0] : nil
  case let name where isServer(name, command): return program
  default: return nil
  }
}

/// Whether the command runs a server in the foreground.
private func isServer(_ name: String, _ command: LintCommand) -> Bool {
  guard !name.isEmpty, command.option("--version", "--help", "--daemon", "--daemonize", "-d") == nil else {
    return false
  }
  if name.hasSuffix("-server") { return command.option("--config", "-c", "--listen") != nil }
  return command.arguments.contains { $0.text.hasPrefix("--listen") }
    && !["ss", "netstat", "etcdctl"].contains(name)
}

private let terminalPrograms: Set<String> = [
  "watch", "vi", "vim", "nvim", "nano", "emacs", "pico", "ed", "visudo", "less", "more", "most", "man",
  "htop",
  "atop", "mc", "tmux", "passwd", "dialog", "whiptail", "fdisk", "cfdisk",
]

/// The word that makes a command need a terminal.
private func interactive(_ command: LintCommand) -> ShellCommand.Word? {
  let program = command.words.first
  switch command.program {
  case _ where terminalPrograms.contains(command.program): return program
  case "top", "iotop": return command.option("-b", "--batch") == nil ? program : nil
  case "ssh":
    let isOther = command.option("-N", "-f", "-V", "-Q", "-O", "-W", "-G") != nil
    let hasInput = command.command.readsPipe || command.command.document != nil
    return command.remoteCommand.isEmpty && !isOther && !hasInput ? program : nil
  case "read":
    let hasInput =
      command.command.readsPipe || command.command.document != nil || !command.loops.isEmpty
      || command.command.redirections.contains { $0.operation.hasPrefix("<") }
    return hasInput || command.isInside ? nil : program
  case "sudo": return command.option("-i", "-s") != nil && command.operands.isEmpty ? program : nil
  case "su": return command.value("-c", "--command") == nil && !command.command.readsPipe ? program : nil
  case "crontab": return command.option("-e")
  case "systemctl" where command.verb == "edit", "kubectl" where command.verb == "edit":
    return command.operands.first
  case "kubectl", "docker", "podman":
    guard ["exec", "run"].contains(command.verb) else { return nil }
    // Options after `--` belong to the inner command.
    let options = command.arguments.prefix { $0.text != "--" }
    return options.first { ["-it", "-ti", "-t", "-i", "--tty", "--stdin"].contains($0.text) }
  default: return nil
  }
}

private func findSudoPassword(_ script: LintScript) -> [LintFinding] {
  let first = script.commands.first {
    $0.program == "sudo" && $0.option("-n", "-S", "-l", "--non-interactive", "--stdin") == nil
  }
  guard let first else { return [] }
  return [script.finding("this may ask for a password, which belay cannot answer", at: first.words.first)]
}
