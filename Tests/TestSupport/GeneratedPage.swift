import Glibc
import Platform

/// A page of docs/ that tests make from the code, so it always matches the code.
package enum GeneratedPage {
  /// Nil if the page has this text. A missing page is written.
  package static func problem(_ name: String, text: String) -> String? {
    let path = Path.normalized("../../../\(name)", from: #filePath)
    if let bytes = try? readFile(path, limit: 1 << 24) {
      return bytes == Array(text.utf8) ? nil : "\(name) is out of date: remove it and run this test twice"
    }
    guard let file = unsafe fopen(path, "w") else { return "cannot write \(path)" }
    _ = unsafe fputs(text, file)
    _ = unsafe fclose(file)
    return "\(name) was missing and is written again: read it"
  }
}
