import Execution
import Model
import Planning
import Platform
import Testing

/// The meaning of "restored".
@Suite struct RestorationTests {
  private enum State: Sendable {
    /// The node gives a view with this health and these facts.
    case answers(Bool, Value.Object)
    case noView, unreachable
  }

  private static func cluster(_ third: State) -> Observation {
    let names = ["n1", "n2", "n3"]
    let members = names.map {
      MemberView.ReportedMember(id: MemberID($0), name: $0, isLearner: false, node: NodeName($0), record: [:])
    }
    return agree(
      names.map { name in
        var state = State.answers(true, [:])
        if name == "n3" { state = third }
        let answer: NodeReport.Answer =
          switch state {
          case .noView: .noView("connection refused")
          case .unreachable: .unreachable(why: "no route", help: nil)
          case .answers(let isHealthy, let own):
            .view(
              MemberView(
                reporter: NodeName(name), cluster: "k", selfID: MemberID(name), leader: MemberID("n1"),
                term: 1,
                index: 1, isHealthy: isHealthy, members: members, own: own))
          }
        return NodeReport(node: NodeName(name), answer: answer)
      })
  }

  @Test(
    "guarantee 6: a run that may have lost data is not rolled back, though all undos succeed",
    arguments: [
      ("early", ExitCode.rolledBack), ("between", .needsOperator), ("whole", .needsOperator),
      ("last", .rolledBack),
    ])
  func lostData(failing: String, end: ExitCode) async throws {
    func check(_ name: String) -> String { "verify: Check, at: n1, run: '\(name != failing)'" }
    let bench = try Bench(
      """
      write: { act: Write, at: n1, run: 'echo x >> ${here.home}/acts', rollback: { run: 'echo undo >> ${here.home}/acts' } }
      early: { \(check("early")) }
      move: { act: Move, at: n1, run: 'true', rollback: { run: 'true' } }
      between: { \(check("between")) }
      whole: { \(check("whole")), finds_loss: true }
      last: { \(check("last")) }
      """)
    #expect(try await bench.start(bench.transport()) == end)
    #expect(bench.acts() == ["x", "undo"])
    let summary = try bench.replay().machine.summary(exit: end, run: bench.run)
    #expect(summary.happened.hasSuffix("data may be lost") == (end == .needsOperator))
  }

  @Test("guarantee 6: an interruption before the check for lost data does not prove that none is lost")
  func interruptedBeforeTheCheck() async throws {
    let bench = try Bench(
      """
      move: { act: Move, at: n1, run: 'true', rollback: { run: 'true' } }
      whole: { verify: Check, at: n1, run: 'true', finds_loss: true }
      """)
    let rehearsal = Rehearsal(step: StepID("move"), moment: .after)
    let end = try await bench.start(bench.transport(), rehearsal: rehearsal)
    #expect(end == .needsOperator)
    let summary = try bench.replay().machine.summary(exit: end, run: bench.run)
    #expect(summary.happened.hasSuffix("the check whole has not run, so data may be lost"))
  }

