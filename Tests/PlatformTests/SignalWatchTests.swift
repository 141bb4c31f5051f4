import Glibc
@testable import Platform
import Synchronization
import Testing

@Suite struct SignalWatchTests {
  /// A node that comes back during a run may want a password for sudo.
  @Test("after a password prompt, the run still handles Ctrl-C")
  func aQuestionDuringARun() {
    let calls = Mutex<[String]>([])
    SignalWatch.handle { signal, count in calls.withLock { $0.append("run: \(signal) \(count)") } }
    defer { SignalWatch.stopHandling() }
    SignalWatch.calling({ calls.withLock { $0.append("terminal") } }) { SignalWatch.received(SIGINT) }
    SignalWatch.received(SIGINT)
    #expect(calls.withLock { $0 } == ["terminal", "run: Ctrl-C 1", "run: Ctrl-C 2"])
  }
}
