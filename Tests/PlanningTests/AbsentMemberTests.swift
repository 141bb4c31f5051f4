import Model
import Testing

@testable import Planning

/// Members in the inventory that the cluster does not list.
@Suite struct AbsentMemberTests {
  /// The inventory has five members, and the cluster lists three. Guards judge effects on `n4` and `n5`.
  @Test(
    "guarantee 8: a member dropped from the list counts as a voter that is down; a removed one has no vote",
    arguments: [
      // The list drops dead members: 3 of 5 voters serve, and none may stop.
      (false, Effect.Kind.stop, "n2", GuardVerdict.Decision.refuse, 5), (false, .restart, "n2", .refuse, 5),
      (false, .remove, "n2", .refuse, 5), (false, .remove, "n4", .allow, 5),
      (false, .addVoter, "n4", .allow, 4),
      (false, .addLearner, "n6", .allow, 5),
      // The list keeps dead members: the inventory is out of date, and 3 of 3 voters serve.
      (true, .stop, "n2", .allow, 3), (true, .restart, "n2", .allow, 3), (true, .remove, "n2", .allow, 3),
      (true, .remove, "n4", .refuse, 3), (true, .addVoter, "n4", .allow, 3),
      (true, .addLearner, "n6", .allow, 3),
    ])
  func guards(
    listsDead: Bool, kind: Effect.Kind, node: String, decision: GuardVerdict.Decision, voters: Int
  ) throws {
    var paper = PaperCluster(missing: ["n4", "n5"])
    paper.listsDead = listsDead
    let verdict = try #require(paper.observation.membership?.judge(kind, on: NodeName(node)))
    #expect(verdict.decision == decision && verdict.voters == voters, "\(verdict)")
  }

  /// If the list keeps dead members, only the inventory is out of date.
  @Test func aClusterThatMayHaveLostAMemberIsNotHealthy() throws {
    for (votes, listsDead) in [(true, true), (true, false), (false, false)] {
      var paper = PaperCluster(missing: ["n4"])
      paper.voting = Voting(quorum: votes ? .majority : .external)
      paper.listsDead = listsDead
      let value = clusterValue(paper.observation)
      #expect(value["healthy"] == .bool(listsDead) && value["missing"] == ["n4"], "\(value)")
      paper.missing = []
      #expect(clusterValue(paper.observation)["healthy"] == true)
    }
  }

  @Test(arguments: [
    (["n4", "n5"], "n4", "rollback: none, because: why", true),
    (["n2", "n3", "n4"], "n4", "rollback: none, because: why", false),
    (["n2", "n3", "n4"], "n1", "rollback: none, because: why", true),
    (
      ["n2", "n3", "n4"], "n4", "effect: { add-learner: n4 }, rollback: { effect: { remove: n4 }, run: x }",
      true
    ),
  ])
  func aMissingMajorityMayBeTheRealCluster(missing: [String], node: String, act: String, isAllowed: Bool)
    throws
  {
    var paper = PaperCluster(missing: missing)
    paper.voters.removeAll(where: missing.contains)
    paper.listsDead = true
    let plan = try paper.plan("change: { act: Change, at: \(node), run: x, \(act) }")
    #expect(plan.isApplicable == isAllowed, "\(plan.refusals)")
  }

  @Test func sparesThatHaveJoinedDoNotEndTheDoubt() {
    var seen = PaperCluster(voters: ["n1", "n4", "n5"]).observation
    seen.noteAbsent(of: ["n1", "n2", "n3"].map { NodeName($0) }, listsDead: true)
    #expect(seen.membership?.mayBeAnotherCluster == true)
    seen.noteAbsent(of: ["n1", "n2", "n3", "n4", "n5"].map { NodeName($0) }, listsDead: true)
    #expect(seen.membership?.mayBeAnotherCluster == false)
  }

  /// Its own view says that it is a member, but `identify` does not find it.
  @Test func aMemberUnderAnotherNameIsNotMissing() {
    let members = ["a", "b"].map {
      MemberView.ReportedMember(
        id: MemberID($0), name: $0, isLearner: false, node: $0 == "a" ? NodeName("a") : nil, record: [:])
    }
    var seen = agree(
      ["a", "b"].map { name in
        NodeReport(
          node: NodeName(name),
          answer: .view(
            MemberView(
              reporter: NodeName(name), cluster: "k", selfID: MemberID(name), leader: MemberID("a"), term: 1,
              index: 1, isHealthy: true, members: members)))
      })
    seen.noteAbsent(of: [NodeName("a"), NodeName("b")], listsDead: false)
    #expect(seen.membership?.missing == [])
  }

  @Test func everyPlanSaysWhoIsMissingAndTheWayOut() throws {
    let plan = try PaperCluster(missing: ["n4"]).plan("look: { diagnose: Look, at: n1, run: uptime }")
    #expect(plan.warnings.count == 1)
    #expect(plan.warnings.first?.hasPrefix("n4 is missing: ") == true, "\(plan.warnings)")
    #expect(plan.warnings.first?.contains("write `state: spare` for it in the inventory") == true)
  }

  /// Also if the step is skipped because the member has already left.
  @Test(arguments: [
    "effect: { add-learner: n4 }, rollback: { effect: { remove: n4 }, run: x }",
    "effect: { remove: n4 }, rollback: none, because: it is gone, when: '$before.members | any(.name == \"n4\")'",
  ])
  func aPlanThatAddsOrRemovesTheMemberDoesNotTripOverIt(act: String) throws {
    let paper = PaperCluster(missing: ["n4"])
    let plan = try paper.plan(
      """
      change: { act: Change, at: leader, run: x, \(act) }
      after: { verify: All is well, when: $before.healthy, expect: $cluster.healthy }
      """)
    #expect(plan.isApplicable, "\(plan.refusals)")
    #expect(plan.step(StepID("after"))?.condition == .always, "it was healthy before")
    #expect(!plan.warnings.contains { $0.contains("is missing") }, "\(plan.warnings)")
    #expect(plan.changes.added.union(plan.changes.removed) == [NodeName("n4")])
  }
}
