import Loading
import Model
import Platform
import Postgres
import Report
import Synchronization

extension Flag {
  static let offline = Flag(
    name: "offline", help: "do not use the store of your team; it gets this machine's records later")
}

/// The PostgreSQL database with the runs of a team, if one is set. All of belay uses one connection.
enum TeamStore {
  /// Programs that belay starts do not get the variable, because it may contain a password.
  private static let variable = Host.takeEnvironment("BELAY_STORE")
  private static let chosen = Mutex<PostgresStore?>(nil)

  static var current: PostgresStore? { chosen.withLock { $0 } }

  /// Call this before another thread reads the environment.
  static func takeVariable() { _ = variable }

  /// `BELAY_STORE` overrides `belay.yaml`, even if it is empty.
  static func choose(isOffline: Bool, _ session: Session) throws {
    guard let address = try variable ?? addressInFile(session), !address.isEmpty else { return }
    let store = PostgresStore(address, directory: RunStore.directory, isOffline: isOffline) { warning in
      Session.toTerminal(harmless("note: \(warning)\n"))
    }
    chosen.withLock { $0 = store }
  }

  private static let file = "belay.yaml"

  private static func addressInFile(_ session: Session) throws -> String? {
    guard fileKind(file) != nil else { return nil }
    let source: SourceFile
    do throws(FileProblem) { source = try readTextFile(file) } catch {
      throw DiagnosticList([error.diagnostic()])
    }
    return try loadTeamFile(source).get(session).store
  }

  /// `purpose`: what needs it, as the subject of a sentence.
  static func required(for purpose: String) throws -> (store: PostgresStore, queue: RunQueue) {
    guard let store = current, let queue = store.queue else {
      throw Stop(
        .usage, "\(purpose) needs the store of a team",
        help: current == nil
          ? "write `store: postgres://USER@HOST/DATABASE` into belay.yaml" : "leave --offline out")
    }
    return (store, queue)
  }

  /// The next runs that a worker will start on the cluster, one line each.
  static func queuedRuns(on cluster: ClusterName?) -> [String] {
    let runs = cluster.flatMap { current?.waitingRuns(on: $0) } ?? []
    return runs.prefix(3).map { "run \($0.run), \($0.runbook) by \($0.operatorName): \($0.standing)" }
      + (runs.count > 3 ? ["\(runs.count - 3) more runs; `belay queue` lists them"] : [])
  }

  /// A warning if the store is on a node of the cluster that a run changes.
  static func danger(on cluster: Cluster?, hosts: [String]? = TeamStore.current?.hosts) -> String? {
    guard let cluster, let hosts else { return nil }
    let node = cluster.nodes.first { node in
      hosts.contains { [node.address, node.ssh.host, node.name.rawValue].contains($0) }
    }
    return node.map {
      "the store of your team is on \($0.name), a node of this cluster. If the store stops, no more acts start and "
        + "belay rolls back. With --offline, belay works without the store"
    }
  }
}

extension Workspace {
  /// For commands that do not show the plan again.
  func warnOfStore() {
    if let danger = TeamStore.danger(on: cluster) { session.warn(danger) }
  }
}
