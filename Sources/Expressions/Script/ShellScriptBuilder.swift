import Model

/// Builds commands from the events of the lexer.
struct ShellScriptBuilder: Sendable {
  let origin: [Int]?
  private(set) var commands: [ShellCommand] = []
  private(set) var comments: [ShellScript.Comment] = []
  private(set) var expansions: [Interpreter] = []
  private var frame = Frame()
  private var outerFrames: [Frame] = []

  init(origin: [Int]?) { self.origin = origin }

  private func place(_ offset: Int) -> Int {
    guard let origin else { return offset }
    return origin.indices.contains(offset) ? origin[offset] : (origin.last ?? -1) + 1
  }

  // MARK: Levels

  mutating func enter() {
    outerFrames.append(frame)
    frame = Frame()
  }

  mutating func leave() {
    close(.end)
    let done = frame.commands
    frame = outerFrames.popLast() ?? Frame()
    if outerFrames.isEmpty {
      commands = done
    } else if frame.word != nil || frame.commands.isEmpty {
      frame.current.inner += done
    } else {
      // In a here-document, the command itself has already ended.
      frame.commands[frame.commands.count - 1].inner += done
    }
  }

  // MARK: Words

  mutating func openWord(at offset: Int) {
    if frame.word == nil { frame.word = OpenWord(start: offset) }
  }

  mutating func text(_ bytes: some Collection<UInt8>, isQuoted: Bool) {
    guard frame.word != nil else { return }
    if frame.word?.literalIsQuoted != isQuoted { flush() }
    frame.word?.literalIsQuoted = isQuoted
    if isQuoted { frame.word?.isQuoted = true }
    frame.word?.literal += bytes
    frame.word?.text += bytes
  }

  mutating func quotes(_ areOpen: Bool) {
    frame.inQuotes = areOpen
    frame.word?.isQuoted = true
  }

  /// The character after a backslash in double quotes. The backslash stays if the character needs no escape.
  mutating func escapeInQuotes(_ next: UInt8?) {
    guard let next, next != UInt8(ascii: "\n") else { return }
    let isProtected = Set("\\\"$`".utf8).contains(next)
    text(isProtected ? [next] : [UInt8(ascii: "\\"), next], isQuoted: true)
  }

  mutating func piece(_ kind: ShellCommand.Piece.Kind, written: ArraySlice<UInt8>) {
    guard frame.word != nil else { return }
    flush()
    let isQuoted = frame.inQuotes
    frame.word?.pieces.append(.init(kind: kind, isQuoted: isQuoted))
    frame.word?.text += written
  }

  /// Parses commands between backticks like those in `$(…)`.
  mutating func backticks(_ written: ArraySlice<UInt8>, at offset: Int) {
    let inside = written.dropFirst().prefix { $0 != UInt8(ascii: "`") }
    let nested = ShellScript(Array(inside), origin: (0..<inside.count).map { place(offset + 1 + $0) })
    piece(.output, written: written)
    expansion(written: written)
    frame.current.inner += nested.commands
  }

  /// `$name`, or `$${name…}` with its operator for unset variables.
  mutating func variable(written: ArraySlice<UInt8>) {
    let rest = written.drop { $0 == UInt8(ascii: "$") || $0 == UInt8(ascii: "{") }
    let name = rest.prefix { $0.isWordCharacter }
    let operation = rest.dropFirst(name.count)
    let isGuarded =
      operation.starts(with: ":?".utf8)
      || (operation.starts(with: ":-".utf8) && operation.dropFirst(2).first != UInt8(ascii: "}"))
    piece(.variable(name: String(decoding: name, as: UTF8.self), isGuarded: isGuarded), written: written)
    if written.starts(with: "$${".utf8) { expansion(written: written) }
  }

  /// Records an expansion that is not a plain variable or command.
  mutating func expansion(written: ArraySlice<UInt8>) {
    let start = place(written.startIndex)
    let name = String(decoding: written, as: UTF8.self)
    expansions.append(Interpreter(name: name, range: start..<start + name.utf8.count, isProgram: false))
  }

  private mutating func flush() {
    guard let word = frame.word, !word.literal.isEmpty else { return }
    let text = String(decoding: word.literal, as: UTF8.self)
    frame.word?.pieces.append(.init(kind: .text(text), isQuoted: word.literalIsQuoted))
    frame.word?.literal = []
  }

  mutating func closeWord(at end: Int) {
    flush()
    guard let open = frame.word else { return }
    frame.word = nil
    guard !open.pieces.isEmpty || open.isQuoted else { return }
    let word = ShellCommand.Word(
      pieces: open.pieces, text: String(decoding: open.text, as: UTF8.self),
      range: place(open.start)..<max(place(open.start), place(end - 1) + 1), rawRange: open.start..<end)
    take(word)
  }

  private mutating func take(_ word: ShellCommand.Word) {
    if let redirection = frame.redirection {
      frame.redirection = nil
      frame.current.redirections.append(
        .init(descriptor: redirection.descriptor, operation: redirection.operation, target: word))
      return
    }
    if case .choice(inPattern: true)? = frame.compounds.last {
      if word.isPlain, word.text == "esac" { frame.compounds.removeLast() }
      return
    }
    if frame.current.words.isEmpty {
      if word.isPlain, frame.current.assignments.isEmpty, keyword(word) { return }
      if let assignment = word.assignment { return frame.current.assignments.append(assignment) }
    }
    frame.current.words.append(word)
    let words = frame.current.words
    if words.count == 3, words[0].text == "case", words[2].text == "in", words[0].isPlain, words[2].isPlain,
      frame.current.assignments.isEmpty
    {
      close(.end)
      frame.compounds.append(.choice(inPattern: true))
    }
  }

  // MARK: Compound commands

