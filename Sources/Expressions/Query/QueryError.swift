/// Why a query does not compile or gives no value, with the position in its text.
package struct QueryError: Error, Sendable, Equatable {
  package var message: String
  /// The start of the wrong part, in bytes.
  package var offset: Int
  package var length: Int
  package var help: String?

  package init(_ message: String, offset: Int, length: Int, help: String? = nil) {
    self.message = message
    self.offset = offset
    self.length = length
    self.help = help
  }

  init(_ message: String, at span: Span, help: String? = nil) {
    self.init(message, offset: span.start, length: max(1, span.end - span.start), help: help)
  }

  static func unsupported(_ text: String, at span: Span, help: String?) -> QueryError {
    QueryError("`\(text)` is outside the part of jq that belay evaluates", at: span, help: help)
  }
}

/// A byte range in a query's text. `hidden` means a built-in definition.
struct Span: Sendable, Hashable {
  var start: Int
  var end: Int

  static let hidden = Span(start: -1, end: -1)
}

/// Limits for a query. Normal queries need a few hundred steps; the limits only stop queries that would hang.
package struct QueryLimits: Sendable, Hashable {
  /// One step is one evaluation of a node, or eight visited elements of a value.
  package var steps = 1_000_000
  /// Nested evaluations.
  package var depth = 10_000
  /// Results of the whole query.
  package var outputs = 100_000
  package var stringBytes = 16 << 20
  /// The nesting depth of the values that a query builds. The rest of belay relies on this limit too.
  package var valueDepth = 256
  package var patternRetries = 1_000_000

  package static let standard = QueryLimits()

  package init() {}
}
