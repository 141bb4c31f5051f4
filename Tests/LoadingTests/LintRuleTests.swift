import Lint
import Loading
import Model
import Testing

@Suite struct LintRuleTests {
  @Test func everyRuleHasAnIdentifierOfItsOwn() {
    let ids = LintRule.all.map(\.id)
    #expect(Set(ids).count == ids.count)
    for id in ids { #expect(id.wholeMatch(of: /[a-z0-9]+(-[a-z0-9]+)*/) != nil, "\(id)") }
  }

  @Test func commandNamesReportsTheProgramThatIsIgnored() throws {
    let example = try #require(LintExample(rule: "command-names"))
    #expect(example.diagnostics(of: example.wrong).map(\.message).contains("\"etcdctl\" is not looked for"))
  }

  private static func act(_ name: String, _ verb: String, at node: String = "n1", effect: String? = nil)
    -> String
  {
    "\(name): { act: t, at: \(node), run: systemctl \(verb) etcd, \(effect.map { "effect: { \($0) }," } ?? "") rollback: none, because: it is a test }"
  }

  private static let stops: [([String], Bool)] = [
    ([act("a", "stop", effect: "stop: n1"), act("b", "kill")], false),
    ([act("a", "stop", effect: "stop: n1"), act("b", "start", effect: "start: n1"), act("c", "stop")], true),
    ([act("a", "stop", at: "n2", effect: "stop: n1")], true),
    (
      [
        act("a", "stop", effect: "stop: n1").replacing("act: t", with: "act: t, when: $before.agreed"),
        act("b", "kill"),
      ], true
    ),
    ([act("a", "restart", at: "leader", effect: "restart: n1")], true),
    (["a: { diagnose: t, at: members, run: systemctl stop etcd }"], true),
    (["a: { diagnose: t, at: members, run: systemctl is-active etcd }"], false),
  ]

  @Test(arguments: [
    ("at: members, run: mv /var/lib/etcd /old", "wipe-without-effect"),
    ("at: n2, effect: { wipe: n1 }, run: rm -rf /var/lib/etcd", "wipe-without-effect"),
    ("at: n1, effect: { wipe: n1 }, run: mv /var/lib/etcd /old", nil),
    ("at: n1, run: 'systemctl restart ${steps.find.name}'", "stop-without-effect"),
    ("at: n1, run: dpkg -i etcd-server.deb", "stop-without-effect"),
  ])
  func changesThatNoGuardWouldJudge(act: String, rule: String?) {
    let steps = """
      find: { diagnose: t, at: n1, run: hostname, out: { name: . } }
      a: { act: t, \(act), rollback: none, because: it is a test }
      """
    let found = diagnostics(ofRunbook: lintedRunbook(steps: steps)).map(\.code)
    #expect(found.first { $0.hasSuffix("-without-effect") } == rule)
  }

  @Test(arguments: stops) func onlyTheRightEffectCoversAStop(steps: [String], isFound: Bool) {
    let found = diagnostics(ofRunbook: lintedRunbook(steps: steps.joined(separator: "\n")))
    #expect(
      found.contains { $0.code == "stop-without-effect" && $0.severity == .error } == isFound, "\(found)")
  }

  /// Tests each rule with the examples that docs/lint.md shows.
  @Test(arguments: LintRule.all.map(\.id))
  func aRuleFiresOnItsExampleAndIsSilentOnTheOther(_ id: String) throws {
    let example = try #require(LintExample(rule: id))
    let found = example.diagnostics(of: example.wrong)
    #expect(found.map(\.code).contains(id), "\(found.map { "\($0.code): \($0.message)" })")
    // The corrected example must have no other diagnostics either.
    let rest = example.diagnostics(of: example.corrected)
    #expect(rest == [], "\(rest.map { "\($0.code): \($0.message)" })")
    // The wrong example must be valid apart from lint warnings.
    let ids = Set(LintRule.all.map(\.id))
    #expect(found.filter { !ids.contains($0.code) } == [])
  }
}
