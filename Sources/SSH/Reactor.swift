import Platform

/// What all connections share on the loop thread: the poller, deadlines, handshake slots, and files that are read once.
final class Reactor {
  typealias Instant = ContinuousClock.Instant

  let mailbox: Mailbox
  let credentials = Credentials()
  private let poller: Poller

  /// No deadline is earlier than this. It may be too early, which only costs one extra check of all connections.
  private(set) var earliestDeadline: Instant?
  /// Connections to check again without waiting for their sockets.
  private var restless: [Int] = []
  private var ready: [Int] = []
  private var freeSlots: Int
  private var slotQueue: ArraySlice<Int> = []

  init(mailbox: Mailbox, poller: Poller, handshakeLimit: Int) {
    self.mailbox = mailbox
    self.poller = poller
    freeSlots = max(1, handshakeLimit)
  }

  // MARK: Readiness

  func watch(_ descriptor: Int32, for connection: Int, writing: Bool) -> Bool {
    poller.add(descriptor, token: connection, writing: writing)
  }

  func change(_ descriptor: Int32, for connection: Int, writing: Bool) {
    poller.change(descriptor, token: connection, writing: writing)
  }

  func forget(_ descriptor: Int32) {
    poller.remove(descriptor)
  }

  /// Waits for a ready connection, a message or a deadline. Then calls `wake` for each ready connection.
  func wait(wake: (Int) -> Void) {
    let milliseconds = timeout()
    ready.removeAll(keepingCapacity: true)
    swap(&ready, &restless)
    ExitGuard.leave()
    poller.wait(milliseconds: milliseconds, ready: &ready)
    ExitGuard.enter()
    for index in ready.indices {
      let token = ready[index]
      if token == Reactor.mailboxToken {
        mailbox.wakeUp.clear()
      } else {
        wake(token)
      }
    }
  }

  static let mailboxToken = -1

  func lookAgain(_ connection: Int) {
    if restless.last != connection { restless.append(connection) }
  }

  // MARK: Deadlines

  func note(_ deadline: Instant) {
    earliestDeadline = min(earliestDeadline ?? deadline, deadline)
  }

  func restartDeadlines() {
    earliestDeadline = nil
  }

  private func timeout() -> Int32 {
    guard restless.isEmpty else { return 0 }
    guard let earliestDeadline else { return -1 }
    let remaining = earliestDeadline - .now
    return remaining <= .zero ? 0 : Int32(clamping: remaining.milliseconds + 1)
  }

  // MARK: Handshake slots

  func requestSlot(_ connection: Int) {
    slotQueue.append(connection)
  }

  func releaseSlot() {
    freeSlots += 1
  }

  func withdrawRequest(_ connection: Int) {
    slotQueue.removeAll { $0 == connection }
  }

  var hasRequests: Bool { freeSlots > 0 && !slotQueue.isEmpty }

  /// The next connection that may begin its handshake.
  func grantSlot() -> Int? {
    guard freeSlots > 0, let next = slotQueue.popFirst() else { return nil }
    freeSlots -= 1
    return next
  }
}
