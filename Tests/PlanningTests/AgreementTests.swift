import Model
import Planning
import Testing

/// The view of one of three voters. Tests change single values.
private func view(
  _ node: String, members: [String] = ["a", "b", "c"], learners: Set<String> = [], leader: String? = "a",
  term: Int = 7, cluster: String = "k", isHealthy: Bool = true, as selfID: String? = nil
) -> NodeReport {
  let reported = members.map {
    MemberView.ReportedMember(
      id: MemberID($0), name: $0, isLearner: learners.contains($0), node: NodeName($0), record: [:])
  }
  return NodeReport(
    node: NodeName(node),
    answer: .view(
      MemberView(
        reporter: NodeName(node), cluster: cluster, selfID: MemberID(selfID ?? node),
        leader: leader.map { MemberID($0) }, term: term, index: 100, isHealthy: isHealthy,
        members: reported)))
}

private func unreachable(_ node: String) -> NodeReport {
  NodeReport(node: NodeName(node), answer: .unreachable(why: "no route", help: nil))
}

private func silent(_ node: String) -> NodeReport {
  NodeReport(node: NodeName(node), answer: .noView("exit status 1"))
}

extension Observation {
  fileprivate func health(_ id: String) -> Health? {
    membership?.members.first { $0.id == MemberID(id) }?.health
  }
}

@Suite struct AgreementTests {
  @Test func aLeaderThatDoesNotServeIsNoLeader() {
    let seen = agree([view("a", isHealthy: false), view("b"), view("c")])
    #expect(seen.membership != nil && seen.membership?.leader == nil)
  }

