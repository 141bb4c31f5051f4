package import Model

/// A lock that a run has taken. It sends heartbeats in the background while the run works. If the last one has expired,
/// the run asks the members before its next act.
package actor HeldLock: RunLock {
  package nonisolated let fence: Fence
  package nonisolated let run: RunID
  private var lock: ClusterLock
  private let note: LockNote
  private let leaseSeconds: Int
  /// When a majority of the members last confirmed the lock; nil after the membership changed. Sleep counts as time.
  private var confirmedAt: ContinuousClock.Instant?
  private var loss: String?
  private var renewal: Task<Void, Never>?
  private var isKept = false
  private var touched: Set<NodeName> = []
  private var told: Set<NodeName> = []

  package init(
    _ lock: ClusterLock, fence: Fence, run: RunID, note: LockNote,
    takenAt: ContinuousClock.Instant = .now, leaseSeconds: Int = ClusterLock.leaseSeconds
  ) {
    self.lock = lock
    self.fence = fence
    self.run = run
    self.note = note
    self.leaseSeconds = leaseSeconds
    confirmedAt = takenAt
  }

  /// Sends heartbeats until `end`. Calls `lost` once if the lock is taken over.
  package func keepAlive(lost: @escaping @Sendable (String) async -> Void) {
    renewal?.cancel()
    renewal = Task { [weak self] in
      while !Task.isCancelled {
        try? await Task.sleep(for: .seconds(ClusterLock.renewalSeconds))
        guard !Task.isCancelled, let self else { return }
        if case .takenOver(let reason)? = await self.renewed(on: self.told) { return await lost(reason) }
      }
    }
  }

  /// Why the run may not start an act now. Nil, without asking any node, until the last heartbeat expires.
  package func obstacle(among members: [NodeName]? = nil) async -> LockLoss? {
    if let loss { return .takenOver(loss) }
    if let members, !members.isEmpty, members != lock.members.sorted() {
      lock.members = members
      confirmedAt = nil
    }
    if let confirmedAt, ContinuousClock.now - confirmedAt < .seconds(leaseSeconds) { return nil }
    return await renewed()
  }

  /// Writes the lock to the nodes that the run will act on, before the run changes anything. This finds nodes that
  /// would refuse its acts, and gives spares the token.
  package func prepare(for nodes: Set<NodeName>) async throws(LockRefusal) {
    told.formUnion(nodes)
    let view = await lock.renew(
      fence, run: run, over: fence.token - 1, note: note, leaseSeconds: leaseSeconds, on: nodes)
    if !view.occupied.isEmpty { throw .occupied(view.occupied) }
    let obstacles = view.obstacles(to: fence, of: run, on: nodes)
    if !obstacles.isEmpty { throw .barred(obstacles) }
  }

  package func renewed() async -> LockLoss? { await renewed(on: []) }

  /// Believes only the members: another node may have a higher token by mistake. `nodes`: spare nodes that get the
  /// heartbeat too. While it is fresh, a node refuses runs on other clusters.
  private func renewed(on nodes: Set<NodeName>) async -> LockLoss? {
    let start = ContinuousClock.now
    // On a new member, a lower token may belong to a run that holds the cluster. Do not overwrite it.
    let over = confirmedAt == nil ? 0 : fence.token - 1
    let view = await lock.renew(
      fence, run: run, over: over, note: note, leaseSeconds: leaseSeconds, on: nodes)
    if let successor = view.successor(of: fence.token) {
      let reason = successor.takeover
      loss = reason
      return .takenOver(reason)
    }
    if let other = view.occupied.first {
      return .unconfirmed("this run sent no heartbeat for too long, and now \(other)")
    }
    if view.isWon(LockObservation.Ticket(token: fence.token, over: 0), by: .begin(run), note) {
      confirmedAt = start
      return nil
    }
    return .unconfirmed(
      "the lock could not be confirmed on a majority of the members: "
        + (view.failures.isEmpty ? "they no longer know of it" : view.failureTexts.joined(separator: "; ")))
  }

  /// Says what `end` does. `keeping`: leave the lock in place, for a resume. `touched`: nodes besides the members that
  /// have a record of the lock.
  package func prepareEnd(keeping: Bool, touched: Set<NodeName>) {
    isKept = keeping
    self.touched = touched
  }

  /// Releases the lock unless it is kept. One lost message must not leave the cluster locked, so it retries until a
  /// majority of the members has answered. After `limit` it returns the unreachable nodes.
  @discardableResult
  package func end(within limit: Duration = .seconds(30)) async -> [String] {
    renewal?.cancel()
    renewal = nil
    if isKept { return [] }
    let end = ContinuousClock.now + limit
    var released: Set<NodeName> = []
    while true {
      let view = await lock.release(fence, run: run, on: touched.union(told))
      released.formUnion(view.records.keys)
      if lock.members.count(where: released.contains) >= view.majority { return [] }
      if ContinuousClock.now >= end { return view.failureTexts }
      try? await Task.sleep(for: .seconds(1))
    }
  }
}

/// The locks of a run: that of its cluster, and those of the clusters that this one depends on.
package struct HeldLocks: RunLock {
  private let own: HeldLock
  private let below: [HeldLock]

  package init(_ own: HeldLock, below: [HeldLock]) {
    self.own = own
    self.below = below
  }

  package var fence: Fence { own.fence }
  package var others: [Fence] { below.map(\.fence) }
  package func renewed() async -> LockLoss? { await own.renewed() }

  package func obstacle(among members: [NodeName]?) async -> LockLoss? {
    for lock in below {
      if let loss = await lock.obstacle() { return loss.of(lock.fence.cluster) }
    }
    return await own.obstacle(among: members)
  }

  /// Calls `lost` once if one of the locks is taken over.
  package func keepAlive(lost: @escaping @Sendable (String) async -> Void) async {
    for lock in below {
      let cluster = lock.fence.cluster
      await lock.keepAlive { await lost("\(cluster): \($0)") }
    }
    await own.keepAlive(lost: lost)
  }
}

extension LockLoss {
  fileprivate func of(_ cluster: ClusterName) -> Self {
    switch self {
    case .takenOver(let why): .takenOver("\(cluster): \(why)")
    case .unconfirmed(let why): .unconfirmed("\(cluster): \(why)")
    }
  }
}

extension LockRecord {
  /// Tells the run that held the lock before what this record means.
  var takeover: String {
    let who = note.by.isEmpty ? "" : " by \(note.by) on \(note.host), \(note.since)"
    if let run { return "the cluster was taken over for run \(run)\(who); its token is \(token) now" }
    if let because = note.because {
      return "the cluster was unlocked\(who): \(because); its token is \(token) now"
    }
    return "another run has had the cluster since; its token is \(token) now"
  }
}
