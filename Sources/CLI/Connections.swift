import Execution
import Loading
import Model
import Planning
import SSH
import Synchronization
import Transport

/// Like `defer`, which cannot await.
func withCleanup<T>(_ cleanup: () async -> Void, after body: () async throws -> T) async rethrows -> T {
  do {
    let result = try await body()
    await cleanup()
    return result
  } catch {
    await cleanup()
    throw error
  }
}

/// belay asks for one password at a time, because nodes may need different ones.
private let terminal = Mutex(())

extension Session {
  func transport(to endpoints: [SSHEndpoint], _ arguments: Arguments) throws -> SSHTransport {
    SSHTransport(
      endpoints: endpoints, handshakeLimit: try arguments.forks(),
      password: { question in terminal.withLock { _ in askSudoPassword(question) } },
      passphrase: { file in terminal.withLock { _ in askHidden("passphrase of \(file):") } },
      tell: { say($0) })
  }
}

/// The connections and the observer of a cluster, for commands without a runbook.
struct ClusterAccess {
  var lock: ClusterLock
  /// Nil if there is no system with the cluster's name.
  var observation: Observation?
  var observer: Observer?
  var transport: SSHTransport
}

extension Cluster {
  /// Connects to the nodes and observes the cluster.
  func withAccess<T>(_ arguments: Arguments, _ session: Session, _ body: (ClusterAccess) async throws -> T)
    async throws -> T
  {
    let transport = try await session.transport(to: SSHEndpoint.all(nodes, arguments), arguments)
    return try await withCleanup(transport.close) {
      // Without the system, the members are those of the inventory.
      let system = session.library.loadSystem(system.value).value.map { $0.speaking(dialect?.value) ?? $0 }
      let observer = try system.map { try self.observer(of: $0, through: transport) }
      let seen = await observer?.observeCompared()
      let lock = ClusterLock(self, seen: seen?.membership, through: transport)
      return try await body(
        ClusterAccess(lock: lock, observation: seen, observer: observer, transport: transport))
    }
  }

  func observer(of system: ClusterSystem, through transport: any CommandTransport) throws -> Observer {
    let values = Dictionary(uniqueKeysWithValues: nodes.map { ($0.name, nodeValues($0, system: system)) })
    return try Observer(system: system, cluster: self, nodes: values, transport: transport)
  }
}

extension Observation {
  var connectionFailures: [(node: NodeName, why: String, help: String?)] {
    reports.compactMap {
      if case .unreachable(let why, let help) = $0.answer { ($0.node, why, help) } else { nil }
    }
  }

  func refuseIfUnreachable() throws {
    guard reachedNoNode else { return }
    throw Stop(
      .unreachable, "no node could be reached; nothing was changed",
      details: connectionFailures.map { "\($0.node): \($0.why)" },
      help: connectionFailures.compactMap(\.help).first)
  }
}
