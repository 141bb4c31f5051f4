/// Why belay cannot use a file, and what to do about it. The caller adds where the file is named.
package struct FileProblem: Error, Hashable, Sendable {
  package var code: String
  package var message: String
  package var help: String?
  /// The position inside the file, if the problem has one.
  package var location: SourceLocation?

  package init(_ code: String, _ message: String, help: String? = nil, at location: SourceLocation? = nil) {
    self.code = code
    self.message = message
    self.help = help
    self.location = location
  }

  package func diagnostic(at location: SourceLocation? = nil) -> Diagnostic {
    Diagnostic(.error, code, message, at: location ?? self.location, help: help)
  }
}
