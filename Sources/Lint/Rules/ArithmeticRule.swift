import Expressions

extension LintRule {
  static let textInArithmetic = LintRule(
    "text-in-arithmetic", help: "keep only the digits: … | tr -dc 0-9", check: .script(findTextInArithmetic))
}

private func findTextInArithmetic(in script: LintScript) -> [LintFinding] {
  let commands = script.commands.filter { !$0.isWrapped }.map(\.command)
  let words = commands.flatMap { $0.words + $0.assignments.map(\.value) }
  let calculations = words.filter { $0.pieces.contains { $0.kind == .arithmetic } }
  if calculations.isEmpty { return [] }
  let checked = commands.filter { $0.words.first?.text == "check_numbers" }.flatMap(\.words).flatMap(
    \.variables)
  let assignments = commands.flatMap(\.assignments).filter { !checked.contains($0.name) }
  return calculations.compactMap { word in
    // In a long script, another function may use the same name for a text.
    func holdsText(_ name: Substring) -> Bool {
      let last = assignments.filter { $0.name == name && $0.value.range.upperBound <= word.range.lowerBound }
        .max { $0.value.range.lowerBound < $1.value.range.lowerBound }
      return last.map { !Expansions($0.value.text[...]).outputs.allSatisfy(printsANumber) } ?? false
    }
    let operands = Expansions(word.text[...]).calculations.map(Expansions.init)
    guard
      let text = operands.flatMap(\.names).first(where: holdsText)
        ?? operands.flatMap(\.outputs).first(where: { !printsANumber($0) })
    else { return nil }
    return script.finding(
      "the shell runs \"\(text)\" as an expression, and a program may have printed any text", at: word)
  }
}

/// Nothing but digits can come from the commands that begin like this.
private let numberSources = [
  "date ", "stat ", "wc ", "numfmt ", "number ", "tr -dc ", "grep -c", "grep -xE '[0-9]+'", "echo 0", "[ ",
]

/// Judges by the end of each pipeline.
private func printsANumber(_ command: Substring) -> Bool {
  let outer = Expansions(command).outputs.reduce(String(command)) { $0.replacing($1, with: "") }
  return outer.split(separator: " || ").compactMap { $0.split(separator: " | ").last }.allSatisfy { last in
    numberSources.contains(where: last.hasPrefix)
      || last.hasPrefix("awk ") && last.contains("printf \"%.0f\"")
  }
}

/// The outermost `$(…)` and `$((…))` in a word, and the names between them.
private struct Expansions {
  var outputs: [Substring] = []
  var calculations: [Substring] = []
  var names: [Substring] = []

  init(_ text: Substring) {
    var rest = text
    while let start = rest.firstRange(of: "$(") {
      addNames(in: rest[..<start.lowerBound])
      var depth = 1
      let inside = rest[start.upperBound...].prefix {
        depth += $0 == "(" ? 1 : $0 == ")" ? -1 : 0
        return depth > 0
      }
      if inside.first == "(" {
        calculations.append(inside.dropFirst().dropLast())
      } else {
        outputs.append(inside)
      }
      rest = rest[inside.endIndex...]
    }
    addNames(in: rest)
  }

  private mutating func addNames(in text: Substring) {
    names += text.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
  }
}
