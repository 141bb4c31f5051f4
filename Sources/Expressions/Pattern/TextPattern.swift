/// A regular expression that must match a whole text.
package struct TextPattern {
  private let expression: RegularExpression

  package init(_ pattern: String) throws(PatternError) {
    // Compile the pattern alone first: its unbalanced parentheses could match those added below.
    _ = try RegularExpression(pattern)
    expression = try RegularExpression("\\A(?:\(pattern))\\z")
  }

  /// Also false if matching would take too long.
  package func matches(_ text: String) -> Bool {
    (try? expression.firstMatch(in: .init(text), from: 0, retries: 200_000)) != nil
  }
}
