internal import Model

/// A recursive-descent parser with jq's precedences. It also resolves all names.
struct QueryParser {
  private let bytes: [UInt8]
  private var tokens: [Token]
  private var index = 0
  private var nesting = 0
  /// The query's own names that are visible here: `$variable` or `function/arity`. The index is the id of a name.
  var scope: [String] = []
  var catchesErrors = false
  var variables: [Query.VariableUse] = []
  /// True while parsing built-in definitions. Their positions are not part of the query's text.
  private let isPrelude: Bool

  private static let nestingLimit = 64
  /// Deeper parsing continues on a larger stack.
  private static let shallowNesting = 12
  private static let deepStackBytes = 16 << 20
  private static let heightLimit = 250
  private static let textLimit = 64 << 10

  init(_ text: String, isPrelude: Bool = false) throws(QueryError) {
    bytes = Array(text.utf8)
    guard bytes.count <= Self.textLimit else {
      throw QueryError("a query may have at most \(Self.textLimit) bytes", offset: 0, length: 1)
    }
    var lexer = QueryLexer(bytes)
    tokens = try lexer.tokens()
    self.isPrelude = isPrelude
  }

  mutating func query() throws(QueryError) -> QueryNode {
    if current.kind == .end {
      throw QueryError("the query is empty", at: current.span, help: "write `.` for the input itself")
    }
    let node = try pipe()
    guard current.kind == .end else { throw unexpected() }
    return node
  }

  // MARK: Tokens

  var current: Token { tokens[index] }
  var following: Token { tokens[min(index + 1, tokens.count - 1)] }
  var previousEnd: Int { index > 0 ? tokens[index - 1].span.end : 0 }

  mutating func advance() { index = min(index + 1, tokens.count - 1) }

  /// The current token if it is a symbol or a word.
  private var spelling: String? {
    switch current.kind {
    case .symbol(let text), .name(let text): text
    default: nil
    }
  }

  mutating func take(_ text: String) -> Bool {
    guard spelling == text else { return false }
    advance()
    return true
  }

  mutating func expect(_ symbol: String, _ purpose: String) throws(QueryError) {
    guard take(symbol) else { throw unexpected(expected: "'\(symbol)' \(purpose)") }
  }

  mutating func expectWord(_ word: String, help: String? = nil) throws(QueryError) {
    guard take(word) else { throw unexpected(expected: "`\(word)`", help: help) }
  }

  func unexpected(expected: String? = nil, help: String? = nil) -> QueryError {
    let found: String
    switch current.kind {
    case .end: found = "the query ends too early"
    case .symbol("?//"):
      return .unsupported(
        "?//", at: current.span, help: "write `? //` with a space for an alternative to an error")
    case .symbol(let text) where Self.assignments.contains(text):
      return QueryError(
        "`\(text)` is outside the part of jq that belay evaluates: a query changes nothing", at: current.span,
        help: text == "=" ? "did you mean `==`?" : "build the new value, for example `. + {name: 1}`")
    default:
      let text = String(decoding: bytes[current.span.start..<current.span.end], as: UTF8.self)
      found = "unexpected `\(text.count > 40 ? text.prefix(40) + "…" : text)`"
    }
    return QueryError(
      expected.map { "\(found): expected \($0)" } ?? found, at: current.span, help: help)
  }

  static let assignments: Set = ["=", "|=", "//=", "+=", "-=", "*=", "/=", "%="]

  func node(_ kind: QueryNode.Kind, from start: Int) throws(QueryError) -> QueryNode {
    let span = isPrelude ? .hidden : Span(start: start, end: previousEnd)
    let node = QueryNode(kind, span)
    guard node.height <= Self.heightLimit else {
      throw QueryError("the query is nested too deeply", offset: start, length: 1)
    }
    return node
  }

  static func check(nesting: Int, at span: Span) throws(QueryError) {
    guard nesting <= nestingLimit else {
      throw QueryError("the query is nested more than \(nestingLimit) levels deep", at: span)
    }
  }

  mutating func nested<Result>(
    _ body: (inout QueryParser) throws(QueryError) -> Result
  ) throws(QueryError) -> Result {
    nesting += 1
    defer { nesting -= 1 }
    try Self.check(nesting: nesting, at: current.span)
    guard nesting == Self.shallowNesting else { return try body(&self) }
    let unavailable = QueryError("belay cannot start a thread for a query nested so deeply", at: current.span)
    return try onStack(ofBytes: Self.deepStackBytes, unavailable: unavailable) { () throws(QueryError) in
      try body(&self)
    }
  }

  /// Parses an interpolated query, with its own tokens in place of the current ones.
  mutating func interpolated(_ inner: [Token]) throws(QueryError) -> QueryNode {
    let outer = (tokens, index)
    tokens = inner
    index = 0
    defer { (tokens, index) = outer }
    return try nested { (parser) throws(QueryError) in try parser.query() }
  }

  /// Returns the id of the name.
  mutating func declare(_ name: String) -> Int {
    scope.append(name)
    return scope.count - 1
  }

  // MARK: Operators

  /// `a | b | c` becomes a list, because a long pipe would otherwise give a deep tree.
  mutating func pipe() throws(QueryError) -> QueryNode {
    try nested { (parser) throws(QueryError) in
      let start = parser.current.span.start
      var stages = [try parser.comma()]
      while parser.take("|") { stages.append(try parser.comma()) }
      return stages.count == 1 ? stages[0] : try parser.node(.pipe(stages), from: start)
    }
  }

  /// A query and the symbol that ends it.
  mutating func pipe(until symbol: String, _ purpose: String) throws(QueryError) -> QueryNode {
    let inner = try pipe()
    try expect(symbol, purpose)
    return inner
  }

  private mutating func comma() throws(QueryError) -> QueryNode {
    let start = current.span.start
    var parts = [try binary(minimum: 0)]
    while take(",") { parts.append(try binary(minimum: 0)) }
    return parts.count == 1 ? parts[0] : try node(.comma(parts), from: start)
  }

  /// Precedence climbing for all operators that bind tighter than a comma.
  mutating func binary(minimum: Int) throws(QueryError) -> QueryNode {
    let start = current.span.start
    var left = try operand()
    while let found = infixOperator, found.precedence >= minimum {
      let operatorSpan = current.span
      advance()
      let right = try nested { (parser) throws(QueryError) in
        // Only `//` groups to the right.
        try parser.binary(minimum: found == .alternative ? found.precedence : found.precedence + 1)
      }
      // As in jq, this is a compile error even if the query never evaluates it.
      if case (.literal(.number), .divide, .literal(.number(0))) = (left.kind, found, right.kind) {
        throw QueryError("division by zero", at: operatorSpan)
      }
      left = try node(.binary(found, left, right), from: start)
      if found.compares, infixOperator?.compares == true {
        throw unexpected(help: "put one of the two in parentheses")
      }
    }
    return left
  }

  private var infixOperator: BinaryOperator? { spelling.flatMap(BinaryOperator.init) }
}
