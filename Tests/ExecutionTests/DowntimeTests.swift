import Execution
import Model
import Planning
import TestSupport
import Testing

/// The acts between the stop and the start of a member. Here n2 reads `conf` when it starts, and notes it in `acts`.
@Suite struct DowntimeTests {
  private static let stop = """
    stop:
      act: Stop it
      at: n2
      effect: { stop: n2 }
      run: systemctl stop mini
      idempotent: true
      rollback: { run: systemctl start mini, effect: { start: n2 }, verify: $here.member.healthy, within: 1s }
    """
  private static let change =
    "change: { act: Change it, at: n2, run: echo new > conf, idempotent: true, rollback: echo old > conf }"
  private static let start = """
    start:
      act: Start it
      at: n2
      effect: { start: n2 }
      run: systemctl start mini
      idempotent: true
      rollback: { run: systemctl stop mini, effect: { stop: n2 } }
    """

  /// Stands for a reboot or a colleague.
  private static func meddle(_ name: String = "meddle", act: String = "boot", undo: String = "true") -> String
  {
    "\(name): { act: Wait, at: n2, run: '\(act)', idempotent: true, rollback: '\(undo)' }"
  }

  private func bench(_ steps: String..., system: String = "  service: mini") async throws -> Bench {
    let check = """
      summary: A check.
      inputs: { node: { type: node, help: any } }
      steps:
        fit: { diagnose: It is fit, at: "${node}", run: "[ ! -e grown ] || grep -q new conf" }
      """
    let bench = try Bench(
      steps.joined(separator: "\n"), library: ["mini/check-start": check],
      system: system + "\nguard_runbooks:\n  next_start: { on: start, use: mini/check-start }")
    let node = try #require(bench.machines[NodeName("n2")])
    try node.install("boot", script: "systemctl start mini")
    try node.install(
      "systemctl",
      script: """
        state=inactive; ! grep -q '"healthy":true' view.json || state=active
        case $1,$state in
          is-active,*) [ ! -e mute ] || exit 1; echo $state; exit ;;
          stop,active) up=false; echo stop >> acts ;;
          start,inactive) up=true; echo "start $(cat conf)" >> acts ;;
          *) exit 0 ;;
        esac
        sed -i 's/"healthy":[a-z]*/"healthy":'$up/ view.json
        """)
    _ = try await node.run("echo old > conf")
    return bench
  }

  @Test("rule 2: a member that has started too early is stopped again", arguments: ["  service: mini", ""])
  func stoppedAgain(system: String) async throws {
    let bench = try await bench(Self.stop, Self.meddle(), Self.change, Self.start, system: system)
    #expect(try await bench.start(bench.transport()) == .done)
    #expect(bench.acts(on: "n2") == ["stop", "start old", "stop", "start new"])
  }

