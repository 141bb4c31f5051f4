package import Model

/// A lint rule. docs/lint.md explains each of them, with an example that the tests check.
package struct LintRule: Sendable {
  enum Check: Sendable {
    case command(@Sendable (LintCommand, LintScript) -> [LintFinding])
    case script(@Sendable (LintScript) -> [LintFinding])
    case runbook(@Sendable (LintRunbook) -> [LintFinding])
    case system(@Sendable (ClusterSystem) -> [LintFinding])
    case inventory(@Sendable (Inventory) -> [LintFinding])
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

/// What a rule found, and where.
struct LintFinding {
  private enum Place {
    case known(SourceLocation)
    /// A byte range in a command. Its line is computed only if the finding is shown.
    case bytes(Range<Int>, ScalarText)
  }

  private var message: String
  private var place: Place
  /// Nil means the rule's own.
  private var help: String?
  private var notes: [Diagnostic.Note]
  /// Nil means the rule's own.
  var severity: Diagnostic.Severity?

  init(_ message: String, at location: SourceLocation, help: String? = nil, notes: [Diagnostic.Note] = []) {
    self.message = message
    self.place = .known(location)
    self.help = help
    self.notes = notes
  }

  init(
    _ message: String, at range: Range<Int>, of text: ScalarText, help: String? = nil,
    notes: [Diagnostic.Note] = []
  ) {
    self.message = message
    self.place = .bytes(range, text)
    self.help = help
    self.notes = notes
  }

  func diagnostic(_ rule: LintRule) -> Diagnostic {
    let location =
      switch place {
      case .known(let location): location
      case .bytes(let range, let text): text.location(atByte: range.lowerBound, length: range.count)
      }
    return Diagnostic(
      severity ?? rule.severity, rule.id, message, at: location, help: help ?? rule.help, notes: notes)
  }
}
