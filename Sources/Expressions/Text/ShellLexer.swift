import Model

/// Reads POSIX shell text only far enough to know how each reference is quoted. It reports an error if shells disagree,
/// or if no quoting makes a value safe. It never guesses.
struct ShellLexer {
  let bytes: [UInt8]
  var position = 0
  private(set) var parts: [ShellTemplate.Part] = []
  private(set) var problems: [TemplateProblem] = []
  private var literal: [UInt8] = []
  private var depth = 0
  var lastWord = 0
  /// Also records the commands, if set.
  var script: ShellScriptBuilder?

  private static let depthLimit = 40

  init(_ bytes: [UInt8], script: ShellScriptBuilder? = nil) {
    self.bytes = bytes
    self.script = script
  }

  mutating func lex() {
    commands(until: nil, references: .allowed)
    flush()
  }

  // MARK: Reading

  func byte(_ distance: Int = 0) -> UInt8? {
    bytes.indices.contains(position + distance) ? bytes[position + distance] : nil
  }

  func isNext(_ text: StaticString) -> Bool { bytes[position...].starts(with: text.description.utf8) }

  var isAtEnd: Bool { position >= bytes.count }

  /// Copies bytes to the output as shell text.
  mutating func copy(_ count: Int = 1) {
    let end = min(position + count, bytes.count)
    literal += bytes[position..<end]
    position = end
  }

  var restOfLine: ArraySlice<UInt8> { bytes[position...].prefix { $0 != UInt8(ascii: "\n") } }

  mutating func flush() {
    if !literal.isEmpty { parts.append(.text(String(decoding: literal, as: UTF8.self))) }
    literal = []
  }

  mutating func report(_ message: String, at range: Range<Int>, help: String?) {
    problems.append(TemplateProblem(message, at: range, help: help))
  }

  /// Runs `body` one level deeper. If the limit is reached, skips the rest of the text.
  mutating func nested(_ body: (inout ShellLexer) -> Void) {
    depth += 1
    defer { depth -= 1 }
    guard depth <= Self.depthLimit else {
      if !isAtEnd {
        report("the command is nested too deeply", at: position..<position + 1, help: "put it into a script")
      }
      position = bytes.count
      return
    }
    body(&self)
  }

  // MARK: Dollars

  /// Whether references are allowed at a place, and why not.
  enum References {
    case allowed
    case refused(message: String, help: String)
  }

  /// Reads what starts at a `$`. `place` records how a reference is used.
  mutating func dollar(_ references: References, _ place: (Reference, Range<Int>) -> ShellTemplate.Use) {
    switch DollarForm.at(position, in: bytes) {
    case .escapedBrace:
      let start = position
      parameterExpansion()
      script?.variable(written: bytes[start..<position])
    case .broken(let problem, let range):
      problems.append(problem)
      position = range.upperBound
    case .reference(let reference, let range):
      switch references {
      case .allowed:
        flush()
        parts.append(.reference(place(reference, range)))
        script?.piece(.reference(reference), written: bytes[range])
      case .refused(let message, let help): report(message, at: range, help: help)
      }
      position = range.upperBound
    case .plain:
      let start = position
      if isNext("$((") {
        arithmetic()
        script?.piece(.arithmetic, written: bytes[start..<position])
        script?.expansion(written: bytes[start..<position])
      } else if isNext("$[") {
        report(
          "some shells calculate the text in $[…]", at: position..<position + 2,
          help: "write $((…)), or '$' in single quotes for the character")
        copy()
      } else if isNext("$(") {
        copy(2)
        _ = refuseSplitOperator(from: start)
        nested { $0.commands(until: start, references: references) }
        script?.piece(.output, written: bytes[start..<position])
      } else {
        shellVariable()
        if position > start + 1 {
          script?.variable(written: bytes[start..<position])
        } else {
          script?.text(bytes[start..<position], isQuoted: false)
        }
      }
    }
  }

