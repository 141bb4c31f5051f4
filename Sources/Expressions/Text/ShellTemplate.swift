import Model
import Synchronization

/// A shell command with references. Each value reaches the shell as data, in a single word. Values with special
/// characters are allowed only if all programs in the command are known to treat text as data.
package struct ShellTemplate: Hashable, Sendable {
  package enum Part: Hashable, Sendable {
    /// Shell text, used as it is.
    case text(String)
    case reference(Use)
  }

  /// One reference and its surroundings.
  package struct Use: Hashable, Sendable {
    package var reference: Reference
    package var context: QuoteContext
    package var offset: Int
    package var length: Int
    /// The number of the word that contains it. One word may contain several references.
    var word: Int
    /// Whether plain letters or plain digits could have a meaning here, as in `if` or `2>file`.
    var quotesLetters: Bool
    var quotesDigits: Bool
  }

  package enum QuoteContext: Hashable, Sendable {
    /// `startsWord`: everything before it in the word may be empty.
    case bare(startsWord: Bool, afterDoubleDash: Bool)
    case doubleQuoted(startsWord: Bool, afterDoubleDash: Bool)
    case hereDocument
  }

  package let parts: [Part]
  private let written: String

  package var references: [Reference] {
    parts.compactMap { if case .reference(let use) = $0 { use.reference } else { nil } }
  }

  package static func parse(_ text: String) -> (template: ShellTemplate, problems: [TemplateProblem]) {
    var lexer = ShellLexer(Array(text.utf8))
    lexer.lex()
    return (ShellTemplate(parts: lexer.parts, written: text), lexer.problems)
  }

  /// For a system's `before_run`: it is long, and stands before every command.
  package static func parsedOnce(_ text: String) -> ShellTemplate {
    recent.withLock { recent in
      // `==` alone ignores how an accent is encoded, and a shell does not.
      if let known = recent.first(where: { $0.written.utf8.count == text.utf8.count && $0.written == text }) {
        return known
      }
      recent = [parse(text).template] + recent.prefix(15)
      return recent[0]
    }
  }

  private static let recent = Mutex<[ShellTemplate]>([])

  /// Why a value cannot replace its reference.
  package struct RenderError: Error, Hashable, Sendable, CustomStringConvertible {
    package var description: String { "\(message); \(help)" }
    package var message: String
    package var help: String
    package var reference: Reference
    package var offset: Int
    package var length: Int

    init(_ message: String, help: String, for use: Use) {
      self.message = message
      self.help = help
      self.reference = use.reference
      self.offset = use.offset
      self.length = use.length
    }
  }

  /// The command with all references replaced. `programs`: the system's `data_programs`.
  package func render(programs: [String] = [], _ value: (Reference) throws -> String) throws -> String {
    try assemble(programs) { try value($0) }
  }

  /// The command with the values known so far. Later values are shown as `${path}`.
  package func display(programs: [String] = [], _ value: (Reference) -> String?) throws -> String {
    try assemble(programs, value)
  }

  /// The first part of the command that may run text as code.
  package func interpreter(programs: [String]) -> Interpreter? {
    ShellScript.read(written).interpreter(besides: Set(programs))
  }

  private func assemble(_ programs: [String], _ value: (Reference) throws -> String?) throws -> String {
    var result = ""
    var isDataOnly = false
    var lastWord: (number: Int, isEmpty: Bool)?
    for part in parts {
      switch part {
      case .text(let text): result += text
      case .reference(let use):
        guard let text = try value(use.reference) else {
          result += "${\(use.reference.text)}"
          lastWord = (use.word, false)
          continue
        }
        let isFirst = lastWord.map { $0.number != use.word || $0.isEmpty } ?? true
        let word = try use.rendered(text, isFirst: isFirst)
        if !isDataOnly, let character = specialCharacter(in: text, behind: result.utf8.last) {
          if let interpreter = interpreter(programs: programs) {
            throw RenderError(interpreter, character, use)
          }
          isDataOnly = true
        }
        result += word
        lastWord = (use.word, isFirst && text.isEmpty)
      }
    }
    return result
  }
}

extension ShellTemplate.Use {
  fileprivate func rendered(_ value: String, isFirst: Bool) throws(ShellTemplate.RenderError) -> String {
    if value.utf8.contains(0) {
      throw .init(
        "the value of ${\(reference.text)} holds a NUL byte, which no command line can carry",
        help: "a file can: write the value with a `file:` act", for: self)
    }
    switch context {
    case .bare(let startsWord, let afterDoubleDash):
      if isFirst { try refuseOption(value, startsWord, afterDoubleDash) }
      return mayStandBare(value) ? value : shellQuoted(value)
    case .doubleQuoted(let startsWord, let afterDoubleDash):
      if isFirst { try refuseOption(value, startsWord, afterDoubleDash) }
      return backslashed(value, ["\\", "$", "`", "\""])
    case .hereDocument:
      // `${IFS+}` is always empty. It keeps a line from being the delimiter, and keeps tabs at the start of the line.
      let lines = value.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
      return lines.map { "${IFS+}" + backslashed(String($0), ["\\", "$", "`"]) }.joined(separator: "\n")
    }
  }

  private func backslashed(_ text: String, _ special: [Unicode.Scalar]) -> String {
    escaped(text) { special.contains($0) ? "\\\($0)" : nil }
  }

  private func refuseOption(
    _ value: String, _ startsWord: Bool, _ afterDoubleDash: Bool
  ) throws(ShellTemplate.RenderError) {
    guard startsWord, !afterDoubleDash, value.utf8.first == UInt8(ascii: "-") else { return }
    throw .init(
      "the value of ${\(reference.text)} begins with a dash and would be read as an option",
      help: "put `--` before it (`rm -- ${\(reference.text)}`) or attach it (`--name=${\(reference.text)}`)",
      for: self)
  }

  /// Harmless values stay unquoted, so that plans are easy to read.
  private func mayStandBare(_ value: String) -> Bool {
    if value.utf8.allSatisfy(\.isDigit) { return !value.isEmpty && !quotesDigits }
    let isWord = value.utf8.allSatisfy(\.isLetter)
    return value.utf8.allSatisfy(isPlain) && !(isWord && quotesLetters)
  }
}
