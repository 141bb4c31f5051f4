/// A host as people write it for `ssh`: `db1`, `deploy@db1`, `db1:2222`, `2001:db8::7`.
package struct GivenHost: Hashable, Sendable {
  package var host: String
  package var user: String?
  package var port: Int?

  package init(_ text: String) {
    // The name of a user may contain an @ too.
    let at = text.lastIndex(of: "@")
    user = at.flatMap { $0 == text.startIndex ? nil : String(text[..<$0]) }
    host = at.map { String(text[$0...].dropFirst()) } ?? text
    // The pattern is compiled for each use, which a large inventory would feel.
    guard host.utf8.contains(UInt8(ascii: ":")) || host.hasPrefix("[") else { return }
    // An IPv6 address has more than one colon; with a port it stands in brackets.
    if let match = host.wholeMatch(of: /\[([^\]]+)\](?::(\d+))?|([^:]+):(\d+)/) {
      port = (match.2 ?? match.4).flatMap { Int($0) }
      host = String(match.1 ?? match.3 ?? "")
    }
  }
}
