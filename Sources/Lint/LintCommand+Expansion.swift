import Expressions

private let sshValued = Set("BbcDEeFIiJLlmOopQRSWw".map { "-\($0)" })

/// The program or the shell code that a command starts.
private enum Inner {
  case words(ArraySlice<ShellCommand.Word>)
  case code(ArraySlice<ShellCommand.Word>)
}

extension LintCommand {
  /// Deeper than any readable command.
  private static let depthLimit = 8

  /// Every program that a script runs, in the order of the text. Programs in `$(…)` come before the command that uses
  /// their output. Programs inside `sudo`, `ssh` or `sh -c` come after it.
  static func all(in script: ShellScript) -> [LintCommand] { all(script.commands, of: script) }

  private static func all(
    _ commands: [ShellCommand], of script: ShellScript, wrappers: [String] = [],
    loops: [ShellCommand.Loop] = [], isSubstituted: Bool = false, depth: Int = 0
  ) -> [LintCommand] {
    guard depth < depthLimit else { return [] }
    var result: [LintCommand] = []
    for command in commands {
      let loops = loops + command.loops
      result += all(
        command.inner, of: script, wrappers: wrappers, loops: loops, isSubstituted: true, depth: depth + 1)
      var names = wrappers
      var words = command.words[...]
      for _ in 0..<depthLimit {
        let site = LintCommand(
          command, words: Array(words), wrappers: names, loops: loops, isInside: depth > 0,
          isSubstituted: isSubstituted)
        result.append(site)
        names.append(site.program)
        let inner = site.inner
        if case .code(let code)? = inner {
          let nested = script.code(in: code)
          result += all(
            nested.commands, of: nested, wrappers: names, loops: loops, isSubstituted: isSubstituted,
            depth: depth + 1)
        }
        guard case .words(let rest)? = inner, !rest.isEmpty else { break }
        words = rest
      }
    }
    return result
  }

  private var inner: Inner? {
    if program == "command", option("-v", "-V") != nil { return nil }
    if let wrapper = Wrapper.all[program] { return .words(rest(of: wrapper)) }
    switch program {
    case "eval": return .code(arguments)
    case "ssh": return .code(remoteCommand)
    case "watch": return .code(arguments.afterOptions(valued: ["-n", "--interval"]))
    case "su", "runuser":
      return value("-c", "--command").map { .code([$0]) } ?? afterFirst("--").map { .words($0) }
    case "nix", "nix-shell": return afterFirst("-c", "--command", "--run").map { .words($0) }
    case "kubectl", "docker", "podman": return containerCommand
    case _ where shells.contains(program):
      let flag = arguments.firstIndex {
        $0.text.hasPrefix("-") && !$0.text.hasPrefix("--") && $0.text.hasSuffix("c")
      }
      guard let flag else { return nil }
      return .code(words[(flag + 1)...].prefix(1))
    default: return nil
    }
  }

  /// Whether its arguments are another command, which `all(in:)` lists separately.
  var runsAnother: Bool {
    Wrapper.all[program] != nil || shells.contains(program) || ["eval", "ssh", "watch"].contains(program)
  }

  /// The arguments before the wrapped program.
  var ownPart: ArraySlice<ShellCommand.Word> {
    guard let wrapper = Wrapper.all[program] else {
      return program == "ssh" ? arguments.dropLast(remoteCommand.count) : arguments
    }
    return arguments.dropLast(rest(of: wrapper).count)
  }

  private func rest(of wrapper: Wrapper) -> ArraySlice<ShellCommand.Word> {
    var rest = arguments.afterOptions(valued: wrapper.valued).dropFirst(wrapper.operands)
    if program == "env" || program == "sudo" {
      rest = rest.drop { !$0.text.hasPrefix("-") && $0.text.contains("=") }
    }
    return rest
  }

  private func afterFirst(_ texts: String...) -> ArraySlice<ShellCommand.Word>? {
    arguments.firstIndex { texts.contains($0.text) }.map { words[($0 + 1)...] }
  }

  private var containerCommand: Inner? {
    guard arguments.first?.text == "exec" else { return nil }
    if let rest = afterFirst("--") { return .words(rest) }
    guard program != "kubectl" else { return nil }
    let valued: Set = ["-e", "-u", "-w", "--env", "--user", "--workdir"]
    return .words(arguments.dropFirst().afterOptions(valued: valued).dropFirst())
  }

  // MARK: ssh

  /// The command that runs on the remote host; empty for an interactive session.
  var remoteCommand: ArraySlice<ShellCommand.Word> {
    guard program == "ssh" else { return [] }
    // Options may follow the host.
    return arguments.afterOptions(valued: sshValued).dropFirst().afterOptions(valued: sshValued)
  }
}

extension ArraySlice<ShellCommand.Word> {
  fileprivate func afterOptions(valued: Set<String>) -> Self {
    var rest = self
    while let word = rest.first, word.text.hasPrefix("-") {
      rest = rest.dropFirst(valued.contains(word.text) ? 2 : 1)
      if word.text == "--" { break }
    }
    return rest
  }
}
