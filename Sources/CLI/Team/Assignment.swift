import Execution
import Glibc
import Model
import Platform
import Postgres
import Synchronization

/// The queued run that a worker does now. Sends its heartbeats, and rolls it back if an operator cancels it.
final class Assignment: Sendable {
  let entry: QueuedRun
  private let lease: WorkerLease
  /// Nil before the run has its locks, and after it was told to stop.
  private let runner = Mutex<Runner?>(nil)
  private let isOver = Atomic(false)

  init(_ entry: QueuedRun, _ lease: WorkerLease) throws {
    (self.entry, self.lease) = (entry, lease)
    // A heartbeat blocks its thread while the store does not answer.
    if let problem = onOwnThread({ [self] in beat() }) {
      throw SystemError("start", "a thread for heartbeats", code: problem)
    }
  }

  func end() {
    isOver.store(true, ordering: .relaxed)
    // The runner keeps the journal open and locked.
    runner.withLock { $0 = nil }
  }

  private func beat() {
    while sleep(1) == 0, !isOver.load(ordering: .relaxed) {
      guard let name = try? lease.heartbeat(entry.run)?.cancelledBy,
        let runner = runner.withLock({ $0.take() })
      else { continue }
      Task { await runner.interrupt("cancelled by \(name)") }
    }
  }

  /// Call this before the first step. Planning and locking may have taken long, or the machine may have slept.
  func attach(_ runner: Runner, hasActed: Bool) async {
    guard let now = try? lease.heartbeat(entry.run) else {
      return await runner.pause("the store does not confirm that this worker still has the run")
    }
    if let reason = now.reasonToStop(hasActed: hasActed) { return await runner.interrupt(reason) }
    self.runner.withLock { $0 = runner }
  }
}

extension QueuedRun {
  /// A run that has acted does not expire: its cluster may be half changed.
  func reasonToStop(hasActed: Bool) -> String? {
    cancelledBy.map { "cancelled by \($0)" } ?? (isExpired && !hasActed ? Self.expiry : nil)
  }
}
