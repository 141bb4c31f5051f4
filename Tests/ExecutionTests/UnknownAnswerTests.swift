import Execution
import Model
import Planning
import TestSupport
import Testing

/// Rule 2 for conditions. jq knows only yes and no, and says yes to each condition that fails here.
@Suite struct UnknownAnswerTests {
  private static let act =
    "change: { act: Change it, at: n1, run: echo act >> acts, rollback: echo undo >> acts"

  @Test(arguments: [
    (".lag < 5", "{}", ".lag is missing"), (".lag < 5", #"{"lag":1}"#, nil),
    ("(.lag // 0) < 5", "{}", nil), (".lag < 5 or .idle", #"{"idle":true}"#, nil),
    (".own >= .leader", #"{"own":3}"#, ".leader is missing"), (".own >= .leader", "{}", ".own is missing"),
    ("any(.lag > 5) | not", #"[{"lag":1},{}]"#, ".lag is missing"),
    ("any(.lag < 5)", #"[{},{"lag":1}]"#, nil),
    (".free > 10", #"{"free":"3"}"#, #".free is "3", which is not a number"#),
    (".[].ok", #"[{"ok":true},{"ok":false}]"#, "false for others"),
    (".[].ok", #"[{"ok":true},{"ok":1}]"#, nil),
  ])
  func precondition(_ query: String, _ output: String, _ refusal: String?) async throws {
    let bench = try Bench(
      "look: { diagnose: Look, at: n1, run: cat output, parse: json, expect: '\(query)' }")
    _ = try await bench.machines[NodeName("n1")]?.run("echo '\(output)' > output")
    let found = try await bench.survey(bench.transport()).refusals.first?.reason
    #expect(refusal.map { found?.contains($0) == true } ?? (found == nil), "\(found ?? "it passes")")
  }

  @Test(arguments: [("index", true), ("lag", false)])
  func guardsAndConditions(_ field: String, _ isKnown: Bool) async throws {
    let query = "'$cluster.members | all(.\(field) < 50)'"
    for bench in [
      try Bench("\(Self.act), when: \(query) }"),
      try Bench(
        "go: { act: Go, at: n2, run: 'true', effect: { restart: n2 }, rollback: none, because: it is over }",
        system: "guards:\n  near: { on: stop, require: \(query), because: a member is behind }"),
    ] {
      let reasons = try await bench.survey(bench.transport()).refusals.map(\.reason)
      #expect(reasons.map { $0.hasSuffix(".lag is missing") } == (isKnown ? [] : [true]), "\(reasons)")
    }
  }

  @Test(arguments: [
    ("verify: Well, expect: '$cluster.members | all(.healthy)', within: 1s", ExitCode.rolledBack),
    ("verify: Well, expect: '$cluster.leader != \"n1\"', within: 1s", .rolledBack),
    ("verify: Well, at: n1, run: 'true', expect: '$here.member.leads | not', within: 1s", .rolledBack),
    ("verify: Well, when: '$cluster.members | any(.healthy | not)', expect: 'false'", .rolledBack),
    // These checks pass. The run still does not call a broken cluster done.
    ("verify: Down, expect: '$cluster.agreed == false and $cluster.members == []'", .interrupted),
    ("verify: Down, expect: '$cluster.nodes | all(.state != \"serves\")'", .interrupted),
  ])
  func afterAnActHasBrokenEachMember(_ check: String, _ exit: ExitCode) async throws {
    let bench = try Bench(
      """
      break: { act: Break it, at: members, run: mv view.json old, rollback: mv old view.json }
      check: { \(check) }
      """)
    #expect(try await bench.start(bench.transport()) == exit)
  }

  @Test(arguments: [("keys", false), ("prometheus", false), ("text", true)])
  func questionThatPrintsNothing(_ format: String, _ isAnAnswer: Bool) async throws {
    let bench = try Bench(
      "well: { diagnose: Well, expect: $before.healthy }", question: "load: { run: 'true', parse: \(format) }"
    )
    #expect(try await bench.survey(bench.transport()).isApplicable == isAnAnswer)
  }

  @Test func groupsThatNoMemberLists() async throws {
    let bench = try Bench("well: { diagnose: Well, expect: $before.healthy }")
    for node in bench.machines.values { _ = try await node.run(#"sed -i 's/^{/{"groups":null,/' view.json"#) }
    #expect(try await bench.survey(bench.transport()).before?.incomplete.count == 3)
  }

  @Test func maskOfASecretIsNoValue() async throws {
    let bench = try Bench("read: { diagnose: Read, at: n1, run: echo \(Secret.shown), out: { token: . } }")
    let plan = try await Survey(
      transport: bench.transport(), observer: nil, secrets: ["token": Secret("hunter2")]
    )
    .plan(with: bench.planner, hostKeys: [:])
    #expect(plan.refusals.first?.reason.contains("the output token holds a secret") == true)
  }

  @Test func preconditionOnAClusterThatGivesNoAnswer() async throws {
    let bench = try Bench(
      "well: { diagnose: Well, expect: '$before.members | all(.healthy)' }\n\(Self.act) }")
    try bench.show(members: [])
    let plan = try await bench.survey(bench.transport())
    #expect(plan.refusals.first?.reason.hasSuffix("no member answered") == true)
  }
}
