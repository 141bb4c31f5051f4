package import Model
internal import Synchronization

/// A query in `expect`, `when`, `landed` or `out`. belay evaluates a documented part of jq itself, with the same
/// results and messages as jq 1.6. Steps, depth and sizes are limited.
package struct Query: Sendable, Hashable {
  package let text: String
  /// Every `$name` that the query does not define itself, in the order of the text.
  package let variables: [VariableUse]
  let root: QueryNode
  private let catchesErrors: Bool

  package struct VariableUse: Sendable, Hashable {
    /// Without the `$`.
    package var name: String
    /// The bytes of `$name` and the fields directly after it.
    package var offset: Int
    package var length: Int
    /// The fields directly after it: `member` and `id` in `$node.member.id`.
    package var path: [String]
  }

  /// Compiles a query. The result is cached, because a run evaluates the same queries many times.
  package static func compile(_ text: String) throws(QueryError) -> Query {
    // Swift treats some strings with different bytes as equal, so compare the bytes too.
    if let known = cache.withLock({ $0[text] }), sameBytes(known.text, text) { return known }
    var parser = try QueryParser(text)
    let root = try parser.query()
    let query = Query(
      text: text, variables: parser.variables, root: root, catchesErrors: parser.catchesErrors)
    guard text.utf8.count <= cacheLimit.textBytes else { return query }
    cache.withLock { known in
      if known.count >= cacheLimit.queries { known = [:] }
      known[text] = query
    }
    return query
  }

  private static let cache = Mutex<[String: Query]>([:])
  /// The cache is limited, because queries may come from anywhere.
  private static let cacheLimit = (queries: 512, textBytes: 4096)

  package static func == (a: Query, b: Query) -> Bool { sameBytes(a.text, b.text) }
  package func hash(into hasher: inout Hasher) { hasher.combine(text) }

  /// All results of the query for this input.
  package func evaluate(
    _ input: Value, _ bindings: [String: Value] = [:], limits: QueryLimits = .standard
  ) throws(QueryError) -> [Value] {
    var outputs: [Value] = []
    try run(input, evaluator(bindings, limits)) { value in
      guard outputs.count < limits.outputs else {
        throw exceeded("the query gives more than \(limits.outputs) values")
      }
      outputs.append(value)
    }
    return outputs
  }

  /// The first result, or null. Later results are not computed.
  package func firstValue(
    _ input: Value, _ bindings: [String: Value] = [:], limits: QueryLimits = .standard
  ) throws(QueryError) -> Value {
    var first: Value?
    try run(input, evaluator(bindings, limits)) { value in
      first = value
      throw Interrupt.stop(Evaluator.wholeQuery)
    }
    return first ?? .null
  }

  /// Whether the first result is neither null nor false. A query without results is not true.
  package func isTrue(
    _ input: Value, _ bindings: [String: Value] = [:], limits: QueryLimits = .standard
  ) throws(QueryError) -> Bool {
    try firstValue(input, bindings, limits: limits).isTruthy
  }

  func evaluator(_ bindings: [String: Value], _ limits: QueryLimits = .standard) -> Evaluator {
    Evaluator(globals: bindings, limits: limits, defersLast: !catchesErrors)
  }

  func run(_ input: Value, _ evaluator: Evaluator, _ emit: Emit) throws(QueryError) {
    do {
      try placingErrors(at: Span(start: 0, end: text.utf8.count)) {
        try evaluator.evaluate(root, input, nil, emit)
      }
    } catch Interrupt.failure(let value, let span) {
      throw QueryError(value.stringValue ?? "\(value.json()) (not a string)", at: span)
    } catch Interrupt.limit(let text, let span) {
      throw QueryError(text, at: span, help: "queries are bounded so that none can hang a run")
    } catch {
      // Only `Interrupt.stop` is left: the caller has enough values.
    }
  }
}

extension Value {
  var isTruthy: Bool {
    switch self {
    case .null, .bool(false): false
    default: true
    }
  }
}
