import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing
import Transport

/// An automatic rollback never crosses a final act.
@Suite struct LineTests {
  private static func act(_ name: String, _ more: String = "", undo: String = "") -> String {
    """
    \(name): { act: x, at: n1, run: "echo \(name) >> acts && [ ! -e fail-\(name) ]"\(more),
      rollback: { run: echo undo-\(name) >> acts\(undo) } }

    """
  }

  private static let remove = """
    remove: { act: x, at: n1, effect: { remove: n3 }, run: "[ ! -e fail-remove ] && echo remove >> acts",
      landed: '$cluster.members | all(.name != "n3")', rollback: none, because: it is gone }

    """
  private static let join =
    act("prepare") + act("join", ", effect: { join: n4 }", undo: ", effect: { remove: n4 }")
  private static let check = "check: { verify: x, at: n1, run: '[ ! -e fail-check ]' }"

  private struct Scene {
    let bench: Bench
    let transport: FakeTransport

    /// `joins`: whether n4 becomes a member when its act runs.
    init(_ steps: String, failing: String, joins: Bool = true) throws {
      let bench = try Bench(steps, spare: NodeName("n4"))
      self.bench = bench
      transport = bench.transport { request in
        let isBlocked = bench.machines[NodeName("n1")]?.text("fail-remove") == "x"
        if request.isAct, request.command.contains("echo remove"), !isBlocked { try? Self.show(2, on: bench) }
        if request.isAct, request.command.contains("echo join"), joins { try? Self.show(3, on: bench) }
        return .none
      }
      try replaceFile(marker(failing), with: Array("x".utf8), mode: 0o644)
    }

    private static func show(_ count: Int, on bench: Bench) throws {
      try bench.show(members: ["n1", "n2", "n4"].prefix(count).map { ($0, $0) })
    }

    func marker(_ step: String) -> String { "\(bench.machines[NodeName("n1")]?.home ?? "")/fail-\(step)" }
  }

