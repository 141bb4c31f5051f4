import Report
import Loading
package import Model
import Platform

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
    let width = flags.map(\.usage.count).max() ?? 0
    var text = "usage: belay \(name) \(usage)\n\n\(summary)\n\(inputs)"
    if !flags.isEmpty {
      text += "\n"
      for flag in flags {
        text += "  \(flag.usage.padding(to: width))  \(flag.help)\n"
      }
    }
    return text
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
      return code == .done && !mayAct(words) ? .internalError : code
    } catch {
      return session.report(error)
    }
  }

  /// `belay -i fleet.yaml status` is `belay status -i fleet.yaml`.
  private static func commandFirst(_ words: [String]) -> [String] {
    let (flags, rest) = splitLeadingFlags(words, known: Command.all.flatMap(\.flags) + Flag.common)
    return rest.prefix(1) + flags + rest.dropFirst()
  }

  private static func mayAct(_ words: [String]) -> Bool {
    let command = Command.all.first { $0.name == words.first }
    return command.map { $0.flags.contains { $0.name == Flag.onInterrupt.name } } ?? true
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
    if ["-h", "--help"].contains(name) {
      return try await Command.help.run(
        Arguments(Array(words.dropFirst()), flags: Flag.common, command: "help"), session)
    }
    if ["--version", "-V"].contains(name) {
      return try await Command.version.run(Arguments(), session)
    }
    let rest = Array(words.dropFirst())
    // What stands after `--` is not for belay: `belay exec orders -- df -h`.
    let asksForHelp = rest.prefix { $0 != "--" }.contains { ["-h", "--help"].contains($0) }
    guard let command = Command.all.first(where: { $0.name == name }) else {
      if let code = try await runVerb(name, rest, asksForHelp, session) { return code }
      throw noCommand(name, session)
    }
    if name == Command.exec.name { try Command.refuseExecWithoutDashes(rest) }
    if asksForHelp {
      session.print(command.helpText)
      return .done
    }
    if let word = rest.first, let answer = Guess.words["\(name) \(word)"] {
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

  /// `belay add-node n4` is short for `belay run etcd/add-node` with the node as its input.
  private static func runVerb(
    _ verb: String, _ rest: [String], _ asksForHelp: Bool, _ session: Session
  ) async throws -> ExitCode? {
    guard session.library.knows(verb: verb) else { return nil }
    if asksForHelp {
      session.print(session.runbookHelp(verb) ?? "")
      return .done
    }
    let arguments = try Arguments(rest, flags: Command.run.flags + Flag.common, command: verb)
    try TeamStore.choose(isOffline: arguments.has(.offline), session)
    return try await Command.runRunbook(.verb(verb), arguments, session)
  }

  static var overview: String {
    let width = Command.all.map { $0.name.count + $0.usage.count }.max() ?? 0
    var text = "belay: safe runbooks over SSH for stateful clusters\n\nusage: belay COMMAND …\n\n"
    text += "  add-node NODE, remove-node NODE, replace-node OLD --with NEW, rolling-restart\n"
    text += "      plan it, show the plan, ask, apply; undone if its verification fails\n\n"
    for command in Command.all {
      let head = "\(command.name) \(command.usage)"
      text +=
        "  \(head.padding(to: width + 1))  \(command.summary)\n"
    }
    return text + "\n`belay COMMAND --help` tells more, also of add-node and the other verbs.\n"
  }
}
