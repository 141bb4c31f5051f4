import Model

/// The first character of a value that could have a meaning in a shell, even if the shell reads the value twice.
/// Names, addresses, paths and numbers consist of safe characters: letters, digits and `_@%+:,./-`.
/// A dash matters only at the start of a word; `previous` is the byte before the value.
package func specialCharacter(in value: String, behind previous: UInt8? = nil) -> Character? {
  if value.utf8.first == UInt8(ascii: "-"),
    !(previous.map { isPlain($0) || $0 == UInt8(ascii: "=") } ?? false)
  {
    return "-"
  }
  guard !value.utf8.allSatisfy(isPlain) else { return nil }
  return value.first { !$0.utf8.allSatisfy(isPlain) }
}

/// Whether the character is safe even if a shell reads it again without quotes.
func isPlain(_ byte: UInt8) -> Bool {
  byte.isWordCharacter || "@%+:,./-".utf8.contains(byte)
}

extension ShellTemplate.RenderError {
  init(_ interpreter: Interpreter, _ character: Character, _ use: ShellTemplate.Use) {
    let shown =
      switch character {
      case " ": "a space"
      case "\n", "\r\n": "a line break"
      case "-": "a dash at its beginning"
      case _ where character.unicodeScalars.allSatisfy { $0.value > 0x20 && $0.value != 0x7F }:
        "'\(character)'"
      default: "a control character"
      }
    let reader = interpreter.isProgram ? "the program \(interpreter.name)" : "`\(interpreter.name)`"
    self.init(
      "the value of ${\(use.reference.text)} holds \(shown), and \(reader) in this command might run it as code",
      help: interpreter.help, for: use)
  }
}

extension Interpreter {
  /// How to pass the value in another way.
  package var help: String {
    guard isProgram else { return "put this part into a step of its own, without the value" }
    if ["sh", "bash", "dash", "eval"].contains(name) {
      return "hand it over as an argument: sh -c 'command \"$1\"' sh ${…}"
    }
    let advice = "put \(name) into a step of its own, without the value"
    return isInterpreter(name)
      ? advice : "\(advice); if it takes any text as data, add it to \"data_programs\" in system.yaml"
  }
}
