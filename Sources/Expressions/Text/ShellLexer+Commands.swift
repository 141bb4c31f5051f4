import Model

/// The state of the current simple command.
struct CommandState {
  /// The number of words so far, without redirections and leading assignments.
  var wordCount = 0
  /// After an assignment, the next word is not a keyword.
  var hasAssignment = false
  var seenDoubleDash = false
  var firstWord = ""
  var code = CodeArgument()
  var isLoopHead: Bool { ["case", "for", "select"].contains(firstWord) }
}

/// The state of the current word.
struct ShellWord {
  var number = 0
  var isOpen = false
  /// The word's text, as long as it is literal.
  var literal: String? = ""
  /// The word may still be empty, for example after `""` or `$x`.
  var mayBeEmpty = true
  var hasPunctuation = false
  var isRedirectionTarget = false
}

private let commandIntroducers: Set<String> = [
  "if", "then", "else", "elif", "do", "while", "until", "{", "!", "time", "fi", "done", "esac", "}",
]

extension ShellLexer {
  /// Reads commands up to the end of the text, or up to the `)` that closes the `$(` at `opening`.
  mutating func commands(until opening: Int?, references: References) {
    var command = CommandState()
    var word = ShellWord()
    var documents: [HereDocument] = []
    var parentheses = 0
    var openCases = 0
    script?.enter()
    defer { script?.leave() }
    while let next = byte() {
      switch next {
      case UInt8(ascii: " "), UInt8(ascii: "\t"):
        finish(&word, &command, &openCases)
        copy()
      case UInt8(ascii: "#") where !word.isOpen:
        let start = position
        refuseReferences(
          until: "\n", "a reference in a comment does nothing",
          help: "remove it, or write `$${` for the text itself")
        script?.comment(bytes[start..<position], at: start)
      case UInt8(ascii: "\n"), UInt8(ascii: ";"), UInt8(ascii: "&"), UInt8(ascii: "|"), UInt8(ascii: "("):
        finish(&word, &command, &openCases)
        script?.separate(next, at: position)
        copy()
        command = CommandState()
        if next == UInt8(ascii: "(") { parentheses += 1 }
        if next == UInt8(ascii: "\n") {
          for document in documents { body(of: document) }
          documents = []
        }
      case UInt8(ascii: ")"):
        finish(&word, &command, &openCases)
        let closing = position
        copy()
        if parentheses > 0 {
          parentheses -= 1
        } else if openCases == 0, opening != nil {
          refuseOpen(documents)
          return
        }
        script?.separate(next, at: closing)
        command = CommandState()
      case UInt8(ascii: "<"), UInt8(ascii: ">"):
        finish(&word, &command, &openCases)
        redirection(&word, &documents)
      default:
        piece(next, &word, command, references)
      }
    }
    finish(&word, &command, &openCases)
    refuseOpen(documents)
    if let opening {
      report("'$(' is never closed", at: opening..<opening + 2, help: "add ')'")
    }
  }

  private mutating func refuseOpen(_ documents: [HereDocument]) {
    for document in documents {
      report(
        "this here-document has no text", at: document.range,
        help: "put its lines and `\(document.delimiter)` below the command")
    }
  }

  /// Ends a word, and updates what the next word can be.
  private mutating func finish(_ word: inout ShellWord, _ command: inout CommandState, _ openCases: inout Int)
  {
    script?.closeWord(at: position)
    defer { word = ShellWord() }
    guard word.isOpen, !word.isRedirectionTarget else { return }
    let text = word.literal ?? ""
    if command.wordCount == 0 {
      if assignedName(in: text) != nil {
        command.hasAssignment = true
        return
      }
      // In quotes or after an assignment, a keyword is the name of a program.
      if !word.hasPunctuation, !command.hasAssignment {
        if text == "case" { openCases += 1 }
        if text == "esac" { openCases = max(0, openCases - 1) }
      }
      if commandIntroducers.contains(text) { return }
      command.firstWord = text
    }
    if text == "--" { command.seenDoubleDash = true }
    command.code.pass(text)
    command.wordCount += 1
  }

