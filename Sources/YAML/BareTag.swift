import Model

/// Whether a tag `!` stands before this text. libyaml drops it, so `run: ! test -e x` would silently lose its negation.
func hasBareTag(_ file: SourceFile, from start: YAMLMark, to end: YAMLMark) -> Bool {
  guard start.line <= end.line else { return false }
  for number in start.line...end.line {
    guard let line = file.line(number + 1) else { return false }
    var rest = line.unicodeScalars.dropFirst(number == start.line ? start.column : 0)
    while true {
      rest = rest.drop { $0 == " " || $0 == "\t" }
      guard rest.first == "&" else { break }
      // An anchor may stand before the tag.
      rest = rest.drop { $0 != " " && $0 != "\t" }
    }
    if let first = rest.first, first != "#" { return first == "!" }
  }
  return false
}

/// `written` is the text that YAML would read.
func tagProblem(_ tag: String, before written: String?) -> Diagnostic {
  guard tag == "!" else {
    return Diagnostic(
      .error, "yaml-tag", "the tag \(quoted(tag)) is refused: the key decides the type of a value",
      help: "remove the tag; quote a text that must not be read as a number")
  }
  var help = "put the ! inside quotes with the text, or remove it"
  if let written, !written.isEmpty, written.utf8.count <= 60, !written.contains("\n") {
    help = "quote the text with it: '! \(written.replacing("'", with: "''"))'"
  }
  return Diagnostic(.error, "yaml-tag", "the ! before this value is lost: YAML reads it as a tag", help: help)
}
