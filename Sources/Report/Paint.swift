/// Makes control characters in foreign text visible: they could move the cursor, change colours or reorder text.
package func visible(_ text: String) -> String {
  text.unicodeScalars.map(visible).joined()
}

func visible(_ scalar: Unicode.Scalar) -> String {
  switch scalar.properties.generalCategory {
  case .control, .format, .lineSeparator, .paragraphSeparator, .privateUse, .unassigned:
    return "\\u{\(String(scalar.value, radix: 16, uppercase: true))}"
  default: return String(Character(scalar))
  }
}

/// Text with several lines. Later lines start with a mark, so that they cannot look like belay's own output.
package func visibleLines(_ text: String, indent: Int) -> String {
  let lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false).map { line in
    visible(withoutTabs(line.last == "\r" ? line.dropLast() : line))
  }
  let end = lines.lastIndex { !$0.isEmpty } ?? 0
  return lines[...end].joined(separator: "\n" + String(repeating: " ", count: indent) + "| ")
}

/// Expands tabs to the next multiple of eight columns, as a terminal does.
private func withoutTabs(_ line: Substring.UnicodeScalarView) -> String {
  var text = String.UnicodeScalarView()
  for scalar in line {
    if scalar == "\t" {
      text.append(contentsOf: repeatElement(" ", count: 8 - text.count % 8))
    } else {
      text.append(scalar)
    }
  }
  return String(text)
}

/// The last filter before a terminal: lets only belay's own colours and line breaks through. Escapes the rest as JSON
/// does, so that JSON output keeps its meaning.
package func harmless(_ text: String) -> String {
  var result = ""
  var rest = text.unicodeScalars[...]
  while let stop = rest.firstIndex(where: { !isHarmless($0) }) {
    result += String(rest[..<stop])
    rest = rest[stop...]
    if let colour = Paint.colours.first(where: { rest.starts(with: $0.unicodeScalars) }) {
      result += colour
      rest = rest.dropFirst(colour.unicodeScalars.count)
    } else {
      for unit in rest.removeFirst().utf16 { result += "\\u" + Int(unit).padded(to: 4, radix: 16) }
    }
  }
  return result + String(rest)
}

private func isHarmless(_ scalar: Unicode.Scalar) -> Bool {
  if scalar.isASCII { return (0x20..<0x7F).contains(scalar.value) || scalar == "\n" || scalar == "\t" }
  return switch scalar.properties.generalCategory {
  case .control, .format, .lineSeparator, .paragraphSeparator: false
  default: true
  }
}

/// Terminal colours; without colour support it returns plain text.
package struct Paint: Sendable {
  package enum Tone: String, CaseIterable, Sendable {
    case error = "1;31"
    case warning = "1;33"
    case good = "32"
    case strong = "1"
    case quiet = "34"
    case dim = "2"
  }

  static let colours = (Tone.allCases.map(\.rawValue) + ["0"]).map { "\u{1B}[\($0)m" }

  package let isOn: Bool
  package init(isOn: Bool) { self.isOn = isOn }

  package func callAsFunction(_ text: String, _ tone: Tone) -> String {
    isOn ? "\u{1B}[\(tone.rawValue)m\(text)\u{1B}[0m" : text
  }
}
