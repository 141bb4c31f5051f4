package import Model

/// The nodes' records of a cluster's lock, and what they allow. Pure logic: no I/O, no clock.
package struct LockObservation: Sendable, Equatable {
  /// The members whose majority decides.
  package var members: [NodeName]
  package var records: [NodeName: LockRecord] = [:]
  /// Nodes that gave no record, and why.
  package var failures: [NodeName: String] = [:]
  /// Advice for the operator about these nodes.
  package var helps: [NodeName: String] = [:]
  /// Those of `failures` that can be reached, but do not let this login write the lock.
  package var barred: Set<NodeName> = []
  /// The runs that change another cluster on one of these nodes now, as texts.
  package var occupied: [String] = []

  /// A run that one of these nodes knows, with a heartbeat that has not expired.
  func held(on nodes: Set<NodeName>) -> Holding? {
    for (node, record) in records.sorted(by: { $0.key < $1.key }) where nodes.contains(node) {
      guard let run = record.run, record.leaseSeconds > 0 else { continue }
      return Holding(
        run: run, token: record.token, leaseSeconds: record.leaseSeconds, note: record.note, nodes: [node])
    }
    return nil
  }

  /// One line for each node that gave no record, with the reason.
  package var failureTexts: [String] { failures.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" } }

  package var majority: Int { members.count / 2 + 1 }
  package var answered: Int { memberRecords.count }
  private var memberRecords: [LockRecord] { members.compactMap { records[$0] } }

  /// The highest token that a member knows.
  package var token: Int { memberRecords.map(\.token).max() ?? 0 }
  /// The highest token that any node knows. A spare may have one from earlier.
  package var highestToken: Int { records.values.map(\.token).max() ?? 0 }

  /// The run with the highest token, unless a member knows that it was released. Only the holder releases its token, at
  /// the end of its run. A lower token is void wherever it is still recorded.
  package var holding: Holding? {
    let current = memberRecords.filter { $0.token == token }
    if current.contains(where: { $0.run == nil }) { return nil }
    // Two runs that raced for one token may both have recorded it. The one on more members counts.
    let runs = Dictionary(grouping: current.compactMap(\.run)) { $0 }.mapValues(\.count)
    guard let run = runs.max(by: { ($0.value, $1.key) < ($1.value, $0.key) })?.key else { return nil }
    let records = current.filter { $0.run == run }
    let told = records.first { !$0.note.by.isEmpty } ?? records[0]
    return Holding(
      run: run, token: token, leaseSeconds: records.map(\.leaseSeconds).max() ?? 0, note: told.note,
      nodes: members.filter { self.records[$0].map { $0.token == token && $0.run == run } ?? false })
  }

  /// If the lock is free, the note of its last holder, or of the unlock.
  package var lastNote: LockNote? {
    memberRecords.first { $0.token == token && $0.run == nil }?.note
  }

  package struct Holding: Sendable, Equatable {
    package var run: RunID
    package var token: Int
    package var leaseSeconds: Int
    package var note: LockNote
    /// The members that have this record.
    package var nodes: [NodeName]

    package var isFresh: Bool { leaseSeconds > 0 }
  }
}

/// Why belay takes the lock.
package enum LockClaim: Sendable, Equatable {
  /// A new run.
  case begin(RunID)
  /// A resume of a run that has the lock. `host`: this machine, where belay has found the run's process dead.
  case resume(RunID, host: String)
  /// `belay unlock`. `force`: even if the heartbeat has not expired.
  case unlock(force: Bool)

  /// The run to record as the holder. An unlock also holds the lock for a moment. So a free record is always one that
  /// its holder has released.
  package var run: RunID {
    switch self {
    case .begin(let run), .resume(let run, _): run
    case .unlock: RunID("unlock")
    }
  }
}

package enum LockRefusal: Error, Sendable, Equatable {
  /// Fewer than a majority of the members answered.
  case tooFew(LockObservation)
  case held(LockObservation.Holding)
  /// The run to resume or unlock may still be alive.
  case alive(LockObservation.Holding)
  /// A node would refuse the run's acts: this login may not write the lock there, or the node knows another run's
  /// token.
  case barred([String])
  /// Another run changes another cluster on the same machines.
  case occupied([String])
  /// Another run took the lock at the same moment.
  case lostRace(by: LockObservation.Holding?)
  /// A node has the highest possible token.
  case exhausted
}

extension LockObservation {
  /// The token to write on the nodes. It replaces a free record, or one whose token is at most `over`.
  package struct Ticket: Sendable, Equatable {
    package var token: Int
    package var over: Int
  }

  /// Whether belay may try to take the lock. `isRunning` tells whether the holder's process runs on this machine: the
  /// run may have been started here with another `BELAY_HOME`.
  package func decide(
    _ claim: LockClaim, isRunning: (LockNote) -> Bool = { _ in false }
  ) throws(LockRefusal) -> Ticket {
    guard answered >= majority else { throw .tooFew(self) }
    guard highestToken < Fence.limit else { throw .exhausted }
    if let holding {
      switch claim {
      case .begin: throw .held(holding)
      case .resume(let run, let host):
        guard holding.run == run else { throw .held(holding) }
        // Only this machine can tell whether the process lives. Runs elsewhere count as alive until the heartbeat
        // expires.
        let isDead = holding.note.host == host && !isRunning(holding.note)
        guard !holding.isFresh || isDead else { throw .alive(holding) }
      case .unlock(let force):
        guard force || !holding.isFresh else { throw .alive(holding) }
      }
    }
    // The new token replaces void records, but none that was written after these were read.
    let isUnlocking = if case .unlock = claim { true } else { false }
    return Ticket(token: highestToken + 1, over: isUnlocking ? highestToken : token)
  }

  /// Whether a majority of the members has recorded this token, for exactly this claim.
  package func isWon(_ ticket: Ticket, by claim: LockClaim, _ note: LockNote) -> Bool {
    members.count { node in
      records[node].map { $0.token == ticket.token && $0.run == claim.run && $0.note == note } ?? false
    } >= majority
  }

  /// Why these nodes would refuse the acts of a run that has this token.
  func obstacles(to fence: Fence, of run: RunID, on nodes: Set<NodeName>) -> [String] {
    nodes.sorted().compactMap { node in
      if barred.contains(node) { return "\(node): \(failures[node] ?? "")" }
      guard let record = records[node], record.token >= fence.token,
        record.run != run || record.token > fence.token
      else { return nil }
      return
        "\(node) has token \(record.token)\(record.run.map { " of run \($0)" } ?? ""); this run has token \(fence.token)"
    }
  }

  /// A member's record with a higher token: proof that the lock was taken over.
  package func successor(of token: Int) -> LockRecord? {
    memberRecords.filter { $0.token > token }.max { $0.token < $1.token }
  }
}
