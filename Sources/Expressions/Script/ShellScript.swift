/// A shell script as a list of commands, for rules that check what it does. Nothing is expanded.
package struct ShellScript: Sendable {
  package struct Comment: Sendable {
    package var text: String
    package var offset: Int
  }

  /// In the order of the text. Commands in `$(…)` belong to the command that contains them.
  package let commands: [ShellCommand]
  package let comments: [Comment]
  /// `$((…))`, `$${name…}`, `<(`, `$'…'` and backticks, as written.
  let expansions: [Interpreter]
  private let bytes: [UInt8]
  /// The position of each byte in the author's text, if the script is a word of another script.
  private let origin: [Int]?

  package static func read(_ text: String) -> ShellScript { ShellScript(Array(text.utf8), origin: nil) }

  init(_ bytes: [UInt8], origin: [Int]?) {
    var lexer = ShellLexer(bytes, script: ShellScriptBuilder(origin: origin))
    lexer.lex()
    self.bytes = bytes
    self.origin = origin
    commands = lexer.script?.commands ?? []
    comments = lexer.script?.comments ?? []
    expansions = lexer.script?.expansions ?? []
  }

  /// Parses these words as a script, as `sh -c` and `ssh` do. One layer of quotes is removed.
  package func code(in words: some Sequence<ShellCommand.Word>) -> ShellScript {
    var code: [UInt8] = []
    var places: [Int] = []
    for word in words {
      if !code.isEmpty {
        code.append(UInt8(ascii: " "))
        places.append(word.range.lowerBound)
      }
      unquote(word.rawRange, into: &code, &places)
    }
    return ShellScript(code, origin: places)
  }

  private func unquote(_ range: Range<Int>, into code: inout [UInt8], _ places: inout [Int]) {
    var quote: UInt8?
    var index = range.lowerBound
    func take(_ position: Int) {
      code.append(bytes[position])
      places.append(origin?[position] ?? position)
    }
    while index < min(range.upperBound, bytes.count) {
      let byte = bytes[index]
      switch byte {
      case UInt8(ascii: "'") where quote != UInt8(ascii: "\""),
        UInt8(ascii: "\"") where quote != UInt8(ascii: "'"):
        quote = quote == nil ? byte : nil
      case UInt8(ascii: "\\") where quote != UInt8(ascii: "'") && index + 1 < range.upperBound:
        let next = bytes[index + 1]
        if quote == nil || Set("\\\"$`\n".utf8).contains(next) { index += 1 }
        if bytes[index] != UInt8(ascii: "\n") || next != UInt8(ascii: "\n") { take(index) }
      default: take(index)
      }
      index += 1
    }
  }
}
