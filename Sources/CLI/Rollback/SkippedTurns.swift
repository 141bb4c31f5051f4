import Report
import Execution
import Model
import Planning

extension Flag {
  static let skip = Flag(
    name: "skip", value: "NODE", isRepeatable: true,
    help: "leave this node out of a run that paused before it; needs --because")
}

/// The nodes that the operator leaves out of a paused run (`--skip`).
struct SkippedTurns: Sendable {
  private(set) var turns: [PlannedTurn] = []
  private(set) var because = ""

  init(_ arguments: Arguments, _ machine: RunMachine) throws {
    let names = arguments.values(.skip)
    guard !names.isEmpty else { return }
    because = arguments.because
    guard !because.isEmpty else {
      throw UsageError("--skip needs --because \"…\": the journal must say why the node is left out")
    }
    let open = machine.halt == nil ? [] : machine.openTurns
    for name in names {
      guard let turn = open.first(where: { $0.node.rawValue == name }) else {
        let nodes = open.map(\.node).commaList
        throw Stop(
          .usage, "\(name) cannot be left out; nothing was changed",
          help: open.isEmpty ? "the run has not paused between two nodes" : "still to do: \(nodes)")
      }
      turns.append(turn)
    }
  }

  func apply(to runner: Runner, by operatorName: String) async {
    for turn in turns { await runner.skip(turn.id, by: operatorName, because: because) }
  }
}

extension Workspace {
  /// Another run may have replaced a node while this one was paused.
  func refuseReplacedNodes(of machine: RunMachine, besides skipped: SkippedTurns) async throws {
    guard machine.halt != nil, let now = await observer?.observeSettled().membership else { return }
    let left = Set(skipped.turns.map(\.node))
    guard let node = machine.replacedNodes(in: now).first(where: { !left.contains($0) }) else { return }
    throw Stop(
      .changed, "\(node) has been removed or replaced since the run was planned; nothing was changed",
      help: "leave it out: --skip \(node) --because \"it was replaced\"")
  }
}
