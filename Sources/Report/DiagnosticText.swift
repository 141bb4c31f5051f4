package import Model

/// Diagnostics for a terminal, each with its source line, a caret and a help text.
package func renderDiagnostics(
  _ diagnostics: [Diagnostic], sources: [SourceFile], colour: Bool
) -> String {
  let renderer = DiagnosticRenderer(
    sources: Dictionary(sources.map { ($0.path, $0) }) { first, _ in first }, paint: Paint(isOn: colour))
  return diagnostics.map(renderer.render).joined() + renderer.count(diagnostics)
}

private struct DiagnosticRenderer {
  let sources: [String: SourceFile]
  let paint: Paint

  func render(_ diagnostic: Diagnostic) -> String {
    let tone: Paint.Tone = diagnostic.severity == .error ? .error : .warning
    let title = "\(diagnostic.severity.rawValue)[\(diagnostic.code)]"
    var text = paint(title, tone) + ": " + paint(visible(diagnostic.message), .strong) + "\n"
    let width = gutterWidth(diagnostic)
    let margin = String(repeating: " ", count: width)

    // A short "did you mean" stands next to the caret, where the operator already looks.
    var help = diagnostic.help
    if let location = diagnostic.location {
      let isBeside =
        help?.hasPrefix("did you mean") == true && sources[location.file]?.line(location.line) != nil
      text += show(location, margin, mark: "^", tone, label: isBeside ? help.take() : nil)
    }
    if let help { text += remark("help", help, margin) }
    for note in diagnostic.notes {
      text += remark("note", note.message, margin)
      if let location = note.location { text += show(location, margin, mark: "-", .quiet, label: nil) }
    }
    return text + "\n"
  }

  func count(_ diagnostics: [Diagnostic]) -> String {
    let errors = diagnostics.count { $0.severity == .error }
    let warnings = diagnostics.count - errors
    let parts = [(errors, "error"), (warnings, "warning")].filter { $0.0 > 0 }.map { counted($0, $1) }
    return parts.isEmpty ? "" : paint(parts.commaList, errors > 0 ? .error : .warning) + "\n"
  }

  private func gutterWidth(_ diagnostic: Diagnostic) -> Int {
    let places = [diagnostic.location] + diagnostic.notes.map(\.location)
    return places.compactMap { $0.map { String($0.line).count } }.max() ?? 0
  }

  private func show(
    _ location: SourceLocation, _ margin: String, mark: Character, _ tone: Paint.Tone, label: String?
  ) -> String {
    let place = margin + paint("-->", .quiet) + " \(visible(location.description))\n"
    guard let line = sources[location.file]?.line(location.line) else { return place }
    let excerpt = SourceExcerpt(line, column: location.column, length: location.length)
    let number = String(location.line)
    let padded = String(repeating: " ", count: max(0, margin.count - number.count)) + number
    let marks = String(repeating: mark, count: excerpt.markWidth)
    let words = label.map { " " + visible($0) } ?? ""
    return place
      + "\(margin) \(paint("|", .quiet))\n"
      + "\(paint("\(padded) |", .quiet)) \(excerpt.text)\n"
      + "\(margin) \(paint("|", .quiet)) \(String(repeating: " ", count: excerpt.markStart))\(paint(marks + words, tone))\n"
  }

  private func remark(_ kind: String, _ text: String, _ margin: String) -> String {
    "\(margin) \(paint("=", .quiet)) \(paint("\(kind):", .strong)) \(visible(text))\n"
  }
}

/// One source line made safe to print, cut around the marked part.
struct SourceExcerpt {
  let text: String
  let markStart: Int
  let markWidth: Int

  /// Fits lines of usual length, and still fits a terminal.
  private static let widthLimit = 100
  private static let contextBefore = 60

  init(_ line: Substring, column: Int, length: Int) {
    // Skip the rest of the line first: it may be megabytes long.
    let skipped = max(0, column - 1 - 2 * Self.contextBefore)
    let shown = line.unicodeScalars.dropFirst(skipped).prefix(2 * Self.contextBefore + Self.widthLimit)
    let cells = shown.map(Self.cell)
    let start = min(max(0, column - 1 - skipped), cells.count)
    let end = start + min(max(1, length), cells.count - start)
    let width = { (range: Range<Int>) in cells[range].reduce(0) { $0 + $1.width } }

    var first = 0
    var last = cells.count
    if width(0..<cells.count) > Self.widthLimit {
      first = max(0, start - Self.contextBefore)
      last = min(cells.count, first + Self.widthLimit)
    }
    let prefix = first + skipped > 0 ? "…" : ""
    text =
      prefix + cells[first..<last].map(\.text).joined()
      + (last < cells.count || shown.endIndex < line.endIndex ? "…" : "")
    markStart = prefix.count + width(first..<start)
    markWidth = max(1, width(start..<max(start, min(end, last))))
  }

  /// The printed text of one scalar, and its width in columns.
  private static func cell(_ scalar: Unicode.Scalar) -> (text: String, width: Int) {
    if scalar.value >= 0x20, scalar.value < 0x7F { return (String(scalar), 1) }
    if scalar == "\t" { return ("  ", 2) }
    let text = visible(scalar)
    return (text, columns(of: text))
  }
}
