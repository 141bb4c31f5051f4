import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing
import Transport

/// `unreachable: later`: acts that are deferred until their node is back.
@Suite struct LateActTests {
  private static let steps = """
    one: { act: One, at: n1, run: "echo one >> ${node.home}/acts", rollback: { run: "echo undo-one >> ${node.home}/acts" } }
    quiet:
      act: Stop it
      at: n3
      unreachable: later
      run: echo quiet >> ${node.home}/acts; [ ! -e ${node.home}/broken ]
      rollback: none
      because: it is gone
    check: { verify: Check, at: n1, run: "true" }
    """
  private let quiet = TaskKey(StepID("quiet"), 0)

  private func off(_ bench: Bench) -> FakeTransport {
    bench.transport { $0.node == NodeName("n3") ? .refuse("no route") : .none }
  }

  @Test("guarantee 2: an act whose node is off is not forgotten, and is done once the node answers")
  func doneWhenTheNodeIsBack() async throws {
    let bench = try Bench(Self.steps)
    #expect(try await bench.start(off(bench)) == .interrupted)
    let left = try bench.replay().machine
    #expect(left.isOnlyWaiting && !left.mayBeHalfDone, "others may work on the cluster meanwhile")
    #expect(left.pendingWork.map(\.kind) == [.later] && left.pendingWork.first?.node == NodeName("n3"))
    let summary = left.summary(exit: .interrupted, run: bench.run)
    #expect(summary.todo?.first?.hasPrefix("quiet on n3: Stop it") == true, "\(summary)")
    #expect(summary.next?.hasPrefix("belay resume run-1") == true)

    #expect(try await bench.resume(off(bench)) == .interrupted, "it is still off")
    #expect(bench.acts(on: "n3") == [])
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts(on: "n3") == ["quiet"] && bench.acts() == ["one"], "each once")
    #expect(try bench.replay().machine.phase == .ended(exit: 0))
  }

  @Test("a deferred act that fails undoes nothing, and is retried at the next resume")
  func failure() async throws {
    let bench = try Bench(Self.steps)
    #expect(try await bench.start(off(bench)) == .interrupted)
    let machine = try #require(bench.machines[NodeName("n3")])
    _ = try await machine.run("touch broken")
    #expect(try await bench.resume(bench.transport()) == .interrupted)
    #expect(bench.acts() == ["one"], "what was finished long ago stays")
    _ = try await machine.run("rm broken")
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts(on: "n3") == ["quiet", "quiet"] && bench.acts() == ["one"])
  }

  @Test("guarantee 2: a deferred act waits for earlier deferred acts, also when one of them fails")
  func inOrder() async throws {
    let bench = try Bench(
      """
      stop:
        act: Stop it
        at: n3
        unreachable: later
        run: echo stop >> ${node.home}/acts; [ ! -e ${node.home}/broken ]
        rollback: none
        because: it is gone
      look: { verify: Others serve, at: n1, run: "true" }
      wipe: { act: Wipe it, at: n3, unreachable: later, run: "echo wipe >> ${node.home}/acts", rollback: none, because: it is gone }
      """)
    // The node comes back between the two: only the first one finds it off.
    let back = bench.transport {
      $0.node == NodeName("n3") && $0.command == "true" ? .refuse("no route") : .none
    }
    #expect(try await bench.start(back) == .interrupted)
    #expect(bench.acts(on: "n3") == [])
    let machine = try #require(bench.machines[NodeName("n3")])
    _ = try await machine.run("touch broken")
    #expect(try await bench.resume(bench.transport()) == .interrupted)
    #expect(bench.acts(on: "n3") == ["stop"], "the data of a running member stays")
    let wipe = try #require(try bench.replay().machine.deferredWork.last)
    #expect(wipe.why.contains("stop must run first"), "\(wipe)")
    _ = try await machine.run("rm broken")
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts(on: "n3") == ["stop", "stop", "wipe"])
  }

  @Test("rule 2: a check that has left a node out runs there before the first deferred act")
  func deferredCheck() async throws {
    let bench = try Bench(
      """
      empty: { diagnose: It has no keys, at: n3, unreachable: later, run: "[ ! -e ${node.home}/keys ]" }
      stop:
        act: Stop it
        at: n3
        unreachable: later
        run: echo stop >> ${node.home}/acts; touch ${node.home}/keys
        rollback: none
        because: it is gone
      wipe: { act: Wipe it, at: n3, unreachable: later, run: "echo wipe >> ${node.home}/acts", rollback: none, because: it is gone }
      """)
    #expect(try await bench.start(off(bench), plan: bench.survey(off(bench))) == .interrupted)
    let machine = try #require(bench.machines[NodeName("n3")])
    _ = try await machine.run("touch keys")
    #expect(try await bench.resume(bench.transport()) == .interrupted)
    #expect(bench.acts(on: "n3") == [])
    let stop = try #require(try bench.replay().machine.deferredWork.first)
    #expect(stop.why.contains("the check empty fails"), "\(stop)")
    _ = try await machine.run("rm keys")
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts(on: "n3") == ["stop", "wipe"], "the check does not judge the work of the run")
  }

  @Test("guarantee 5: a journal of an older belay, with an act deferred twice, can still be read")
  func deferredAgain() throws {
    let steps = """
      stop: { act: Stop it, at: n3, unreachable: later, run: "true", rollback: none, because: it is gone }
      wipe: { act: Wipe it, at: n3, unreachable: later, run: "true", rollback: none, because: it is gone }
      """
    var run = RunMachine(plan: try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation)))
    let (stop, wipe) = (TaskKey(StepID("stop"), 0), TaskKey(StepID("wipe"), 0))
    let n3 = NodeName("n3")
    try run.apply(.postponed(task: stop, node: n3, why: "no route"))
    try run.apply(.postponed(task: wipe, node: n3, why: "stop has to be done before"))
    try run.apply(.resumed(by: "ann"))
    #expect(run.actions == [.start(stop)])
    try run.apply(.postponed(task: wipe, node: n3, why: "stop has to be done before"))
    #expect(run.actions == [.start(stop)])
  }

  @Test("the advice to settle an act names its node, if the step has several")
  func namesOfTasks() throws {
    let steps = """
      one: { act: Stop it, at: n3, run: "true", rollback: none, because: it is gone }
      two: { act: Stop them, at: [n2, n3], run: "true", rollback: none, because: they are gone }
      """
    let plan = try Bench.planner(steps).plan(PlanningFacts(observation: Bench.observation))
    let tasks = [TaskKey(StepID("one"), 0), TaskKey(StepID("two"), 1)]
    #expect(plan.settling(tasks, as: .done) == "--settle one=done --settle two@n3=done")
  }

  @Test("an operator can settle the deferred acts of a scrapped machine")
  func scrapped() async throws {
    let bench = try Bench(Self.steps)
    #expect(try await bench.start(off(bench)) == .interrupted)
    let word = OperatorRuling(ruling: .done, by: "ann", because: "the machine was scrapped")
    #expect(try await bench.settle(off(bench), [quiet: word]) == .done)
    #expect(bench.acts(on: "n3") == [])
  }

  @Test("a run that waits can be rolled back")
  func rolledBack() async throws {
    let bench = try Bench(Self.steps)
    #expect(try await bench.start(off(bench)) == .interrupted)
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["one", "undo-one"] && bench.acts(on: "n3") == [])
  }

  @Test("a verification that fails while an act is deferred rolls the run back")
  func verificationFails() async throws {
    let bench = try Bench(Self.steps.replacing("run: \"true\" }", with: "run: \"false\" }"))
    // The unreachable node was healthy before the run, so the cluster is not restored.
    #expect(try await bench.start(off(bench)) == .needsOperator)
    #expect(bench.acts() == ["one", "undo-one"])
  }

  /// This cluster's list omits dead members, so a member that is back may have come by itself.
  @Test(
    "guarantee 2: a deferred act leaves a node alone that another run may have added again",
    arguments: [(2, ExitCode.done, ["quiet"]), (5, .interrupted, [])])
  func addedAgain(token: Int, exit: ExitCode, acts: [String]) async throws {
    var bench = try Bench(Self.steps)
    let fence = { Fence(cluster: ClusterName("c"), token: $0) }
    bench.lock = GrantedLock(fence: fence(1))
    #expect(try await bench.start(off(bench)) == .interrupted)
    try bench.show(members: [("n1", "n1"), ("n2", "n2"), ("n3", "another")])
    bench.lock = GrantedLock(fence: fence(token))
    #expect(try await bench.resume(bench.transport()) == exit)
    #expect(bench.acts(on: "n3") == acts)
    if exit == .done { return }
    #expect(
      try bench.replay().machine.deferredWork.first?.why.contains("is a member of the cluster again") == true)
    bench.lock = GrantedLock(fence: fence(token + 1))
    let word = OperatorRuling(ruling: .never, by: "ann", because: "it came back by itself")
    #expect(try await bench.settle(bench.transport(), [quiet: word]) == .done)
    #expect(bench.acts(on: "n3") == ["quiet"])
  }

  // MARK: Unnecessary acts

  private static func removal(_ landed: String) -> String {
    """
    one: { act: One, at: n1, run: "echo one >> ${node.home}/acts", rollback: { run: "echo undo-one >> ${node.home}/acts" } }
    leave:
      act: Leave
      at: n1
      effect: { remove: n3 }
      run: echo leave >> ${node.home}/acts
      \(landed)
      rollback: none
      because: it has gone
    """
  }

  /// The member was there when the plan was made, and the cluster has dropped it since.
  @Test(
    "guarantee 8: the removal of a member that has vanished is not needed where `landed:` says so",
    arguments: [
      ("landed: '$cluster.members | all(.name != \"n3\")'", ExitCode.done, ["one"]),
      // There is more to remove than the member, such as its replication slot.
      ("landed: '$cluster.term > 1'", .done, ["one", "leave"]),
      // The list may have dropped the member while it still has a vote.
      ("timeout: 5s", .done, ["one", "leave"]),
    ])
  func vanished(landed: String, exit: ExitCode, acts: [String]) async throws {
    let bench = try Bench(Self.removal(landed))
    let plan = try bench.plan()
    try bench.show(only: ["n1", "n2"])
    #expect(try await bench.start(bench.transport(), plan: plan) == exit)
    #expect(bench.acts() == acts)
  }

  @Test("guarantee 6: an undo that is pending is done although another undo made the node a member again")
  func pendingUndo() async throws {
    let bench = try Bench(
      """
      stop: { act: Stop, at: n3, effect: { stop: n3 }, run: "true", rollback: { effect: { start: n3 }, run: "true" } }
      forget:
        act: Drop its slot
        at: n1
        effect: { remove: n3 }
        run: echo drop >> ${node.home}/acts
        landed: $cluster.members | all(.name != "n3")
        rollback: { effect: { add-voter: n3 }, run: "echo slot >> ${node.home}/acts" }
      check: { verify: Check, at: n1, run: "false" }
      """)
    let away = bench.transport { $0.runs("forget.0.undo.1") ? .refuse("no route") : .none }
    #expect(try await bench.start(away) == .needsOperator)
    let first = try bench.replay().machine
    #expect(first.restoration == .restored && first.stillToUndo.count == 1)
    // The summary must not contradict the comparison.
    let ending = first.summary(exit: .needsOperator, run: bench.run).happened
    #expect(ending.hasSuffix("; the members are as they were before the run"), "\(ending)")
    #expect(bench.acts() == ["drop"])

    let plan = try await bench.rollback(bench.transport())
    #expect(plan.needless.isEmpty && plan.undos.map(\.obstacle) == [nil], "\(plan.needless) \(plan.undos)")
    #expect(try await bench.rollBack(bench.transport()) == .rolledBack)
    #expect(bench.acts() == ["drop", "slot"])
  }
}

private struct GrantedLock: RunLock {
  var fence: Fence
}

extension Bench {
  /// All other nodes have no view, and no member lists them.
  func show(only names: [String]) throws {
    for machine in machines.values { try replaceFile("\(machine.home)/view.json", with: [], mode: 0o644) }
    for name in names {
      let view: Value = [
        "cluster": "k", "self": .string(name), "term": 1, "index": 10, "leader": "n1", "healthy": true,
        "members": .array(names.map { ["id": .string($0), "name": .string($0), "learner": false] }),
      ]
      let machine = try #require(machines[NodeName(name)])
      try replaceFile("\(machine.home)/view.json", with: Array(view.json().utf8), mode: 0o644)
    }
  }
}
