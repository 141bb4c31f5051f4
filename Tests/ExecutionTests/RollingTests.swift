import Execution
import Model
import Planning
import TestSupport
import Testing

/// `rolling:`, and undos that check their effect.
@Suite struct RollingTests {
  private static let moveLeader = """
    summary: Move leadership.
    inputs: { node: node }
    steps:
      check: { use: mini/check }
      transfer:
        act: Move it
        at: leader
        effect: { transfer-leadership: "${node}" }
        run: abdicate ${node.name}
        landed: $cluster.leader != $inputs.node.name
    """

  /// A stopped member is unhealthy. The first node's file `acts` is the log of all nodes.
  private func bench(system: String = "", runbook: String = "change") throws -> Bench {
    let change = """
      summary: Change each member.
      rolling:
        service: db
        steps:
          change: { act: Change it, run: note change, rollback: "test ! -e stuck && note restore" }
        after:
          mark: { act: Mark it, run: "true", rollback: test ! -e marked }
          look: { verify: It is well, run: test ! -e ill }
      """
    var bench = try Bench(
      "all: { use: mini/\(runbook) }",
      library: [
        "mini/restart": "summary: Restart each member.\nrolling: { service: db, within: 4s }",
        "mini/change": change, "mini/move-leader": Self.moveLeader,
        "mini/check": "summary: Check it.\nsteps: { look: { verify: It is there, expect: 'true' } }",
      ], system: system)
    bench.clock = HastyClock()
    let log = try #require(bench.machines[NodeName("n1")]).home + "/acts"
    let views = bench.machines.values.map { $0.home + "/view.json" }.joined(separator: " ")
    for (name, machine) in bench.machines {
      try machine.install("note", script: "echo $1 \(name) >> \(log)")
      try machine.install(
        "abdicate",
        script: """
          note abdicate; heir=n2; [ $1 != n2 ] || heir=n3
          sed -i 's/"leader":"n."/"leader":"'$heir'"/' \(views)
          """)
      try machine.install(
        "systemctl",
        script: """
          case $1 in stop) up=false ;; start) up=true ;; *) exit ;; esac
          [ ! -e slow ] || up=false
          [ $2 != --no-block ] || { note begin; exit; }
          note $1; sed -i 's/"healthy":[a-z]*/"healthy":'$up/ "$HOME/view.json"
          """)
    }
    return bench
  }

  private func turn(_ node: String, _ act: String) -> [String] {
    ["stop", act, "start"].map { "\($0) \(node)" }
  }

  @Test func afterStartFollowsEachStartAlsoInARollback() async throws {
    let bench = try bench(system: "before_run: |\n  after_start() { note after; }")
    #expect(try await bench.start(bench.transport()) == .done)
    _ = try await bench.rollBack(bench.transport())
    let acts = bench.acts()
    let following = zip(acts, acts.dropFirst()).filter { $0.0.hasPrefix("begin") }.map(\.1)
    #expect(following == ["n2", "n3", "n1", "n1", "n3", "n2"].map { "after \($0)" })
  }

  @Test("guarantee 6: the leader comes last, and a rollback moves leadership too")
  func thereAndBack() async throws {
    let bench = try bench()
    #expect(try await bench.start(bench.transport()) == .done)
    let forward = [turn("n2", "change"), turn("n3", "change"), ["abdicate n1"], turn("n1", "change")].flatMap(
      \.self)
    #expect(bench.acts() == forward)
    _ = try await bench.rollBack(bench.transport())
    let back = [turn("n1", "restore"), turn("n3", "restore"), ["abdicate n2"], turn("n2", "restore")].flatMap(
      \.self)
    #expect(bench.acts() == forward + back)
  }

  @Test("rule 1: the rollback of a restart does not interrupt a slow start")
  func slowStart() async throws {
    let bench = try bench(runbook: "restart")
    _ = try await #require(bench.machines[NodeName("n2")]).run("touch slow")
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts() == ["stop n2", "start n2", "start n2"])
  }

  @Test(
    "guarantee 6: a member stops and starts only after its later acts are undone",
    arguments: ["stuck", "marked"])
  func undosKeepTheirOrder(obstacle: String) async throws {
    let bench = try bench()
    let node = try #require(bench.machines[NodeName("n2")])
    _ = try await node.run("touch ill \(obstacle)")
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts() == turn("n2", "change") + (obstacle == "stuck" ? ["stop n2"] : []))
    _ = try await node.run("rm \(obstacle)")
    _ = try await bench.rollBack(bench.transport())
    #expect(bench.acts() == turn("n2", "change") + turn("n2", "restore"))
  }

  private func failing(undo: String) throws -> Bench {
    var bench = try Bench(
      "harm: { act: Harm it, at: n2, run: 'sed -i s/true/false/ view.json; false', rollback: { \(undo) } }")
    bench.clock = HastyClock()
    return bench
  }

  @Test("guarantee 6: an undo without its effect is still to undo, and is checked again but not run again")
  func undoIsChecked() async throws {
    let bench = try failing(undo: "run: echo undo >> acts, verify: $here.member.healthy, within: 100ms")
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(try "\(bench.events())".contains("the undo ran, but its check failed"))
    #expect(try await bench.rollBack(bench.transport()).rawValue == 6)
    #expect(try bench.undone() == [])
    try bench.show(on: NodeName("n2"))
    _ = try await bench.rollBack(bench.transport())
    #expect(try bench.undone() == ["harm"])
    #expect(bench.acts(on: "n2") == ["undo"])
  }

  /// Chainfire restarts a member with its old files in such an undo.
  @Test("guarantee 6: an undo that may move leadership also runs on a follower")
  func undoOnAFollower() async throws {
    let undo = "{ run: echo undo >> acts, effect: { transfer-leadership: n2 } }"
    let bench = try Bench("fail: { act: Fail, at: n2, run: 'false', rollback: \(undo) }")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == ["undo"])
  }

  @Test func anUndoHasItsOwnTimeout() async throws {
    let bench = try failing(undo: "run: sleep 50, timeout: 1s")
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(try "\(bench.events())".contains("longer than 1 s"))
  }
}

/// Polls without the pauses.
private struct HastyClock: RunClock {
  var now: ContinuousClock.Instant { .now }
  func sleep(for duration: Duration) async { try? await Task.sleep(for: duration / 100) }
}
