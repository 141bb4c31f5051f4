package import Model

/// Collects the diagnostics of one load, for all its readers.
package final class Problems {
  package private(set) var diagnostics: [Diagnostic] = []
  private var dropped: [Diagnostic.Severity: Int] = [:]
  /// A malicious file must not fill the screen or the memory.
  private let limit = 100
  /// Set while readers only describe their format for a schema. Then nothing is reported.
  package let recorder: SchemaRecorder?

  package init(recorder: SchemaRecorder? = nil) { self.recorder = recorder }

  /// From here on problems are only counted, so callers can skip expensive messages.
  package var isFull: Bool { diagnostics.count >= limit }

  package func report(_ diagnostic: Diagnostic) {
    guard recorder == nil else { return }
    guard !isFull else {
      dropped[diagnostic.severity, default: 0] += 1
      return
    }
    diagnostics.append(diagnostic)
  }

  package func error(
    _ code: String, _ message: String, at location: SourceLocation?, help: String? = nil,
    notes: [Diagnostic.Note] = []
  ) {
    report(Diagnostic(.error, code, message, at: location, help: help, notes: notes))
  }

  /// All diagnostics, in the order of the text. Those without a position come first.
  package func sorted() -> [Diagnostic] {
    let nowhere = SourceLocation(file: "", line: 0, column: 0)
    var all = diagnostics.sorted { $0.location ?? nowhere < $1.location ?? nowhere }
    for severity in [Diagnostic.Severity.error, .warning] {
      guard let count = dropped[severity] else { continue }
      all.append(
        Diagnostic(severity, "too-many-problems", "\(count) more \(severity.rawValue)s are not shown"))
    }
    return all
  }
}
