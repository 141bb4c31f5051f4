import Loading
import Model
import Testing

@testable import Planning

/// How a system decides and leads, what it does not support, and what belay asks before it gives something up.
@Suite struct QuorumKindTests {
  private static func act(_ kind: String, _ node: String, _ more: String = "rollback: none, because: x")
    -> String
  {
    "\(kind.replacing("-", with: "_"))_\(node): { act: x, at: n1, run: x, effect: { \(kind): \(node) }, \(more) }\n"
  }

  private func system(_ text: String) throws -> ClusterSystem {
    let loaded = loadSystem(
      SourceFile(
        path: "system.yaml",
        text: """
          system: paper
          summary: s
          observe: { ask: { view: { run: x } }, view: .view, identify: $member.name == $node.name }
          \(text)
          """))
    return try #require(loaded.value, "\(loaded.diagnostics)")
  }

  private func weighted(_ weights: [Int?]) -> PaperCluster {
    var cluster = PaperCluster(
      voters: weights.indices.map { "n\($0 + 1)" }, voting: Voting(quorum: .weighted))
    for (name, weight) in zip(cluster.voters, weights) {
      cluster.records[name] = weight.map { ["weight": .integer($0)] }
    }
    return cluster
  }

  @Test(
    "guarantee 8: a member stops only if the others keep some weight",
    arguments: [
      ([1, 1, 1], "n1", true), ([1, 0, 0], "n1", false), ([1, 0, 0], "n2", true), ([2, 1, 0], "n1", true),
      ([1, 1], "n1", true), ([1], "n1", false), ([1, nil, 1], "n1", false),
    ] as [([Int?], String, Bool)])
  func weights(_ weights: [Int?], node: String, isAllowed: Bool) throws {
    #expect(try weighted(weights).plan(Self.act("restart", node)).isApplicable == isAllowed)
  }

  /// Compared with a search through all sets of members that may crash together.
  @Test func theToleranceOfWeightsIsThatOfTheWorstCrash() throws {
    for code in 1..<256 {
      let weights = (0..<4).map { code >> (2 * $0) & 3 }
      let total = weights.reduce(0, +)
      let fatal = (1..<16).filter { crashed in
        2 * weights.indices.reduce(0) { crashed >> $1 & 1 == 1 ? $0 : $0 + weights[$1] } <= total
      }
      let fewest = try #require(fatal.map(\.nonzeroBitCount).min())
      #expect(weighted(weights).observation.membership?.tolerance == fewest - 1, "\(weights)")
    }
  }

  @Test(arguments: [(Voting.Leadership.movable, false), (.elected, true), (.leaderless, true)])
  func onlyAMovableLeaderMustMoveFirst(_ leadership: Voting.Leadership, isAllowed: Bool) throws {
    let cluster = PaperCluster(voting: Voting(leadership: leadership))
    let steps = Self.act("stop", "n1") + Self.act("start", "n1") + Self.act("restart", "n2")
    let plan = try cluster.plan(steps)
    #expect(plan.isApplicable == isAllowed, "\(plan.refusals)")
    #expect(try !cluster.plan(Self.act("stop", "n2") + Self.act("stop", "n3")).isApplicable)
  }

  @Test func anObserverIsNoUnfinishedChange() throws {
    var cluster = PaperCluster(learners: ["n4"])
    #expect(try !cluster.plan(Self.act("join", "n5")).isApplicable)
    cluster.records["n4"] = ["observer": true]
    #expect(try cluster.plan(Self.act("join", "n5")).isApplicable)
  }

  @Test func aRunningNodeMayJoinWhileAMemberIsDown() throws {
    let cluster = PaperCluster(down: ["n3"])
    #expect(try cluster.plan(Self.act("join", "n4")).isApplicable)
    #expect(try !cluster.plan(Self.act("add-voter", "n4")).isApplicable)
  }

  @Test(
    "an unsupported feature refuses the plan, and so does one that belay could not check",
    arguments: [(false, nil), (true, "found on n2"), (nil, "could not check n2")] as [(Bool?, String?)])
  func features(_ found: Bool?, evidence: String?) throws {
    var cluster = PaperCluster()
    cluster.records = [
      "n1": ["tls": false], "n2": ["tls": found.map { .bool($0) } ?? .null], "n3": ["tls": false],
    ]
    let system = try system("unsupported: { tls: { found: .tls, means: belay cannot use TLS } }")
    let plan = try cluster.plan(
      Self.act("restart", "n3"), system: system, overrides: [GuardOverride(guardName: "tls", because: "x")])
    #expect(
      plan.refusals.map(\.reason)
        == (evidence.map { ["restart n3: tls: belay cannot use TLS (\($0))"] } ?? []))
  }

  @Test("a guard must hold whether an unknown member serves or not")
  func unknownMember() throws {
    let system = try system(
      "guards: { dead: { on: stop, require: $target.member.healthy | not, because: it serves } }")
    #expect(try PaperCluster(down: ["n3"]).plan(Self.act("stop", "n3"), system: system).isApplicable)
    let plan = try PaperCluster(unreachable: ["n3"]).plan(Self.act("stop", "n3"), system: system)
    #expect(plan.refusals.map(\.reason) == ["stop n3: dead: it serves (could not check n3: no route)"])
  }

  @Test(
    "an unknown member may serve, so belay does not restart it",
    arguments: [["restart"], ["stop", "start"]])
  func unknownRestart(effects: [String]) throws {
    let steps = effects.map { Self.act($0, "n3") }.joined()
    #expect(try PaperCluster(down: ["n3"]).plan(steps).isApplicable)
    let cluster = PaperCluster(unreachable: ["n3"])
    #expect(try cluster.plan(steps).refusals.map(\.declared?.guardName) == ["answers"])
    #expect(
      try cluster.plan(steps, overrides: [GuardOverride(guardName: "answers", because: "x")]).isApplicable)
  }

  @Test("the operator names an unknown member as lost before belay removes it")
  func lostMember() throws {
    let steps = Self.act("stop", "n3") + Self.act("remove", "n3")
    #expect(try PaperCluster(down: ["n3"]).plan(steps).dangerPhrases == [])
    #expect(try PaperCluster(unreachable: ["n3"]).plan(steps).dangerPhrases == ["n3 is lost"])
    let unlisted = PaperCluster(voters: ["n1", "n2"], unreachable: ["n3"], missing: ["n3"])
    #expect(try unlisted.plan(Self.act("remove", "n3")).dangerPhrases == ["n3 is lost"])
  }

  @Test("guarantee 6: a plan whose rollback leaves the cluster worse off than a stop is refused")
  func neverWorse() throws {
    let join = Self.act("join", "n4", "rollback: { run: x, effect: { remove: n4 } }")
    let crossing = try PaperCluster().plan(
      join + Self.act("remove", "n3", "rollback: none, because: x, final: false"))
    #expect(
      crossing.refusals.first?.reason.contains("worse off than a stop: it tolerates 0 failures, not 1")
        == true)
    let plan = try PaperCluster().plan(join + Self.act("remove", "n3"))
    #expect(plan.isApplicable && plan.line?.id == StepID("remove_n3"))
    #expect(plan.rollback("remove_n3") == [])
  }
}
