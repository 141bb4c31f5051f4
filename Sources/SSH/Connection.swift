internal import CSSH
import Glibc
import Model
import Platform
import Transport

/// The connection to one node: at most one session, opened for the first command, and the commands on it. Only the loop
/// thread uses it, and nothing here blocks.
///
///     idle ▸ waiting for a slot ▸ resolving ▸ dialling ▸ exchanging keys ▸ authenticating ▸ ready ▸ idle
///
/// Behind a bastion, it waits for the bastion before the slot, and a tunnel replaces resolving and dialling.
final class Connection {
  typealias Instant = ContinuousClock.Instant

  enum Phase {
    case idle, waiting, resolving
    case dialling(Int32, remaining: ArraySlice<SocketAddress>, until: Instant)
    case tunnelling(until: Instant)
    case exchangingKeys(Session)
    indirect case authenticating(Session, Authentication)
    /// The agent has a timeout of its own: an operator may have to touch a key.
    indirect case askingAgent(Session, Authentication)
    case ready(Session)
  }

  let endpoint: SSHEndpoint
  let index: Int
  let reactor: Reactor
  var phase = Phase.idle
  /// Tells the awaited answer of the resolver from a late one.
  var attempt = 0
  var handshakeDeadline = Instant.now
  var knownKeys: [KnownHostKey] = []
  var dialErrors: [String] = []
  /// The node has not answered since belay last dialled it. Next time it has only `unreachableTimeout` to answer, in which
  /// the kernel sends two packets. If it answers one of them, it has the rest of the normal timeout to log belay in.
  var isUnreachable = false
  /// How long one address may take to answer.
  var dialLimit = Duration.zero
  private var watched: (descriptor: Int32, writing: Bool)?
  var holdsSlot = false
  private(set) var lastUse = Instant.now

  var commands: [Command] = []
  /// sshd's default for MaxSessions. It is lowered when a server refuses a channel earlier.
  var channelLimit = 10
  /// Channels for the next commands, if the node is far away.
  var ahead = ChannelsAhead()

  /// Set for a further connection to a node. If its login fails, its commands return to the first one.
  weak var first: Connection?
  var lastRefusal: Instant?

  /// The last bastion on the way. It owns the tunnel.
  let bastion: Connection?
  weak var tunnel: Tunnel?
  /// Whether this handshake has lost its bastion once already.
  var wasRerouted = false
  var probing: (next: Instant, bytesRead: UInt64, unanswered: Int)?

  /// Only a bastion has these.
  var tunnels: [Tunnel] = []
  var waitingNodes: [Connection] = []
  var lastLoss = ""

  init(endpoint: SSHEndpoint, index: Int, reactor: Reactor, bastion: Connection?) {
    self.bastion = bastion
    self.endpoint = endpoint
    self.index = index
    self.reactor = reactor
  }

  /// Whether the connection uses a descriptor, or soon will.
  var isOpen: Bool {
    switch phase {
    case .idle, .waiting: false
    default: true
    }
  }
  var isReady: Bool { if case .ready = phase { true } else { false } }
  var isIdle: Bool { isReady && commands.isEmpty }

  // MARK: Called by the loop

  func submit(_ ticket: Ticket) {
    if ticket.wasCancelled { return reactor.answer(ticket, .failure(endpoint.cancelled)) }
    commands.append(Command(ticket, reactor: reactor))
    open()
    advanceCommands()
  }

  /// Connects before there is a command.
  func open() {
    lastUse = .now
    if case .idle = phase { queueHandshake() }
  }