  /// Whether the word is a keyword and not part of a command.
  private mutating func keyword(_ word: ShellCommand.Word) -> Bool {
    switch word.text {
    case "while", "until", "for", "select":
      frame.compounds.append(
        .loop(.init(keyword: word.text, offset: word.range.lowerBound, isCondition: word.text != "for")))
      return word.text == "while" || word.text == "until"
    case "do":
      if case .loop(var loop)? = frame.compounds.last {
        loop.isCondition = false
        frame.compounds[frame.compounds.count - 1] = .loop(loop)
      }
    case "done": closeCompound { if case .loop = $0 { true } else { false } }
    case "if": frame.compounds.append(.branch(isCondition: true))
    case "then", "else": setCondition(false)
    case "elif": setCondition(true)
    case "fi": closeCompound { if case .branch = $0 { true } else { false } }
    case "{": frame.compounds.append(.group)
    case "}": closeCompound { if case .group = $0 { true } else { false } }
    case "esac": closeCompound { if case .choice = $0 { true } else { false } }
    case "!": frame.current.isTested = true
    default: return false
    }
    return true
  }

  private mutating func setCondition(_ isCondition: Bool) {
    if case .branch? = frame.compounds.last {
      frame.compounds[frame.compounds.count - 1] = .branch(isCondition: isCondition)
    }
  }

  private mutating func closeCompound(_ matches: (Compound) -> Bool) {
    if let index = frame.compounds.lastIndex(where: matches) { frame.compounds.removeSubrange(index...) }
  }

  // MARK: Between commands

  mutating func separate(_ byte: UInt8, at offset: Int) {
    if let last = frame.separator, last.offset + 1 == offset, last.byte == byte, frame.current.isEmpty {
      frame.separator = nil
      return double(byte, closedCommand: last.closedCommand)
    }
    frame.redirection = nil
    if case .choice(inPattern: true)? = frame.compounds.last {
      if byte == UInt8(ascii: ")") { frame.compounds[frame.compounds.count - 1] = .choice(inPattern: false) }
      return
    }
    if byte == UInt8(ascii: "(") {
      frame.current.definesFunction = isFunctionCertain
      frame.parentheses += 1
    } else if byte == UInt8(ascii: ")") {
      frame.parentheses -= 1
    }
    let isLine = byte == UInt8(ascii: "\n")
    if isLine, frame.current.isEmpty { return }
    let hadCommand = !frame.current.isEmpty
    if byte == UInt8(ascii: "|") || byte == UInt8(ascii: "&"), frame.current.words.isEmpty,
      frame.current.assignments.isEmpty
    {
      // `f() { …; } | cat` defines the function only in a subshell.
      for index in frame.commands.indices { frame.commands[index].definesFunction = false }
    }
    switch byte {
    case UInt8(ascii: "|"): close(.pipe)
    case UInt8(ascii: "&"): close(.background)
    default: close(.end)
    }
    frame.separator = Separator(byte: byte, offset: offset, closedCommand: hadCommand)
  }

  /// Called at `name (`, which starts a function definition. Whether the definition always runs.
  private var isFunctionCertain: Bool {
    let command = frame.current
    return outerFrames.count == 1 && frame.compounds.isEmpty && frame.parentheses == 0
      && command.words.count == 1 && command.assignments.isEmpty && command.redirections.isEmpty
      && frame.commands.last.map { $0.link == .end } ?? true
  }

  /// `&&`, `||` or `;;`.
  private mutating func double(_ byte: UInt8, closedCommand: Bool) {
    frame.pipes = false
    if byte == UInt8(ascii: ";") {
      if case .choice? = frame.compounds.last {
        frame.compounds[frame.compounds.count - 1] = .choice(inPattern: true)
      }
      return
    }
    guard closedCommand, !frame.commands.isEmpty else { return }
    let link: ShellCommand.Link = byte == UInt8(ascii: "&") ? .and : .or
    frame.commands[frame.commands.count - 1].link = link
    frame.commands[frame.commands.count - 1].isTested = true
  }

  private mutating func close(_ link: ShellCommand.Link) {
    var command = frame.current
    let isEmpty = command.isEmpty
    frame.current = ShellCommand()
    let pipes = frame.pipes
    frame.pipes = link == .pipe
    // A pattern of `case` may contain `$(…)`.
    guard !isEmpty || !command.inner.isEmpty else { return }
    command.link = link
    command.readsPipe = pipes
    for compound in frame.compounds {
      switch compound {
      case .loop(let loop): command.loops.append(loop)
      case .branch(isCondition: true): command.isTested = true
      case .branch, .choice, .group: break
      }
    }
    if command.loops.last?.isCondition == true { command.isTested = true }
    frame.commands.append(command)
  }

  // MARK: Redirections and comments

  mutating func redirect(_ operation: String, at offset: Int) {
    var descriptor: Int?
    if let last = frame.current.words.last, last.isPlain, last.rawRange.upperBound == offset,
      let number = Int(last.text)
    {
      descriptor = number
      frame.current.words.removeLast()
    }
    frame.redirection = (descriptor, operation)
  }

  /// Notes a here-document. Its text follows after the current line.
  mutating func announceDocument() {
    frame.redirection = nil
    frame.current.openDocuments += 1
  }

  mutating func document(_ text: ArraySlice<UInt8>) {
    guard let index = frame.commands.lastIndex(where: { $0.openDocuments > 0 }) else { return }
    frame.commands[index].openDocuments -= 1
    frame.commands[index].document =
      (frame.commands[index].document ?? "")
      + String(decoding: text, as: UTF8.self)
  }

  mutating func comment(_ text: ArraySlice<UInt8>, at offset: Int) {
    comments.append(.init(text: String(decoding: text, as: UTF8.self), offset: place(offset)))
  }
}
