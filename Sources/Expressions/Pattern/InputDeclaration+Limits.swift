package import Model

extension InputDeclaration {
  /// A description of the valid values, such as `at most 3`. Nil if `text` is valid.
  package func mismatch(_ text: String) -> String? {
    if isOptional, text == Self.noNode { return nil }
    if let problem = type.mismatch(text) { return problem }
    if let pattern = limits.pattern, let compiled = try? TextPattern(pattern), !compiled.matches(text) {
      return "a text that matches \(pattern)"
    }
    guard let number = type.number(text) else { return nil }
    if let min = limits.min, number.isLess(than: min.number) { return "at least \(min.text)" }
    if let max = limits.max, max.number.isLess(than: number) { return "at most \(max.text)" }
    return nil
  }
}
