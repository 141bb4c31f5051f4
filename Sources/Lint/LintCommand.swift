import Expressions

/// A program with its arguments, as the lint rules see it. `sudo timeout 5 rm x` gives three of them, nested.
final class LintCommand {
  /// The shell command that this is, or is a part of.
  let command: ShellCommand
  /// Starts with the program; empty for a single assignment or redirection.
  let words: [ShellCommand.Word]
  /// The programs that run it, outermost first: `sudo`, `ssh`, `timeout`.
  let wrappers: [String]
  /// The loops around this command and around its wrappers, outermost first.
  let loops: [ShellCommand.Loop]
  /// Whether it is inside another command: in `$(…)`, or as code in an argument.
  let isInside: Bool
  let isSubstituted: Bool
  /// The program's name without its directory; empty if it is not a literal.
  let program: String

  init(
    _ command: ShellCommand, words: [ShellCommand.Word], wrappers: [String], loops: [ShellCommand.Loop],
    isInside: Bool, isSubstituted: Bool
  ) {
    self.command = command
    self.words = words
    self.wrappers = wrappers
    self.loops = loops
    self.isInside = isInside
    self.isSubstituted = isSubstituted
    program = Self.name(words.first)
  }

  static func name(_ word: ShellCommand.Word?) -> String {
    guard let word, word.isLiteral else { return "" }
    return word.text.split(separator: "/").last.map(String.init) ?? ""
  }

  var arguments: ArraySlice<ShellCommand.Word> { words.dropFirst() }

  /// All arguments except options. Values of options are included.
  var operands: [ShellCommand.Word] {
    let mixed = arguments.prefix { $0.text != "--" }
    return mixed.filter { !$0.text.hasPrefix("-") || $0.text == "-" } + arguments.dropFirst(mixed.count + 1)
  }

  /// The first operand, such as `stop` in `systemctl stop etcd`; empty if there is none.
  var verb: String { operands.first?.text ?? "" }

  func word(after index: Int) -> ShellCommand.Word? { words.dropFirst(index + 1).first }

  /// The first of these options among its own arguments. Finds `-r` also in `-rf`, and `--long` also in `--long=value`.
  func option(_ names: String...) -> ShellCommand.Word? {
    for word in ownPart where word.text.hasPrefix("-") {
      if word.text == "--" { return nil }
      for name in names {
        if word.text == name || word.text.hasPrefix("\(name)=") && name.hasPrefix("--") { return word }
        let isLetter = name.utf8.count == 2 && !name.hasPrefix("--")
        if isLetter, !word.text.hasPrefix("--"), word.text.dropFirst().contains(name.dropFirst()) {
          return word
        }
      }
    }
    return nil
  }

  /// The value of an option, after `=` or as the next word.
  func value(_ names: String...) -> ShellCommand.Word? {
    for (index, word) in words.enumerated().dropFirst() {
      if names.contains(word.text) { return self.word(after: index) }
      if names.contains(where: { word.text.hasPrefix("\($0)=") }) { return word }
    }
    return nil
  }

  func hasArgument(_ texts: String...) -> Bool { arguments.contains { texts.contains($0.text) } }

  /// Whether it stands behind `sudo` or the like. Its redirections and pipes are checked with the outer program.
  var isWrapped: Bool { words.count != command.words.count }
  var makesTemporaryFile: Bool { command.inner.contains { $0.words.first?.text == "mktemp" } }
  var isBackground: Bool { command.link == .background }
  /// Whether `timeout` limits the command.
  var isTimeLimited: Bool { wrappers.contains("timeout") }
}

extension ShellCommand.Word {
  func variables(guarded: Bool) -> [String] {
    pieces.compactMap { if case .variable(let name, isGuarded: guarded) = $0.kind { name } else { nil } }
  }

  /// The word without a trailing `/` or `*`.
  var directory: String { String(text.reversed().drop { $0 == "*" || $0 == "/" }.reversed()) }

  /// Contains a `*`, `?` or `[` that the shell expands.
  var hasBarePattern: Bool {
    pieces.contains { piece in
      guard case .text(let text) = piece.kind, !piece.isQuoted else { return false }
      return text.contains { "*?[".contains($0) }
    }
  }
}
