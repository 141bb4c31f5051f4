package import Model
package import Planning
import Platform
package import Transport

/// The lock of a cluster. Its nodes store it, and a run needs a majority of the members to get it.
package struct ClusterLock: Sendable {
  package let cluster: ClusterName
  /// Changes if the run that holds the lock changes the membership.
  package internal(set) var members: [NodeName]
  /// All other nodes. A resume or unlock writes its token there too, so that they refuse acts of the old run.
  package let others: [NodeName]
  /// Members that are lost for good. Their tokens count, if they still answer, and their votes do not.
  private var lost: Set<NodeName>
  let transport: any CommandTransport

  /// A heartbeat expires after `leaseSeconds`. The lock holder sends one every `renewalSeconds`.
  package static let leaseSeconds = 60
  static let renewalSeconds = 20

  /// Uses the observed members: two inventories may name different members, and then two majorities need not share a
  /// node. Without an agreed membership it uses the inventory's members, and if there are none, all nodes. `lost`: members
  /// that will never answer again.
  package init(
    _ cluster: Cluster, seen: Membership? = nil, lost: Set<NodeName> = [],
    through transport: any CommandTransport
  ) {
    self.cluster = cluster.name
    let nodes = cluster.nodes.map(\.name)
    var members = seen?.lockMembers ?? []
    if members.isEmpty { members = cluster.nodes.filter { $0.state == .member }.map(\.name) }
    if members.allSatisfy(lost.contains) { members = nodes }
    members.removeAll(where: lost.contains)
    self.lost = lost
    self.members = members
    others = nodes.filter { !members.contains($0) }
    self.transport = transport
  }

  /// The lock of the members that are left.
  package func without(_ nodes: [NodeName]) -> ClusterLock {
    var lock = self
    lock.members.removeAll(where: nodes.contains)
    lock.lost.formUnion(nodes)
    return lock
  }

  package func read() async -> LockObservation { await send(LockScript.read(cluster), to: members) }

  package func read(_ claim: LockClaim) async -> LockObservation {
    await send(LockScript.open(cluster), to: nodes(for: claim))
  }

  /// Takes the lock or throws the reason. After a lost race it restores the previous records.
  /// `early`: a recent result of `read`. It is safe if it is out of date, because each node compares the tokens itself.
  package func take(
    _ claim: LockClaim, note: LockNote, leaseSeconds: Int = ClusterLock.leaseSeconds,
    early: LockObservation? = nil
  ) async throws(LockRefusal) -> (fence: Fence, before: LockObservation) {
    let before = if let early, Set(early.members) == Set(members) { early } else { await read(claim) }
    if case .begin = claim, let held = before.held(on: lost) { throw .held(held) }
    let ticket = try before.decide(claim) { note in
      guard note.host == Host.name, let process = note.processID else { return false }
      return process != Int(Host.processID) && Host.isRunning(process)
    }
    let fence = Fence(cluster: cluster, token: ticket.token)
    let nodes = nodes(for: claim)
    let after = await send(
      LockScript.take(fence, run: claim.run, over: ticket.over, leaseSeconds: leaseSeconds, note: note),
      to: nodes)
    if after.occupied.isEmpty, after.isWon(ticket, by: claim, note) {
      if case .unlock = claim { await release(fence, run: claim.run, on: Set(others)) }
      return (fence, before)
    }
    _ = await send(LockScript.giveBack(fence, run: claim.run, note: note), to: nodes)
    if !after.occupied.isEmpty { throw .occupied(after.occupied) }
    guard after.answered >= after.majority else { throw .tooFew(after) }
    let rival = after.holding.flatMap { $0.note == note ? nil : $0 }
    throw .lostRace(by: rival)
  }

  /// A new run asks only the members. A resume or unlock tells all nodes, since the old run may still be alive.
  private func nodes(for claim: LockClaim) -> [NodeName] {
    switch claim {
    case .resume, .unlock: members + others
    case .begin: members + lost.sorted()
    }
  }

  /// `over`: the highest token of another run that may be overwritten. `nodes`: nodes to tell besides the members.
  func renew(
    _ fence: Fence, run: RunID, over: Int, note: LockNote, leaseSeconds: Int, on nodes: Set<NodeName> = []
  ) async -> LockObservation {
    await send(
      LockScript.take(fence, run: run, over: over, leaseSeconds: leaseSeconds, note: note),
      to: members + nodes.subtracting(members).sorted())
  }

  @discardableResult
  package func release(_ fence: Fence, run: RunID, on touched: Set<NodeName> = []) async -> LockObservation {
    await send(
      LockScript.release(fence, run: run), to: members + touched.union(lost).subtracting(members).sorted())
  }

  private func send(_ command: String, to nodes: [NodeName]) async -> LockObservation {
    let answers = await inParallel(nodes) { node in
      do throws(TransportFailure) {
        let request = CommandRequest(
          node: node, command: command, timeout: .seconds(15), outputLimit: 1 << 16)
        return LockScript.answer(try await transport.run(request))
      } catch {
        return .failure(LockScript.Unreadable(reason: error.message, help: error.help))
      }
    }
    var view = LockObservation(members: members)
    for (node, answer) in zip(nodes, answers) {
      switch answer {
      case .success(let record): view.records[node] = record
      case .failure(let failure):
        view.failures[node] = failure.reason
        view.helps[node] = failure.help
        if failure.isBarred { view.barred.insert(node) }
        if failure.isOccupied { view.occupied.append("\(node): \(failure.reason)") }
      }
    }
    return view
  }
}

extension Membership {
  /// The members whose majority grants the lock. They are the voters, so a cluster with quorum can always be locked. A
  /// member that the inventory does not know counts too, although belay cannot reach it.
  package var lockMembers: [NodeName] {
    (hasVotes ? voters : members).filter { !$0.isArbitrator }.map { $0.node ?? NodeName($0.label) }.sorted()
  }
}
