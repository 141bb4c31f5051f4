internal import Model

/// Terms: paths, literals, constructions and calls, with the suffixes directly after them.
extension QueryParser {
  static let reservedWords: Set<String> = [
    "def", "if", "then", "elif", "else", "end", "as", "reduce", "foreach", "try", "catch", "label", "import",
    "include", "and", "or", "module", "__loc__",
  ]

  mutating func term() throws(QueryError) -> QueryNode {
    let start = current.span.start
    let usesBefore = variables.count
    var result = try primary()
    var use: Int?
    if case .global = result.kind, variables.count == usesBefore + 1 { use = usesBefore }
    while isAtField || current.kind == .symbol("[") {
      let key = take("[") ? try bracket() : try field()
      // Literal keys directly after a variable are part of its use: `$node.member`.
      if let use, case .literal(.string(let name))? = key?.kind {
        variables[use].path.append(name)
        variables[use].length = previousEnd - variables[use].offset
      } else {
        use = nil
      }
      let optional = take("?")
      let index = key.map { QueryNode.Kind.index(result, key: $0, optional: optional) }
      result = try node(index ?? .iterate(result, optional: optional), from: start)
    }
    return result
  }

  /// Whether `.name` or `."name"` stands here.
  private var isAtField: Bool {
    switch (current.kind, following.kind) {
    case (.field, _), (.symbol("."), .string), (.symbol("."), .format): true
    default: false
    }
  }

  private mutating func field() throws(QueryError) -> QueryNode {
    if case .field(let name) = current.kind { return try literal(.string(name)) }
    advance()
    return try string()
  }

  /// The key after `target[`; nil for `[]`. As in jq, the key of `[from:to]` is `{end: to, start: from}`.
  private mutating func bracket() throws(QueryError) -> QueryNode? {
    if take("]") { return nil }
    let from = current.kind == .symbol(":") ? nil : try pipe()
    guard take(":") else {
      try expect("]", "after the index")
      return from
    }
    let to = from != nil && current.kind == .symbol("]") ? nil : try pipe()
    try expect("]", "after the slice")
    let bounds = [("end", to), ("start", from)].filter { $1 != nil }
    return QueryNode(.object(bounds.map { (QueryNode(.literal(.string($0)), .hidden), $1) }), .hidden)
  }

  /// Consumes the current token, which stands for this value.
  mutating func literal(_ value: Value) throws(QueryError) -> QueryNode {
    let start = current.span.start
    advance()
    return try node(.literal(value), from: start)
  }

  private mutating func primary() throws(QueryError) -> QueryNode {
    let span = current.span
    // `term` reads the field as a suffix of the input.
    if isAtField || take(".") { return try node(.identity, from: span.start) }
    if take("..") { return try node(function("recurse", [], at: span), from: span.start) }
    if take("(") { return try pipe(until: ")", "to close the parenthesis") }
    if take("[") {
      let inner = take("]") ? nil : try pipe(until: "]", "to close the array")
      return try node(.array(inner), from: span.start)
    }
    switch current.kind {
    case .number(let number): return try literal(number)
    case .string, .format: return try string()
    case .variable(let name):
      advance()
      return try node(variable(name, at: span), from: span.start)
    case .name(let name):
      guard !Self.reservedWords.contains(name) else { throw unexpected() }
      return try call(name)
    case .symbol("{"): return try object()
    default: throw unexpected(expected: "a value")
    }
  }

  mutating func variable(_ name: String, at span: Span) throws(QueryError) -> QueryNode.Kind {
    if let id = scope.lastIndex(of: "$\(name)") { return .local(id: id) }
    if ["ENV", "__loc__", "__prog_args"].contains(name) || name.contains("::") {
      throw .unsupported("$\(name)", at: span, help: name == "ENV" ? UnknownFunction.outside["env"] : nil)
    }
    if Self.reservedWords.contains(name) {
      throw QueryError("`\(name)` is a word of the language and names no variable", at: span)
    }
    variables.append(.init(name: name, offset: span.start, length: span.end - span.start, path: []))
    return .global(name)
  }

  // MARK: Strings

  /// `"…"`, `@format` or `@format "…"`.
  mutating func string() throws(QueryError) -> QueryNode {
    let start = current.span.start
    let format = try format()
    let formatting: Native.Function = { call, emit in
      try call.values(0) { try emit(.string(format.apply($0, call.evaluator))) }
    }
    guard case .string(let pieces) = current.kind else {
      return try node(.builtIn(formatting, arguments: [QueryNode(.identity, .hidden)]), from: start)
    }
    advance()
    let parts = try pieces.map { (piece) throws(QueryError) in
      switch piece {
      case .text(let text): return try node(.literal(.string(text)), from: start)
      case .query(let source):
        let query = try interpolated(source)
        return QueryNode(.builtIn(formatting, arguments: [query]), query.span)
      }
    }
    // A text stands before and after each query, so a single piece is a text.
    return parts.count == 1
      ? parts[0] : try node(.builtIn(Native.interpolation, arguments: parts), from: start)
  }

  private mutating func format() throws(QueryError) -> TextFormat {
    guard case .format(let name) = current.kind else { return .text }
    guard let format = TextFormat(rawValue: name) else {
      let help = didYouMean(name, among: TextFormat.allCases.map(\.rawValue)) { "`\($0)`" }
      throw QueryError("`\(name)` is no format", at: current.span, help: help)
    }
    advance()
    return format
  }
}
