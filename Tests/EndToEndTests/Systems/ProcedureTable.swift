import Lab
import TestSupport
import Testing

/// One row of a system's table: a runbook that changes something, its faults, and its rollback.
///
/// Texts can have placeholders such as `{leader}`. `ProcedureStage.names` gives their values.
struct Procedure: Sendable, CustomTestStringConvertible {
  var runbook: String
  /// The words after `belay`, without `--yes`.
  var command: [String]
  /// Puts the lab into the state that calls for this procedure. Empty if a fresh lab is enough.
  var prepare: [Trouble] = []
  var rollback: Rollback
  var faults: [ProcedureFault]

  var testDescription: String { "\(runbook): \(command.joined(separator: " "))" }
}

/// How the test shows that a procedure's acts can be undone.
enum Rollback: Sendable {
  /// A failure is rehearsed after the last act that belay may undo: exit 5, and everything is as it was.
  case rehearsed(String)
  /// The fault of this name strikes after the last act.
  case shown(by: String)
  case irreversible(because: String)
}

/// A fault, and the expected end of the run.
struct ProcedureFault: Sendable {
  /// The fault as an operator would describe it.
  var what: String
  var trouble: [Trouble] = []
  /// The output of belay that triggers the fault. Nil: the fault exists before the run.
  var once: String?
  /// belay is killed at that point, and the run resumed.
  var killed = false
  /// Further words of the command, or another command.
  var more: [String] = []
  var command: [String]?
  var exit: Int
  /// Texts that the output must contain, ignoring line breaks.
  var says: [String]
  /// False if the run is expected to change something.
  var unchanged = true
  /// For each text, the expected number of calls that contain it since the fault.
  var calls: [String: Int] = [:]
}

/// A change to a node of the lab, and its undo.
struct Trouble: Sendable {
  enum Action: Sendable {
    case command(String)
    case lab([String])
    /// A belay command, which must succeed.
    case belay([String])
  }

  var node = "n1"
  var action: Action
  var cure: Action?

  /// A fault that the system's script knows.
  static func standIn(_ words: String, on node: String = "n1") -> Trouble {
    let name = words.split(separator: " ").first.map(String.init) ?? words
    return Trouble(
      node: node, action: .command("standin fault \(words)"), cure: .command("standin heal \(name)"))
  }

  static func run(_ command: String, on node: String, cure: String? = nil) -> Trouble {
    Trouble(node: node, action: .command(command), cure: cure.map { .command($0) })
  }

  static func belay(_ words: String...) -> Trouble { Trouble(action: .belay(words)) }

  /// A one-way partition: the node drops all packets from the other one.
  static func deaf(_ node: String, to other: String) -> Trouble {
    Trouble(node: node, action: .lab(["drop-from", other]), cure: .lab(["accept-all"]))
  }

  static func unreachable(_ node: String) -> Trouble {
    Trouble(node: node, action: .lab(["link-down"]), cure: .lab(["link-up"]))
  }

  static func powerless(_ node: String) -> Trouble {
    Trouble(node: node, action: .lab(["stop-host"]), cure: .lab(["start-host"]))
  }

  /// The service keeps its connections and answers nothing.
  static func silent(_ node: String) -> Trouble {
    Trouble(node: node, action: .lab(["pause-service"]), cure: .lab(["resume-service"]))
  }

  /// Every SSH connection to the node ends at once; new ones are accepted.
  static func dropped(_ node: String) -> Trouble {
    run("nohup sh -c 'sleep 0.1; kill $(pgrep -f \"^sshd: root\")' >/dev/null 2>&1 &", on: node)
  }
}

/// The parts that differ by system: how to reset the lab, read its state, and find the roles of its nodes.
struct ProcedureStage: Sendable {
  var begin: @Sendable (LabDescription) async throws -> BelayProgram
  var state: @Sendable (LabDescription) async throws -> String
  var names: @Sendable (LabDescription, BelayProgram) async throws -> [String: String] = { _, _ in [:] }
}