  /// One part of a word: a quoted part, an expansion or a character.
  private mutating func piece(
    _ next: UInt8, _ word: inout ShellWord, _ command: CommandState, _ references: References
  ) {
    // A line continuation neither starts nor ends a word.
    if next == UInt8(ascii: "\\"), byte(1) == UInt8(ascii: "\n") { return copy(2) }
    open(&word)
    switch next {
    case UInt8(ascii: "'"): singleQuotes(&word)
    case UInt8(ascii: "\""): doubleQuotes(&word, command, references)
    case UInt8(ascii: "`"):
      backticks()
      splitByExpansion(&word)
    case UInt8(ascii: "\\"):
      if refuseBackslashedReference() { return }
      copy()
      let escaped = byte() ?? UInt8(ascii: "\\")
      character(escaped, &word)
      script?.text(CollectionOfOne(escaped), isQuoted: true)
      word.hasPunctuation = true
      copy()
    case UInt8(ascii: "$") where isNext("$'"): dollarQuotes(&word)
    case UInt8(ascii: "$"):
      let follower = referenceFollower()
      dollar(in: word, command, references, quoted: false, follower: follower)
      if follower == nil { splitByExpansion(&word) }
      word.literal = nil
    default:
      character(next, &word)
      script?.text(CollectionOfOne(next), isQuoted: false)
      copy()
    }
  }

  /// The shell splits unquoted expansions at spaces, so the following text may start a new word.
  private mutating func splitByExpansion(_ word: inout ShellWord) {
    word.literal = nil
    word.mayBeEmpty = true
    lastWord += 1
    word.number = lastWord
  }

  private mutating func open(_ word: inout ShellWord) {
    guard !word.isOpen else { return }
    script?.openWord(at: position)
    word.isOpen = true
    lastWord += 1
    word.number = lastWord
  }

  func character(_ byte: UInt8, _ word: inout ShellWord) {
    word.mayBeEmpty = false
    if byte < 0x80, let text = word.literal {
      word.literal = text + String(Unicode.Scalar(byte))
    } else {
      word.literal = nil
    }
    if !byte.isDigit && !byte.isLetter { word.hasPunctuation = true }
  }

  /// The byte after the current reference, or a line feed at the end; nil if there is no reference here.
  private func referenceFollower() -> UInt8? {
    guard case .reference(_, let range) = DollarForm.at(position, in: bytes) else { return nil }
    return bytes.indices.contains(range.upperBound) ? bytes[range.upperBound] : UInt8(ascii: "\n")
  }

  private static let refusedInCode = References.refused(
    message: "this text is read by another shell, which would run what the value holds",
    help: "hand the value over as an argument: sh -c 'command \"$1\"' sh ${…}")

  /// Reads what starts at a `$` inside a word.
  mutating func dollar(
    in word: ShellWord, _ command: CommandState, _ references: References, quoted: Bool, follower: UInt8?
  ) {
    let isCode = !word.isRedirectionTarget && command.code.isExpected(in: word.literal)
    let caseOperand = command.isLoopHead && command.wordCount > 0
    let startsWord = word.mayBeEmpty && !word.isRedirectionTarget && !caseOperand
    let isArgument = command.wordCount > 0 && !command.isLoopHead || word.isRedirectionTarget
    let isBeforeRedirection = [UInt8(ascii: "<"), UInt8(ascii: ">"), UInt8(ascii: "$")].contains(follower)
    dollar(isCode ? Self.refusedInCode : references) { reference, range in
      ShellTemplate.Use(
        reference: reference,
        context: quoted
          ? .doubleQuoted(startsWord: startsWord, afterDoubleDash: command.seenDoubleDash)
          : .bare(startsWord: startsWord, afterDoubleDash: command.seenDoubleDash),
        offset: range.lowerBound, length: range.count, word: word.number,
        quotesLetters: !isArgument && !word.hasPunctuation,
        quotesDigits: isBeforeRedirection && !word.hasPunctuation)
    }
  }
}
