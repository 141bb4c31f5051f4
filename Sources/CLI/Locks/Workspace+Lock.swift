import Execution
import Model
import Planning
import Platform
import Postgres
import Report
import Synchronization

/// A run's lock on its cluster.
struct Hold: Sendable {
  let run: RunID
  /// The lock on the nodes; nil if the run changes nothing or has no cluster.
  var lock: HeldLock?
  /// The locks of the clusters that the run's cluster depends on.
  var others: [HeldLock] = []
  /// Who released the cluster's lock with `belay unlock` before this run, and why.
  var after: String?

  /// All locks, as the runner uses them.
  var locks: HeldLocks? { lock.map { HeldLocks($0, below: others) } }

  /// Checks before the first act whether a node would refuse this run's fencing token.
  func prepare(for plan: Plan, _ cluster: Cluster?) async throws {
    guard let lock, let cluster else { return }
    let known = Set(cluster.nodes.map(\.name))
    let nodes = plan.steps.filter { $0.role == .act }.flatMap(\.tasks).compactMap(\.place.node)
    do {
      try await lock.prepare(for: Set(nodes).intersection(known))
    } catch {
      throw Stop(error, cluster: cluster.name)
    }
  }

  /// Sends heartbeats during the run, and stops it if the lock is lost.
  /// Keeps the lock if the cluster may be half changed.
  func during(_ runner: Runner, _ body: () async throws -> ExitCode) async throws -> ExitCode {
    await locks?.keepAlive { reason in await runner.takenOver(by: reason) }
    func prepareEnd() async {
      await lock?.prepareEnd(keeping: await runner.mustKeepTheLock, touched: await runner.touchedNodes)
    }
    return try await withCleanup(prepareEnd, after: body)
  }
}

extension Workspace {
  /// Locks the clusters for a new run. `body` must plan again, because an earlier plan may be stale.
  func holdingCluster(acts: Bool, _ body: (Hold) async throws -> ExitCode) async throws -> ExitCode {
    let run = session.assignment?.entry.run ?? RunStore.newRunID()
    let names = (acts ? lockedClusters : [cluster].compactMap(\.self)).map(\.name)
    let locks = try names.map { try RunStore().lock($0, for: run) }
    defer { withExtendedLifetime(locks) {} }
    return try await holdingNodes(.begin(run), acts: acts, keeping: false, body)
  }

  /// For `resume` and `rollback`, which already have the locks of this machine.
  func holdingNodes(again replay: RunLog.Replay, _ body: (Hold) async throws -> ExitCode) async throws
    -> ExitCode
  {
    let claim = LockClaim.resume(replay.start.run, host: Host.name)
    return try await holdingNodes(
      claim, acts: replay.machine.plan.changesNodes, keeping: replay.machine.mayBeHalfDone, body)
  }

  /// In the same order in every run: see `Plan.lockedClusters`.
  private var lockedClusters: [Cluster] {
    (dependencies + [cluster].compactMap(\.self)).sorted { $0.name < $1.name }
  }

  /// Takes the locks on the nodes. The caller already has the locks for this machine.
  /// `keeping`: the cluster's lock stays if `resume` or `rollback` fails before it starts.
  private func holdingNodes(
    _ claim: LockClaim, acts: Bool, keeping: Bool, _ body: (Hold) async throws -> ExitCode
  ) async throws -> ExitCode {
    guard acts, cluster != nil else { return try await body(Hold(run: claim.run)) }
    // Until the run handles signals itself, a signal must release the locks before belay ends.
    let taking = LockTaking(claim: claim, interruption: LockInterruption(session), session: session)
    defer { SignalWatch.stopHandling() }
    return try await holding(lockedClusters[...], Hold(run: claim.run), taking, keeping, body)
  }

  /// Takes the lock of the first of these clusters, and then those of the others.
  private func holding(
    _ clusters: ArraySlice<Cluster>, _ hold: Hold, _ taking: LockTaking, _ keeping: Bool,
    _ body: (Hold) async throws -> ExitCode
  ) async throws -> ExitCode {
    guard let next = clusters.first else { return try await body(hold) }
    var hold = hold
    if next.name == cluster?.name {
      transport.connect(toInputsOf: planner)
      // The inventory's members are nearly always the observed ones, so belay reads their lock in the same round trip.
      let (expected, claim) = (ClusterLock(next, lost: Set(lostMembers), through: transport), taking.claim)
      let start = ContinuousClock.now
      async let reading = expected.read(claim)
      let seen = await observer?.observe().membership
      let view = await reading
      let early = ContinuousClock.now - start < .seconds(5) ? view : nil
      let lock = ClusterLock(next, seen: seen, lost: Set(lostMembers), through: transport)
      return try await taking.holding(lock, early: early, keeping: keeping) { held, before in
        // The operator who unlocked the cluster has given this run up, and may have changed the cluster since.
        if keeping, session.assignment != nil, before.holding?.run != hold.run {
          await held.prepareEnd(keeping: false, touched: [])
          throw Stop(.needsOperator, "\(next.name) was unlocked during the run, so no worker continues it")
        }
        hold.lock = held
        hold.after = before.lastNote?.unlocking
        return try await holding(clusters.dropFirst(), hold, taking, keeping, body)
      }
    }
    return try await next.withAccess(arguments, session) { access in
      if case .begin = taking.claim { try access.observation?.allowChange(above: next.name, session) }
      return try await taking.holding(access.lock, neededBy: cluster?.name) { held, _ in
        hold.others.append(held)
        return try await holding(clusters.dropFirst(), hold, taking, keeping, body)
      }
    }
  }

