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
  static func resolve(host: String, port: Int, numericOnly: Bool) -> Result<[SocketAddress], SystemError> {
    var hints = unsafe addrinfo()
    unsafe hints.ai_family = AF_UNSPEC
    unsafe hints.ai_socktype = Socket.kind
    unsafe hints.ai_flags = AI_NUMERICSERV | (numericOnly ? AI_NUMERICHOST : AI_ADDRCONFIG)
    var list: UnsafeMutablePointer<addrinfo>?
    let status = unsafe getaddrinfo(host, String(port), &hints, &list)
    guard status == 0 else {
      return .failure(
        SystemError("resolve", host, code: 0, reason: unsafe String(cString: gai_strerror(status))))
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
  func dial(keepalive: Duration?, count: Int) throws(SystemError) -> Int32 {
    let descriptor = Socket.open(family: Int32(storage.ss_family))
    guard descriptor >= 0 else { throw SystemError("open a socket", nil, code: errno) }
    Socket.sendAtOnce(descriptor)
    if let keepalive {
      let interval = Int32(clamping: min(max(keepalive.milliseconds / 1000, 1), 32_767))
      Socket.keepAlive(descriptor, everySeconds: interval, count: Int32(clamping: count))
    }
    guard connect(descriptor, to: storage, length: length) || errno == EINPROGRESS else {
      defer { close(descriptor) }
      throw SystemError("connect", nil, code: errno)
    }
    return descriptor
  }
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

/// `address`: a `sockaddr` of any family. False if it fails, with `errno` set.
func connect(_ descriptor: Int32, to address: some BitwiseCopyable, length: socklen_t) -> Bool {
  unsafe withUnsafePointer(to: address) {
    unsafe connect(descriptor, UnsafeRawPointer($0).assumingMemoryBound(to: sockaddr.self), length) == 0
  }
}
