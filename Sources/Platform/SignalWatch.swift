import CLinux
internal import Glibc
internal import Synchronization

/// Delivers Ctrl-C, SIGTERM and SIGHUP as calls on a thread of its own. Such a call may do anything, while a signal
/// handler may do almost nothing. Without a handler, the signals end the process as usual.
package enum SignalWatch {
  package typealias Handler = @Sendable (_ signal: String, _ count: Int) -> Void

  private static let handler = Mutex<(call: Handler, count: Int)?>(nil)
  private static let isFinal = Atomic(false)
  private static let first = Mutex<(@Sendable () -> Void)?>(nil)

  /// Call this before other threads start. They inherit the blocked signals, which then go to the watching thread.
  package static func begin() {
    var signals = sigset_t()
    unsafe sigemptyset(&signals)
    for signal in [SIGINT, SIGTERM, SIGHUP] { unsafe sigaddset(&signals, signal) }
    _ = unsafe pthread_sigmask(SIG_BLOCK, &signals, nil)
    _ = onOwnThread { [signals] in
      var signal: Int32 = 0
      while unsafe sigwait([signals], &signal) == 0 { received(signal) }
    }
  }

  package static func handle(_ call: @escaping Handler) { set(call) }
  package static func stopHandling() { set(nil) }

  /// Like `handle`, but no later call replaces this handler.
  package static func handleForGood(_ call: @escaping Handler) {
    set(call)
    isFinal.store(true, ordering: .relaxed)
  }

  private static func set(_ call: Handler?) {
    if !isFinal.load(ordering: .relaxed) { handler.withLock { $0 = call.map { ($0, 0) } } }
  }

  /// While `body` runs, each signal first calls `call`, and then the handler as usual.
  package static func calling<T>(_ call: @escaping @Sendable () -> Void, during body: () -> T) -> T {
    first.withLock { $0 = call }
    defer { first.withLock { $0 = nil } }
    return body()
  }

  static func received(_ signal: Int32) {
    first.withLock { $0 }?()
    var isRepeated = false
    let current = handler.withLock { state -> (call: Handler, count: Int)? in
      // A lost terminal can send SIGHUP twice, from the kernel and from the shell. Only the first one counts.
      isRepeated = signal == SIGHUP && (state?.count ?? 0) > 0
      if !isRepeated { state?.count += 1 }
      return state
    }
    if isRepeated { return }
    guard let current else { exitNow(128 + Int(signal)) }
    let names = [SIGINT: "Ctrl-C", SIGTERM: "SIGTERM", SIGHUP: "SIGHUP"]
    current.call(names[signal] ?? "signal \(signal)", current.count)
  }
}

/// For a main thread that leaves the work to other threads. One of them ends the process.
package func waitForever() -> Never {
  while true { pause() }
}

/// Ends the process at once. Journals are on disk already, and the kernel releases the locks.
package func exitNow(_ code: Int) -> Never { Glibc._exit(Int32(code)) }
