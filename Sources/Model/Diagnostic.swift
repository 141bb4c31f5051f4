/// A problem in a file or an input. Diagnostics are collected, sorted and printed together.
package struct Diagnostic: Hashable, Codable, Sendable {
  package enum Severity: String, Codable, Sendable {
    case error, warning
  }

  package var severity: Severity
  /// A stable identifier such as `unknown-key`.
  package var code: String
  /// What happened, without a final full stop.
  package var message: String
  package var location: SourceLocation?
  /// What to type next, or "did you mean".
  package var help: String?
  /// Related places, such as the first definition of a name.
  package var notes: [Note]

  package struct Note: Hashable, Codable, Sendable {
    package var message: String
    package var location: SourceLocation?
    package init(_ message: String, at location: SourceLocation? = nil) {
      self.message = message
      self.location = location
    }
  }

  package init(
    _ severity: Severity = .error, _ code: String, _ message: String, at location: SourceLocation? = nil,
    help: String? = nil, notes: [Note] = []
  ) {
    self.severity = severity
    self.code = code
    self.message = message
    self.location = location
    self.help = help
    self.notes = notes
  }

  package func at(_ location: SourceLocation) -> Diagnostic {
    Diagnostic(severity, code, message, at: location, help: help, notes: notes)
  }
}

/// Throws diagnostics where belay cannot continue.
package struct DiagnosticList: Error, Sendable {
  package var diagnostics: [Diagnostic]
  package init(_ diagnostics: [Diagnostic]) { self.diagnostics = diagnostics }
}

extension Sequence<Diagnostic> {
  package var hasErrors: Bool { contains { $0.severity == .error } }
}

/// A short, quoted form of a text for messages.
package func quoted(_ text: String) -> String {
  let limit = 60
  let line = text.prefix { !$0.isNewline }
  let isCut = line.count > limit || line.endIndex < text.endIndex
  return "\"\(line.prefix(limit))\(isCut ? "…" : "")\""
}
