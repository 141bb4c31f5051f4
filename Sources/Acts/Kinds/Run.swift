import Expressions
package import Model
import NodeScripts

/// `run:` with its `rollback:`.
struct PlannedRun: PlannedAct {
  var command: PlannedCommand
  var undoCommand: PlannedCommand?

  var display: String { command.display }
  var undoDisplay: String { undoCommand?.display ?? "" }

  func prepare(in site: ActSite) throws -> PreparedCommand { try command.prepare(site.values, site.secrets) }

  func starts(_ unit: String) -> Bool {
    controls(unit, now: "enable") { $0 == "start" || $0.hasSuffix("restart") }
  }

  func stops(_ unit: String) -> Bool { controls(unit, now: "disable") { $0 == "stop" } }

  /// `now`: the verb that has the same effect with `--now`.
  private func controls(_ unit: String, now: String, by isVerb: (String) -> Bool) -> Bool {
    func matches(_ command: ShellCommand) -> Bool {
      let words = command.words.map(\.text).drop { $0 != "service" && !$0.hasSuffix("systemctl") }
      let hasVerb = words.contains { isVerb($0) || $0 == now && words.contains("--now") }
      // The code in `sh -c CODE`.
      let code = command.words.map(\.text).drop { !shells.contains($0) && $0 != "su" }.drop { $0 != "-c" }
        .dropFirst()
      return hasVerb && words.contains { isSameUnit($0, unit) }
        || (command.inner + (code.first.map { ShellScript.read($0).commands } ?? [])).contains(where: matches)
    }
    return display.contains(unit.prefix { $0 != "." })
      && ShellScript.read(display).commands.contains(where: matches)
  }

  func prepareUndo(in site: ActSite) throws -> PreparedCommand {
    guard let undoCommand else { throw MissingValue(description: "\(site.task) has no undo command") }
    return try undoCommand.prepare(site.values, site.secrets)
  }

  func difference(to fresh: Self, in step: StepID) -> String? {
    guard display != fresh.display else { return nil }
    let (old, new) = differingLines(display, fresh.display)
    return "step \(step) would run \"\(new)\" instead of \"\(old)\""
  }
}

/// Looks values up right before a command runs.
package protocol LateValues: Sendable {
  func text(at path: [String]) -> String?
  /// Has only the values of the node on which the command runs.
  var forBeforeRun: Self { get }
}

/// A command with the values known now; `late` names the others.
package struct PlannedCommand: Codable, Hashable, Sendable {
  package var template: String
  /// Values by dotted path, fixed when the plan was made.
  package var fixed: [String: String] = [:]
  /// Dotted paths that belay resolves right before the command runs, with their values at planning time.
  package var late: [String: String?] = [:]
  /// The command as it will run; late values are shown as `${…}`.
  package var display = ""
  /// The standard input.
  package var stdin: [PlannedTextPart]?
  /// The user that it runs as, if not the one as which belay works on the node.
  package var become: String?
  /// Programs that the system declares safe for any text in their arguments; nil if there are none.
  package var dataPrograms: [String]?
  /// Shell code that comes before the command on a node: the system's `before_run`.
  package var before: String?
  /// The values in `before` that were known when the plan was made. A later rollback uses the same.
  package var beforeValues: [String: String]?

  package init(template: String) { self.template = template }

  /// Whether the command uses a value that only a new observation of the cluster can give.
  package var dependsOnTheCluster: Bool {
    late.keys.contains { !$0.hasPrefix("run.") && !$0.hasPrefix("steps.") }
  }

  /// Fills in the late values, each quoted as one word. Journals and plans show the command without `before`.
  package func prepare(_ values: (any LateValues)?, _ secrets: [String: Secret]) throws -> PreparedCommand {
    let text = try render(ShellTemplate.parse(template).template, fixed, values, dataPrograms) {
      "the command needs ${\($0)}, and neither the cluster nor an earlier step gives it now"
    }
    let input = try stdin?.revealed(secrets) ?? []
    let preamble = try preamble(before, known: beforeValues ?? [:], values: values, programs: dataPrograms)
    return PreparedCommand(display: text, command: preamble + text, stdin: input).run(as: become)
  }
}

extension PreparedCommand {
  package func run(as user: String?) -> PreparedCommand {
    PreparedCommand(display: display, command: command.run(as: user), stdin: stdin)
  }
}

extension String {
  /// This command, run as the user. Its request must have the same user as `rootFor`.
  package func run(as user: String?) -> String {
    user.map { "exec " + NodeScript.user.command([$0, self]) } ?? self
  }
}

/// The first lines that differ between two texts, or both whole if one only has more lines.
func differingLines(_ old: String, _ new: String) -> (old: String, new: String) {
  func lines(_ script: String) -> [Substring] {
    script.split(separator: "\n", omittingEmptySubsequences: false)
  }
  return zip(lines(old), lines(new)).first { $0 != $1 }.map { (String($0), String($1)) } ?? (old, new)
}

/// What `fail` prints before its sentence, unless the caller handles the failure and redirects the error output.
package let failureMark = "belay: failed: "

private let failFunction = """
  fail() { if [ /proc/self/fd/2 -ef /proc/$$/fd/2 ]; then set -- "\(failureMark)$*"; fi; printf '%s\\n' "$*" >&2; exit 1; }

  """

/// `find` has no `--`, and GNU's `sed` has commands that run a program or write a file. So a text from the database's
/// user could make root do anything. Other versions of `sed` have no sandbox.
private let safePrograms = """
  if sed --sandbox -n p /dev/null 2>/dev/null; then sed() { command sed --sandbox "$@"; }; fi
  find() {
    for _word; do case $_word in -[HLP]) ;; -delete | -exec* | -ok* | -fls | -fprint*) fail "find got $_word in place of a path" ;; *) break ;; esac; done
    command find "$@"
  }

  """

/// The system's `before_run`, ready to stand before a command.
package func preamble(
  _ beforeRun: String?, known: [String: String] = [:], values: (any LateValues)?, programs: [String]?
) throws -> String {
  guard let beforeRun else { return "" }
  let own = try render(.parsedOnce(beforeRun), known, values?.forBeforeRun, programs) {
    "nothing is at ${\($0)}, which before_run needs"
  }
  return failFunction + safePrograms + own + "\n"
}

private func render(
  _ template: ShellTemplate, _ known: [String: String], _ values: (any LateValues)?,
  _ dataPrograms: [String]?,
  missing: (String) -> String
) throws -> String {
  try template.render(programs: dataPrograms ?? []) { reference in
    guard let value = known[reference.text] ?? values?.text(at: reference.path) else {
      throw MissingValue(description: missing(reference.text))
    }
    return value
  }
}
