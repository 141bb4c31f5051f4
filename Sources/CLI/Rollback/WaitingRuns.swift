import Execution
import Model
import Planning
import Platform

extension Plan {
  /// Warns about runs with deferred acts on the cluster, and about paused runs. Refuses to add a node that still needs a
  /// deferred cleanup of its old membership.
  mutating func noteWaitingRuns(in store: RunStore) {
    guard let cluster else { return }
    var deferred: [String] = []
    var paused: [String] = []
    let joining = changes.added
    for run in store.unfinishedRuns {
      guard let machine = try? store.replay(run).machine, machine.plan.cluster == cluster else { continue }
      let resume = "belay resume \(run)"
      if machine.isBetweenTurns, let next = machine.openTurns.first {
        paused.append("run \(run) has paused before \(next.node); it goes on with: \(resume)")
      }
      for pending in machine.isOnlyWaiting || machine.linePause != nil ? machine.pendingWork : []
      where pending.node != machine.linePause?.joining || machine.linePause == nil {
        if machine.isOnlyWaiting {
          deferred.append("run \(run) has not done \(pending.text); continue it with: \(resume)")
        }
        guard let node = pending.node, joining.contains(node) else { continue }
        refuse(
          "\(node) has something left from run \(run), which would disturb it as a member: first \(resume)")
      }
    }
    warnings = deferred + paused + warnings
  }
}
