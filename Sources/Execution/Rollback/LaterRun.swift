package import Model
import Planning

/// A later run whose work a rollback may destroy. The undos were planned without it.
package struct LaterRun: Hashable, Sendable {
  package var run: RunID
  package var runbook: String
  package var node: NodeName

  package var phrase: String { "roll back behind \(run)" }
  package var text: String {
    "run \(run) (\(runbook)) has changed \(node) since, and should be rolled back first"
  }
}

extension RollbackPlan {
  /// Finds the newest of these runs that has changed a node on which this rollback would undo something.
  package mutating func note(laterRuns: [RunLog.Replay]) {
    let nodes = Set(undos.filter { $0.obstacle == nil }.compactMap { $0.effect?.node ?? $0.node })
    // Each change of the members was judged with those before it.
    // A later member may depend on an act of the controller, such as a new machine or a firewall rule.
    let changesMembers = undos.contains {
      $0.obstacle == nil && ($0.effect?.kind.changesMembers == true || $0.node == .controller)
    }
    overtaken =
      laterRuns.reversed().lazy.compactMap { later in
        let members = changesMembers ? later.machine.changes.joined.union(later.machine.changes.gone) : []
        return later.machine.changedNodes.intersection(nodes.union(members)).min().map {
          LaterRun(run: later.start.run, runbook: "\(later.machine.plan.runbook)", node: $0)
        }
      }.first
  }

  /// Whether the rollback would leave fewer voters than there are now, and than there were before the run. A run that belay
  /// does not know has removed one since.
  package var shrinksTheCluster: Bool {
    guard overtaken == nil, line == nil, !changes.isEmpty,
      let before = plan.before?.membership, let now = observation?.membership, let end = membershipAtTheEnd,
      now.listsDead == true
    else { return false }
    return end.voters.count < min(before.voters.count, now.voters.count)
  }

  /// The nodes that were members when the run ended, and have been removed since. `spares`: those of the inventory.
  package func removedNodes(since machine: RunMachine, laterRuns: [RunLog.Replay], spares: Set<NodeName>)
    -> Set<NodeName>
  {
    let now = observation?.membership
    let known = laterRuns.reduce(spares.intersection(plan.nodes.filter { $0.state == .member }.map(\.name))) {
      $0.union($1.machine.changes.gone)
    }
    // Some systems do not list a member that is only stopped.
    return Set(machine.lastMembership?.members.compactMap(\.node) ?? []).filter {
      now?.member(of: $0) == nil && (now?.listsDead == true || known.contains($0))
    }
  }
}

extension RunMachine {
  /// The nodes with changes that have not been undone. A restart or a new leader leaves none.
  fileprivate var changedNodes: Set<NodeName> {
    guard !hasUndoneAll || !irreversible.isEmpty else { return [] }
    var nodes: Set<NodeName> = []
    for step in plan.steps where step.role == .act {
      let tasks = step.taskKeys.filter(mayBeUndone)
      if let effect = step.effect {
        if !tasks.isEmpty, effect.kind.changesMembers || effect.kind == .wipe { nodes.insert(effect.node) }
      } else {
        nodes.formUnion(tasks.compactMap { sentTo[$0] })
      }
    }
    return nodes.subtracting([.controller])
  }
}
