import Loading
import Model
import Testing

/// Where `on_failure: pause` is allowed, and what `rolling:` may contain.
@Suite struct PauseRuleTests {
  private static let loop = "for: { m: members }, on_failure: pause"
  private static let ask = "{ diagnose: Ask, at: leader, run: uptime }"

  private func load(_ steps: String) -> [Diagnostic] {
    let text = "runbook: etcd/x\nsummary: s\nsteps:\n" + steps
    return loadRunbook(
      SourceFile(path: "r.yaml", text: text), name: nil,
      templates: { _ throws(FileProblem) in throw FileProblem("no-such-template", "none") }
    ).diagnostics
  }

  @Test func theLastStepMayPause() {
    #expect(load("  a: \(Self.ask)\n  b: { \(Self.loop), steps: { c: \(Self.ask) } }\n").isEmpty)
  }

  @Test(arguments: [
    ("steps: { b: { diagnose: Ask, run: uptime, needs: [] } }", "misplaced-key"),
    ("after: { stop: \(ask) }", "bad-name"), ("within: soon", "bad-value"), ("servise: etcd", "unknown-key"),
    ("steps: { b: { act: Do, run: 'true' } }", "missing-rollback"),
    ("steps: { b: { act: Do, run: 'true', rollback: { run: 'true', within: 1m } } }", "misplaced-key"),
    (
      "steps: { b: { act: Do, run: 'true', rollback: { run: 'true', verify: $clustr } } }", "unknown-variable"
    ),
  ])
  func aMistakeInARollingChangeIsReportedOnce(keys: String, code: String) {
    let found = load("  a: \(Self.ask)\nrolling:\n  \(keys)\n").filter { $0.severity == .error }
    #expect(found.map(\.code) == [code] && found[0].location?.line == 6, "\(found)")
  }

  @Test(arguments: [
    ("a: { \(loop), steps: { c: \(ask) } }\n  b: \(ask)", "last step"),
    ("a: \(ask)\n  b: { needs: [], \(loop), steps: { c: \(ask) } }", "last step"),
    ("a: { for: { n: members }, steps: { b: { \(loop), steps: { c: \(ask) } } } }", "loop within a loop"),
    ("a: { diagnose: Ask, at: leader, run: uptime, on_failure: pause }", "a step with \"for\""),
  ])
  func elsewhereItIsRefused(steps: String, says: String) {
    let found = load("  \(steps)\n")
    #expect(found.map(\.code) == ["misplaced-key"] && found[0].message.contains(says), "\(found)")
  }
}
