internal import Model

extension QueryParser {
  // MARK: Objects

  mutating func object() throws(QueryError) -> QueryNode {
    let start = current.span.start
    advance()
    var members: [QueryNode.Member] = []
    while current.kind != .symbol("}") {
      members.append(try member())
      if !take(",") { break }
    }
    guard take("}") else {
      throw unexpected(
        expected: "',' or '}'", help: "put a value with an operator in parentheses: {a: (1 + 2)}")
    }
    return try node(.object(members), from: start)
  }

  private mutating func member() throws(QueryError) -> QueryNode.Member {
    let token = current
    guard let key = try objectKey() else {
      throw unexpected(expected: "a key", help: "put a key that is not a plain name in quotes or parentheses")
    }
    switch token.kind {
    case .variable(let name): return (key, try node(variable(name, at: token.span), from: token.span.start))
    case .format where previousEnd == token.span.end: throw unexpected(expected: "a string")
    case .name(let name) where Self.reservedWords.contains(name): try expect(":", "after the key")
    case .symbol("("): try expect(":", "after the key")
    default: guard take(":") else { return (key, nil) }
    }
    return (key, try memberValue())
  }

  /// The key of a member in an object or a pattern; nil if none stands here.
  mutating func objectKey() throws(QueryError) -> QueryNode? {
    switch current.kind {
    case .variable(let name), .name(let name): try literal(.string(name))
    case .string, .format: try string()
    default: take("(") ? try pipe(until: ")", "after the key") : nil
    }
  }

  /// As in jq, a member's value is a term, a negated term or a pipe of these. Anything else needs parentheses.
  private mutating func memberValue() throws(QueryError) -> QueryNode {
    try nested { (parser) throws(QueryError) in
      let start = parser.current.span.start
      var stages: [QueryNode] = []
      repeat {
        let stageStart = parser.current.span.start
        var negations = 0
        while parser.take("-") { negations += 1 }
        var stage = try parser.term()
        for _ in 0..<negations {
          stage = try parser.node(.builtIn(Native.negation, arguments: [stage]), from: stageStart)
        }
        stages.append(stage)
      } while parser.take("|")
      return stages.count == 1 ? stages[0] : try parser.node(.pipe(stages), from: start)
    }
  }

  // MARK: Calls

  mutating func call(_ name: String) throws(QueryError) -> QueryNode {
    let nameSpan = current.span
    advance()
    var arguments: [QueryNode] = []
    if take("(") {
      repeat { arguments.append(try pipe()) } while take(";")
      try expect(")", "after the arguments of `\(name)`")
    }
    return try node(function(name, arguments, at: nameSpan), from: nameSpan.start)
  }

  func function(_ name: String, _ arguments: [QueryNode], at span: Span) throws(QueryError) -> QueryNode.Kind
  {
    let signature = "\(name)/\(arguments.count)"
    if let id = scope.lastIndex(of: signature) { return .local(id: id, arguments: arguments) }
    if arguments.isEmpty, let constant = Self.constants[name] { return .literal(constant) }
    guard let function = Native.table[signature] ?? Prelude.function(signature) else {
      let local = scope.filter { !$0.hasPrefix("$") }
      throw UnknownFunction(name: name, arity: arguments.count, local: local).error(at: span)
    }
    return .builtIn(function, arguments: arguments)
  }

  private static let constants: [String: Value] = [
    "null": .null, "true": .bool(true), "false": .bool(false), "nan": .number(.nan),
    "infinite": .number(.infinity),
  ]
}
