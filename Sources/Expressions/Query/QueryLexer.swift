internal import Model

/// A token with its byte range.
struct Token: Sendable, Equatable {
  enum Kind: Sendable, Equatable {
    case number(Value)
    /// A list of literal texts and of queries between `\(` and `)`.
    case string([StringPiece])
    /// `@base64`, including the `@`.
    case format(String)
    /// `.name`, without the dot.
    case field(String)
    case name(String)
    /// `$name`, without the `$`.
    case variable(String)
    case symbol(String)
    case end
  }

  enum StringPiece: Sendable, Equatable {
    case text(String)
    case query([Token])
  }

  var kind: Kind
  var span: Span
}

/// Splits a query into tokens.
struct QueryLexer {
  private var scanner: ByteScanner
  /// The number of open interpolations.
  private var nesting = 0

  static let symbols = [
    "?//", "//=", "|=", "+=", "-=", "*=", "/=", "%=", "==", "!=", "<=", ">=", "//", "..", ".", "[", "]",
    "(", ")", "{", "}", "|", ",", ":", ";", "=", "<", ">", "+", "-", "*", "/", "%", "?",
  ]

  /// Help for characters that are common mistakes.
  private static let advice: [Unicode.Scalar: String] = [
    "'": "write strings in double quotes", "$": "a variable's name follows the $ directly",
    "&": "write `and`", "!": "write `!=`, or `| not` after the value",
    "\\": "a backslash can only stand in a string: is a ')' or a double quote missing?",
  ]

  init(_ bytes: [UInt8]) { scanner = ByteScanner(bytes) }

  /// The tokens up to the end of the text, or up to the `)` that closes an interpolation.
  mutating func tokens() throws(QueryError) -> [Token] {
    var result: [Token] = []
    var parentheses = 0
    while result.last?.kind != .end {
      scanner.skipSpaceAndComments()
      let start = scanner.position
      let closes = nesting > 0 && parentheses == 0 && scanner.next == UInt8(ascii: ")")
      let kind = closes ? .end : try kind()
      if kind == .symbol("(") { parentheses += 1 }
      if kind == .symbol(")") { parentheses -= 1 }
      result.append(Token(kind: kind, span: span(from: start)))
    }
    return result
  }

  private func span(from start: Int) -> Span { Span(start: start, end: scanner.position) }

  private mutating func kind() throws(QueryError) -> Token.Kind {
    guard let byte = scanner.next else { return .end }
    let following = scanner.peek(1) ?? 0
    if scanner.take("\"") { return .string(try string()) }
    if byte.isDigit || (byte == UInt8(ascii: ".") && following.isDigit) { return .number(try number()) }
    if byte.isNameStart { return .name(qualifiedName()) }
    if following.isNameStart {
      if scanner.take(".") { return .field(name()) }
      if scanner.take("$") { return .variable(qualifiedName()) }
      if scanner.take("@") { return .format("@" + name()) }
    }
    for symbol in Self.symbols where symbol.utf8.first == byte && scanner.take(symbol) {
      return .symbol(symbol)
    }
    let scalar = Unicode.Scalar(byte)
    let shown = (0x21..<0x7F).contains(byte) ? "'\(scalar)'" : "this character"
    throw QueryError(
      "\(shown) has no meaning here", offset: scanner.position, length: 1, help: Self.advice[scalar])
  }

  private mutating func name() -> String { scanner.text(scanner.skip(while: \.isWordCharacter)) }

  /// `a::b` is a name from a module. Read it completely, so that the error can name it.
  private mutating func qualifiedName() -> String {
    var result = name()
    while scanner.peek(2)?.isNameStart == true, scanner.take("::") { result += "::" + name() }
    return result
  }

  private mutating func number() throws(QueryError) -> Value {
    let start = scanner.skip(while: \.isDigit).lowerBound
    if scanner.take(".") { scanner.skip(while: \.isDigit) }
    var exponent = scanner
    if exponent.take("e") || exponent.take("E") {
      _ = exponent.take("+") || exponent.take("-")
      if !exponent.skip(while: \.isDigit).isEmpty { scanner = exponent }
    }
    guard let number = Value(number: scanner.bytes[start..<scanner.position]) else {
      throw QueryError("this is not a number", at: span(from: start))
    }
    return number
  }

  // MARK: Strings

  /// The rest of a string after its opening quote.
  private mutating func string() throws(QueryError) -> [Token.StringPiece] {
    let start = scanner.position - 1
    var pieces: [Token.StringPiece] = []
    var literal: [UInt8] = []
    while let byte = scanner.takeNext() {
      switch Unicode.Scalar(byte) {
      case "\"": return pieces + [.text(text(literal))]
      case "\\" where scanner.take("("):
        pieces += [.text(text(literal)), .query(try interpolation())]
        literal = []
      case "\\": literal += try escape().utf8
      default: literal.append(byte)
      }
    }
    throw QueryError("this string is never closed", offset: start, length: 1, help: "add a double quote")
  }

  /// The query after `\(`.
  private mutating func interpolation() throws(QueryError) -> [Token] {
    let opening = span(from: scanner.position - 2)
    nesting += 1
    defer { nesting -= 1 }
    try QueryParser.check(nesting: nesting, at: opening)
    let inner = try tokens()
    guard scanner.take(")") else { throw QueryError("'\\(' is never closed", at: opening, help: "add ')'") }
    return inner
  }

  /// The character after a backslash.
  private mutating func escape() throws(QueryError) -> Unicode.Scalar {
    let start = scanner.position - 1
    if scanner.take("/") { return "/" }
    if scanner.take("u") { return try unicodeEscape(start) }
    if let byte = scanner.takeNext()?.unescaped { return Unicode.Scalar(byte) }
    throw QueryError(
      "unknown escape in a string", offset: start, length: 2, help: "write \\\\ for a backslash")
  }

  private mutating func unicodeEscape(_ start: Int) throws(QueryError) -> Unicode.Scalar {
    let first = try fourHexDigits(start)
    guard UTF16.isLeadSurrogate(first), scanner.take("\\u") else {
      return Unicode.Scalar(first) ?? "\u{FFFD}"
    }
    let second = try fourHexDigits(start)
    guard let scalar = String(validating: [first, second], as: UTF16.self)?.unicodeScalars.first else {
      throw QueryError("these two \\u escapes are not a surrogate pair", offset: start, length: 12)
    }
    return scalar
  }

  private mutating func fourHexDigits(_ start: Int) throws(QueryError) -> UInt16 {
    let digits = scanner.rest.prefix(4).filter(\.isWordCharacter)
    guard digits.count == 4, let number = UInt16(text(digits), radix: 16) else {
      throw QueryError("expected four hexadecimal digits after \\u", offset: start, length: 2)
    }
    scanner.position += 4
    return number
  }
}
