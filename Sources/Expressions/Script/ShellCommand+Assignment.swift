import Model

extension ShellCommand.Word {
  /// The word as `NAME=VALUE` before a command; nil if it is none.
  var assignment: ShellCommand.Assignment? {
    guard let first = pieces.first, !first.isQuoted, case .text(let text) = first.kind,
      let name = assignedName(in: text)
    else { return nil }
    var value = self
    let skipped = name.count + 1
    let rest = String(text.utf8.dropFirst(skipped)) ?? ""
    value.pieces[0].kind = .text(rest)
    if rest.isEmpty { value.pieces.removeFirst() }
    value.text = String(self.text.utf8.dropFirst(skipped)) ?? ""
    value.range = min(range.lowerBound + skipped, range.upperBound)..<range.upperBound
    value.rawRange =
      min(rawRange.lowerBound + skipped, rawRange.upperBound)..<rawRange.upperBound
    return .init(name: name, value: value)
  }
}

/// `NAME` if the text starts with `NAME=`.
func assignedName(in word: String) -> String? {
  let name = word.utf8.prefix(while: \.isWordCharacter)
  let isAssignment = name.first?.isNameStart == true && word.utf8[name.endIndex...].first == UInt8(ascii: "=")
  return isAssignment ? text(name) : nil
}
