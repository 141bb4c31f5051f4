import Model

extension ShellCommand.Word {
  /// The word as `NAME=VALUE` before a command; nil if it is none.
  var assignment: ShellCommand.Assignment? {
    guard let first = pieces.first, !first.isQuoted, case .text(let text) = first.kind,
      let equals = text.utf8.firstIndex(of: UInt8(ascii: "="))
    else { return nil }
    let name = text.utf8[..<equals]
    guard let start = name.first, start.isNameStart, name.allSatisfy(\.isWordCharacter)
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
    return .init(name: String(name) ?? "", value: value)
  }
}
