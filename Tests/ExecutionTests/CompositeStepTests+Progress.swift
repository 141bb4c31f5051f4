import Execution
import Model
import Planning
import TestSupport
import Testing

/// Steps that poll, with `progress:`.
extension CompositeStepTests {
  @Test func aPollWithoutProgressFails() async throws {
    let bench = try Bench(
      """
      lag:
        verify: It catches up
        at: n1
        run: |
          echo x >> ${here.home}/asked
          n=$(wc -l < ${here.home}/asked)
          [ $n -lt 4 ] && echo $((10 - n)) || echo 7
        parse: json
        expect: . == 0
        within: 10m
        every: 10ms
        progress: .
        stalled: 100ms
      """)
    #expect(try await bench.start(bench.transport()) == .refused)
    let summary = try bench.replay().machine.summary(exit: .refused, run: bench.run)
    #expect(summary.happened.contains("stuck: 7 left, and no less for"), "\(summary.happened)")
  }

  @Test func aCheckThatHoldsIsNotStuck() async throws {
    let bench = try Bench(
      """
      lag:
        verify: It has caught up
        at: n1
        run: echo 0
        parse: json
        expect: . == 0
        within: 10m
        every: 100ms
        steady: 5
        progress: .
        stalled: 150ms
      """)
    #expect(try await bench.start(bench.transport()) == .done)
  }

  @Test func onlyANewMinimumIsProgress() {
    var detector = StallDetector(limit: .seconds(10))
    let start = ContinuousClock().now
    func stall(_ left: Double?, _ seconds: Int) -> Bool {
      detector.stall(left: left, at: start + .seconds(seconds)) != nil
    }
    #expect(!stall(nil, 0) && !stall(100, 5) && !stall(100, 14) && !stall(99, 14) && !stall(150, 23))
    #expect(stall(99, 24), "it went up and came back: no detector for ten seconds")
    #expect(!stall(98, 25))
    #expect(stall(nil, 35))
  }
}
