internal import Glibc
internal import Hashing
internal import Journal
internal import Platform
internal import Synchronization

/// Sends the records of a running journal to the store, on a thread of its own. All records that are on the disk when it
/// looks go in one transaction, so a wave of intents needs one.
final class JournalSender: SharedJournal {
  private struct State {
    /// The number of the last record that the store has.
    var delivered = -1
    var trouble: Delivery?
    var isOver = false
  }

  private let journal: JournalWriter
  private let run: String
  private let writer: String
  private let link: PostgresLink
  private let state = Mutex(State())
  private let warn: @Sendable (String) -> Void

  init(
    _ journal: JournalWriter, of run: String, as writer: String, to link: PostgresLink,
    warn: @escaping @Sendable (String) -> Void
  ) {
    (self.journal, self.run, self.writer, self.link, self.warn) = (journal, run, writer, link, warn)
  }

  func start() throws(JournalError) {
    let problem = onOwnThread { [self] in
      var courier = RecordCourier(run, at: journal.path, writer: writer, link: link)
      while !state.withLock({ $0.isOver }) {
        let last = journal.syncedHead?.sequence ?? -1
        guard state.withLock({ $0.delivered }) < last else {
          usleep(2_000)
          continue
        }
        do {
          try courier.deliver(upTo: last)
          state.withLock { ($0.delivered, $0.trouble) = (last, nil) }
        } catch let refusal as RecordCourier.Refusal {
          return state.withLock { $0.trouble = .refused(reason: refusal.reason) }
        } catch {
          let reason = "\(error)"
          let isNew = state.withLock { state in
            defer { state.trouble = .late(reason: reason) }
            return state.trouble == nil
          }
          if isNew { warn("the store fails, so no act starts until it is back; undos go on: \(reason)") }
          usleep(200_000)
        }
      }
    }
    if let problem { throw .system(SystemError("start", "a thread for the store", code: problem)) }
  }

  func deliver(within limit: Duration) async -> Delivery {
    let last = journal.syncedHead?.sequence ?? -1
    let deadline = ContinuousClock.now + limit
    while true {
      let (delivered, trouble) = state.withLock { ($0.delivered, $0.trouble) }
      if delivered >= last { return .done }
      if case .refused? = trouble { return trouble ?? .done }
      if ContinuousClock.now >= deadline { return trouble ?? .late(reason: "the store does not answer") }
      try? await Task.sleep(for: .milliseconds(1))
    }
  }

  func end(within limit: Duration, row: String?) async -> Delivery {
    let delivery = await deliver(within: limit)
    state.withLock { $0.isOver = true }
    guard delivery == .done else { return delivery }
    JournalMark.unsent.remove(from: journal.path)
    // Without its row, a list reads the journal.
    if let row, let head = journal.syncedHead {
      _ = try? link.rows(Schema.keepRow, [run, writer, head.hash.hex, row])
    }
    return delivery
  }
}
