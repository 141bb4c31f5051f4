import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing

/// All three members are healthy. Clients may still be unable to work.
@Suite struct OutageTests {
  private static let stop = "stop: { act: Stop, at: n2, effect: { stop: n2 }, run: 'true', rollback: 'true' }"
  private static let drained = "'own':{'closed':'drained'}"

  /// `more`: further keys of the view of each node.
  private func plan(_ more: [String]) async throws -> Plan {
    let bench = try Bench(Self.stop, system: "standard_guards: [keep_a_writer]")
    for (name, keys) in zip(Bench.names, more) where !keys.isEmpty {
      let text = "\(Bench.view(of: name).dropLast()),\(keys)}".replacing("'", with: "\"")
      try replaceFile("\(bench.machines[name]?.home ?? "")/view.json", with: Array(text.utf8), mode: 0o644)
    }
    return try await bench.survey(bench.transport())
  }

  private static let cases: [([String], String?)] = [
    ([], nil), ([drained, drained], nil),
    ([drained, drained, drained], "no member takes writes: n1 is drained, n2 is drained, n3 is drained"),
    (["", "'own':{'trouble':'it cannot log in'}"], "n2: it cannot log in"),
    (["'own':{'routes':'a'}", "", "'own':{'routes':'a'}"], nil),
    (
      ["'own':{'routes':'a'}", "'own':{'routes':'b'}"], "n1 and n2 disagree on which member serves which data"
    ),
    (["'own':{'followers':2}"], nil),
    (
      ["'own':{'followers':1}"],
      "not all of the 2 other healthy voters follow n1. One may serve another cluster"
    ),
    (["'groups':[{'name':'q','members':['n1','n2','n3'],'down':['n3']}]"], nil),
    (["'groups':[{'name':'q','members':['n1','gone','lost']}]"], "q: 1 of 3 copies work, and it needs 2"),
    (
      ["'groups':[{'name':'q','members':['n1'],'down':['n1'],'needs':0}]"],
      "q: 0 of 1 copies work, and it needs 1"
    ),
  ]

