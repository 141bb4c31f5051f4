import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing

/// Guards that ask the nodes. Here a node is unfit while it has the file `unfit`.
@Suite struct GuardRunbookTests {
  private static let system = """
      service: mini
    guard_runbooks:
      next_start: { on: start, use: mini/check-start }
      next_leader: { on: transfer-leadership, use: mini/check-leader }
    """

  private static func check(_ input: String, _ type: String) -> String {
    """
    summary: A check.
    inputs: { \(input): { type: \(type), help: any } }
    steps:
      fit: { diagnose: It is fit, at: "${\(input)}", run: "[ ! -e ${here.home}/unfit ] || { echo it is unfit >&2; exit 1; }" }
    """
  }

  private func bench(_ steps: String..., check: String = check("node", "node"), system: String = system)
    throws -> Bench
  {
    try Bench(
      steps.joined(separator: "\n"),
      library: ["mini/check-start": check, "mini/check-leader": Self.check("to", "nodes")],
      system: system)
  }

  private func act(_ kind: String, undo: String) -> String {
    """
    \(kind):
      act: Change it
      at: n2
      effect: { \(kind): n2 }
      run: echo \(kind) >> ${here.home}/acts
      rollback: { run: "echo undo-\(kind) >> ${here.home}/acts", effect: { \(undo): n2 } }
    """
  }

  private var stop: String { act("stop", undo: "start") }
  private var start: String { act("start", undo: "stop") }

  private func spoil(undo: String = "rm -f ${here.home}/unfit") -> String {
    #"spoil: { act: Spoil it, at: n2, run: "touch ${here.home}/unfit", rollback: { run: "\#(undo)" } }"#
  }

  private func spoil(_ bench: Bench, on node: String = "n2") throws {
    let home = try #require(bench.machines[NodeName(node)]).home
    try replaceFile("\(home)/unfit", with: [], mode: 0o644)
  }

  @Test func thePlanIsRefusedWithTheWordsOfTheNode() async throws {
    let bench = try bench(stop, start)
    #expect(try await bench.survey(bench.transport()).isApplicable)
    try spoil(bench)
    let refusals = try await bench.survey(bench.transport()).refusals
    #expect(refusals.map(\.reason) == ["stop n2: next_start: n2: exit status 1: it is unfit"])
  }

  @Test("a member that serves is judged by the cluster right before its stop")
  func judgedAsItIsNow() async throws {
    let check = """
      summary: A check.
      inputs: { node: { type: node, help: any } }
      steps:
        fit: { diagnose: It is fit, expect: '$before.members | all(.index == 10)', otherwise: '"it has moved on"' }
      """
    let bench = try bench(stop, start, check: check)
    let plan = try await bench.survey(bench.transport())
    for node in Bench.names { try bench.show(on: node, index: 11) }
    #expect(try await bench.start(bench.transport(), plan: plan) == .refused)
    #expect(bench.acts(on: "n2").isEmpty)
  }

  @Test func thePlanAsksAGuardForNewNodes() async throws {
    let join = act("add-learner", undo: "remove").replacing("n2", with: "n4")
    let checks = [
      "mini/check-start": Self.check("node", "node"), "mini/check-leader": Self.check("to", "nodes"),
    ]
    let bench = try Bench(
      "join\(join.trimmingPrefix("add-learner"))", library: checks, spare: NodeName("n4"),
      system: Self.system.replacing("on: start", with: "on: add-learner"))
    #expect(try await bench.survey(bench.transport()).isApplicable)
    try spoil(bench, on: "n4")
    let refusals = try await bench.survey(bench.transport()).refusals
    #expect(refusals.map(\.reason) == ["add-learner n4: next_start: n4: exit status 1: it is unfit"])
  }

