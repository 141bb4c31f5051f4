import Synchronization

/// Lets at most `count` tasks do something at once. The others wait in the order of their arrival.
package final class Slots: Sendable {
  private let state: Mutex<(free: Int, waiting: ArraySlice<CheckedContinuation<Void, Never>>)>

  package init(_ count: Int) { state = Mutex((max(1, count), [])) }

  /// After `limit`, the next task gets the slot, and `body` goes on without one.
  package func holdingOne<Answer, Failure>(
    atMost limit: Duration? = nil, _ body: () async throws(Failure) -> Answer
  ) async throws(Failure) -> Answer {
    if !state.withLock({ takeIfFree(&$0.free) }) { await wait() }
    let timer = limit.map { limit in
      Task {
        try? await Task.sleep(for: limit)
        release()
      }
    }
    defer { if let timer { timer.cancel() } else { release() } }
    return try await body()
  }

  private func wait() async {
    await withCheckedContinuation { waiter in
      state.withLock { if takeIfFree(&$0.free) { waiter.resume() } else { $0.waiting.append(waiter) } }
    }
  }

  private func takeIfFree(_ free: inout Int) -> Bool {
    guard free > 0 else { return false }
    free -= 1
    return true
  }

  private func release() {
    state.withLock { if let next = $0.waiting.popFirst() { next.resume() } else { $0.free += 1 } }
  }
}
