/// Detects a stuck step while it polls: `progress:` has not dropped for as long as `stalled:` allows.
package struct StallDetector {
  private let limit: Duration
  private var least: Double?
  private var since: ContinuousClock.Instant?

  package init(limit: Duration) { self.limit = limit }

  /// Why the step counts as stuck, or nil. An unknown `left` counts as no progress.
  package mutating func stall(left: Double?, at now: ContinuousClock.Instant) -> String? {
    if let left, least.map({ left < $0 }) ?? true {
      least = left
      since = now
      return nil
    }
    let start = since ?? now
    since = start
    guard now - start >= limit else { return nil }
    let seconds = Int((now - start).components.seconds)
    guard let least else { return "stuck: for \(seconds) s the check has not reported how much is left" }
    return "stuck: \(text(of: least)) left, and no less for \(seconds) s"
  }

  /// Time in which belay did not run does not count as time without progress.
  mutating func exclude(_ absence: Duration) { since = since.map { $0 + absence } }

  private func text(of number: Double) -> String {
    Int(exactly: number).map { "\($0)" } ?? "\(number)"
  }
}
