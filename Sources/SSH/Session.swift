internal import CSSH
import Glibc
import Model
import Transport

/// One libssh session on a connected socket, for the loop thread only.
///
/// libssh gets no chance to block or to read other settings: no name lookup, no ssh_config, no known_hosts, no
/// passwords. Its host name is a constant, because the socket is already connected.
@safe final class Session {
  enum Progress {
    case done, pending, failed
  }
  enum Verdict {
    case accepted, pending, denied, partial, failed
    /// The server would accept the key. The agent must now sign this request.
    case needsSignature([UInt8])
  }

  let raw: ssh_session
  let descriptor: Int32
  /// Polls this session only: an event that several sessions share loses wake-ups.
  private var event: ssh_event?
  private let counter: UnsafeMutablePointer<ssh_counter_struct>
  private var agent: AgentStandIn?

  /// Takes over the descriptor, which libssh closes.
  init?(descriptor: Int32, endpoint: SSHEndpoint, hostKeyAlgorithms: [String]) {
    guard let raw = unsafe ssh_new() else {
      close(descriptor)
      return nil
    }
    unsafe self.raw = raw
    self.descriptor = descriptor
    unsafe counter = .allocate(capacity: 1)
    unsafe counter.initialize(to: ssh_counter_struct())
    unsafe ssh_set_counters(raw, counter, nil)
    // Refuses everything that a server may ask of a client. Unread requests would pile up in memory.
    unsafe ssh_set_message_callback(raw, { _, _, _ in 1 }, nil)
    ssh_set_log_level(SSH_LOG_NONE)
    unsafe ssh_set_blocking(raw, 0)
    var socket = descriptor
    var processConfig = false
    unsafe ssh_options_set(raw, SSH_OPTIONS_PROCESS_CONFIG, &processConfig)
    unsafe ssh_options_set(raw, SSH_OPTIONS_FD, &socket)
    unsafe ssh_options_set(raw, SSH_OPTIONS_HOST, "node")
    unsafe ssh_options_set(raw, SSH_OPTIONS_USER, endpoint.user)
    // Any directory works. Without one, libssh looks up the user's home directory for each session.
    unsafe ssh_options_set(raw, SSH_OPTIONS_SSH_DIR, "/")
    // This file cannot exist. That is cheaper for libssh than an empty file.
    unsafe ssh_options_set(raw, SSH_OPTIONS_KNOWNHOSTS, "/dev/null/none")
    unsafe ssh_options_set(raw, SSH_OPTIONS_GLOBAL_KNOWNHOSTS, "/dev/null/none")
    if !hostKeyAlgorithms.isEmpty {
      unsafe ssh_options_set(raw, SSH_OPTIONS_HOSTKEYS, hostKeyAlgorithms.joined(separator: ","))
    }
  }

  deinit {
    agent = nil
    if let event = unsafe event {
      unsafe ssh_event_remove_session(event, raw)
      unsafe ssh_event_free(event)
    }
    unsafe ssh_free(raw)
    unsafe counter.deallocate()
  }

  var isConnected: Bool { unsafe ssh_is_connected(raw) != 0 }
  /// libssh closes the descriptor when the connection breaks. Its number may then belong to another connection.
  var ownsDescriptor: Bool { unsafe ssh_get_fd(raw) == descriptor }
  var wantsToWrite: Bool { unsafe ssh_get_poll_flags(raw) & SSH_WRITE_PENDING != 0 }
  /// Shows whether a call has read packets. They may hold data for another channel.
  var bytesRead: UInt64 { unsafe counter.pointee.in_bytes }

  /// Whether the server hung up before its greeting. sshd then sends at most a short reason.
  var wasDropped: Bool {
    unsafe ssh_get_serverbanner(raw) == nil && bytesRead <= "Not allowed at this time\r\n".utf8.count
  }

