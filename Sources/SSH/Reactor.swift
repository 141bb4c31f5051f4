import Platform

/// What all connections share on the loop thread: the poller, deadlines, handshake slots, and files that are read once.
final class Reactor {
  typealias Instant = ContinuousClock.Instant

  let mailbox: Mailbox
  let credentials = Credentials()
  let poller: Poller

  /// No deadline is earlier than this. It may be too early, which only costs one extra check of all connections.
  var earliestDeadline: Instant?
  /// Connections to check again without waiting for their sockets.
  private var due: [Int] = []
  private var ready: [Int] = []
  /// How many more handshakes may begin, and the connections that wait for one.
  var freeSlots: Int
  var slotQueue: ArraySlice<Int> = []
  /// Another connection to the same node that has a free channel. Nil if the node may have no more connections.
  var otherConnection: ((Connection) -> Connection?)?

  /// Answers are delivered together, before the loop waits. Each one by itself would wake another thread.
  private var answers: [(ticket: Ticket, answer: Ticket.Answer)] = []

  init(mailbox: Mailbox, poller: Poller, handshakeLimit: Int) {
    self.mailbox = mailbox
    self.poller = poller
    freeSlots = max(1, handshakeLimit)
  }

  /// Waits for a ready connection, a message or a deadline. Then calls `wake` for each ready connection.
  func wait(wake: (Int) -> Void) {
    deliverAnswers()
    let milliseconds = timeout()
    ready.removeAll(keepingCapacity: true)
    swap(&ready, &due)
    ExitGuard.leave()
    poller.wait(milliseconds: milliseconds, ready: &ready)
    ExitGuard.enter()
    for token in ready {
      if token == Reactor.mailboxToken {
        mailbox.wakeUp.clear()
      } else {
        wake(token)
      }
    }
  }

  static let mailboxToken = -1

  func answer(_ ticket: Ticket, _ answer: Ticket.Answer) { answers.append((ticket, answer)) }

  func deliverAnswers() {
    for (ticket, answer) in exchange(&answers, with: []) { ticket.answer(answer) }
  }

  func wakeAgain(_ connection: Int) {
    if due.last != connection { due.append(connection) }
  }

  func note(_ deadline: Instant) {
    earliestDeadline = min(earliestDeadline ?? deadline, deadline)
  }

  private func timeout() -> Int32 {
    guard due.isEmpty else { return 0 }
    guard let earliestDeadline else { return -1 }
    let remaining = earliestDeadline - .now
    return remaining <= .zero ? 0 : Int32(clamping: remaining.milliseconds + 1)
  }
}
