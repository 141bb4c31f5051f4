/// A timeout that counts only the time in which belay runs. If a pause takes much longer than asked for, the machine
/// slept or the process was stopped, and the deadline moves by as much. The clock must go on during sleep to show this.
struct AwakeDeadline {
  typealias Instant = ContinuousClock.Instant

  /// A loaded machine also wakes late. Only a longer delay counts as time in which belay did not run.
  static let lateness = Duration.seconds(5)

  private let clock: any RunClock
  private var deadline: Instant

  init(_ limit: Duration, clock: any RunClock) {
    self.clock = clock
    deadline = clock.now + limit
  }

  var isOver: Bool { clock.now >= deadline }
  var now: Instant { clock.now }

  /// Returns how long belay did not run, beyond the pause.
  @discardableResult
  mutating func pause(_ pause: Duration) async -> Duration {
    let start = clock.now
    await clock.sleep(for: pause)
    return exclude(clock.now - start, instead: pause)
  }

  /// Moves the deadline if something took so much longer than expected that belay cannot have been running.
  @discardableResult
  mutating func exclude(_ taken: Duration, instead expected: Duration) -> Duration {
    let absence = taken - expected
    guard absence > Self.lateness else { return .zero }
    deadline += absence
    return absence
  }
}
