import Model

/// A part of a script that may run text as code: an unknown program, or something that the shell itself evaluates.
package struct Interpreter: Hashable, Sendable {
  package var name: String
  /// Its byte range in the author's text.
  package var range: Range<Int>
  /// Whether it is a program, which a system can list in `data_programs`.
  package var isProgram: Bool
}

extension ShellScript {
  /// The first part of the script that may run text as code. It counts even if the value stands elsewhere in the
  /// script, because belay does not follow values through variables, pipes and files. `declared`: programs from
  /// `data_programs`.
  package func interpreter(besides declared: Set<String> = []) -> Interpreter? {
    ScriptJudge(script: self, declared: declared).interpreter()
  }
}

private struct ScriptJudge {
  let script: ShellScript
  let declared: Set<String>
  /// The position of each function's definition. Its body is checked like the rest.
  private let functions: [String: Int]
  /// Variables that only hold numbers, so arithmetic can use them safely.
  private let numbers: Set<String>

  init(script: ShellScript, declared: Set<String>) {
    self.script = script
    self.declared = declared
    functions = Dictionary(
      script.commands.filter(\.definesFunction).compactMap { command in
        command.words.first.map { ($0.text, $0.range.lowerBound) }
      }, uniquingKeysWith: min)
    var numbers: Set<String> = []
    var texts: Set<String> = []
    func visit(_ commands: [ShellCommand]) {
      for command in commands {
        for assignment in command.assignments {
          if assignment.value.isNumber {
            numbers.insert(assignment.name)
          } else {
            texts.insert(assignment.name)
          }
        }
        if command.words.contains(where: { ["for", "read"].contains($0.text) }) {
          texts.formUnion(command.words.map(\.text))
        }
        visit(command.inner)
      }
    }
    visit(script.commands)
    self.numbers = numbers.subtracting(texts)
  }

  func interpreter() -> Interpreter? {
    script.expansions.first { !isData($0.name) } ?? first(in: script.commands)
  }

  // MARK: Commands

  private func first(in commands: [ShellCommand]) -> Interpreter? {
    for command in commands {
      if let found = first(in: command.inner) ?? judge(command) { return found }
    }
    return nil
  }

