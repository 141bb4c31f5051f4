import Model
import Transport

/// The event loop: takes messages, wakes connections and watches deadlines.
final class Hub {
  private let reactor: Reactor
  private var connections: [Connection]
  /// Without the bastions, which stay open.
  private let nodes: [Connection]
  private let byName: [NodeName: Connection]
  /// Further connections to nodes whose first one was full.
  private var further: [NodeName: [Connection]] = [:]
  private let connectionLimit: Int

  init(endpoints: [SSHEndpoint], reactor: Reactor, connectionLimit: Int) {
    self.connectionLimit = connectionLimit
    self.reactor = reactor
    var all: [Connection] = []
    func add(_ endpoint: SSHEndpoint, behind bastion: Connection?) -> Connection {
      let connection = Connection(endpoint: endpoint, index: all.count, reactor: reactor, bastion: bastion)
      all.append(connection)
      return connection
    }
    var bastions: [[SSHEndpoint]: Connection] = [:]
    func end(of route: [SSHEndpoint]) -> Connection? {
      guard var last = route.last else { return nil }
      last.isBastion = true
      let bastion = bastions[route] ?? add(last, behind: end(of: route.dropLast()))
      bastions[route] = bastion
      return bastion
    }
    nodes = endpoints.map { add($0, behind: end(of: $0.route)) }
    connections = all
    byName = Dictionary(nodes.map { ($0.endpoint.node, $0) }, uniquingKeysWith: { first, _ in first })
  }

  func run() {
    reactor.otherConnection = connection(besides:)
    defer { reactor.otherConnection = nil }
    while true {
      for message in reactor.mailbox.take() {
        if case .stop = message { return close(reason: "the transport was discarded") }
        handle(message)
      }
      // A handshake that fails at once frees its slot for the next, so this is a loop and not a recursive call.
      while reactor.freeSlots > 0, !reactor.slotQueue.isEmpty, hasRoom() {
        reactor.freeSlots -= 1
        connections[reactor.slotQueue.removeFirst()].beginHandshake()
      }
      let now = ContinuousClock.now
      if let deadline = reactor.earliestDeadline, deadline <= now {
        reactor.earliestDeadline = nil
        for connection in connections { connection.expire(now) }
        continue
      }
      reactor.wait { connections[$0].wake() }
    }
  }

  private func connection(besides full: Connection) -> Connection? {
    let all = connections(to: full.endpoint.node)
    let mayLogIn = !all.contains { $0.lastRefusal.map { .now - $0 < .seconds(30) } == true }
    let free = all.first { $0 !== full && $0.commands.count < $0.channelLimit && ($0.isReady || mayLogIn) }
    if let free { return free }
    guard mayLogIn, all.count < SSHEndpoint.connectionsPerNode else { return nil }
    let new = Connection(
      endpoint: full.endpoint, index: connections.count, reactor: reactor, bastion: full.bastion)
    (new.channelLimit, new.first) = (full.channelLimit, all.first)
    connections.append(new)
    further[full.endpoint.node, default: []].append(new)
    return new
  }

  private func connections(to node: NodeName) -> [Connection] {
    (byName[node].map { [$0] } ?? []) + (further[node] ?? [])
  }

  /// Whether one more connection can open. If no descriptor is free, this closes the connection that was idle for
  /// longest.
  private func hasRoom() -> Bool {
    if nodes.count <= connectionLimit && further.isEmpty { return true }
    let all = nodes + further.values.joined()
    if all.count(where: \.isOpen) < connectionLimit { return true }
    guard let idle = all.filter(\.isIdle).min(by: { $0.lastUse < $1.lastUse }) else { return false }
    idle.drop()
    return true
  }

  private func handle(_ message: Message) {
    switch message {
    case .run(let ticket): byName[ticket.request.node]?.submit(ticket)
    case .cancel(let ticket):
      for connection in connections(to: ticket.request.node) { connection.cancel(ticket) }
    case .connect(let node):
      byName[node]?.ahead.expectCommands()
      byName[node]?.open()
    case .resolved(let connection, let attempt, let answer):
      connections[connection].resolved(answer, attempt: attempt)
    case .agentAnswered(let connection, let attempt, let answer):
      connections[connection].agentAnswered(answer, attempt: attempt)
    case .unlocked(let key): reactor.credentials.keep(key)
    case .close(let continuation):
      close(reason: "the connections were closed")
      continuation.resume()
    case .stop:
      break
    }
  }

  private func close(reason: String) {
    for connection in connections { connection.close(reason: reason) }
    reactor.credentials.forget()
    reactor.deliverAnswers()
  }
}
