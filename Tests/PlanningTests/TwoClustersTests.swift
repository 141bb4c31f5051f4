import Model
import Planning
import Testing

/// A node that was started as its own cluster may have a newer term than all others. belay must not believe it alone.
@Suite struct TwoClustersTests {
  private func report(_ node: String, leader: String?, term: Int, members: [String]) -> NodeReport {
    NodeReport(
      node: NodeName(node),
      answer: .view(
        MemberView(
          reporter: NodeName(node), cluster: "k", selfID: MemberID(node), leader: leader.map { MemberID($0) },
          term: term, index: 1, isHealthy: leader != nil,
          members: members.map {
            MemberView.ReportedMember(
              id: MemberID($0), name: $0, isLearner: false, node: NodeName($0), record: [:])
          })))
  }

  @Test func aMajorityInAnOlderTermIsNoStraggler() throws {
    let all = ["a", "b", "c"]
    let seen = agree([
      report("a", leader: "a", term: 7, members: all), report("b", leader: "a", term: 7, members: all),
      report("c", leader: "c", term: 8, members: ["c"]),
    ])
    #expect(seen.membership == nil)
    let said = try #require(seen.disagreements.first)
    #expect(
      said.contains("a, b are a majority and follow a in term 7") && said.contains("two clusters"), "\(said)")
  }

  @Test(arguments: [nil, "a"]) func oneAloneIsAStraggler(_ leader: String?) {
    let all = ["a", "b", "c"]
    let seen = agree([
      report("a", leader: leader, term: 7, members: all), report("b", leader: "b", term: 8, members: all),
      report("c", leader: "b", term: 8, members: all),
    ])
    #expect(seen.membership?.leader?.label == "b")
    #expect(seen.disagreements.count == 1)
  }

  @Test(arguments: [nil, "c"]) func aMajorityThatStillElectsIsNoStraggler(_ leader: String?) {
    let all = ["a", "b", "c"]
    let seen = agree([
      report("a", leader: leader, term: 7, members: all), report("b", leader: nil, term: 6, members: all),
      report("c", leader: "c", term: 8, members: ["c"]),
    ])
    #expect(seen.membership == nil)
    #expect(seen.disagreements.first?.hasPrefix("a, b can elect a leader") == true, "\(seen.disagreements)")
  }

  @Test func aRecoveryMustLeaveOneCluster() {
    let (a, b) = (
      report("a", leader: "a", term: 8, members: ["a"]), report("b", leader: "b", term: 8, members: ["b"])
    )
    let recovery = Expectation(before: nil, effects: [], isRecovery: true)
    #expect(recovery.doubts(in: agree([a, b])).first?.contains("2 leaders") == true)
    #expect(recovery.doubts(in: agree([a])) == [])
  }

  @Test func membersThatWereRemovedInTurnAreNoMajority() {
    let seen = agree([
      report("a", leader: nil, term: 6, members: ["a", "b", "c"]),
      report("b", leader: nil, term: 7, members: ["b", "c"]),
      report("c", leader: "c", term: 8, members: ["c"]),
    ])
    #expect(seen.membership?.leader?.label == "c")
  }
}