  /// Call this when the socket is ready.
  func wake() {
    let descriptor = bastion == nil ? watched?.descriptor : nil
    // libssh writes each message by itself, and packets cost more CPU than anything except the key exchange.
    if let descriptor { Socket.collectWrites(descriptor, true) }
    defer {
      if let descriptor, watched?.descriptor == descriptor {
        Socket.collectWrites(descriptor, false)
        Socket.acknowledgeQuickly(descriptor)
      }
    }
    switch phase {
    case .idle, .waiting, .resolving, .tunnelling: return
    case .dialling(let socket, let remaining, _): finishDial(socket, remaining)
    case .exchangingKeys(let session): exchangeKeys(session)
    case .authenticating(let session, let authentication): authenticate(session, authentication)
    case .askingAgent(let session, _):
      if session.pump() { settle(session) } else { failHandshake(hungUpWhileAskingAgent(session)) }
    case .ready: advanceCommands()
    }
  }

  func releaseSlot() {
    if holdsSlot { reactor.freeSlots += 1 }
    holdsSlot = false
  }

  func queueHandshake() {
    phase = .waiting
    attempt += 1
    guard let bastion, !bastion.isReady else { return reactor.slotQueue.append(index) }
    bastion.waitingNodes.append(self)
    bastion.open()
  }

  /// Handles all deadlines that have passed, and notes the next ones.
  func expire(_ now: Instant) {
    switch phase {
    case .idle, .waiting, .askingAgent: break
    case .ready(let session): probe(session, now)
    case .tunnelling(let until): if until <= now { failHandshake(handshakeTimeout()) }
    case .dialling(let socket, let remaining, let until) where until <= now && handshakeDeadline > now:
      dialNext(remaining, closing: socket, because: "no answer")
    default:
      if handshakeDeadline <= now { failHandshake(handshakeTimeout()) }
    }
    noteHandshakeDeadline()
    expireCommands(now)
  }

  func noteHandshakeDeadline() {
    switch phase {
    case .idle, .waiting, .ready, .askingAgent: break
    case .dialling(_, _, let until): reactor.note(min(until, handshakeDeadline))
    case .tunnelling(let until): reactor.note(until)
    default: reactor.note(handshakeDeadline)
    }
  }

  /// Closes the connection. Commands that may have started have an unknown outcome.
  func close(reason: String) {
    switch phase {
    case .idle, .ready: break
    case .waiting: reactor.slotQueue.removeAll { $0 == index }
    default: releaseSlot()
    }
    drop()
    waitingNodes = []
    for command in exchange(&commands, with: []) {
      command.abandon(
        unstarted: endpoint.failure(.cancelled, "the command was not started: \(reason)"), reason: reason)
    }
  }

  // MARK: The watched socket

  func watch(_ descriptor: Int32, writing: Bool) -> Bool {
    if let watched, watched.descriptor == descriptor {
      if watched.writing != writing { reactor.poller.change(descriptor, token: index, writing: writing) }
    } else if !reactor.poller.add(descriptor, token: index, writing: writing) {
      return false
    }
    watched = (descriptor, writing)
    return true
  }

  /// Call this before belay closes the descriptor.
  func unwatch() {
    if let watched { reactor.poller.remove(watched.descriptor) }
    watched = nil
  }

  /// Closes the socket or the session, if there is one.
  func drop() {
    ahead.channels = []
    wakeTunnel()
    tunnel?.node = nil
    (tunnel, tunnels, probing, wasRerouted) = (nil, [], nil, false)
    switch phase {
    case .idle, .waiting, .resolving, .tunnelling:
      break
    case .dialling(let socket, _, _):
      unwatch()
      Glibc.close(socket)
    case .exchangingKeys(let session), .authenticating(let session, _), .askingAgent(let session, _),
      .ready(let session):
      // If libssh has closed the descriptor, its number may belong to another connection, which must stay watched.
      if session.ownsDescriptor { unwatch() } else { watched = nil }
    }
    phase = .idle
  }

  /// Waits for the session's socket, for writing only if libssh has something left to write.
  func settle(_ session: Session) {
    if session.ownsDescriptor { _ = watch(session.descriptor, writing: session.wantsToWrite) }
    wakeTunnel()
  }

  private func wakeTunnel() {
    guard let bastion, let tunnel else { return }
    tunnel.isDue = true
    reactor.wakeAgain(bastion.index)
  }
}
