import Model
import NodeScripts
import Planning
import Transport

/// Looks for evidence whether a database runs, after belay's questions to it have failed.
struct LivenessProbe: Sendable {
  let rules: ObserveRules
  let nodes: [NodeName: Value.Object]
  let transport: any CommandTransport

  /// A majority of the largest usual cluster. More witnesses would only cost time.
  private static let witnessLimit = 5

  func service(on node: NodeName) -> String? { nodes[node].flatMap { rules.service?.rendered(for: $0) } }
  func port(of node: NodeName) -> String? { nodes[node].flatMap { rules.port?.rendered(for: $0) } }

  /// The evidence that the node's own service manager gives; nil if the database may run.
  func reasonToCallStopped(_ node: NodeName) async -> String? {
    guard let unit = service(on: node) else { return nil }
    return await ask(node, ["stopped", unit, port(of: node) ?? ""]) == ["stopped"]
      ? "\(unit) is stopped" : nil
  }

  /// Whether the node says that the unit runs, or is starting. Nil if it does not say, or if the unit is still stopping.
  func isActive(on node: NodeName) async -> Bool? {
    guard let unit = service(on: node) else { return nil }
    return [["yes"]: true, ["no"]: false][await ask(node, ["active", unit])]
  }

  /// The start of the unit that runs now. Nil if the node cannot tell.
  func start(on node: NodeName) async -> String? {
    guard let unit = service(on: node) else { return nil }
    return await ask(node, ["start", unit]).first.map(String.init)
  }

  /// As `start`, but `noStart` also if the file was written since.
  func reader(of path: String, on node: NodeName) async -> FileReader {
    guard let unit = service(on: node) else { return FileReader() }
    let words = await ask(node, ["start", unit, path]).map(String.init)
    return FileReader(start: words.first, checksum: words.dropFirst().first)
  }

  /// Whether the node can connect to the port of its own database. Nil if it cannot tell.
  func listens(on node: NodeName) async -> Bool? {
    guard let own = endpoint(of: node) else { return nil }
    return await ask(node, ["reach"] + own + own).first.flatMap { ["open": true, "closed": false][$0] }
  }

  func knowsPort(of node: NodeName) -> Bool { port(of: node) != nil }

  func canSeeRestart(of node: NodeName) -> Bool { knowsPort(of: node) || service(on: node) != nil }

  /// A value that a restart changes. Nil if the node does not say.
  func life(on node: NodeName) async -> String? {
    await ask(node, ["life", service(on: node) ?? "", port(of: node) ?? "0"]).first.map(String.init)
  }

  /// The answer of `start` if there is no such start.
  static let noStart = "none"

  /// The reports, after other nodes have tried the port of each node whose state is unknown. A member is down if the
  /// cluster has agreed members, and none of its healthy ones can connect.
  func settling(_ observation: Observation) async -> [NodeReport] {
    let healthy = observation.membership?.members.filter { $0.health == .healthy }.compactMap(\.node) ?? []
    let unreachable = observation.unreachableNodes
    let reached = observation.reports.map(\.node).filter { !unreachable.contains($0) }
    // Without a healthy member, nothing shows that a spare has not joined. `recover` must know whether it is gone.
    let unchecked = Set(observation.unchecked.map(\.node)).union(healthy.isEmpty ? unreachable : [])
    return await inParallel(observation.reports) { report in
      guard unchecked.contains(report.node), let target = endpoint(of: report.node) else { return report }
      let witnesses = Array(
        (healthy.isEmpty ? reached : healthy).filter { $0 != report.node }.prefix(Self.witnessLimit))
      // Without a healthy member, the witnesses may be the ones that are cut off.
      async let isSeenFromHere = healthy.isEmpty && !witnesses.isEmpty ? controllerReaches(target) : false
      let answers = await inParallel(witnesses) {
        await ask($0, ["reach"] + target + (endpoint(of: $0) ?? []))
      }
      var report = report
      if await isSeenFromHere || answers.contains(where: { $0.first == "open" }) {
        report.listens = true
      } else if !answers.isEmpty, answers.allSatisfy({ $0.first == "closed" }) {
        report.listens = false
        // A witness that cannot connect to its own port has the wrong port.
        if !healthy.isEmpty, observation.spareVotes >= 0, answers.allSatisfy({ $0.last == "open" }) {
          report.down =
            "\(witnesses.map(\.rawValue).joined(separator: ", ")) cannot connect to its port \(target[1])"
        }
      }
      return report
    }
  }

  /// A proxy may accept connections to any port, so port 1 must be closed.
  private func controllerReaches(_ target: [String]) async -> Bool {
    await ask(.controller, ["reach"] + target + [target[0], "1"]) == ["open", "closed"]
  }

  private func endpoint(of node: NodeName) -> [String]? {
    guard let address = nodes[node]?["address"]?.stringValue, let port = port(of: node) else { return nil }
    return [address, port]
  }

  private func ask(_ node: NodeName, _ arguments: [String]) async -> [Substring] {
    let request = CommandRequest(
      node: node, command: NodeScript.port.command(arguments), timeout: .seconds(8))
    guard let result = try? await transport.run(request), result.problem == nil else { return [] }
    return result.stdout.text.split(whereSeparator: \.isWhitespace)
  }

  /// The last lines that the database has logged on a node; nil if belay cannot read them.
  func lastLog(on node: NodeName) async -> String? {
    guard let unit = service(on: node) else { return nil }
    // A stack trace of Go or Java would push the cause out of view.
    let frames =
      #"^[[:space:]]*(at .*[)]|goroutine .*|created by .*|[^ ]+[.](go|s):[0-9]+.*|[^ ]+[(].*[)])?$"#
    // With --since, the option --lines of systemd 252 gives the first lines.
    let command =
      "journalctl --quiet --no-pager --output=cat --since=-5min --unit=\(shellQuoted(unit)) "
      + "| grep -avE \(shellQuoted(frames)) | tail -n 10"
    let result = try? await transport.run(CommandRequest(node: node, command: command, timeout: .seconds(8)))
    guard let result, result.problem == nil, !result.stdout.bytes.isEmpty else { return nil }
    return "the log of \(unit) on \(node) ends with:\n" + lastLines(of: result.stdout.text, count: 10)
  }
}

/// The start of a member that has read a file, and the checksum of that file. Each is nil if the node cannot tell.
struct FileReader {
  var start: String?
  var checksum: String?
}
