import Lint
import Loading
import Model
import Testing

@Suite struct LintPageTests {
  private static let page = try? fixture("../../../docs/lint.md").text

  @Test func thePageExplainsEachRuleOnce() {
    #expect(Explanation.all.suffix(LintRule.all.count).map(\.codes) == LintRule.all.map { [$0.id] })
    for severity in [Diagnostic.Severity.error, .warning] {
      let links = LintRule.all.filter { $0.severity == severity }.map { "[`\($0.id)`](#\($0.id))" }
      expect("\(severity == .error ? "Errors" : "Warnings"): \(links.joined(separator: " · "))")
    }
  }

  @Test func thePageSaysWhatNoRuleCanFind() {
    for defect in Defect.all {
      if let onlyARun = defect.onlyARun { expect("| \(defect.what) | \(onlyARun) |") }
    }
  }

  private func expect(_ line: String) {
    #expect(Self.page?.contains("\n\(line)\n") == true, "docs/lint.md needs this line: \(line)")
  }
}
