@testable import Execution
import Testing

@Suite struct AwakeDeadlineTests {
  @Test("the sleep of the machine extends a timeout, and a short delay does not")
  func absences() {
    var deadline = AwakeDeadline(.zero, clock: SystemClock())
    #expect(deadline.isOver)
    #expect(deadline.exclude(.seconds(6), instead: .seconds(2)) == .zero)
    #expect(deadline.isOver, "a loaded machine is late")
    #expect(deadline.exclude(.seconds(3600), instead: .seconds(1)) == .seconds(3599))
    #expect(!deadline.isOver, "a laptop slept for an hour")
  }

  @Test func aStepIsNotStuckBecauseTheMachineSlept() {
    var detector = StallDetector(limit: .seconds(10))
    let start = ContinuousClock.now
    #expect(detector.stall(left: 5, at: start) == nil)
    detector.exclude(.seconds(3600))
    #expect(detector.stall(left: 5, at: start + .seconds(3605)) == nil)
    #expect(detector.stall(left: 5, at: start + .seconds(3610)) != nil)
  }
}
