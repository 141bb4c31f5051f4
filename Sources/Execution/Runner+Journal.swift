import Journal
import Model
import Planning

/// When each journal record must be durable, and the disk space that it needs.
extension Runner {
  /// Returns when all records so far are on disk, or when the journal has failed: see `canAct`. Steps that start
  /// together share one sync, which the first of them does.
  func syncJournal() async {
    if isSyncDue { return await withCheckedContinuation { waitingForSync.append($0) } }
    isSyncDue = true
    // Let the other steps write their intents first. They are ready, and only wait for this actor.
    for _ in 0..<Self.yieldLimit where unstartedActions > 0 { await Task.yield() }
    isSyncDue = false
    let others = waitingForSync
    waitingForSync = []
    defer { for other in others { other.resume() } }
    guard journalFailure == nil else { return }
    do { try journal.sync() } catch { journalFailure = error }
  }

  private static let yieldLimit = 10_000

  /// Why no act may start: the store lacks records of this run. Undos do not ask for this, since a rollback must not
  /// wait for a database. It may be the one under repair.
  func storeProblem(within limit: Duration) async -> String? {
    guard let store = world.store else { return nil }
    let deadline = AwakeDeadline(limit, clock: world.clock)
    while true {
      switch await store.deliver(within: .seconds(1)) {
      case .done: return nil
      case .late(let why):
        if isStopping || deadline.isOver { return "the store does not have the run's records: \(why)" }
      case .refused(let why):
        takenOver(by: why)
        return why
      }
    }
  }

  /// Why a task must not start: the disk has no room for its records. The end of the run can still be written, because
  /// belay reserved room for it before the first act.
  func diskSpaceProblem(forUndo isUndo: Bool = false) -> String? {
    do throws(JournalError) {
      // Running tasks still have to record their outputs.
      let needed =
        isUndo ? Self.undoRoom : Self.actRoom + machine.running.count * Self.usualRoom
      try journal.ensureSpace(
        needed, leaving: isUndo ? endReserve : JournalFormat.closingReserve + endReserve)
      return nil
    } catch {
      if case .noSpace = error {} else { journalFailure = error }
      return error.description
    }
  }

  /// Two outputs of the largest size, with every byte escaped.
  private static let actRoom = 1 << 20
  private static let undoRoom = 256 << 10
  private static let usualRoom = 64 << 10
  /// A failed undo appears twice: in its own record and in the summary.
  static func endReserve(of plan: Plan) -> Int {
    64 << 10 + plan.steps.reduce(0) { $0 + $1.tasks.count } * (2 << 10)
  }
}
