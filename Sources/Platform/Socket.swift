internal import Glibc

/// Stream sockets that never block, that children do not inherit, and whose broken peer sends no SIGPIPE.
package enum Socket {
  /// Negative if it fails, with `errno` set.
  package static func open(family: Int32) -> Int32 {
    #if os(Linux)
      return socket(family, kind | flags, 0)
    #else
      return prepared(socket(family, kind, 0))
    #endif
  }

  /// Two connected sockets of this machine; nil if it fails, with `errno` set.
  package static func pair() -> (Int32, Int32)? {
    var ends: [Int32] = [-1, -1]
    #if os(Linux)
      guard unsafe socketpair(AF_UNIX, kind | flags, 0, &ends) == 0 else { return nil }
      return (ends[0], ends[1])
    #else
      guard unsafe socketpair(AF_UNIX, kind, 0, &ends) == 0 else { return nil }
      return (prepared(ends[0]), prepared(ends[1]))
    #endif
  }

  package static func send(_ bytes: [UInt8], to descriptor: Int32) -> Int {
    #if os(Linux)
      return unsafe Glibc.send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    #else
      return unsafe Glibc.send(descriptor, bytes, bytes.count, 0)
    #endif
  }

  /// A peer that answers none of `count` probes breaks the connection.
  package static func keepAlive(_ descriptor: Int32, everySeconds interval: Int32, count: Int32) {
    set(descriptor, SOL_SOCKET, SO_KEEPALIVE, 1)
    set(descriptor, tcp, TCP_KEEPINTVL, interval)
    set(descriptor, tcp, TCP_KEEPCNT, count)
    #if os(Linux)
      set(descriptor, tcp, TCP_KEEPIDLE, interval)
      // Keepalive probes stop while sent data is not acknowledged. This is the same limit for that case.
      set(descriptor, tcp, TCP_USER_TIMEOUT, Int32(clamping: Int(interval) * (Int(count) + 1) * 1000))
    #else
      set(descriptor, tcp, TCP_KEEPALIVE, interval)
    #endif
  }

  package static func sendAtOnce(_ descriptor: Int32) { set(descriptor, tcp, TCP_NODELAY, 1) }

  /// Linux may clear this option at any time, so it is set again after each use of the socket. A delayed acknowledgement
  /// costs 40 ms in each round trip of a handshake.
  package static func acknowledgeQuickly(_ descriptor: Int32) {
    #if os(Linux)
      set(descriptor, tcp, TCP_QUICKACK, 1)
    #endif
  }

  /// While this is on, the kernel collects small writes, for 200 ms at most. Switching it off sends them as one packet.
  package static func collectWrites(_ descriptor: Int32, _ isOn: Bool) {
    #if os(Linux)
      set(descriptor, tcp, TCP_CORK, isOn ? 1 : 0)
    #endif
  }

  /// As the kernel measured it while connecting: the event loop may notice a connection late. Zero if it is unknown.
  package static func roundTripTime(_ descriptor: Int32) -> Duration {
    #if os(Linux)
      var info = tcp_info()
      var length = socklen_t(MemoryLayout<tcp_info>.size)
      guard unsafe getsockopt(descriptor, tcp, TCP_INFO, &info, &length) == 0 else { return .zero }
      return .microseconds(Int64(info.tcpi_rtt))
    #else
      return .zero
    #endif
  }

  private static var tcp: Int32 { Int32(IPPROTO_TCP) }

  private static func set(_ descriptor: Int32, _ level: Int32, _ option: Int32, _ value: Int32) {
    var value = value
    _ = unsafe setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
  }

  #if os(Linux)
    /// SOCK_STREAM, as a number.
    package static var kind: Int32 { Int32(SOCK_STREAM.rawValue) }
    private static var flags: Int32 { Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue) }
  #else
    package static var kind: Int32 { SOCK_STREAM }

    private static func prepared(_ descriptor: Int32) -> Int32 {
      guard descriptor >= 0 else { return descriptor }
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
      _ = fcntl(descriptor, F_SETFL, O_NONBLOCK)
      set(descriptor, SOL_SOCKET, SO_NOSIGPIPE, 1)
      return descriptor
    }
  #endif
}