  @Test(arguments: cases)
  func anOutageIsNotHealthy(views: [String], outage: String?) async throws {
    let cluster = clusterValue(try #require(try await plan(views).before))
    #expect(cluster["healthy"] == .bool(outage == nil))
    #expect(cluster["problems"] == .array(outage.map { [.string($0)] } ?? []))
  }

  @Test func aMemberWithATroubleIsNoWriter() async throws {
    let refusals = try await plan([Self.drained, "", "'own':{'trouble':'it is deaf'}"]).refusals
    #expect(refusals.first?.reason.hasSuffix("takes writes (n1 is drained, n3: it is deaf)") == true)
  }

  @Test func anErrorOfOutDoesNotHideWhyACheckFailed() async throws {
    let bench = try Bench(
      #"a: { diagnose: x, at: n1, run: echo none, expect: '. != "none"', otherwise: '"no position"', out: { n: tonumber } }"#
    )
    #expect(try await bench.survey(bench.transport()).refusals.map(\.reason) == ["n1: no position"])
  }

  @Test(
    "guarantee 6: a member that has started with a file is not restored with that file",
    arguments: [false, true],
    [#"file: { path: "${here.home}/x.conf", content: bad }"#])
  func restartWithAFile(restartsAgain: Bool, act: String) async throws {
    let again = restartsAgain ? "effect: { restart: n2 }," : ""
    let bench = try Bench(
      """
      first: { act: x, at: n2, run: 'true', rollback: { \(again) run: 'true' } }
      tune: { act: x, at: n2, \(act) }
      restart: { act: x, at: n2, effect: { restart: n2 }, run: 'true', rollback: 'true' }
      check: { verify: x, at: n2, run: 'false' }
      """)
    let transport = bench.transport()
    let plan = try await bench.survey(transport)
    let acts = Set(plan.steps.map(\.id))
    #expect(
      plan.staleStarts(after: acts, undoing: acts).map(\.start.rawValue) == (restartsAgain ? [] : ["restart"])
    )
    #expect(try await bench.start(transport, plan: plan).rawValue == (restartsAgain ? 5 : 6))
  }

  @Test("guarantee 4: a run does not succeed if clients could work before it, and cannot now")
  func newOutage() async throws {
    let bench = try Bench(
      "restart: { act: x, at: n2, effect: { restart: n2 }, run: 'true', rollback: 'true' }")
    let transport = bench.transport { request in
      if request.isAct { try? Self.block(on: bench) }
      return .none
    }
    #expect(try await bench.start(transport) == .interrupted)
    #expect(try bench.replay().machine.stopReason == "every step has passed, but n2: it blocks all writes")
    #expect(try !bench.replay().machine.mayBeHalfDone, "another run may repair the cluster")
    try bench.show(on: NodeName("n2"))
    #expect(try await bench.resume(transport) == .done)
  }

  @Test("guarantee 4: an old outage does not hide a new one")
  func secondOutage() async throws {
    for (trouble, exit) in [("it has 5 faults", ExitCode.done), ("it is on fire", .interrupted)] {
      let bench = try Bench(
        "restart: { act: x, at: n2, effect: { restart: n2 }, run: 'true', rollback: 'true' }")
      try Self.block(on: bench, "it has 4 faults")
      let transport = bench.transport { request in
        if request.isAct { try? Self.block(on: bench, trouble) }
        return .none
      }
      let found = try await bench.start(transport, plan: try await bench.survey(transport))
      #expect(found == exit, "\(trouble)")
    }
  }

  @Test("rule 2: a failed question to a healthy member passes no guard", arguments: [false, true])
  func failedQuestion(isOptional: Bool) async throws {
    let bench = try Bench(
      Self.stop, question: "more: { run: 'test ${here.name} != n3', optional: \(isOptional) }")
    let plan = try await bench.survey(bench.transport())
    let refusals = plan.refusals.map(\.reason).joined()
    #expect(refusals.contains("answers: a question") != isOptional, "\(refusals)")
    #expect(refusals.contains("n3: more: exit status 1") != isOptional)
    let before = try #require(plan.before)
    #expect(clusterValue(before)["healthy"] == .bool(isOptional))
    #expect(before.incomplete.map(\.node.rawValue) == (isOptional ? [] : ["n3"]))
  }

  @Test("guarantee 4: a run does not succeed if a member that it has restarted has failed")
  func failedMember() async throws {
    for (node, exit) in [("n2", ExitCode.interrupted), ("n3", .done)] {
      let bench = try Bench(
        "restart: { act: x, at: n2, effect: { restart: n2 }, run: 'true', rollback: 'true' }")
      let transport = bench.transport { request in
        if request.isAct { try? bench.show(on: NodeName(node), unhealthy: [NodeName(node)]) }
        return .none
      }
      #expect(try await bench.start(transport) == exit)
    }
  }

  @Test(arguments: [
    "join: { act: x, at: n1, run: 'true', effect: { join: n4 }, rollback: { run: 'true', effect: { remove: n4 } } }",
    "restart: { act: x, at: n2, effect: { restart: n2 }, run: 'true', rollback: 'true' }",
  ])
  func aRunDoesNotWaitForAMemberDuringAnOutage(act: String) async throws {
    let bench = try Bench(
      act + "\nwait: { verify: x, expect: $cluster.healthy, within: 1m, every: 100ms }",
      spare: NodeName("n4"))
    let transport = bench.transport { request in
      if request.isAct { try? Self.block(on: bench) }
      return .none
    }
    #expect(try await bench.start(transport) == .needsOperator, "the outage is still there")
    #expect(try bench.replay().machine.firstFailure?.contains("does not wait longer") == true)
  }

  @Test(
    "a join that ends the quorum is undone, but only on a node that says that it does not serve",
    arguments: [("n4", true, true), ("n1", true, false), ("n4", false, false)])
  func joinThatEndsTheQuorum(place: String, answers: Bool, isUndone: Bool) async throws {
    let bench = try Bench(
      """
      join:
        act: x
        at: n4
        run: 'true'
        effect: { join: n4 }
        rollback: { at: \(place), run: echo undo >> acts, effect: { remove: n4 } }
      wait: { verify: x, expect: $cluster.healthy, within: 1m, every: 100ms }
      """, spare: NodeName("n4"))
    let transport = bench.transport { request in
      guard request.isAct else { return .none }
      for (name, machine) in bench.machines where answers || name.rawValue != "n4" {
        try? replaceFile("\(machine.home)/view.json", with: Array(#"{"down":"alone"}"#.utf8), mode: 0o644)
      }
      return .none
    }
    #expect(try await bench.start(transport) == .needsOperator, "the quorum does not come back")
    #expect(try bench.replay().machine.firstFailure?.contains("have lost their quorum") == true)
    #expect(bench.acts(on: place) == (isUndone ? ["undo"] : []))
  }

  private static func block(on bench: Bench, _ trouble: String = "it blocks all writes") throws {
    let text = Bench.view(of: NodeName("n2")).dropLast() + #","own":{"trouble":"\#(trouble)"}}"#
    try replaceFile(
      "\(bench.machines[NodeName("n2")]?.home ?? "")/view.json", with: Array(text.utf8), mode: 0o644)
  }

  @Test func theLastWriterStays() async throws {
    let refusals = try await plan([Self.drained, "", Self.drained]).refusals.map(\.reason).joined()
    #expect(refusals.contains("n2 is the last member that takes writes"), "\(refusals)")
    #expect(try await plan([Self.drained]).refusals.isEmpty)
    #expect(try await plan([Self.drained, Self.drained, Self.drained]).refusals.isEmpty)
  }
}
