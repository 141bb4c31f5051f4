import Glibc

/// Whether the character is invisible or can control a terminal.
func isControl(_ scalar: Unicode.Scalar) -> Bool {
  switch scalar.properties.generalCategory {
  case .control, .format, .lineSeparator, .paragraphSeparator: true
  default: false
  }
}

/// Makes text from a server or a file safe to print: one line, without control characters, cut at `limit`.
func printable(_ text: String, limit: Int = 200) -> String {
  var result = String.UnicodeScalarView()
  for scalar in text.unicodeScalars.prefix(limit) {
    result.append(isControl(scalar) ? "?" : scalar)
  }
  return String(result) + (text.unicodeScalars.count > limit ? "…" : "")
}

/// Replaces a leading `~/` by the home directory, as ssh does in its settings.
func expandingHome(_ path: String) -> String {
  guard path.hasPrefix("~/"), let home = unsafe getenv("HOME") else { return path }
  return unsafe String(cString: home) + path.dropFirst()
}

/// `10 s` or `1500 ms`, for messages.
func durationText(_ duration: Duration) -> String {
  let milliseconds = duration.milliseconds
  return milliseconds % 1000 == 0 ? "\(milliseconds / 1000) s" : "\(milliseconds) ms"
}

extension Duration {
  /// Limited to about 30 years, because a very long timeout would overflow.
  var milliseconds: Int {
    let bounded = min(max(self, .seconds(-1_000_000_000)), .seconds(1_000_000_000))
    let (seconds, attoseconds) = bounded.components
    return Int(seconds) * 1000 + Int(attoseconds / 1_000_000_000_000_000)
  }
}
