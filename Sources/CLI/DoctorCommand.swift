import Execution
import Model
import Planning
import Platform
import Report

extension Command {
  static let doctor = Command(
    name: "doctor", usage: "[CLUSTER|NODE…]",
    summary: "check what a run needs: logins, host keys, sudo, programs, disks, clocks; changes nothing",
    flags: [.inventory, .limit, .forks, .timeout]
  ) { arguments, session in
    var isWell = session.examineThisMachine()
    var isReached = false
    let inventory = try await session.inventory(arguments)
    let chosen = try inventory.nodes(arguments.positionals, limit: arguments.value(.limit))
    for cluster in inventory.clusters {
      let nodes = cluster.nodes.filter { node in chosen.contains { $0.location == node.location } }
      if nodes.isEmpty { continue }
      session.print("\(cluster.name)")
      let (checkups, observation) = try await cluster.withAccess(arguments, session) { access in
        let transport = access.transport
        let checkups = try await inParallel(nodes, atMost: arguments.forks()) { node in
          await NodeCheckup.examine(node, through: transport) {
            Int(Timestamp.now.millisecondsSince1970 / 1000)
          }
        }
        return (checkups, access.observation)
      }
      for var checkup in checkups {
        isReached = isReached || checkup.isReached
        if checkup.isReached, case .noView(let why)? = observation?.answer(of: checkup.node) {
          checkup.problems.append(
            .init(
              text: "\(cluster.system.value) does not answer: \(why)",
              help: installation(against: why)
                ?? (session.diagnoses(of: cluster.system.value).isEmpty
                  ? nil : "belay diagnose \(cluster.name)")))
        }
        isWell = isWell && checkup.problems.isEmpty
        session.show(checkup)
      }
    }
    return isWell ? .done : isReached ? .refused : .unreachable
  }
}

/// How to install the program that a shell did not find.
func installation(against complaint: String) -> String? {
  guard let match = complaint.firstMatch(of: /([A-Za-z0-9_.-]+): (?:command )?not found/) else { return nil }
  let program = String(match.1)
  let packages = [
    "etcdctl": "etcd-client", "redis-cli": "redis-tools", "mariadb": "mariadb-client",
    "psql": "postgresql-client", "rabbitmqctl": "rabbitmq-server", "nc": "netcat-openbsd", "ss": "iproute2",
  ]
  return
    "install \(program) on the node; for Debian and Ubuntu: apt-get install \(packages[program] ?? program)"
}

extension Session {
  fileprivate func show(_ checkup: NodeCheckup) {
    let isWell = checkup.problems.isEmpty
    print(
      "  \(checkup.node)  " + outputPaint(isWell ? "ok" : "problem", isWell ? .good : .error)
        + "  \(checkup.facts)")
    for problem in checkup.problems {
      print("    \(visibleLines(problem.text, indent: 4))")
      if let help = problem.help { print("    help: \(visible(help))") }
    }
  }

  /// Journals need room here.
  fileprivate func examineThisMachine() -> Bool {
    let directory = RunStore.directory
    let place = fileKind(directory) == nil ? "." : directory
    guard let free = try? freeSpace(at: place), free < 100 << 20 else { return true }
    print("this machine  " + outputPaint("problem", .error))
    print("    only \(free >> 20) MiB are free for journals in \(directory)")
    return false
  }
}
