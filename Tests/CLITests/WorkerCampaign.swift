import Glibc
import Model
import Platform
import TestSupport
import Testing

/// Workers die, sleep and lose their store, in real time.
@Suite(.enabled(if: WorkerBench.isPossible)) struct WorkerCampaign {
  @Test(
    "guarantee 3: while workers are killed and the store fails over, each queued run is done exactly once")
  func killsAndAFailover() async throws {
    let (workers, clusters, rounds) = Campaign.isSoak ? (10, 50, 20) : (4, 8, 5)
    try await Campaign("killed workers", ci: 1, soak: 1).run { one in
      let primary = try PostgresFixture()
      let database = try primary.newDatabase()
      let standby = try PostgresFixture(standbyOf: primary)
      let bench = try WorkerBench(clusters: clusters, store: standby.withFailover(database))
      var runs: [String] = []
      for cluster in 1...clusters {
        _ = try await bench.belay("plan", "solo/mark", "-l", "c\(cluster)", "--out", "the.plan")
        for _ in 1...rounds { runs.append(try await bench.queue(["apply", "the.plan", "--expires", "5h"])) }
      }
      var names = (1...workers).map { "w\($0)" }
      for name in names { try bench.start(name) }
      var (kills, hasFailedOver) = (0, false)
      var lines: [[Substring]] { bench.text("marks").split(separator: "\n").map { $0.split(separator: " ") } }
      while lines.count < runs.count * 2, kills < runs.count / 2 {
        try await Task.sleep(for: .milliseconds(Int.random(in: 1...workers * 300, using: &one.random)))
        let index = Int.random(in: names.indices, using: &one.random)
        try one.expect(
          bench.isRunning(names[index]), "a worker crashed: \(bench.text("\(names[index]).log").suffix(3000))"
        )
        bench.stop(names[index])
        kills += 1
        // Every second machine is gone with its files.
        if kills.isMultiple(of: 2) { names[index] = "w\(workers + kills)" }
        try bench.start(names[index])
        if kills == workers {
          try primary.stop()
          try standby.promote()
          hasFailedOver = true
        }
      }
      try await bench.wait(seconds: 300 + runs.count) {
        try await Task.sleep(for: .seconds(1))
        return try await !bench.belay("queue", "--json").out.contains(/"state":"(waiting|running)"/)
      }
      let done = try await bench.belay("runs", "--state", "done").out.split(separator: "\n").map {
        String($0.prefix { $0 != " " })
      }
      for run in Set(runs).subtracting(done) {
        throw Campaign.Failure("\(run) is not done: \(try await bench.belay("show", run))")
      }
      try one.expect(
        hasFailedOver && done.count == runs.count && lines.count == runs.count * 2, "\(lines.count) lines")
      for (node, lines) in Dictionary(grouping: lines, by: \.last) {
        let inOrder: [[Substring]] = lines.filter { $0[1] == "first" }.flatMap {
          [$0, [$0[0], "second", $0[2]]]
        }
        try one.expect(
          lines == inOrder && Set(lines).count == rounds * 2,
          "runs on \(node ?? "") overlap or repeat: \(lines)")
      }
      return "time \(runs.count) runs with \(kills) kills"
    }
  }

  @Test("guarantee 8: a worker that wakes up after its run was taken over does nothing more")
  func aSleepingWorker() async throws {
    let bench = try WorkerBench()
    let run = try await bench.heldRun()
    bench.send(SIGSTOP, to: "w1")
    try bench.start("w2")
    try await bench.wait(seconds: 200) { bench.text("w2.log").contains("wait   free") }
    bench.send(SIGSTOP, to: "w2")
    try bench.release()
    bench.send(SIGCONT, to: "w1")
    try await bench.wait { bench.text("w1.log").contains("\nresult") }
    #expect(bench.marks(of: run) == ["first"], "\(bench.text("w1.log"))")
    bench.send(SIGCONT, to: "w2")
    try await bench.wait { try await bench.standing(of: run) == "done" }
    #expect(bench.marks(of: run) == ["first", "second"])
  }
}