  var errorText: String {
    guard let text = unsafe ssh_get_error(UnsafeMutableRawPointer(raw)) else { return "unknown error" }
    let message = unsafe String(cString: text)
    // These errors are the refusal of `AgentStandIn` and the answer to a keepalive. libssh keeps them until the next error.
    let isNone =
      message.isEmpty || message.hasPrefix("ssh_userauth_agent") || message.hasPrefix("Global request")
    return isNone ? "the connection broke" : printable(message)
  }

  func exchangeKeys() -> Progress {
    // After each write, libssh wants to hear that the socket is writable. Ask at once, because it nearly always is.
    for _ in 0..<4 {
      let status = unsafe ssh_connect(raw)
      if unsafe event == nil { adoptSocket() }
      if status == SSH_OK { return .done }
      if status != SSH_AGAIN { return .failed }
      if !wantsToWrite { break }
    }
    return .pending
  }

  private func adoptSocket() {
    // libssh makes the descriptor blocking again. One slow node would then stop all others.
    let flags = fcntl(descriptor, F_GETFL)
    if ownsDescriptor, flags >= 0 { _ = fcntl(descriptor, F_SETFL, flags | O_NONBLOCK) }
    unsafe event = ssh_event_new()
    if let event = unsafe event { unsafe ssh_event_add_session(event, raw) }
  }

  func serverKey() -> PublicKey? {
    var key: ssh_key?
    guard unsafe ssh_get_server_publickey(raw, &key) == SSH_OK, let key = unsafe key else { return nil }
    return unsafe PublicKey(owning: key)
  }

  func authenticate(with key: PrivateKey) -> Verdict {
    verdict { unsafe ssh_userauth_publickey(raw, nil, key.raw) }
  }

  /// Asks the server without a signature.
  func wouldAccept(_ key: LockedKey) -> Verdict {
    guard let half = PublicKey(type: key.type, base64: key.publicHalf) else { return .failed }
    return verdict { unsafe half.isAccepted(on: raw) }
  }

  /// Without a signature, this asks the server whether it would accept the key. With one, it asks again and then sends
  /// it.
  func authenticate(with key: AgentKey, signature: [UInt8]?) -> Verdict {
    if agent == nil { agent = unsafe AgentStandIn(for: raw, offering: key, signature: signature) }
    guard let agent else { return .failed }
    let answer = verdict { unsafe ssh_userauth_agent(raw, nil) }
    if case .pending = answer { return answer }
    self.agent = nil
    if case .failed = answer, signature == nil, isConnected, let request = agent.signatureRequest() {
      return .needsSignature(request)
    }
    return answer
  }

  /// The login methods that the server accepts. It names them only after a refusal.
  var acceptedMethods: [String] {
    let methods = unsafe Int(ssh_userauth_list(raw, nil))
    let names = [
      (2, "password"), (4, "publickey"), (8, "hostbased"), (16, "keyboard-interactive"),
      (32, "gssapi-with-mic"),
    ]
    return names.filter { methods & $0.0 != 0 }.map { $0.1 }
  }

  private func verdict(_ ask: () -> Int32) -> Verdict {
    for _ in 0..<4 {
      let status = ask()
      if status == SSH_AUTH_SUCCESS.rawValue { return .accepted }
      if status == SSH_AUTH_PARTIAL.rawValue { return .partial }
      if status == SSH_AUTH_DENIED.rawValue { return .denied }
      if status != SSH_AUTH_AGAIN.rawValue { return .failed }
      if !wantsToWrite { break }
    }
    // If the server hangs up after too many keys, libssh still says that the answer is pending.
    return isConnected ? .pending : .failed
  }

  /// If the last question was answered, libssh's first call only takes that answer.
  func sendKeepalive() {
    for _ in 0..<2 { unsafe ssh_send_keepalive(raw) }
  }

  /// Reads and writes as much as the socket allows, and calls the channels back. False if the connection is lost.
  func pump() -> Bool {
    guard let event = unsafe event else { return false }
    for _ in 0..<16 {
      let before = bytesRead
      if unsafe ssh_event_dopoll(event, 0) == SSH_ERROR { return false }
      // libssh reads up to 4096 bytes at once. After a full read, more is waiting.
      if bytesRead - before < 4096 { break }
    }
    return isConnected
  }
}
