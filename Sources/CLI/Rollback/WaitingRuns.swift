import Execution
import Model
import Planning
import Platform

/// Runs with deferred acts on a cluster, and paused runs. Every new plan for the cluster warns about them.
struct WaitingRuns {
  private(set) var pendingWork: [(run: RunID, pending: PendingWork)] = []
  private(set) var paused: [(run: RunID, before: NodeName)] = []

  init(_ store: RunStore, on cluster: ClusterName?) {
    guard let cluster else { return }
    for run in store.unfinishedRuns {
      guard let machine = try? store.replay(run).machine, machine.plan.cluster == cluster else { continue }
      if machine.isBetweenTurns, let next = machine.openTurns.first { paused.append((run, next.node)) }
      guard machine.isOnlyWaiting else { continue }
      pendingWork += machine.lateDebts.map { (run: run, pending: $0) }
    }
  }

  /// Adds the warnings. Refuses to add a node that still needs a deferred cleanup of its old membership.
  func note(in plan: inout Plan) {
    plan.warnings =
      pendingWork.map {
        "run \($0.run) has not done \($0.pending.text); continue it with: belay resume \($0.run)"
      }
      + paused.map { "run \($0.run) has paused before \($0.before); it goes on with: belay resume \($0.run)" }
      + plan.warnings
    let joining = plan.changes.added
    for (run, pending) in pendingWork {
      guard let node = pending.node, joining.contains(node) else { continue }
      plan.refuse(
        "\(node) has something left from run \(run), which would disturb it as a member: first belay resume \(run)"
      )
    }
  }
}
