import Expressions
package import Model
package import Planning
import Transport

extension PlannedTask.Place {
  /// The node, as far as it is known while planning.
  package var node: NodeName? {
    switch self {
    case .node(let name): name
    case .leader(let now): now
    case .anyOf(let names): names.first
    case .belay: nil
    }
  }
}

extension PlannedTask.Work {
  package var display: String {
    if case .command(let command) = self { return command.display }
    return act?.display ?? ""
  }

  /// How a built-in act is undone, in words; empty for a command.
  package var undoDisplay: String { act?.undoDisplay ?? "" }
}

extension PlannedCommand {
  /// Whether the command uses a value that only a new observation of the cluster can give.
  var dependsOnTheCluster: Bool { late.keys.contains { !$0.hasPrefix("run.") && !$0.hasPrefix("steps.") } }

  /// Fills in the values that were unknown while planning. Each value is quoted as one word.
  func rendered(in scope: Scope) throws -> String {
    try ShellTemplate.parse(template).template.render(programs: dataPrograms ?? []) { reference in
      if let value = fixed[reference.text] { return value }
      guard let value = scope.text(at: reference.path) else {
        throw MissingValue(description: "nothing is known of ${\(reference.text)} yet")
      }
      return value
    }
  }

  /// The text for the node: the rendered command after the system's `before_run`, both as the user of `become:`.
  /// Journals and plans show only the command.
  func prepared(_ rendered: String, in scope: Scope) throws -> String {
    let whole = try scope.preceded(
      by: before, rendered, programs: dataPrograms ?? [], known: beforeValues ?? [:])
    return whole.run(as: become)
  }
}

extension Scope {
  /// The command with the system's `before_run` above it. `known`: values that must stay as they were planned.
  func preceded(
    by before: String?, _ command: String, programs: [String], known: [String: String] = [:]
  ) throws -> String {
    guard let before else { return command }
    let own = ofNodeAlone
    let preparation = try ShellTemplate.parse(before).template.render(programs: programs) { reference in
      guard let value = known[reference.text] ?? own.text(at: reference.path) else {
        throw MissingValue(description: "nothing is at ${\(reference.text)}, which before_run needs")
      }
      return value
    }
    return "\(preparation)\n\(command)"
  }
}

extension PlannedCommand {
  func input(_ secrets: [String: Secret]) throws -> [UInt8] {
    try stdin.map { try $0.bytes(secrets) } ?? []
  }
}

extension [PlannedTextPart] {
  func bytes(_ secrets: [String: Secret]) throws -> [UInt8] {
    guard let text = revealed(secrets) else { throw MissingValue(description: "a secret was not given") }
    return [UInt8](text.utf8)
  }
}

struct MissingValue: Error, CustomStringConvertible {
  var description: String
}

extension TaskOutput {
  /// A command's result for the journal: the beginning of each stream, and its full size.
  init(_ result: CommandResult, stdout own: CapturedOutput? = nil) {
    let limit = 64 * 1024
    let stdout = own ?? result.stdout
    var exit: Int?
    if case .status(let status) = result.exit { exit = status }
    self.init(
      exit: exit, stdout: String(decoding: stdout.bytes.prefix(limit), as: UTF8.self),
      stderr: String(decoding: result.stderr.bytes.prefix(limit), as: UTF8.self),
      stdoutBytes: stdout.total, stderrBytes: result.stderr.total)
  }
}

extension PlannedTask {
  /// Whether the task's node or command depends on the state of the cluster when the task starts.
  var isBoundLate: Bool {
    if case .leader = place { return true }
    if case .command(let command) = work { return command.dependsOnTheCluster }
    return false
  }
}
