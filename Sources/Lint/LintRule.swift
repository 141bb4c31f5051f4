import Expressions
package import Model

/// A lint rule. docs/lint.md explains each of them, with an example that the tests check.
package struct LintRule: Sendable {
  enum Check: Sendable {
    case command(@Sendable (LintCommand, LintScript) -> [LintFinding])
    case script(@Sendable (LintScript) -> [LintFinding])
    case runbook(@Sendable (LintRunbook) -> [LintFinding])
    case system(@Sendable (ClusterSystem) -> [LintFinding])
    case inventory(@Sendable (Inventory) -> [LintFinding])

    /// Reports the word of a command that `find` returns.
    static func word(_ message: String, _ find: @escaping @Sendable (LintCommand) -> ShellCommand.Word?)
      -> Check
    {
      .command { command, script in find(command).map { [script.finding(message, at: $0)] } ?? [] }
    }
  }

  package let id: String
  package let severity: Diagnostic.Severity
  /// The default help text for findings of this rule.
  let help: String
  let check: Check

  init(
    _ id: String, severity: Diagnostic.Severity = .warning, help: String, check: Check
  ) {
    self.id = id
    self.severity = severity
    self.help = help
    self.check = check
  }
}

/// A problem that a rule found, with its place.
struct LintFinding {
  /// The position is computed only if the finding is shown, because that takes time.
  let diagnostic: (LintRule) -> Diagnostic

  /// Without `help` or `severity`, the finding has those of its rule.
  init(
    _ message: String, at location: @autoclosure @escaping () -> SourceLocation, help: String? = nil,
    notes: [Diagnostic.Note] = [], severity: Diagnostic.Severity? = nil
  ) {
    diagnostic = { rule in
      Diagnostic(
        severity ?? rule.severity, rule.id, message, at: location(), help: help ?? rule.help, notes: notes)
    }
  }
}
