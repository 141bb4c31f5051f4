import Glibc
import Platform

/// One address of a host name.
struct SocketAddress: Sendable {
  private var storage = sockaddr_storage()
  private var length: socklen_t = 0

  private init(copying address: UnsafePointer<sockaddr>, length: socklen_t) {
    self.length = min(length, socklen_t(MemoryLayout<sockaddr_storage>.size))
    unsafe withUnsafeMutableBytes(of: &storage) {
      unsafe $0.copyMemory(from: UnsafeRawBufferPointer(start: address, count: Int(self.length)))
    }
  }

  /// Blocks during the name lookup, unless `numericOnly`.
  static func resolve(host: String, port: Int, numericOnly: Bool) -> Result<[SocketAddress], ResolveError> {
    var hints = unsafe addrinfo()
    unsafe hints.ai_family = AF_UNSPEC
    unsafe hints.ai_socktype = Socket.kind
    unsafe hints.ai_flags = AI_NUMERICSERV | (numericOnly ? AI_NUMERICHOST : AI_ADDRCONFIG)
    var list: UnsafeMutablePointer<addrinfo>?
    let status = unsafe getaddrinfo(host, String(port), &hints, &list)
    guard status == 0 else {
      return .failure(ResolveError(text: unsafe String(cString: gai_strerror(status))))
    }
    defer { unsafe freeaddrinfo(list) }
    var addresses: [SocketAddress] = []
    var entry = unsafe list
    while let found = unsafe entry {
      if let address = unsafe found.pointee.ai_addr {
        addresses.append(unsafe SocketAddress(copying: address, length: found.pointee.ai_addrlen))
      }
      unsafe entry = found.pointee.ai_next
    }
    return .success(addresses)
  }

  /// Starts to connect a socket to this address. Once the socket is writable, `connectionError` tells the result.
  func dial(keepalive: Duration?, count: Int) -> Result<Int32, DialError> {
    let descriptor = Socket.open(family: Int32(storage.ss_family))
    guard descriptor >= 0 else { return .failure(DialError(code: errno)) }
    Socket.sendAtOnce(descriptor)
    if let keepalive {
      let interval = Int32(clamping: min(max(keepalive.milliseconds / 1000, 1), 32_767))
      Socket.keepAlive(descriptor, everySeconds: interval, count: Int32(clamping: count))
    }
    let status = unsafe withUnsafeBytes(of: storage) { bytes in
      guard let address = unsafe bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self) else {
        return Int32(-1)
      }
      return unsafe connect(descriptor, address, length)
    }
    if status != 0 && errno != EINPROGRESS {
      let code = errno
      close(descriptor)
      return .failure(DialError(code: code))
    }
    return .success(descriptor)
  }
}

struct ResolveError: Error {
  var text: String
}

struct DialError: Error {
  var code: Int32
}

/// The result of connecting a socket: 0 if it is connected, EINPROGRESS if there is none yet.
func connectionError(_ descriptor: Int32) -> Int32 {
  var question = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
  guard unsafe poll(&question, 1, 0) > 0 else { return EINPROGRESS }
  var code: Int32 = 0
  var length = socklen_t(MemoryLayout<Int32>.size)
  guard unsafe getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length) == 0 else { return errno }
  return code
}
