import Execution
import Journal
import Model
import Planning
import Platform
import Report

extension Plan {
  /// Warns about runs with deferred acts on the cluster, and about paused runs. Refuses to add a node that still needs a
  /// deferred cleanup of its old membership.
  mutating func noteWaitingRuns(in store: RunStore) {
    guard let cluster else { return }
    var deferred: [String] = []
    var paused: [String] = []
    let joining = changes.added
    for run in store.unfinishedRuns {
      guard let replay = try? store.replay(run) else { continue }
      let machine = replay.machine
      guard machine.plan.cluster == cluster, machine.plan.system == system else { continue }
      let resume = "belay resume \(run)"
      if machine.isBetweenTurns, let next = machine.openTurns.first {
        paused.append("run \(run) has paused before \(next.node); it goes on with: \(resume)")
      }
      if let node = machine.leavingMember(of: before?.membership), takesOut(anotherThan: node),
        (try? store.runs(after: replay))?.contains(where: { $0.newMembers.contains(node) }) != true
      {
        refuse(
          "\(node) is still leaving the cluster, so the guards cannot count on it: first \(resume). "
            + "If it has stopped leaving: belay rollback \(run) --because \"…\"")
      }
      if machine.isOnlyWaiting, machine.plan.isRecovery {
        let back = Set(machine.pendingWork.compactMap(\.node)).filter {
          before?.membership?.member(of: $0)?.health == .healthy
        }
        if !back.isEmpty {
          refuse(
            "run \(run) has given up \(back.sorted().commaList), but they serve again, perhaps as the old cluster: first \(resume)"
          )
        }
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

  private func takesOut(anotherThan node: NodeName) -> Bool {
    steps.filter { !$0.isSkipped }.compactMap(\.effect).contains {
      $0.node != node && [.stop, .restart, .remove, .wipe].contains($0.kind)
    }
  }
}

extension RunStore {
  /// The runs on the same cluster that began after this one. Throws if a journal cannot be read.
  func runs(after replay: RunLog.Replay) throws -> [RunLog.Replay] {
    guard let cluster = replay.machine.plan.cluster else { return [] }
    var search = RunSearch()
    search.since = replay.start.run.rawValue
    return try journals.list(search).map { RunID($0.run) }.filter { $0 != replay.start.run }.map { run in
      guard let later = try? self.replay(run) else {
        throw Stop(
          .changed,
          "belay cannot read the later run \(run), which may have changed the same nodes; nothing was changed",
          help:
            "`belay journal verify \(run)` says why. If that run did not change \(cluster), move its journal away"
        )
      }
      return later
    }.filter { $0.machine.plan.cluster == cluster }
  }
}

extension RunLog.Replay {
  var newMembers: Set<NodeName> { machine.changes.joined.subtracting(machine.changes.gone) }
}

extension [RunLog.Replay] {
  /// A node that one run has given up may be the one from which a later run has rebuilt the cluster.
  func refuseNodesOfARecovery(_ nodes: [NodeName]) throws {
    guard let later = last(where: { $0.machine.plan.isRecovery && $0.machine.firstFinalAct != nil }),
      let node = nodes.first(where: { later.machine.lastMembership?.member(of: $0) != nil })
    else { return }
    throw Stop(
      .changed, "run \(later.start.run) has rebuilt the cluster with \(node) since; nothing was changed",
      help:
        "the acts on \(node) must not run. Close each with --settle STEP@\(node)=done --because \"why\"; `belay runs --pending` lists them"
    )
  }

  /// In some systems a node keeps its id when it joins again. Then only the later runs show that it is a new member.
  func refuseNodesThatJoinedAgain(since machine: RunMachine, now: Membership?) throws {
    let nodes = machine.changes.joined.union(machine.changes.gone).filter { node in
      guard let member = now?.member(of: node) else { return now == nil }
      return machine.lastMembership?.member(of: node).map { $0.id == member.id } ?? true
    }
    for later in self {
      guard let node = later.newMembers.intersection(nodes).min() else { continue }
      throw Stop(
        .changed, "\(node) has joined again since, in run \(later.start.run); nothing was changed",
        help: "this rollback could harm the new member. To take it out: belay remove-node \(node)")
    }
  }
}
