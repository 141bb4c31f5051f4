package import Model

extension Query {
  /// The answer of a condition: yes, no, or an error for unknown. jq itself says that `null < 5` and `"3" > 10`, so a
  /// missing measurement would pass each limit. An answer that depends on such a comparison is unknown.
  package func answer(_ input: Value, _ bindings: [String: Value] = [:]) throws(QueryError) -> Bool {
    let literal = evaluator(bindings)
    let found = try truth(input, literal)
    guard let mismatch = literal.firstMismatch else { return found }
    for guess in [false, true] {
      let guessing = evaluator(bindings)
      guessing.resultOfMismatches = guess
      if (try? truth(input, guessing)) != found { throw error(for: mismatch) }
    }
    return found
  }

  /// Whether a check passes. Only a yes needs evidence: a no keeps the sentence of its author.
  package func holds(_ input: Value, _ bindings: [String: Value] = [:]) throws(QueryError) -> Bool {
    guard try isTrue(input, bindings) else { return false }
    return try answer(input, bindings)
  }

  private func truth(_ input: Value, _ evaluator: Evaluator) throws(QueryError) -> Bool {
    var answers: Set<Bool> = []
    try run(input, evaluator) { answers.insert($0.isTruthy) }
    guard answers.count < 2 else {
      throw QueryError(
        "the condition is true for some values, and false for others", offset: 0, length: text.utf8.count,
        help: "combine them with all(…) or any(…)")
    }
    return answers.first ?? false
  }

  private func error(for mismatch: Mismatch) -> QueryError {
    let bytes = text.utf8.prefix(max(0, mismatch.span.end)).dropFirst(max(0, mismatch.span.start))
    let name = String(decoding: bytes, as: UTF8.self)
    let subject = name.isEmpty || name == "." || name.contains(where: \.isWhitespace) ? "a value" : name
    let problem =
      mismatch.value == .null
      ? "is missing" : "is \(mismatch.value.excerpt(limit: 40)), which is not a number"
    return QueryError(
      "belay could not check this: \(subject) \(problem)", at: mismatch.span,
      help: "convert a text with `tonumber`, and give an optional value a default with `//`")
  }
}

/// The side of `<`, `<=`, `>` or `>=` that makes the comparison meaningless.
struct Mismatch {
  let value: Value
  let span: Span

  init?(_ value: Value, at span: Span, against other: Value) {
    guard value == .null || value.numberValue == nil && other.numberValue != nil else { return nil }
    (self.value, self.span) = (value, span)
  }
}
