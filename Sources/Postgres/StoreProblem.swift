/// Why a statement failed.
struct StoreProblem: Error, CustomStringConvertible {
  /// The SQLSTATE code; nil if the server gave no answer.
  var state: String?
  var message: String
  var description: String { message }

  /// Whether the same may succeed later: no answer, or a server that starts, stops, is full or is not the primary.
  var isTemporary: Bool {
    guard let state else { return true }
    return ["08", "53", "57", "40"].contains(String(state.prefix(2))) || state == "25006"
  }

  /// Whether the connection is gone, so that a new one may help.
  var isOfConnection: Bool { state.map { ["57P01", "57P02"].contains($0) } ?? true }

  var isDuplicate: Bool { ["23505", "42P07", "42710"].contains(state) }
  var isMissingTable: Bool { state == "42P01" }
}
