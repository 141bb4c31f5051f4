import Model

/// A here-document whose text follows after the current line.
struct HereDocument {
  var delimiter: String
  var range: Range<Int>
  /// The delimiter is quoted, so the shell does not expand the text.
  var isQuoted: Bool
  /// `<<-`: the shell removes tabs at the start of lines.
  var stripsTabs: Bool
}

extension ShellLexer {
  /// Reads an operator at `<` or `>`, and marks the next word as its target.
  mutating func redirection(_ word: inout ShellWord, _ documents: inout [HereDocument]) {
    if isNext("<<"), !isNext("<<<") {
      let start = position
      let stripsTabs = isNext("<<-")
      script?.redirect("<<", at: start)
      script?.announceDocument()
      copy(stripsTabs ? 3 : 2)
      if let document = delimiter(from: start, stripsTabs: stripsTabs) { documents.append(document) }
      return
    }
    let start = position
    let duplicates = isNext("<&") || isNext(">&")
    if isNext("<<<") {
      copy(3)
    } else {
      copy(duplicates || isNext(">>") || isNext(">|") || isNext("<>") ? 2 : 1)
    }
    if refuseSplitOperator(from: start) { return }
    if byte() == UInt8(ascii: "(") {
      script?.expansion(written: bytes[start...position])
      return
    }
    script?.redirect(String(decoding: bytes[start..<position], as: UTF8.self), at: start)
    while byte()?.isBlank == true { copy() }
    // `>&-` closes a descriptor, so a value that starts with a dash matters here.
    word.isRedirectionTarget = !duplicates
  }

  private mutating func delimiter(from start: Int, stripsTabs: Bool) -> HereDocument? {
    while byte()?.isBlank == true { copy() }
    var text: [UInt8] = []
    var isQuoted = false
    var quote: UInt8?
    let ends = Set(" \t\n;&|()<>".utf8)
    while let next = byte() {
      if quote == nil, ends.contains(next) { break }
      switch next {
      case quote: quote = nil
      case UInt8(ascii: "'") where quote == nil, UInt8(ascii: "\"") where quote == nil:
        quote = next
        isQuoted = true
      case UInt8(ascii: "\\") where quote != UInt8(ascii: "'"):
        isQuoted = true
        copy()
        if let escaped = byte() { text.append(escaped) }
      case UInt8(ascii: "$"), UInt8(ascii: "`"):
        report(
          "the delimiter of a here-document is read as it is written", at: start..<position + 1,
          help: "write a plain word such as EOF")
        copy(restOfLine.count)
        return nil
      case UInt8(ascii: "\n"): return unusableDelimiter(from: start)
      default: text.append(next)
      }
      copy()
    }
    let delimiter = String(decoding: text, as: UTF8.self)
    guard !delimiter.isEmpty, quote == nil else { return unusableDelimiter(from: start) }
    return HereDocument(
      delimiter: delimiter, range: start..<position, isQuoted: isQuoted, stripsTabs: stripsTabs)
  }

  private mutating func unusableDelimiter(from start: Int) -> HereDocument? {
    report("this here-document has no delimiter", at: start..<position, help: "write <<EOF")
    return nil
  }

  /// Reads the text of a here-document, including the line with the delimiter.
  mutating func body(of document: HereDocument) {
    let start = position
    while !isAtEnd {
      let line = restOfLine
      let stripped = document.stripsTabs ? line.drop { $0 == UInt8(ascii: "\t") } : line
      if stripped.elementsEqual(document.delimiter.utf8) {
        script?.document(bytes[start..<position])
        copy(line.count + 1)
        return
      }
      if document.isQuoted { quotedLine() } else { expandedLine(of: document) }
      copy()
    }
    report(
      "this here-document is never closed", at: document.range,
      help: "put `\(document.delimiter)` alone on a line below it")
  }

  private mutating func quotedLine() {
    refuseReferences(
      until: "\n", "a reference in a here-document with a quoted delimiter stays as it is written",
      help: "write the delimiter without quotes")
  }

  /// Refuses a delimiter after a line that ends with a backslash, because shells read this differently.
  private mutating func refuseContinuedDelimiter(of document: HereDocument) {
    let line = restOfLine.drop { $0 == UInt8(ascii: "\t") }
    guard line.elementsEqual(document.delimiter.utf8) else { return }
    report(
      "shells disagree on whether this line ends the here-document", at: position..<position + 1,
      help: "remove the backslash at the end of the line above")
  }

  private mutating func expandedLine(of document: HereDocument) {
    while let next = byte(), next != UInt8(ascii: "\n") {
      switch next {
      case UInt8(ascii: "\\"):
        if refuseBackslashedReference() { continue }
        copy(2)
        if byte(-1) == UInt8(ascii: "\n") { refuseContinuedDelimiter(of: document) }
      case UInt8(ascii: "`"): backticks()
      case UInt8(ascii: "$") where isNext("$(") && !isNext("$(("):
        let start = position
        copy(2)
        nested {
          $0.commands(
            until: start,
            references: .refused(
              message: "a reference is not allowed in a command inside a here-document",
              help: "assign it before: name=${…}; then use \"$name\""))
        }
      case UInt8(ascii: "$"):
        lastWord += 1
        let number = lastWord
        dollar(.allowed) { (reference, range) in
          ShellTemplate.Use(
            reference: reference, context: .hereDocument, offset: range.lowerBound, length: range.count,
            word: number, quotesLetters: true, quotesDigits: true)
        }
      default: copy()
      }
    }
  }
}
