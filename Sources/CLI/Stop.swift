import Execution
import Journal
import Lab
import Loading
import Model
import Signing
import Transport

/// Ends a command with an exit code and a message.
struct Stop: Error {
  var code: ExitCode
  var message: String
  /// Printed below the message, one line each.
  var details: [String]
  var help: String?

  init(_ code: ExitCode, _ message: String, details: [String] = [], help: String? = nil) {
    self.code = code
    self.message = message
    self.details = details
    self.help = help
  }

  /// What belay says about an error, and its exit code.
  init(_ error: any Error) {
    switch error {
    case let stop as Stop: self = stop
    case let usage as UsageError: self.init(.usage, usage.message)
    case let problem as LoadProblem: self.init(DiagnosticList(problem.diagnostics))
    case let list as DiagnosticList:
      self.init(.invalid, list.diagnostics.first?.message ?? "a file has errors")
    // A run without a cluster locks only its journal.
    case JournalError.busy: self.init(.busy, "\(error)")
    case is JournalError: self.init(.journal, "\(error)")
    case is RunLog.Unreadable:
      self.init(.journal, "\(error)", help: "`belay journal verify` says what is wrong with it")
    case let failure as TransportFailure:
      self.init(.unreachable, "\(failure.node): \(failure.message)", help: failure.help)
    case let problem as SSHKeygen.Problem: self.init(.refused, problem.message, help: problem.help)
    case let lab as LabError: self.init(.internalError, lab.message, help: lab.help)
    default: self.init(.internalError, "\(error)")
    }
  }
}

/// Errors in files, with the files' texts to show the places.
struct LoadProblem: Error {
  var diagnostics: [Diagnostic]
  var sources: [SourceFile]
}

extension LoadResult {
  /// Returns the value or throws its errors. Prints warnings in both cases.
  func get(_ session: Session) throws -> Loaded {
    guard let value else { throw LoadProblem(diagnostics: diagnostics, sources: sources) }
    if !diagnostics.isEmpty { session.show(diagnostics, sources) }
    return value
  }
}

/// The command line is wrong. belay prints what to type instead and exits with 2.
struct UsageError: Error {
  var message: String
  init(_ message: String) { self.message = message }
}