  /// `$name`, `$1`, `$@` and similar, or a plain `$`.
  private mutating func shellVariable() {
    let start = position
    copy()
    if refuseSplitOperator(from: start) { return }
    guard let first = byte() else { return }
    if !first.isNameStart {
      if first.isDigit || "@*#?$!-".utf8.contains(first) { copy() }
      return
    }
    while let next = byte(), next.isWordCharacter { copy() }
  }

  /// Refuses `$(` with a line continuation in the middle, which the shell reads as one operator.
  mutating func refuseSplitOperator(from start: Int) -> Bool {
    guard isNext("\\\n") else { return false }
    report(
      "a line ends within an operator of the shell", at: start..<position + 1,
      help: "break the line at a space")
    return true
  }

  /// Copies bytes up to the next `end` or the end of the text, and refuses references on the way.
  mutating func refuseReferences(
    until end: Unicode.Scalar, escapes: Bool = false, _ message: String, help: String
  ) {
    while !isAtEnd, byte() != UInt8(ascii: end) {
      if byte() == UInt8(ascii: "$"), case .reference(_, let range) = DollarForm.at(position, in: bytes) {
        report(message, at: range, help: help)
        position = range.upperBound
      } else if byte() == UInt8(ascii: "$"), case .escapedBrace = DollarForm.at(position, in: bytes) {
        position += 1
        copy(2)
      } else {
        copy(escapes && byte() == UInt8(ascii: "\\") ? 2 : 1)
      }
    }
  }

  /// `$${name…}`: an expansion by the shell. Quotes inside it depend on the text around it.
  private mutating func parameterExpansion() {
    let start = position
    position += 1
    copy(2)
    var braces = 1
    while !isAtEnd, braces > 0 {
      switch byte() {
      case UInt8(ascii: "{"): braces += 1
      case UInt8(ascii: "}"): braces -= 1
      case UInt8(ascii: "\\"): copy()
      case UInt8(ascii: "\""), UInt8(ascii: "'"), UInt8(ascii: "`"):
        report(
          "quotes inside an expansion mean different things to different shells", at: position..<position + 1,
          help: "assign the default first: name=…; then use \"$name\"")
        // Skip the rest, because the end of the expansion is unknown too.
        position = bytes.count
        return
      case UInt8(ascii: "$"):
        switch DollarForm.at(position, in: bytes) {
        case .escapedBrace:
          position += 1
          copy()
          continue
        case .reference(_, let range), .broken(_, let range):
          report(
            "a reference is not allowed inside an expansion of the shell", at: range,
            help: "assign it first: name=${…}; then use \"$name\"")
          position = range.upperBound
          continue
        case .plain: break
        }
      default: break
      }
      copy()
    }
    if braces > 0 { report("this expansion is never closed", at: start..<start + 3, help: "add '}'") }
  }

  private mutating func arithmetic() {
    let start = position
    copy(3)
    var parentheses = 2
    while !isAtEnd, parentheses > 0 {
      switch byte() {
      case UInt8(ascii: "("): parentheses += 1
      case UInt8(ascii: ")"): parentheses -= 1
      case UInt8(ascii: "\\"): copy()
      case UInt8(ascii: "$"):
        if case .reference(_, let range) = DollarForm.at(position, in: bytes) {
          report(
            "a reference is not allowed in shell arithmetic, where its value would be evaluated", at: range,
            help: "assign it first: name=${…}; then use $((name + 1))")
          position = range.upperBound
          continue
        }
        if case .escapedBrace = DollarForm.at(position, in: bytes) {
          parameterExpansion()
          continue
        }
      default: break
      }
      copy()
    }
    if parentheses > 0 { report("'$((' is never closed", at: start..<start + 3, help: "add '))'") }
  }

  mutating func backticks() {
    let start = position
    copy()
    refuseReferences(
      until: "`", escapes: true, "a reference is not allowed in backticks",
      help: "write $(…) instead of `…`")
    if isAtEnd { report("this backtick is never closed", at: start..<start + 1, help: "close it") }
    copy()
    script?.backticks(bytes[start..<position], at: start)
  }
}