  var lostMembers: [NodeName] {
    guard let name = planner.runbook.lost, case .nodes(let nodes)? = planner.inputs[name] else { return [] }
    return nodes
  }
}

extension Observation {
  /// Refuses a new run on a cluster that depends on this one, if this one has no quorum.
  fileprivate func allowChange(above cluster: ClusterName, _ session: Session) throws {
    if spareVotes < 0 {
      throw Stop(
        .refused, "the cluster depends on \(cluster), which has no quorum now; nothing was changed",
        details: disagreements, help: "belay status \(cluster) shows its members")
    }
    if spareVotes == 0 {
      session.warn("the cluster depends on \(cluster), and one more failure there stops it")
    }
  }
}

/// Takes one lock after the other for a run, and releases each after its work.
private struct LockTaking {
  let claim: LockClaim
  let interruption: LockInterruption
  let session: Session

  func holding(
    _ lock: ClusterLock, early: LockObservation? = nil, keeping: Bool = false,
    neededBy other: ClusterName? = nil,
    _ body: (HeldLock, LockObservation) async throws -> ExitCode
  ) async throws -> ExitCode {
    let note = LockNote.ofThisProcess(run: claim.run)
    let start = ContinuousClock.now
    let taken: (fence: Fence, before: LockObservation)
    do {
      taken = try await lock.take(claim, note: note, early: early) {
        RunStore().hasEnded($0, on: lock.cluster, own: claim.run)
      }
    } catch {
      var stop = Stop(error, cluster: lock.cluster)
      if let other { stop.details.append("\(other) depends on \(lock.cluster), so a run locks both") }
      throw stop
    }
    let held = HeldLock(lock, fence: taken.fence, run: claim.run, note: note, takenAt: start)
    await held.prepareEnd(keeping: keeping, touched: [])
    await interruption.took(held)
    await held.keepAlive { _ in }
    return try await withCleanup(
      { await held.end(saying: session) }, after: { try await body(held, taken.before) })
  }
}

extension ClusterLock {
  /// Like `take`. If the lock holder has ended but could not tell the nodes, this releases its lock and tries again.
  fileprivate func take(
    _ claim: LockClaim, note: LockNote, early: LockObservation?,
    releasingIf hasEnded: (LockObservation.Holding) -> Bool
  ) async throws(LockRefusal) -> (fence: Fence, before: LockObservation) {
    do throws(LockRefusal) {
      return try await take(claim, note: note, early: early)
    } catch {
      guard case .held(let holding) = error, hasEnded(holding) else { throw error }
      await release(Fence(cluster: cluster, token: holding.token), run: holding.run)
      return try await take(claim, note: note)
    }
  }
}

extension HeldLock {
  fileprivate func end(saying session: Session) async {
    let failureTexts = await end()
    if failureTexts.isEmpty { return }
    session.say(
      """
      too few members could be told that run \(run) has ended: \(failureTexts.joined(separator: "; "))
        the next run from this directory knows; for others: belay unlock \(fence.cluster) --because "it has ended"
      """)
  }
}

/// Handles signals while the locks are the only thing to clean up: releases them, then exits.
private final class LockInterruption: Sendable {
  private let state = Mutex<(locks: [HeldLock], isInterrupted: Bool)>(([], false))

  init(_ session: Session) {
    SignalWatch.handle { [self] signal, count in
      if count > 1 { exitNow(ExitCode.interrupted.rawValue) }
      session.say("\(signal): nothing was changed")
      let locks = state.withLock { state in
        state.isInterrupted = true
        return state.locks
      }
      if !locks.isEmpty { Task { await Self.releaseAndExit(locks) } }
    }
  }

  func took(_ lock: HeldLock) async {
    let (locks, isInterrupted) = state.withLock { state in
      state.locks.append(lock)
      return (state.locks, state.isInterrupted)
    }
    if isInterrupted { await Self.releaseAndExit(locks) }
  }

  private static func releaseAndExit(_ locks: [HeldLock]) async {
    for lock in locks { await lock.end() }
    exitNow(ExitCode.interrupted.rawValue)
  }
}

extension LockNote {
  static func ofThisProcess(run: RunID) -> LockNote {
    LockNote(
      by: Host.userName, host: Host.name, processID: Int(Host.processID), since: Timestamp.now.description,
      run: run.rawValue)
  }
}