  private func judge(_ command: ShellCommand) -> Interpreter? {
    // Upper-case variables such as PATH, PS4 and LD_PRELOAD control shells and programs.
    for assignment in command.assignments where !assignment.value.isLiteral {
      guard assignment.name.utf8.contains(where: { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) })
      else {
        return Interpreter(name: "\(assignment.name)=", range: assignment.value.range, isProgram: false)
      }
    }
    // Some shells expand the target of `>&` twice.
    for redirection in command.redirections
    where redirection.operation.hasSuffix("&") && !redirection.target.isLiteral {
      return Interpreter(name: redirection.operation, range: redirection.target.range, isProgram: false)
    }
    guard !command.definesFunction else { return nil }
    return judge(command.words[...], isCalledByShell: true)
  }

  /// `isCalledByShell`: the name may also be a function of the script.
  private func judge(_ words: ArraySlice<ShellCommand.Word>, isCalledByShell: Bool) -> Interpreter? {
    guard let first = words.first else { return nil }
    let arguments = words.dropFirst()
    let unknown = Interpreter(name: first.text, range: first.range, isProgram: true)
    guard first.isLiteral else { return unknown }
    let name = programName(first.text)
    if isCalledByShell {
      // For names such as `eval`, some shells use their own command even if a function has the name.
      if let place = functions[first.text], place < first.range.lowerBound, !isInterpreter(name) {
        return nil
      }
      if name == "for" || name == "case" { return isHead(words) ? nil : unknown }
    }
    if declared.contains(name) { return nil }
    if let code = code(for: name, arguments) {
      return ScriptJudge(script: code, declared: declared).interpreter()
    }
    if name == "command", ["-v", "-V"].contains(arguments.first?.text) { return nil }
    if name == "kubectl", arguments.first?.text == "exec" {
      guard let dashes = arguments.firstIndex(where: { $0.isLiteral && $0.text == "--" }),
        arguments[..<dashes].allSatisfy(\.isOperand)
      else { return unknown }
      return judge(arguments[(dashes + 1)...], isCalledByShell: false)
    }
    if let wrapper = Wrapper.all[name], wrapper.harmless != nil {
      guard let rest = program(behind: wrapper, arguments) else { return unknown }
      return judge(rest, isCalledByShell: false)
    }
    return dataPrograms[name]?.allows(arguments.map(withNumbers)) == true ? nil : unknown
  }

  /// A variable that only holds numbers is a single word, even without quotes.
  private func withNumbers(_ word: ShellCommand.Word) -> ShellCommand.Word {
    var word = word
    for (index, piece) in word.pieces.enumerated() {
      if case .variable(let name, _) = piece.kind, numbers.contains(name) {
        word.pieces[index].kind = .arithmetic
      }
    }
    return word
  }

  /// `for name in …` and `case … in`.
  private func isHead(_ words: ArraySlice<ShellCommand.Word>) -> Bool {
    guard words.first?.isPlain == true, words.count >= 3 else { return false }
    let third = words[words.startIndex + 2]
    guard third.isPlain, third.text == "in" else { return false }
    return words.first?.text == "case" ? words.count == 3 : words[words.startIndex + 1].isPlain
  }

  /// The script inside `sh -c 'command "$1"' sh …` or `trap 'command' EXIT`, which is checked like any other.
  private func code(for name: String, _ arguments: ArraySlice<ShellCommand.Word>) -> ShellScript? {
    var words = arguments
    switch name {
    // belay does not know all the ways in which other shells evaluate text.
    case "sh", "bash", "dash": guard words.popFirst()?.text == "-c" else { return nil }
    case "trap": guard words.dropFirst().allSatisfy(\.isLiteral) else { return nil }
    default: return nil
    }
    guard let text = words.first, text.isLiteral, !text.text.hasPrefix("-"), !text.text.hasPrefix("+") else {
      return nil
    }
    return script.code(in: [text])
  }

  private func program(
    behind wrapper: Wrapper, _ arguments: ArraySlice<ShellCommand.Word>
  ) -> ArraySlice<ShellCommand.Word>? {
    var rest = arguments
    while let word = rest.first, word.text.hasPrefix("-") {
      guard word.isLiteral else { return nil }
      rest.removeFirst()
      if word.text == "--" { break }
      guard wrapper.harmless?.contains(word.text) == true else { return nil }
      if wrapper.valued.contains(word.text), rest.popFirst()?.isOperand != true { return nil }
    }
    for _ in 0..<wrapper.operands { guard rest.popFirst()?.isOperand == true else { return nil } }
    return rest
  }

  // MARK: Expansions

  /// Whether the expansion cannot evaluate the content of variables as code.
  private func isData(_ expansion: String) -> Bool {
    if expansion.hasPrefix("$((") { return isCalculation(expansion) }
    guard expansion.hasPrefix("$${") else { return false }
    let body = expansion.dropFirst(3).dropLast()
    if body.hasPrefix("#") { return body.dropFirst().utf8.allSatisfy(\.isWordCharacter) }
    let operation = body.drop { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    guard operation.startIndex > body.startIndex else { return false }
    let harmless = [":-", ":+", ":?", "-", "+", "?", "%", "#"]
    return operation.isEmpty
      || harmless.contains { operation.hasPrefix($0) } && !operation.contains { "({`".contains($0) }
        && !operation.contains("$[")
  }

  /// Bash evaluates the content of variables in arithmetic.
  private func isCalculation(_ text: String) -> Bool {
    let body = text.dropFirst(3).dropLast(2)
    guard
      body.utf8.allSatisfy({ $0.isWordCharacter || " \n\t+-*/%<>=!&|^~?:,()$".utf8.contains($0) }
      ),
      !body.contains("$(")
    else { return false }
    let names = body.split { !($0.isLetter || $0.isNumber || $0 == "_" || $0 == "$") }
    return names.allSatisfy { name in
      let isNumber = name.utf8.first.map(\.isDigit) ?? false
      return isNumber || numbers.contains(String(name.drop { $0 == "$" }))
    }
  }
}

/// The name of a program in a system directory. For other paths, the whole path.
private func programName(_ text: String) -> String {
  for directory in ["/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/", "/usr/local/bin/"]
  where text.hasPrefix(directory) {
    return String(text.dropFirst(directory.count))
  }
  return text
}