  @Test func aMemberThatCouldNotStartAgainIsNotStopped() async throws {
    let bench = try bench(spoil(), stop, start)
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == [])
  }

  @Test func aStopThatARollbackCouldNotUndoIsRefused() async throws {
    let bench = try bench(spoil(), stop)
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == [])
  }

  @Test func aMemberThatStaysStoppedNeedsNoCheck() async throws {
    let stop =
      "stop: { act: Stop it, at: n2, effect: { stop: n2 }, run: echo, rollback: none, because: it is unfit }"
    let bench = try bench(spoil(), stop)
    #expect(try await bench.start(bench.transport()) == .done)
  }

  @Test func aRefusedStartIsRolledBackWithTheOldFiles() async throws {
    let bench = try bench(stop, spoil(), start)
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(bench.acts(on: "n2") == ["stop", "undo-stop"])
  }

  @Test("rule 3: an undo that starts a member meets the same check")
  func undo() async throws {
    let stop = stop.replacing("run: echo stop", with: "run: sed -i s/true/false/ view.json; echo stop")
    let bench = try bench(stop, spoil(undo: "true"), start)
    #expect(try await bench.start(bench.transport()).rawValue == 6)
    #expect(bench.acts(on: "n2") == ["stop"])
  }

  @Test(arguments: [true, false]) func anUndoStopsAMemberThatTheNewFilesHaveHarmed(isHarmed: Bool)
    async throws
  {
    let harm = #"sed -i 's/"healthy":true/&,"own":{"trouble":"no peers"}/' view.json"#
    let last = """
      harm:
        act: Show the fault
        at: n2
        run: |
          \(isHarmed ? harm : "true"); touch ${here.home}/unfit
        rollback: { covered-by: spoil }
      fails: { verify: It works, at: n2, run: "false", within: 1s }
      """
    let change = spoil().replacing("touch ${here.home}/unfit", with: "echo")
    func real(_ act: String) -> String {
      let (down, up) = (
        "sed -i 's/healthy..true/&X/; s/trueX/false/'", "sed -i 's/healthy..false/&X/; s/falseX/true/'"
      )
      return act.replacing(/echo (stop|undo-start)/) { "\(down) view.json; \($0.output.0)" }
        .replacing(/echo (start|undo-stop)/) { "\(up) view.json; \($0.output.0)" }
    }
    let bench = try bench(real(stop), change, real(start), last)
    _ = try await bench.start(bench.transport())
    #expect(bench.acts(on: "n2") == ["stop", "start"] + (isHarmed ? ["undo-start", "undo-stop"] : []))
  }

  /// An act without an effect. Its command never runs: the nodes of this test are this machine.
  private func bare(_ command: String = "systemctl start mini", isFinal: Bool = false) -> String {
    """
    bare: { act: Start them, at: [n2, n3], run: "true || \(command)", rollback: { run: echo }, final: \(isFinal) }
    """
  }

  @Test(
    arguments: [
      ("systemctl start mini", true), ("sudo /bin/systemctl --no-block start other mini.service", true),
      ("systemctl enable --now 'mini'", true), ("said=$(service mini start)", true),
      ("systemctl enable mini", false), ("systemctl start mini-backup", false),
      ("echo 'systemctl start mini'", false), ("sudo sh -c 'systemctl start mini'", true),
    ], [true, false])
  func aStartNeedsNoEffectAndNoQuorumToBeJudged(_ row: (command: String, starts: Bool), hasQuorum: Bool)
    async throws
  {
    let bench = try bench(bare(row.command, isFinal: true))
    try spoil(bench)
    if !hasQuorum { try bench.show(members: []) }
    let plan = try await bench.survey(bench.transport())
    #expect((plan.before?.membership != nil) == hasQuorum)
    #expect(
      plan.refusals.map(\.reason)
        == (row.starts ? ["start n2: next_start: n2: exit status 1: it is unfit"] : []))
  }

  @Test(arguments: [false, true]) func onlyAFinalStartMayFollowAChangeThatTheGuardRefuses(isFinal: Bool)
    async throws
  {
    let bench = try bench(spoil(), bare(isFinal: isFinal))
    #expect(try await bench.start(bench.transport()) == (isFinal ? .done : .rolledBack))
  }

  @Test(arguments: ["test", "other"]) func anExceptionHoldsOnlyForItsRunbook(_ name: String) async throws {
    let bench = try bench(
      bare(), system: Self.system.replacing("on: start,", with: "on: start, except: mini/\(name),"))
    try spoil(bench)
    #expect(try await bench.survey(bench.transport()).isApplicable == (name == "test"))
  }

  @Test func anOverrideHoldsForTheRun() async throws {
    let bench = try bench(spoil(), stop, start)
    var plan = try bench.plan()
    plan.overrides = [GuardOverride(guardName: "next_start", because: "a test")]
    #expect(try await bench.start(bench.transport(), plan: plan) == .done)
  }

  @Test(arguments: [(nil, false), (["first", "reader"], false), (["last", "first"], true)])
  func anOverrideHidesNoLaterCheck(checks: [String]?, passes: Bool) async throws {
    let check = """
      summary: A check.
      inputs: { node: { type: node, help: any } }
      steps:
        first: { diagnose: First, at: "${node}", run: "echo no logs >&2; false", out: { size: . } }
        reader: { diagnose: Reader, expect: $steps.first.size == "1", otherwise: '"no size"' }
        last: { diagnose: Last, at: "${node}", run: "echo no feed >&2; false" }
      """
    let bench = try bench(stop, start, check: check)
    var plan = try bench.plan()
    plan.overrides = [GuardOverride(guardName: "next_start", because: "a test", accepted: checks)]
    let end = try await bench.start(bench.transport(), plan: plan)
    #expect(bench.acts(on: "n2") == (passes ? ["stop", "start"] : []))
    let summary = try bench.replay().machine.summary(exit: end, run: bench.run).happened
    let names = checks == nil ? "first,last" : "first,reader,last"
    #expect(
      summary.contains("no feed. To accept all of these risks, write --override next_start:\(names)")
        != passes)
  }

  @Test(arguments: [nil, ["all"]]) func aGuardThatCannotRunNeedsItsOwnOverride(checks: [String]?) async throws
  {
    let check = """
      summary: A check.
      inputs: { node: { type: node, help: any } }
      steps:
        first: { diagnose: First, out: { sizes: "{}" } }
        last: { diagnose: Last, at: "${node}", run: "echo ${steps.first.sizes.log}" }
      """
    let bench = try bench(stop, start, check: check)
    var plan = try bench.plan()
    plan.overrides = [GuardOverride(guardName: "next_start", because: "a test", accepted: checks)]
    _ = try await bench.start(bench.transport(), plan: plan)
    #expect(bench.acts(on: "n2") == (checks == nil ? [] : ["stop", "start"]))
  }

  @Test(arguments: [("n2", [String]()), ("n3", ["moved"])])
  func theNextLeaderIsTheOneThatTheRunChooses(_ next: String, _ acts: [String]) async throws {
    let bench = try bench(
      spoil(),
      """
      next: { diagnose: Choose, at: n1, run: echo \(next), out: { name: . } }
      move:
        act: Move leadership
        at: n1
        effect: { transfer-leadership: n1, to: "${steps.next.name}" }
        run: echo moved >> ${here.home}/acts
      """)
    _ = try await bench.start(bench.transport())
    #expect(bench.acts() == acts)
  }

  @Test(arguments: [
    check("other", "node"), check("node", "string"),
    check("node", "node").replacing("diagnose:", with: "verify:"),
  ])
  func aRunbookThatBelayCannotRunIsNoGuard(_ check: String) throws {
    #expect(throws: DiagnosticList.self) { try bench(stop, check: check) }
  }
}
