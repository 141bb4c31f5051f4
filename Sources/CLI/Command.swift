import Loading
package import Model
import Platform
import Report

/// One command with its help, its flags and its code.
struct Command: Sendable {
  let name: String
  /// The arguments after the name.
  let usage: String
  let summary: String
  let flags: [Flag]
  let run: @Sendable (Arguments, Session) async throws -> ExitCode

  static let all: [Command] = [
    .initialize, .check, .explain, .graph, .schema, .completions,
    .plan, .diff, .approve, .apply, .run, .diagnose, .resume, .rollback, .runs, .show, .watch,
    .queue, .worker, .serve, .archive, .locks, .unlock, .journal, .inventory, .trust, .doctor, .status, .exec,
    .runbooks, .quorum, .lab, .version, .help,
  ]

  var helpText: String { helpText(inputs: "") }

  func helpText(inputs: String) -> String {
    let table = twoColumns(flags.map { ("  \($0.usage)", $0.help) })
    return "usage: belay \(name) \(usage)\n\n\(summary)\n\(inputs)" + (flags.isEmpty ? "" : "\n\(table)")
  }

  static func named(_ name: String) -> Command? { all.first { $0.name == name } }

  /// `belay add-node n4` is short for `belay run etcd/add-node` with the node as its input.
  fileprivate static func verb(_ verb: String) -> Command {
    Command(name: verb, usage: run.usage, summary: "", flags: run.flags) {
      try await runRunbook(.verb(verb), $0, $1)
    }
  }
}

/// Runs a command line. Turns every error into a message and an exit code.
package enum CommandLineTool {
  package static func run(_ words: [String]) async -> ExitCode {
    let words = commandFirst(words)
    let session = Session(noColor: words.prefix { $0 != "--" }.contains("--no-color"))
    do {
      let code = try await withCleanup(session.finishRecords) { try await dispatch(words, session) }
      guard let lost = session.lostOutput else { return code }
      session.fail("not everything could be shown: \(lost.description)")
      // The exit code of a run tells what became of the cluster.
      let mayAct = words.first.flatMap(Command.named)?.flags.contains(.onInterrupt) ?? true
      return code == .done && !mayAct ? .internalError : code
    } catch {
      return session.report(error)
    }
  }

  /// `belay -i fleet.yaml status` is `belay status -i fleet.yaml`.
  private static func commandFirst(_ words: [String]) -> [String] {
    let (flags, rest) = splitLeadingFlags(words, known: Command.all.flatMap(\.flags) + Flag.common)
    return rest.prefix(1) + flags + rest.dropFirst()
  }

  /// Answers commands that need no files and no nodes, before belay starts anything for them.
  package static func answerAtOnce(_ words: [String]) -> ExitCode? {
    guard words == ["version"] || words == ["--version"] else { return nil }
    Session(noColor: true).print(Version.line)
    return .done
  }

  private static func dispatch(_ words: [String], _ session: Session) async throws -> ExitCode {
    guard let name = words.first else {
      session.print(overview)
      return .usage
    }
    let rest = Array(words.dropFirst())
    if Flag.help.matches(name) {
      return try await Command.help.run(Arguments(rest, flags: Flag.common, command: "help"), session)
    }
    if ["--version", "-V"].contains(name) {
      return try await Command.version.run(Arguments(), session)
    }
    let builtIn = Command.named(name)
    guard builtIn != nil || session.library.knows(verb: name) else { throw noCommand(name, session) }
    let command = builtIn ?? .verb(name)
    if name == Command.exec.name { try Command.refuseExecWithoutDashes(rest) }
    // What stands after `--` is not for belay: `belay exec orders -- df -h`.
    if rest.prefix(while: { $0 != "--" }).contains(where: Flag.help.matches) {
      session.print(builtIn?.helpText ?? session.runbookHelp(name) ?? "")
      return .done
    }
    if let word = rest.first, let answer = Guess.commands["\(name) \(word)"] {
      throw UsageError("there is no command \"\(name) \(word)\": \(answer)")
    }
    let arguments = try Arguments(rest, flags: command.flags + Flag.common, command: name)
    if command.usage.isEmpty, let word = arguments.positionals.first {
      throw UsageError("`belay \(name)` takes no words, and you gave \"\(word)\"")
    }
    try TeamStore.choose(isOffline: arguments.has(.offline), session)
    return try await command.run(arguments, session)
  }

  static func noCommand(_ name: String, _ session: Session) -> any Error {
    if let answer = Guess.commands[name] {
      return UsageError("there is no command \"\(name)\": \(answer)")
    }
    if session.library.systemNames.isEmpty, name.contains("-") { return Stop.noRunbooks }
    if session.library.systemNames.contains(name) {
      return UsageError("there is no command \"\(name)\"; `belay runbooks \(name)` lists its runbooks")
    }
    let names = Command.all.map(\.name) + session.library.verbs
    let near = names.first { $0.hasPrefix("\(name)-") } ?? suggestion(for: name, among: names)
    return UsageError(
      "there is no command \"\(name)\"; "
        + (near.map { "did you mean \"\($0)\"? `belay help` lists all" } ?? "`belay help` lists them")
    )
  }

  static var overview: String {
    var text = "belay: safe runbooks over SSH for stateful clusters\n\nusage: belay COMMAND …\n\n"
    text += "  add-node NODE, remove-node NODE, replace-node OLD --with NEW, rolling-restart\n"
    text += "      show the plan, ask, apply it; undo a change that fails\n\n"
    text += twoColumns(Command.all.map { ("  \($0.name) \($0.usage)", $0.summary) })
    return text + "\n`belay COMMAND --help` tells more, also of add-node and the other verbs.\n"
      + "All commands take --offline and --no-color.\n"
  }
}
