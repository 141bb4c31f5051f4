import Acts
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

extension TaskOutput {
  /// A command's result for the journal: the beginning of each stream, and its full size.
  init(_ result: CommandResult) {
    let limit = 64 * 1024
    var exit: Int?
    if case .status(let status) = result.exit { exit = status }
    self.init(
      exit: exit, stdout: String(decoding: result.stdout.bytes.prefix(limit), as: UTF8.self),
      stderr: String(decoding: result.stderr.bytes.prefix(limit), as: UTF8.self),
      stdoutBytes: result.stdout.total, stderrBytes: result.stderr.total)
  }
}

extension PlannedTask {
  /// Whether the task's node or command depends on the state of the cluster when the task starts.
  var isBoundLate: Bool {
    if case .leader = place { return true }
    if case .command(let command) = kind { return command.dependsOnTheCluster }
    return false
  }
}
