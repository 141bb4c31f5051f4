import Planning

/// For example `1 act` or `3 acts`.
package func counted(_ count: Int, _ singular: String, plural: String? = nil) -> String {
  "\(count) \(count == 1 ? singular : plural ?? singular + "s")"
}

extension Sequence<String> {
  package var commaList: String { joined(separator: ", ") }
}

extension Sequence where Element: RawRepresentable<String> {
  package var commaList: String { map(\.rawValue).commaList }
}

/// A few nodes by name, more nodes by their number.
func briefList(ofNodes names: [String]) -> String {
  names.count > 3 ? "\(names.count) nodes" : names.commaList
}

/// A line for each row, with the second texts below each other.
package func twoColumns(_ rows: [(String, String)]) -> String {
  let width = rows.map(\.0.count).max() ?? 0
  return rows.map { "\($0.padding(to: width))  \($1)\n" }.joined()
}

extension Plan {
  /// For example `etcd/add-node on orders`.
  package var title: String { "\(runbook)" + (cluster.map { " on \($0)" } ?? "") }
}

extension Int {
  /// With zeros before it, up to this many digits.
  package func padded(to digits: Int, radix: Int = 10) -> String {
    let text = String(self, radix: radix)
    return String(repeating: "0", count: Swift.max(0, digits - text.count)) + text
  }
}
