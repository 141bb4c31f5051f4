internal import Model

/// Expressions that start with a keyword: `if`, `try`, `reduce`, `foreach`, `def`, and `as`.
extension QueryParser {
  /// An operand of an infix operator, with any `?` after it.
  mutating func operand() throws(QueryError) -> QueryNode {
    let start = current.span.start
    var result = try bareOperand()
    while take("?") {
      catchesErrors = true
      result = try node(.attempt(result, handler: nil), from: start)
    }
    return result
  }

  private mutating func bareOperand() throws(QueryError) -> QueryNode {
    let start = current.span.start
    let outerNames = scope.count
    defer { scope.removeSubrange(outerNames...) }
    if let form = try form() { return try node(form, from: start) }
    let source = try term()
    guard take("as") else { return source }
    let pattern = try pattern(of: source)
    try expect("|", "before the query that uses the variable")
    let body = try pipe()
    return try node(.bind(pattern, body: body), from: start)
  }

  /// Nil if no keyword or minus sign stands here.
  private mutating func form() throws(QueryError) -> QueryNode.Kind? {
    switch current.kind {
    case .name("def"): try .define(definitionHead(), body: pipe())
    case .name("if"): try condition()
    case .name("try"): try attempt()
    case .name("reduce"), .name("foreach"): try fold()
    case .name(let word) where ["label", "break"].contains(word):
      throw .unsupported(word, at: current.span, help: "use first(…), limit(…) or until(…)")
    case .name(let word) where ["import", "include", "module"].contains(word):
      throw .unsupported(word, at: current.span, help: nil)
    case .symbol("-"): try negation()
    default: nil
    }
  }

  private mutating func negation() throws(QueryError) -> QueryNode.Kind {
    advance()
    let inner = try nested { (parser) throws(QueryError) in
      try parser.binary(minimum: BinaryOperator.multiply.precedence)
    }
    return .builtIn(Native.negation, arguments: [inner])
  }

  private mutating func condition() throws(QueryError) -> QueryNode.Kind {
    advance()
    let test = try pipe()
    try expectWord("then")
    let then = try pipe()
    if current.kind == .name("elif") {
      let start = current.span.start
      let rest = try nested { (parser) throws(QueryError) in try parser.condition() }
      return .condition(test, then: then, otherwise: try node(rest, from: start))
    }
    try expectWord("else", help: "jq 1.6 needs it: write `else . end`")
    let otherwise = try pipe()
    try expectWord("end")
    return .condition(test, then: then, otherwise: otherwise)
  }

  private mutating func attempt() throws(QueryError) -> QueryNode.Kind {
    advance()
    catchesErrors = true
    let body = try nested { (parser) throws(QueryError) in try parser.bareOperand() }
    guard take("catch") else { return .attempt(body, handler: nil) }
    return .attempt(body, handler: try nested { (parser) throws(QueryError) in try parser.bareOperand() })
  }

  /// `reduce SOURCE as $x (INITIAL; UPDATE)`, or `foreach`, which may have one more part.
  private mutating func fold() throws(QueryError) -> QueryNode.Kind {
    let isReduce = current.kind == .name("reduce")
    advance()
    let source = try term()
    try expectWord("as")
    let outer = scope
    let pattern = try pattern(of: source)
    let inner = scope
    try expect("(", "before the initial value")
    // The initial value comes after the pattern, but cannot use its variables.
    scope = outer
    let initial = try pipe(until: ";", "between the initial value and the update")
    scope = inner
    if isReduce {
      return .reduce(pattern, initial: initial, update: try pipe(until: ")", "after the update"))
    }
    let update = try pipe()
    let extract = take(";") ? try pipe() : nil
    try expect(")", "after the last part of foreach")
    return .foreach(pattern, initial: initial, update: update, extract: extract)
  }

  // MARK: Definitions

  /// `def name(…): body;`. The name stays in scope afterwards.
  mutating func definitionHead() throws(QueryError) -> Definition {
    advance()
    guard case .name(let name) = current.kind, !Self.reservedWords.contains(name) else {
      throw unexpected(expected: "the name of a function")
    }
    advance()
    let names = try parameterNames()
    try expect(":", "before the body of `\(name)`")
    let id = declare("\(name)/\(names.count)")
    defer { scope.removeSubrange((id + 1)...) }
    let parameters = names.map { (declare("\($0.name)/0"), $0.isVariable ? declare("$\($0.name)") : nil) }
    let body = try pipe(until: ";", "after the body of `\(name)`")
    return Definition(id: id, parameters: parameters, body: body)
  }

  private mutating func parameterNames() throws(QueryError) -> [(name: String, isVariable: Bool)] {
    guard take("(") else { return [] }
    var names: [(name: String, isVariable: Bool)] = []
    repeat {
      switch current.kind {
      case .variable(let name): names.append((name, true))
      case .name(let name) where !Self.reservedWords.contains(name): names.append((name, false))
      default: throw unexpected(expected: "the name of a parameter")
      }
      advance()
    } while take(";")
    try expect(")", "after the parameters")
    return names
  }

  // MARK: Patterns

  /// Parses a pattern that takes `value` apart, and declares its variables.
  private mutating func pattern(of value: QueryNode) throws(QueryError) -> Pattern {
    let pattern = try nested { (parser) throws(QueryError) -> Pattern in
      if case .variable(let name) = parser.current.kind {
        parser.advance()
        return [(parser.declare("$\(name)"), value)]
      }
      // The whole value gets a variable without a name.
      let id = parser.declare("$")
      let whole = QueryNode(.local(id: id), .hidden)
      if parser.take("[") { return try [(id, value)] + parser.arrayPattern(of: whole) }
      if parser.take("{") { return try [(id, value)] + parser.objectPattern(of: whole) }
      throw parser.unexpected(expected: "a $variable or a pattern in [ ] or { }")
    }
    if current.kind == .symbol("?//") { throw unexpected() }
    return pattern
  }

  private mutating func arrayPattern(of whole: QueryNode) throws(QueryError) -> Pattern {
    var elements: [Pattern] = []
    repeat {
      let key = QueryNode(.literal(.integer(elements.count)), .hidden)
      elements.append(try pattern(of: QueryNode(.index(whole, key: key, optional: false), .hidden)))
    } while take(",")
    try expect("]", "after the pattern")
    return Array(elements.joined())
  }

  private mutating func objectPattern(of whole: QueryNode) throws(QueryError) -> Pattern {
    var variables: Pattern = []
    repeat {
      let token = current.kind
      guard let key = try objectKey() else { throw unexpected(expected: "a key of the pattern") }
      let member = QueryNode(.builtIn(Native.field, arguments: [whole, key]), key.span)
      if case .variable(let name) = token {
        variables.append((declare("$\(name)"), member))
        guard current.kind == .symbol(":") else { continue }
      }
      try expect(":", "after the key")
      variables += try pattern(of: member)
    } while take(",")
    try expect("}", "after the pattern")
    return variables
  }
}
