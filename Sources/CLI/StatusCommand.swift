import Execution
import Model
import Planning
import Platform
import Report

extension Command {
  static let status = Command(
    name: "status", usage: "[CLUSTER…]",
    summary: "show members, leader, health, lock and unfinished runs of a cluster; changes nothing",
    flags: [.inventory, .forks, .timeout, .watch, .json]
  ) { arguments, session in
    if arguments.has(.watch) {
      let clusters = try await session.clusters(arguments)
      guard clusters.count == 1, let cluster = clusters.first else {
        throw UsageError("--watch takes one cluster; there are \(clusters.map(\.name).commaList)")
      }
      try await cluster.watch(arguments, session)
    }
    var (isHealthy, isReached) = (true, false)
    for cluster in try await session.clusters(arguments) {
      let runs = unfinishedRuns(on: cluster)
      let (seen, lock, dangers) = try await cluster.withAccess(arguments, session) {
        ($0.observation, await $0.lock.read(), await cluster.dangers(after: runs, in: $0.observation, $0))
      }
      guard let seen else {
        throw Stop(
          .invalid, "there is no system \(cluster.system.value), so belay cannot ask \(cluster.name)",
          help: "`belay check` says what is missing")
      }
      let status = StatusText(cluster, seen, dangers: dangers, paint: session.outputPaint)
      isHealthy = isHealthy && status.isHealthy
      isReached = isReached || seen.unreachableNodes.count < seen.reports.count
      if arguments.has(.json) {
        session.print(status.json(lock: lock.state))
      } else {
        session.print(status.text([("lock", lock.summary)] + notes(on: runs, of: cluster)))
        session.sayHelps(seen.connectionFailures.map { ($0.node, $0.help) })
      }
    }
    return isHealthy ? .done : isReached ? .refused : .unreachable
  }
}

extension Cluster {
  /// The problems that no answer of the database shows.
  fileprivate func dangers(after runs: [RunLog.Replay], in seen: Observation?, _ access: ClusterAccess) async
    -> [String]
  {
    let reached = nodes.filter { seen?.wasReached($0.name) == true }.map(\.name)
    let mixedUp = await MixedUpNode.find(among: nodes, asking: Set(reached), through: access.transport)
    return (await access.observer?.lostNodesThatRun(after: runs, in: seen) ?? []) + mixedUp.map(\.text)
  }

  /// Shows the cluster in place until Ctrl-C, over the same connections.
  fileprivate func watch(_ arguments: Arguments, _ session: Session) async throws {
    try await withAccess(arguments, session) { access in
      while let observer = access.observer {
        let seen = await observer.observeCompared()
        let lock = await ClusterLock(self, seen: seen.membership, through: access.transport).read()
        let runs = unfinishedRuns(on: self)
        let dangers = await dangers(after: runs, in: seen, access)
        let lines = StatusText(self, seen, dangers: dangers, paint: Paint(isOn: false))
          .text([("lock", lock.summary)] + notes(on: runs, of: self)).split(separator: "\n")
        let size = StandardStream.error.size
        session.showBelow(lines.prefix(size.rows - 1).map { cut(String($0), to: size.columns - 1) })
        try await Task.sleep(for: .seconds(2))
      }
    }
  }
}

/// The runs recorded here that left something to do, newest last. Other machines may have had this name before.
func unfinishedRuns(on cluster: Cluster) -> [RunLog.Replay] {
  let store = RunStore()
  let addresses = Set(cluster.nodes.map(\.address))
  return store.latestEntries(RunFilter(cluster: cluster.name.rawValue, hasPendingWork: true))
    .compactMap { store.replay($0) }.filter(\.machine.hasPendingWork)
    .filter { $0.machine.plan.nodes.contains { addresses.contains($0.address) } }
}

private func notes(on runs: [RunLog.Replay], of cluster: Cluster) -> [(label: String, text: String)] {
  runs.map { ("unfinished", "run \($0.start.run), \($0.machine.plan.runbook): \($0.pendingCommand)") }
    + TeamStore.queuedRuns(on: cluster.name).map { ("queued", $0) }
}

extension LockObservation {
  fileprivate var summary: String {
    switch state {
    case "unknown": "unknown: only \(answered) of \(members.count) members answered"
    case "held":
      holding.map {
        "held by run \($0.run), \($0.holderText)"
          + ($0.isGone ? "; its process no longer runs: belay resume \($0.run)" : "")
      } ?? ""
    default: "free"
    }
  }
}