  @Test(
    "guarantee 6: a member that is worse than before is not restored, though it was unhealthy before as well",
    arguments: [
      (State.answers(true, [:]), State.answers(true, [:]), nil, [String]()),
      (.answers(true, [:]), .answers(false, [:]), nil, ["n3 was healthy and is unhealthy"]),
      // A replica that lagged but answered reads now refuses connections.
      (.answers(false, [:]), .noView, nil, ["n3 answered, and does not answer now"]),
      (.answers(false, [:]), .unreachable, nil, ["n3 answered, and does not answer now"]),
      (.noView, .noView, nil, []), (.noView, .answers(true, ["state": "running"]), nil, []),
      // If the view has a `state`, it is compared.
      (
        .answers(false, ["state": "running"]), .answers(false, ["state": "stopped"]), nil,
        ["n3 was \"running\" and is \"stopped\""]
      ),
      // The system can name other values to compare. Then only those count.
      (
        .answers(true, ["alarms": "", "version": "3.4", "state": "a"]),
        .answers(true, ["alarms": "NOSPACE", "version": "3.4", "state": "b"]), "{alarms, version}",
        ["alarms of n3 was \"\" and is \"NOSPACE\""]
      ),
    ])
  private func comparison(before: State, after: State, compare: String?, differences: [String]) throws {
    let place = SourceLocation(file: "system.yaml", line: 1, column: 1)
    let judge = try RestorationJudge(compare.map { ScalarText($0, at: place) })
    #expect(
      judge.judge(Self.cluster(after), against: Self.cluster(before))
        == (differences.isEmpty ? .restored : .differs(differences)))
  }

  @Test("rule 2: two failures of `compare:` are not two equal observations") func failingComparison() throws {
    let place = SourceLocation(file: "system.yaml", line: 1, column: 1)
    let judged = try RestorationJudge(ScalarText("{slots, roles: (.roles | sort)}", at: place)).judge(
      Self.cluster(.answers(true, ["slots": 1])), against: Self.cluster(.answers(true, ["slots": 2])))
    #expect("\(judged)".contains("could not compare n3"))
  }

  @Test(
    "guarantee 6: a copy that broke is a difference, although its group has a quorum",
    arguments: [
      (0, 0, Restoration.restored), (1, 1, .restored), (1, 0, .restored), (2, 1, .restored),
      (0, 1, .differs(["the copy of stream events on n3 does not work"])),
      (1, 2, .differs(["2 copies on n3 do not work, and 1 did not before"])),
    ])
  private func copies(before: Int, after: Int, judged: Restoration) throws {
    func cluster(broken: Int) -> Observation {
      var seen = Self.cluster(.answers(true, [:]))
      seen.membership?.groups = MemberGroups(listed: [
        ["name": "stream events", "members": ["n1", "n2", "n3"], "down": broken > 0 ? ["n3"] : []],
        ["name": "stream orders", "members": ["n1", "n2", "n3"], "down": broken > 1 ? ["n3"] : []],
      ])
      return seen
    }
    #expect(
      try RestorationJudge(nil).judge(cluster(broken: after), against: cluster(broken: before)) == judged)
  }

  /// One node of three answers, as when the quorum is lost. No membership is agreed on.
  private static func remains(_ report: NodeReport.Answer, down: String? = nil) -> Observation {
    agree([NodeReport(node: NodeName("n1"), answer: report, down: down)])
  }

  private static func view(_ isHealthy: Bool, _ members: [String] = ["n1", "n2", "n3"]) -> NodeReport.Answer {
    .view(
      MemberView(
        reporter: NodeName("n1"), cluster: "k", selfID: MemberID("n1"), leader: nil, term: 1, index: 1,
        isHealthy: isHealthy,
        members: members.map {
          MemberView.ReportedMember(
            id: MemberID($0), name: $0, isLearner: false, node: NodeName($0), record: [:])
        }))
  }

  @Test(
    "guarantee 6: where no members were agreed on before the run, each node must answer as it did",
    arguments: [
      (remains(view(false)), remains(view(false)), Restoration.restored),
      (remains(view(false)), remains(.noView("refused")), .differs(["n1 answered, and does not answer now"])),
      (remains(view(false)), remains(view(false, ["n1"])), .differs(["n1 lists other members than before"])),
      (
        remains(.noView("refused")), remains(.noView("refused")),
        .unknown(reason: "could not check n1: refused")
      ),
      (remains(.noView("refused"), down: "stopped"), remains(.noView("refused"), down: "stopped"), .restored),
      (
        remains(.noView("refused")), remains(view(true)),
        .differs(["n1 gave no answer before the run, and gives one now"])
      ),
    ])
  private func withoutMembership(before: Observation, after: Observation, judged: Restoration) throws {
    #expect(before.membership == nil)
    #expect(try RestorationJudge(nil).judge(after, against: before) == judged)
  }
}
