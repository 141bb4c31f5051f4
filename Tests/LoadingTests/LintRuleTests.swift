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
