import Glibc
import Model
import Platform
import Transport

/// Carries the connection of one node over a channel of its bastion.
///
/// libssh needs a socket for the node's session, so the session gets one end of a pair, and the tunnel has the other.
/// The loop does not watch the tunnel's end: the session runs on the same thread, and sets `isDue` after each use.
final class Tunnel {
  /// Nil once the node has given up. A channel cannot be closed before the bastion has answered the request for it.
  weak var node: Connection?
  /// Whether the node's session may have read or written since the last `carry`.
  var isDue = false
  private let channel: Channel
  private let target: (host: String, port: Int)
  private var socket: Int32?
  private var toNode: ArraySlice<UInt8> = []
  private var fromNode: [UInt8] = []

  /// The largest packet that every server takes.
  private static let pieceSize = 32_768
  /// The windows of a session's channels allow much less. A node that sends more ignores them.
  private static let backlogLimit = 64 << 20

  enum Turn {
    case waiting
    /// It has sent one piece and may have more.
    case busy
    /// With the socket for the node's session.
    case opened(Int32)
    case refused
    case noSocket(errno: Int32)
    case ended
  }

  init?(to node: Connection, over session: Session) {
    guard let channel = Channel(session: session) else { return nil }
    channel.outputLimit = Self.backlogLimit
    self.channel = channel
    self.node = node
    target = (node.endpoint.host, node.endpoint.port)
  }

  /// The node's session then reads the end of its connection.
  deinit {
    if let socket { close(socket) }
  }

  /// Moves the tunnel as far as it goes without waiting. `session`: the bastion's.
  func carry(over session: Session) -> Turn {
    guard let socket else { return open() }
    guard isDue || channel.stdout.total > 0 || channel.isAtEnd else { return .waiting }
    deliver()
    if node == nil || fromNode.count > Self.backlogLimit { return .ended }
    if channel.isAtEnd { return fromNode.isEmpty ? .ended : .waiting }
    // The rest waits in the socket, so that libssh does not buffer it.
    guard isDue, !session.wantsToWrite else { return .waiting }
    if toNode.isEmpty { toNode = piece(from: socket)[...] }
    isDue = !toNode.isEmpty
    guard isDue else { return .waiting }
    guard let count = channel.write(toNode) else { return channel.isAtEnd ? .busy : .ended }
    toNode.removeFirst(count)
    return count > 0 ? .busy : .waiting
  }

  /// Gives the node's session what has arrived for it.
  func deliver() {
    fromNode += channel.takeOutput()
    guard let socket, !fromNode.isEmpty else { return }
    let count = Socket.send(fromNode, to: socket)
    if count == fromNode.count { fromNode = [] } else { fromNode.removeFirst(max(0, count)) }
  }

  private func open() -> Turn {
    switch channel.forward(to: target.host, port: target.port) {
    case .pending: return .waiting
    case .failed: return .refused
    case .done:
      guard node != nil else { return .ended }
      guard let ends = Socket.pair() else { return .noSocket(errno: errno) }
      socket = ends.0
      return .opened(ends.1)
    }
  }

  private func piece(from socket: Int32) -> [UInt8] {
    unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.pieceSize) { buffer in
      unsafe Array(buffer.prefix(max(0, read(socket, buffer.baseAddress, Self.pieceSize))))
    }
  }
}
