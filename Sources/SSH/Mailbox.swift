import Model
import Platform
import Synchronization
import Transport

/// Messages from other threads to the loop thread.
enum Message: Sendable {
  case run(Ticket)
  case cancel(Ticket)
  case connect(NodeName)
  case resolved(connection: Int, attempt: Int, Result<[SocketAddress], SystemError>)
  case agentAnswered(connection: Int, attempt: Int, Agent.Answer)
  case unlocked(PrivateKey)
  case close(CheckedContinuation<Void, Never>)
  case stop
}

/// The only way to the loop thread: a queue of messages, and a descriptor that wakes the loop.
final class Mailbox: Sendable {
  private let messages = Mutex<[Message]>([])
  let wakeUp: WakeUp

  init() throws(SystemError) {
    wakeUp = try WakeUp()
  }

  func post(_ message: Message) {
    let wasEmpty = messages.withLock { messages in
      messages.append(message)
      return messages.count == 1
    }
    // If the queue was not empty, the loop has been woken already.
    if wasEmpty { wakeUp.call() }
  }

  func take() -> [Message] { messages.withLock { exchange(&$0, with: []) } }
}

/// The next thing to try after libssh could not log in.
enum Remedy: Sendable {
  /// The node accepts this key, but the file is encrypted.
  case passphrase(of: String)
  case openSSHClient
}

/// One command on its way through the loop, and the task that waits for it.
final class Ticket: Sendable {
  typealias Answer = Result<CommandResult, TransportFailure>

  let request: CommandRequest
  private let isCancelled = Atomic(false)
  private let remedyFound = Mutex<Remedy?>(nil)
  private let waiter = Mutex<CheckedContinuation<Answer, Never>?>(nil)

  init(_ request: CommandRequest) {
    self.request = request
  }

  /// Set before the `cancel` message is posted, because that message may arrive before the command.
  var wasCancelled: Bool { isCancelled.load(ordering: .acquiring) }
  func cancel() { isCancelled.store(true, ordering: .releasing) }

  var remedy: Remedy? {
    get { remedyFound.withLock { $0 } }
    set { remedyFound.withLock { $0 = newValue } }
  }

  func wait(_ continuation: CheckedContinuation<Answer, Never>) {
    waiter.withLock { $0 = continuation }
  }

  /// Only the first answer counts.
  func answer(_ answer: Answer) {
    waiter.withLock { $0.take() }?.resume(returning: answer)
  }
}
