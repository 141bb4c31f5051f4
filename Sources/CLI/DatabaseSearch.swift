import Execution
import Model
import Report
import SSH
import Transport

/// Finds out which databases run on hosts, from the names of their processes.
enum DatabaseSearch {
  /// Other common names of the systems.
  static let otherNames = [
    "postgres": "patroni", "postgresql": "patroni", "mariadb": "galera", "mysql": "galera", "valkey": "redis",
    "rabbit": "rabbitmq", "zk": "zookeeper",
  ]

  /// Processes whose name differs from that of their system.
  private static let processes = [
    "mariadbd": "galera", "mysqld": "galera", "redis-server": "redis", "valkey-server": "redis",
    "rabbitmq_server": "rabbitmq", "QuorumPeerMain": "zookeeper",
  ]

  /// Processes of containers have a network of their own, and belay does not manage them. Without root, the network of
  /// other users' processes cannot be read. Two systems run in a virtual machine, so their names are among its arguments.
  private static let question = #"""
    for p in /proc/[0-9]*; do
      [ $p/ns/net -ef /proc/self/ns/net ] || [ ! -e $p/ns/net ] || continue
      read -r name <$p/comm || continue
      case $name in
        java | beam.smp) tr '\0' '\n' <$p/cmdline | grep -oE 'rabbitmq_server|QuorumPeerMain' ;;
        redis-server | valkey-server) grep -qaF '[cluster]' $p/cmdline && echo redis-cluster || echo "$name" ;;
        *) echo "$name" ;;
      esac
    done 2>/dev/null
    true
    """#

  static func systems(in answer: String, known: [String]) -> Set<String> {
    let lines = answer.split(separator: "\n").map(String.init)
    return Set(lines.map { processes[$0] ?? $0 }).intersection(known)
  }

  /// The system that runs on these nodes. Each node is asked once.
  static func system(
    on nodes: [Node], known: [String], _ arguments: Arguments, _ session: Session
  ) async throws -> String {
    let transport = try await session.transport(to: SSHEndpoint.all(nodes, arguments), arguments)
    let answers = await inParallel(nodes) { node -> (found: Set<String>, problem: String?) in
      do throws(TransportFailure) {
        let result = try await transport.run(
          CommandRequest(node: node.name, command: question, timeout: .seconds(30)))
        return (systems(in: result.stdout.text, known: known), nil)
      } catch {
        return ([], "\(node.name): \(error.message)")
      }
    }
    await transport.close()
    let found = answers.reduce(into: Set<String>()) { $0.formUnion($1.found) }.sorted()
    if found.count == 1 {
      let holders = zip(nodes, answers).filter { !$1.found.isEmpty }.map(\.0.name.rawValue)
      session.say("\(found[0]) runs on \(holders.commaList)")
      return found[0]
    }
    let problems = answers.compactMap(\.problem)
    throw Stop(
      problems.count == nodes.count ? .unreachable : .usage,
      problems.count == nodes.count
        ? "belay could not look for a database on any host"
        : found.isEmpty
          ? "none of the databases that belay knows runs there"
          : "more than one database runs there: \(found.commaList)",
      details: problems,
      help: "say which it is: --system \((found.isEmpty ? known : found).joined(separator: "|"))")
  }
}