  @Test("rule 3: a second stop without an effect meets the guards") func secondStop() async throws {
    let bench = try await bench(
      Self.stop, Self.meddle(),
      #"fail: { act: Stands for a crash, at: n3, run: mv view.json old, rollback: mv old view.json }"#,
      "again: { act: Stop it again, at: n2, run: systemctl stop mini, rollback: 'true' }")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == ["stop", "start old"])
  }

  @Test func alsoIfItHasStartedDuringTheLastAct() async throws {
    let bench = try await bench(Self.stop, Self.meddle(act: "boot; echo new > conf"), Self.start)
    #expect(try await bench.start(bench.transport()) == .done)
    #expect(bench.acts(on: "n2") == ["stop", "start old", "stop", "start new"])
  }

  @Test func belayGivesUpAndRunsNoUndoUnderTheMember() async throws {
    let bench = try await bench(
      Self.stop, Self.change, Self.meddle("a"), Self.meddle("b"), Self.meddle("c"), Self.start)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2").count { $0 == "stop" } == 3)
    #expect(try bench.stillToUndo()["change"]?.contains("n2 runs again") == true)
    #expect(bench.machines[NodeName("n2")]?.text("conf")?.contains("new") == true)
  }

  @Test("rule 2: a member does not count as stopped if its node cannot tell")
  func noAnswer() async throws {
    let bench = try await bench(
      Self.stop, Self.change, Self.meddle(act: "boot; touch mute"),
      "more: { act: Go on, at: n2, run: echo more >> acts, rollback: 'true' }", Self.start)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start new"])
    #expect(try bench.stillToUndo()["change"]?.contains("cannot tell whether n2 is still stopped") == true)
  }

  @Test func aCopyOfTheDataIsNotUsedIfTheMemberHasRunSince() async throws {
    let copy = Self.meddle("copy", act: ": cp -a ${here.data_dir} /mnt; boot")
    let bench = try await bench(Self.stop, copy, Self.change, Self.start)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start old"])
  }

  @Test func aStopThatMayNotRunTwiceIsNotRepeated() async throws {
    let once = Self.stop.replacing("idempotent: true", with: "idempotent: false")
    let bench = try await bench(once, Self.meddle(), Self.change, Self.start)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start old"])
  }

  @Test func aRollbackStopsItAgainToo() async throws {
    let bench = try await bench(
      Self.stop, Self.change, Self.meddle(act: "true", undo: "boot"), Self.start,
      "look: { verify: It is well, at: n2, run: 'false' }")
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == ["stop", "start new", "stop", "start new", "stop", "start old"])
  }

  @Test("rule 1: a late rollback does not leave a member down that has outgrown its old files")
  func outgrown() async throws {
    let bench = try await bench(Self.stop, Self.change, Self.start)
    let node = try #require(bench.machines[NodeName("n2")])
    #expect(try await bench.start(bench.transport()) == .done)
    _ = try await node.run("touch grown")
    #expect(try await bench.rollBack(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start new", "stop", "start new"])
    #expect(try bench.stillToUndo().keys.sorted() == ["change", "start"])
    _ = try await node.run("rm grown")
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2").suffix(2) == ["stop", "start old"])
  }

  @Test("rule 1: nor does an automatic rollback")
  func outgrownAtOnce() async throws {
    let bench = try await bench(
      Self.stop, Self.change, Self.start, "look: { verify: It is well, at: n2, run: touch grown; false }")
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start new", "stop", "start new"])
  }

  @Test(
    "rule 1: a healthy member does not get old data back",
    arguments: [("${here.data_dir}/member", 6, 2), ("${here.data_dir}-backup", 5, 4)])
  func oldData(path: String, exit: Int, acts: Int) async throws {
    let bench = try await bench(
      Self.stop, Self.meddle(act: "true", undo: ": mv /old \(path)"), Self.start,
      "look: { verify: It is well, at: n2, run: 'false' }")
    #expect(try await bench.start(bench.transport()).rawValue == exit)
    #expect(bench.acts(on: "n2").count == acts)
  }

  @Test(arguments: [(75, ["stop", "start new"]), (1, ["stop"])])
  func itStartsAfterAFailedUndoOnlyIfThatChangedNothing(status: Int, acts: [String]) async throws {
    let change = Self.change.replacing("echo old > conf", with: "exit \(status)")
    let bench = try await bench(Self.stop, change, Self.start)
    #expect(try await bench.start(bench.transport()) == .done)
    #expect(try await bench.rollBack(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop", "start new"] + acts)
  }

  @Test func aFileThatHasChangedSinceIsAnObstacleBeforeTheStop() async throws {
    let file = #"change: { act: Change it, at: n2, file: { path: "${here.home}/conf", content: new } }"#
    let bench = try await bench(Self.stop, file, Self.start)
    let plan = try await bench.survey(bench.transport())
    #expect(try await bench.start(bench.transport(), plan: plan) == .done)
    #expect(try await bench.rollback(bench.transport()).obstacleToAStart == nil)
    _ = try await bench.machines[NodeName("n2")]?.run("echo theirs > conf")
    #expect(try await bench.rollback(bench.transport()).obstacleToAStart?.task.step == StepID("change"))
    #expect(try await bench.rollBack(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2").last == "start theirs")
  }

  @Test func aFileThatHasChangedSinceThePlanIsFoundBeforeTheStop() async throws {
    let file = #"change: { act: Change it, at: n2, file: { path: "${here.home}/conf", content: new } }"#
    let bench = try await bench(Self.stop, file, Self.start)
    let plan = try await bench.survey(bench.transport())
    _ = try await bench.machines[NodeName("n2")]?.run("echo theirs > conf")
    #expect(try await bench.start(bench.transport(), plan: plan) == .refused)
    #expect(bench.acts(on: "n2") == [])
  }

  @Test func aWipeNeedsTheStopToo() async throws {
    let wipe = """
      wipe: { act: Wipe it, at: n2, effect: { wipe: n2 }, run: echo wipe >> acts, rollback: "true" }
      """
    let bench = try await bench(Self.stop, Self.meddle(), wipe, Self.start)
    _ = try await bench.start(bench.transport())
    #expect(bench.acts(on: "n2").prefix(3) == ["stop", "start old", "stop"])
  }

  @Test("guarantee 4: a run does not succeed if the member that it has started does not serve")
  func failedStart() async throws {
    let bench = try await bench(Self.start.replacing("run: systemctl start mini", with: "run: 'true'"))
    try bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")])
    let plan = try await bench.survey(bench.transport())
    #expect(try await bench.start(bench.transport(), plan: plan) == .interrupted)
    #expect(try bench.replay().machine.stopReason?.contains("n2 has been started, and is unhealthy") == true)
  }

  @Test("rule 4: leadership does not move to a member that has failed since it was chosen")
  func heirThatIsDown() async throws {
    let bench = try await bench(
      "next: { diagnose: Choose, at: n1, run: echo n2, out: { name: . } }",
      Self.meddle(act: "sed -i s/true/false/ view.json"),
      """
      move:
        act: Move leadership
        at: n1
        effect: { transfer-leadership: n1, to: "${steps.next.name}" }
        run: echo moved >> acts
      """)
    #expect(try await bench.start(bench.transport()) != .done)
    #expect(bench.acts() == [])
  }
}