  @Test func nodesThatRunEachOthersMembersMakeNoMembership() {
    let seen = agree([view("a"), view("b", as: "c"), view("c", as: "b")])
    #expect(seen.membership == nil)
    #expect(
      seen.disagreements == ["b runs the member that the inventory describes as c. Correct the inventory"])
  }

  @Test func aMemberMayLeaveOnlyByAnActOfTheRun() throws {
    var before = try #require(agree([view("a"), view("b"), view("c")]).membership)
    before.listsDead = true
    var seen = agree([view("a", members: ["a"])])
    seen.noteAbsent(of: ["a", "b", "c"].map { NodeName($0) }, except: MembershipChanges(), listsDead: true)
    let run = Expectation(before: before, effects: [PlannedEffect(kind: .remove, node: NodeName("b"))])
    #expect(run.vanished(from: try #require(seen.membership)) == ["c is no longer a member"])
  }

  @Test func membersThatAgreeMakeAMembership() {
    let seen = agree([view("a"), view("b"), view("c")])
    #expect(seen.membership?.voters.map(\.label) == ["a", "b", "c"])
    #expect(seen.membership?.leader?.label == "a")
    #expect(seen.membership?.term == 7)
    #expect(seen.disagreements == [])
  }

  /// Reports a misspelt key of a view, with or without a membership.
  @Test func problemsOfViewsAreNoted() {
    var reports = [view("a"), view("b"), view("c")]
    for index in 0..<2 {
      guard case .view(var seen) = reports[index].answer else { continue }
      seen.problems = ["the view has an unknown key \"leder\""]
      reports[index].answer = .view(seen)
    }
    let said = "the view has an unknown key \"leder\" (on a, b)"
    let seen = agree(reports)
    #expect(seen.membership != nil && seen.disagreements == [said])
    let refused = agree([reports[0]])
    #expect(
      refused.membership == nil && refused.disagreements.count == 2
        && refused.disagreements.last?.contains("leder") == true)
  }

  @Test(
    "guarantee 8: contradictory views give no membership",
    arguments: [
      (
        "row 30: differing members", [view("a"), view("b"), view("c", members: ["a", "b", "c", "d"])],
        "the member lists differ"
      ),
      ("a voter here, a learner there", [view("a"), view("b", learners: ["c"])], "c (learner)"),
      ("row 31: two leaders in one term", [view("a"), view("b", leader: "b"), view("c")], "2 leaders"),
      (
        "row 33: differing clusters", [view("a"), view("b"), view("c", cluster: "other")],
        "different clusters"
      ),
      (
        "another cluster, even of an older term",
        [view("a"), view("b"), view("c", term: 1, cluster: "other")],
        "different clusters"
      ),
      (
        "row 32: two of five",
        [
          view("a", members: ["a", "b", "c", "d", "e"]), view("b", members: ["a", "b", "c", "d", "e"]),
          unreachable("c"), unreachable("d"), unreachable("e"),
        ], "only 2 of 5 voters"
      ),
      (
        "row 34: the others' views are of an older term", [view("a", term: 8), view("b"), view("c")],
        "only 1 of 3"
      ),
      (
        "one that is cut off has raised its term", [view("a"), view("b"), view("c", leader: nil, term: 40)],
        "c has the newer term 40 and no leader"
      ),
      ("one member answers for two nodes", [view("a"), view("b", as: "a"), unreachable("c")], "both answer"),
      ("no member answers", [unreachable("a"), silent("b")], "no member answered"),
      (
        "a member answers without a majority",
        [NodeReport(node: NodeName("a"), answer: .noView(""), down: "it has no majority"), silent("b")],
        "with a list of members (a: it has no majority)"
      ),
      ("no node lists the members", [learnerView("a"), learnerView("b")], "lists the members"),
      ("only unlisted members answer", [view("x"), view("y")], "only 0 of 3"),
    ] as [(String, [NodeReport], String)])
  func noMembership(_ name: String, _ reports: [NodeReport], _ reason: String) {
    let seen = agree(reports)
    #expect(seen.membership == nil, "\(name)")
    #expect(seen.disagreements.contains { $0.contains(reason) }, "\(name): \(seen.disagreements)")
    #expect(seen.reports == reports)
  }

  @Test func aStragglerOfAnOlderTermDoesNotCountAndIsNamed() {
    let seen = agree([view("a"), view("b"), view("c", leader: "c", term: 6)])
    #expect(seen.membership?.leader?.label == "a")
    #expect(seen.health("c") == .unknown)
    #expect(seen.disagreements == ["c is behind: it reports term 6, the others 7"])
  }

  @Test func aStragglersOutdatedListDoesNotDisturb() {
    let seen = agree([view("a"), view("b"), view("c", members: ["a", "b"], term: 6)])
    #expect(seen.membership?.voters.count == 3)
  }

  @Test func healthIsWhatAMemberSaysOfItself() {
    let seen = agree([view("a"), view("b"), view("c", isHealthy: false)])
    #expect(seen.health("a") == .healthy)
    #expect(seen.health("c") == .unhealthy)
  }

  @Test("guarantee 8: a member that belay cannot ask is unknown, and only evidence makes it unhealthy")
  func silence() {
    #expect(agree([view("a"), view("b"), unreachable("c")]).health("c") == .unknown)
    #expect(agree([view("a"), view("b"), silent("c")]).health("c") == .unknown)
    var stopped = silent("c")
    stopped.down = "etcd is stopped"
    #expect(agree([view("a"), view("b"), stopped]).health("c") == .unhealthy)
    #expect(agree([view("a"), view("b")]).health("c") == .unknown)
  }

  @Test func aLearnerIsNoWitnessButSpeaksForItself() {
    let members = ["a", "b", "c", "l"]
    let voters = ["a", "b"].map { view($0, members: members, learners: ["l"]) }
    let seen = agree(voters + [unreachable("c"), learnerView("l")])
    #expect(seen.health("l") == .healthy)
    #expect(seen.membership?.learners.map(\.label) == ["l"])
    // One voter and a learner are not two voters, even if the learner lists the members.
    let listing = view("l", members: members, learners: ["l"])
    #expect(agree([voters[0], unreachable("b"), unreachable("c"), listing]).membership == nil)
  }

  @Test func aLeaderWhomTooFewFollowDoesNotLead() {
    let seen = agree([view("a"), view("b", leader: nil), view("c", leader: nil)])
    #expect(seen.membership != nil)
    #expect(seen.membership?.leader == nil)
    #expect(seen.disagreements == ["only 1 of 3 voters follow a"])
    let verdict = seen.membership?.judge(.stop, on: NodeName("c"))
    #expect(verdict?.decision == .refuse)
    #expect(verdict?.reason == "the cluster has no leader")
  }

  @Test func aClusterThatOthersDependOnNeedsAQuorumAndALeader() {
    func spare(_ reports: NodeReport...) -> Int { agree(reports).spareVotes }
    #expect(spare(view("a"), view("b"), view("c")) == 1)
    #expect(spare(view("a"), view("b"), unreachable("c")) == 0)
    #expect(spare(view("a"), unreachable("b"), unreachable("c")) < 0)
    #expect(spare(view("a"), view("b", leader: nil), view("c", leader: nil)) < 0)
  }

  @Test func anUnlistedLeaderDoesNotCount() {
    #expect(agree(["a", "b", "c"].map { view($0, leader: "z") }).membership?.leader == nil)
  }

  @Test func theOrderOfReportsDoesNotMatter() {
    let reports = [view("a"), view("b"), view("c", term: 6), unreachable("d")]
    let first = agree(reports).membership
    #expect(agree(reports.reversed()).membership == first)
  }
}

/// The answer of an etcd learner: alive, but not allowed to list the members.
private func learnerView(_ node: String) -> NodeReport {
  NodeReport(
    node: NodeName(node),
    answer: .view(
      MemberView(
        reporter: NodeName(node), cluster: "k", selfID: MemberID(node), leader: nil, term: 7, index: 90,
        isHealthy: true, members: nil)))
}
