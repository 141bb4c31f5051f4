import Execution
import Model
import Planning
import Report

extension Flag {
  static let skip = Flag(
    name: "skip", value: "NODE", isRepeatable: true,
    help: "leave this node out of a run that paused before it; needs --because")
}

extension Arguments {
  /// The nodes that the operator leaves out of a paused run (`--skip`).
  func skippedTurns(of machine: RunMachine) throws -> [PlannedTurn] {
    if has(.skip), because.isEmpty {
      throw UsageError("--skip needs --because \"…\": the journal must say why the node is left out")
    }
    let open = machine.rollingPause == nil ? [] : machine.openTurns
    return try values(.skip).map { name in
      if let turn = open.first(where: { $0.node.rawValue == name }) { return turn }
      throw Stop(
        .usage, "\(name) cannot be left out; nothing was changed",
        help: open.isEmpty
          ? "the run has not paused between two nodes" : "still to do: \(open.map(\.node).commaList)")
    }
  }
}

extension Workspace {
  /// Another run may have replaced a node while this one was paused.
  func refuseReplacedNodes(of machine: RunMachine, besides skipped: [PlannedTurn]) async throws {
    guard machine.rollingPause != nil, let now = await observer?.observeSettled().membership else { return }
    let left = Set(skipped.map(\.node))
    if let node = machine.replacedNodes(in: now).first(where: { !left.contains($0) }) {
      throw Stop(
        .changed,
        "\(node) has been \(machine.linePause == nil ? "removed" : "added") or replaced since the run was planned; nothing was changed",
        help: "leave it out: --skip \(node) --because \"it was replaced\"")
    }
    guard left.isEmpty, let spare = machine.nextToJoin,
      machine.openTurns.contains(where: { $0.node == spare }),
      let change = machine.foreignChange(in: now)
    else { return }
    throw Stop(
      .changed, "\(change), so \(spare) needs a new plan; nothing was changed",
      help: "leave it out: --skip \(spare) --because \"the members have changed\"")
  }
}
