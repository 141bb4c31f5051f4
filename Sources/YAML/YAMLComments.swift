package import Model

/// Every YAML comment: what starts with `#` outside of all scalars.
package func yamlComments(in file: SourceFile) -> [(text: String, location: SourceLocation)] {
  var events = YAMLEvents(file.text)
  var scalars: [Int: [Range<Int>]] = [:]
  while let event = try? events.next() {
    if case .streamEnd = event.event { break }
    guard case .scalar(_, let style, _) = event.event else { continue }
    let isBlock = style == .literal || style == .folded
    for line in event.start.line...max(event.start.line, event.end.line) {
      // A comment may follow the header of a block.
      if isBlock, line == event.start.line { continue }
      let start = line == event.start.line ? event.start.column : 0
      let end = line == event.end.line ? event.end.column : Int.max
      if start < end { scalars[line, default: []].append(start..<end) }
    }
  }
  var comments: [(String, SourceLocation)] = []
  var number = 0
  while let line = file.line(number + 1) {
    defer { number += 1 }
    guard line.contains("#") else { continue }
    let inside = scalars[number] ?? []
    var previous: Unicode.Scalar = " "
    for (column, scalar) in line.unicodeScalars.enumerated() {
      defer { previous = scalar }
      guard scalar == "#", previous == " " || previous == "\t",
        !inside.contains(where: { $0.contains(column) })
      else { continue }
      let text = String(line.unicodeScalars.dropFirst(column))
      comments.append((text, SourceLocation(file: file.path, line: number + 1, column: column + 1)))
      break
    }
  }
  return comments
}
