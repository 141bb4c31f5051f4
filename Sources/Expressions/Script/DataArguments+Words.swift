import Model

extension DataArguments {
  /// Whether the program treats these words as data, whatever their variables and references contain.
  func allows(_ words: [ShellCommand.Word]) -> Bool {
    switch self {
    case .any: return true
    case .oneWordEach: return words.allSatisfy(\.isOneWord)
    case .literal: return words.allSatisfy(\.isLiteral)
    case .behindDashes: return words.prefix { !$0.isLiteral || $0.text != "--" }.allSatisfy(\.isLiteral)
    case .behindFormat:
      let format = words.first?.text == "--" ? words.dropFirst().first : words.first
      return format.map { $0.isLiteral && !$0.text.hasPrefix("-") } ?? true
    case .test: return isTest(words)
    case .operands(let never): return areOperands(words, never: never)
    case .jqValues:
      return words.indices.allSatisfy { index in
        words[index].isLiteral
          || words[index].isOneWord && index > 1 && ["--arg", "--argjson"].contains(words[index - 2].text)
      }
    }
  }

  /// Checks the arguments of `test`: three words are a comparison, two an operator with an operand, one a text.
  private func isTest(_ words: [ShellCommand.Word]) -> Bool {
    var words = words
    if words.last?.text == "]" { words.removeLast() }
    if words.first?.text == "!" { words.removeFirst() }
    guard words.allSatisfy(\.isOneWord) else { return false }
    switch words.count {
    case 0, 1: return true
    case 2:
      return words[0].isLiteral && words[0].text.hasPrefix("-") && !["-v", "-R"].contains(words[0].text)
    case 3:
      let comparisons = ["=", "==", "!=", "-eq", "-ne", "-lt", "-le", "-gt", "-ge", "-nt", "-ot", "-ef"]
      return words[1].isLiteral && comparisons.contains(words[1].text)
    default: return false
    }
  }

  private func areOperands(_ words: [ShellCommand.Word], never: [String]) -> Bool {
    var areOptionsOver = false
    for word in words {
      if word.isLiteral {
        if never.contains(where: word.text.hasPrefix) { return false }
        if word.text == "--" { areOptionsOver = true }
      } else {
        guard word.isOperand || areOptionsOver && word.isOneWord else { return false }
        if never.contains(where: {
          word.text.hasPrefix($0) || $0.hasPrefix(word.beginning) && word.beginning != ""
        }) {
          return false
        }
      }
    }
    return true
  }
}

extension ShellCommand.Word {
  /// Whether the shell always makes exactly one word of it.
  var isOneWord: Bool {
    pieces.allSatisfy { piece in
      switch piece.kind {
      case .text(let text): piece.isQuoted || !text.contains { "*?[{~".contains($0) } || text == "["
      case .reference, .arithmetic: true
      // `"$@"` can become any number of words.
      case .variable(let name, _): piece.isQuoted && !name.isEmpty
      case .output: piece.isQuoted
      }
    }
  }

  /// One word that cannot become an unexpected option. (belay refuses values that start with a dash there.)
  var isOperand: Bool {
    guard isOneWord, let first = pieces.first else { return isOneWord }
    return switch first.kind {
    case .text(let text): !text.isEmpty
    case .reference:
      // The reference may be empty. Then the word starts with the next part.
      pieces.allSatisfy {
        switch $0.kind {
        case .reference, .text: true
        case .variable, .output, .arithmetic: false
        }
      }
    case .variable, .output, .arithmetic: false
    }
  }

  /// The literal text before the first expansion.
  var beginning: String { if case .text(let text)? = pieces.first?.kind { text } else { "" } }

  /// A literal number or an arithmetic expansion.
  var isNumber: Bool {
    if pieces.count == 1, pieces[0].kind == .arithmetic { return true }
    return isLiteral && text.utf8.allSatisfy(\.isDigit)
  }
}