  @Test("guarantee 6: after the line only the failed act is undone, and a resume goes on with it")
  func failedAct() async throws {
    let scene = try Scene(
      Self.act("early") + Self.remove + Self.act("tidy") + Self.act("last"), failing: "last")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    #expect(scene.bench.acts() == ["early", "remove", "tidy", "last", "undo-last"])
    let machine = try scene.bench.replay().machine
    #expect(!machine.mayBeHalfDone, "the lock is released")
    #expect(
      machine.summary(exit: .interrupted, run: scene.bench.run).happened.hasSuffix("roll back across remove"))
    try removeFile(scene.marker("last"))
    #expect(try await scene.bench.resume(scene.transport) == .done)
    #expect(scene.bench.acts().dropFirst(5) == ["last"])
  }

  @Test("guarantee 6: Ctrl-C after the line undoes nothing that is finished")
  func interrupted() async throws {
    let scene = try Scene(
      Self.act("early") + Self.remove + Self.act("tidy") + Self.act("last"), failing: "none")
    let rehearsal = Rehearsal(step: StepID("tidy"), moment: .after)
    #expect(try await scene.bench.start(scene.transport, rehearsal: rehearsal) == .interrupted)
    #expect(try await scene.bench.resume(scene.transport) == .done)
    #expect(scene.bench.acts() == ["early", "remove", "tidy", "last"])
  }

  @Test("guarantee 6: a join that failed is undone as a whole, and begins again")
  func failedJoin() async throws {
    let scene = try Scene(Self.remove + Self.join + Self.check, failing: "check", joins: false)
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    #expect(scene.bench.acts() == ["remove", "prepare", "join", "undo-join", "undo-prepare"])
    #expect(try scene.bench.replay().machine.openTurns.map(\.node) == [NodeName("n4")])
    try removeFile(scene.marker("check"))
    // Now every step passes, but n4 still does not become a member.
    #expect(try await scene.bench.resume(scene.transport) == .interrupted)
    #expect(scene.bench.acts().dropFirst(5) == ["prepare", "join", "undo-join", "undo-prepare"])
    #expect(try scene.bench.replay().machine.interruption == "every step has passed, but n4 is not a member")
  }

  @Test("guarantee 6: a node that votes by now stays, whichever step fails", arguments: ["join", "check"])
  func finishedJoin(_ failing: String) async throws {
    let scene = try Scene(Self.remove + Self.join + Self.check, failing: failing)
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try removeFile(scene.marker(failing))
    #expect(try await scene.bench.resume(scene.transport) == .done)
    #expect(scene.bench.acts() == ["remove", "prepare", "join"])
  }

  @Test("guarantee 4: a resume does not repeat a final act that took too long")
  func timedOut() async throws {
    let bench = try Bench(
      "start: { act: x, at: n1, run: 'echo start >> acts; sleep 20', timeout: 1s, rollback: none, because: x, final: true }"
    )
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(try await bench.resume(bench.transport()) == .interrupted)
    #expect(bench.acts() == ["start"])
    #expect(try bench.replay().machine.undecided == [TaskKey(StepID("start"), 0)])
    let todo = try bench.replay().machine.summary(exit: .interrupted, run: bench.run).todo
    #expect(todo?.first?.contains("--settle start") == true)
  }

  @Test("a resume does not repeat a failed act whose effect the cluster shows")
  func landedAfterAll() async throws {
    let bench = try Bench(
      "start: { act: x, at: n1, run: 'echo start >> acts; false', landed: $cluster.agreed, rollback: none, because: x, final: true }"
    )
    #expect(try await bench.start(bench.transport()) == .interrupted)
    #expect(try await bench.resume(bench.transport()) == .done)
    #expect(bench.acts() == ["start"])
  }

  @Test("guarantee 6: a new node that has begun a cluster of its own is taken out again")
  func splitOff() async throws {
    let bench = try Bench(Self.join + "check: { verify: x, expect: $cluster.agreed }", spare: NodeName("n4"))
    let transport = bench.transport { request in
      guard request.isAct, request.command.contains("join") else { return .none }
      let isUndo = request.command.contains("undo-join")
      try? bench.show(members: ["n1", "n2", "n3", "n4"].prefix(isUndo ? 3 : 4).map { ($0, $0) })
      let view = Bench.view(of: NodeName("n4")).replacing("\"k\"", with: "\"another\"")
      try? replaceFile(
        "\(bench.machines[NodeName("n4")]?.home ?? "")/view.json", with: Array(view.utf8), mode: 0o644)
      return .none
    }
    #expect(try await bench.start(transport) == .rolledBack)
    #expect(bench.acts() == ["prepare", "join", "undo-join", "undo-prepare"])
  }

  @Test("guarantee 6: while a new member cannot be taken out, the other nodes stay prepared for it")
  func stillNeeded() async throws {
    let join =
      "join: { act: x, at: n1, run: echo join >> acts, effect: { join: n4 }, rollback: { run: 'false', effect: { remove: n4 } } }\n"
    let bench = try Bench(
      Self.act("prepare") + join + "check: { verify: x, expect: 'false' }", spare: NodeName("n4"))
    let transport = bench.transport { request in
      if request.isAct, request.command.contains("echo join") {
        try? bench.show(members: ["n1", "n2", "n3", "n4"].map { ($0, $0) })
      }
      return .none
    }
    _ = try await bench.start(transport)
    #expect(bench.acts() == ["prepare", "join"])
    #expect(try bench.replay().machine.stillToUndo.count == 2)
  }

  @Test("a run whose removal the members contradict does not succeed")
  func stillAMember() async throws {
    let bench = try Bench(Self.act("leave", ", effect: { remove: n3 }"))
    #expect(try await bench.start(bench.transport()) == .rolledBack)
    #expect(try bench.replay().machine.interruption == "every step has passed, but n3 is still a member")
  }

  @Test("guarantee 4: a run does not succeed while the members do not show its result")
  func unseenResult() async throws {
    let bench = try Bench(Self.remove)
    let transport = bench.transport { request in
      if request.isAct { try? bench.show(members: []) }
      return .none
    }
    #expect(try await bench.start(transport) == .interrupted)
    #expect(try bench.replay().machine.stopReason?.contains("could not check the result") == true)
    try bench.show(members: [("n1", "n1"), ("n2", "n2")])
    #expect(try await bench.resume(transport) == .done)
    #expect(bench.acts() == ["remove"])
  }

  @Test("guarantee 5: a resume repeats the checks since the last act, and no earlier one")
  func outdatedCheck() async throws {
    func look(_ name: String) -> String {
      "\(name): { diagnose: x, at: n1, run: '[ ! -e fail-\(name) ]' }\n"
    }
    let scene = try Scene(look("first") + Self.remove + look("second") + Self.act("last"), failing: "last")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try removeFile(scene.marker("last"))
    for name in ["first", "second"] { try replaceFile(scene.marker(name), with: [], mode: 0o644) }
    #expect(try await scene.bench.resume(scene.transport) == .interrupted)
    #expect(scene.bench.acts() == ["remove", "last", "undo-last"])
    try removeFile(scene.marker("second"))
    #expect(try await scene.bench.resume(scene.transport) == .done)
  }

  @Test("guarantee 5: an act that gives up data is not repeated on the evidence of its first attempt")
  func outdatedChoice() async throws {
    let steps = """
      look: { diagnose: x, at: n1, run: '[ ! -e fail-look ]' }
      wipe: { act: x, at: n1, effect: { wipe: n3 }, run: "[ ! -e fail-wipe ] && echo wipe >> acts",
        rollback: none, because: it is gone }
      """
    let scene = try Scene(steps, failing: "wipe")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try removeFile(scene.marker("wipe"))
    try replaceFile(scene.marker("look"), with: [], mode: 0o644)
    #expect(try await scene.bench.resume(scene.transport) == .interrupted)
    #expect(scene.bench.acts().isEmpty)
    try removeFile(scene.marker("look"))
    #expect(try await scene.bench.resume(scene.transport) == .done)
    #expect(scene.bench.acts() == ["wipe"])
  }

  @Test("guarantee 5: a spare that was prepared before a pause must pass its checks again")
  func outdatedSpare() async throws {
    let look = "look: { diagnose: x, at: n1, run: '[ ! -e fail-look ]' }\n"
    let scene = try Scene(
      look + Self.join.replacing("\njoin:", with: "\nsure: { approve: x }\njoin:"), failing: "none")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try replaceFile(scene.marker("look"), with: [], mode: 0o644)
    #expect(try await scene.bench.resume(scene.transport) { _, _ in .approved(by: "x") } == .rolledBack)
    #expect(scene.bench.acts() == ["prepare", "undo-prepare"])
  }

  @Test("guarantee 5: so must one that was prepared before an approval in the terminal")
  func spareAfterAnApproval() async throws {
    let look = "look: { diagnose: x, at: n1, run: '[ ! -e fail-look ]' }\n"
    let scene = try Scene(
      look + Self.join.replacing("\njoin:", with: "\nsure: { approve: x }\njoin:"), failing: "none")
    let marker = scene.marker("look")
    let exit = try await scene.bench.start(
      scene.transport,
      approve: { _, _ in
        try? replaceFile(marker, with: [], mode: 0o644)
        return .approved(by: "x")
      })
    #expect(exit == .rolledBack && scene.bench.acts() == ["prepare", "undo-prepare"])
  }

  @Test(
    "guarantee 5: the checks before an approval must still pass after it", arguments: ["diagnose", "verify"])
  func checksBeforeAnApproval(role: String) async throws {
    let look = "look: { \(role): x, at: n1, run: '[ ! -e fail-look ]' }\nsure: { approve: x }\n"
    let scene = try Scene(Self.act("first") + look + Self.act("second"), failing: "none")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try replaceFile(scene.marker("look"), with: [], mode: 0o644)
    #expect(try await scene.bench.resume(scene.transport) { _, _ in .approved(by: "x") } == .rolledBack)
    #expect(scene.bench.acts() == ["first", "undo-first"])
  }

  @Test("rule 3: a resume does not clean up a removed node that is a member again")
  func memberAgain() async throws {
    let clean = "\nclean: { act: x, at: n3, run: touch cleaned, rollback: { run: rm -f cleaned } }"
    let scene = try Scene(Self.remove + Self.check + clean, failing: "check")
    #expect(try await scene.bench.start(scene.transport) == .interrupted)
    try removeFile(scene.marker("check"))
    try scene.bench.show(members: ["n1", "n2", "n3"].map { ($0, $0) })
    #expect(try await scene.bench.resume(scene.transport) == .interrupted)
    #expect(try scene.bench.replay().machine.attempts[TaskKey(StepID("clean"), 0)] == nil)
    try scene.bench.show(members: ["n1", "n2"].map { ($0, $0) })
    #expect(try await scene.bench.resume(scene.transport) == .done)
  }

  @Test("rule 1: while a removed member cannot come back, the one that took its place stays")
  func failedReturn() async throws {
    let leave = Self.act("leave", ", effect: { remove: n3 }", undo: " && false, effect: { join: n3 }")
    let bench = try Bench(
      Self.join + leave + "check: { verify: x, at: n1, run: 'false' }", spare: NodeName("n4"))
    let transport = bench.transport { request in
      let names = request.command.contains("echo join") ? "n1 n2 n3 n4" : "n1 n2 n4"
      if request.isAct, request.command.contains("echo join") || request.command.contains("echo leave") {
        try? bench.show(members: names.split(separator: " ").map { (String($0), String($0)) })
      }
      return .none
    }
    #expect(try await bench.start(transport) == .needsOperator)
    #expect(!bench.acts().contains("undo-join") && bench.acts().contains("undo-leave"))
  }

  @Test("the summary names a member that has failed during a successful run")
  func failedMeanwhile() async throws {
    let bench = try Bench(Self.act("one"))
    let transport = bench.transport { request in
      if request.isAct { try? bench.show(on: NodeName("n2"), unhealthy: [NodeName("n2")]) }
      return .none
    }
    #expect(try await bench.start(transport) == .done)
    let todo = try bench.replay().machine.summary(exit: .done, run: bench.run).todo
    #expect(todo == ["n2 was healthy, and is unhealthy now. See belay diagnose"])
  }

  @Test("a final act that the cluster shows to have had no effect draws no line")
  func noEffect() async throws {
    let scene = try Scene(Self.act("early") + Self.remove, failing: "remove")
    #expect(try await scene.bench.start(scene.transport) == .rolledBack)
    #expect(scene.bench.acts() == ["early", "undo-early"])
  }

  @Test("guarantee 6: exit code 5 is impossible once an irreversible act may have run")
  func halfDone() async throws {
    let bench = try Bench("move: { act: x, at: n1, run: 'false', rollback: none, because: slots have moved }")
    #expect(try await bench.start(bench.transport()) == .needsOperator)
    #expect(try bench.replay().machine.pendingWork.map(\.kind) == [.irreversible])
  }
}
