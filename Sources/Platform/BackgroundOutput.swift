internal import Glibc
internal import Synchronization

/// Standard error for callers that must not wait for it: a thread of its own writes the text. So a halted terminal or a
/// lost connection blocks no caller. Text that can no longer be written is dropped.
package enum BackgroundOutput {
  private struct State {
    var pending: [UInt8] = []
    var isRunning = false
    var isWriting = false
    var isGone = false
    var dropped = 0
  }

  private static let state = Mutex(State())
  private static let bytesMax = 1 << 20

  /// From here on, `say` returns at once.
  package static func begin() {
    let wasRunning = state.withLock { exchange(&$0.isRunning, with: true) }
    if !wasRunning { _ = onOwnThread(writePending) }
  }

  /// False if `begin` was not called. The caller must then write the text itself.
  package static func say(_ text: String) -> Bool {
    state.withLock { state in
      guard state.isRunning else { return false }
      if state.isGone { return true }
      if state.pending.count + text.utf8.count > bytesMax {
        state.dropped += 1
      } else {
        state.pending += text.utf8
      }
      return true
    }
  }

  /// Whether the reader has not taken all text yet.
  package static var isBehind: Bool { state.withLock { !$0.isGone && ($0.isWriting || !$0.pending.isEmpty) } }

  /// Returns when everything was written, when standard error is closed, or after `limit`.
  package static func drain(within limit: Duration = .seconds(2)) {
    let deadline = MonotonicClock.now + UInt64(limit.components.seconds) * 1_000_000_000
    while isBehind, MonotonicClock.now < deadline { usleep(2_000) }
  }

  private static func take() -> [UInt8] {
    state.withLock { state in
      var bytes = state.pending
      if state.dropped > 0 {
        bytes += "(\(state.dropped) lines were dropped: the reader was too slow)\n".utf8
      }
      state.pending = []
      state.dropped = 0
      state.isWriting = !bytes.isEmpty
      return bytes
    }
  }

  private static func writePending() {
    while true {
      let bytes = take()
      do {
        if bytes.isEmpty { usleep(10_000) } else { try StandardStream.error.write(bytes) }
      } catch {
        state.withLock { $0.isGone = true }
        return
      }
    }
  }
}
