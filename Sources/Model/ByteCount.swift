/// An amount of data such as `512`, `10GiB` or `500MB`. Binary units have an `i`.
package struct ByteCount: Hashable, Sendable {
  package var bytes: Int

  private static let units: [(name: String, bytes: Int)] = [
    ("", 1), ("B", 1), ("kB", 1000), ("KB", 1000), ("MB", 1_000_000), ("GB", 1_000_000_000),
    ("TB", 1_000_000_000_000), ("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30), ("TiB", 1 << 40),
  ]

  package init?(written text: String) {
    let digits = text.prefix { $0.isASCII && $0.isNumber }
    let name = text.dropFirst(digits.count)
    guard let count = Int(digits), let unit = Self.units.first(where: { $0.name == name }) else { return nil }
    let (bytes, overflow) = count.multipliedReportingOverflow(by: unit.bytes)
    guard !overflow else { return nil }
    self.bytes = bytes
  }
}

/// A percentage such as `25%` or `12.5%`.
package struct Percentage: Hashable, Sendable {
  /// 25 for `25%`.
  package var percent: Double

  package init?(written text: String) {
    guard text.hasSuffix("%") else { return nil }
    let number = text.dropLast()
    let parts = number.split(separator: ".", omittingEmptySubsequences: false)
    let isPlain =
      (1...2).contains(parts.count)
      && parts.allSatisfy { part in
        !part.isEmpty && part.count <= 9 && part.allSatisfy { $0.isASCII && $0.isNumber }
      }
    guard isPlain, let percent = Double(number) else { return nil }
    self.percent = percent
  }
}

/// `1.5 MiB`, for messages.
package func byteSize(_ count: Int) -> String {
  let units = ["KiB", "MiB", "GiB", "TiB", "PiB", "EiB"]
  guard count >= 1024 else { return count == 1 ? "1 byte" : "\(count) bytes" }
  var tenths = Double(count) * 10 / 1024
  var unit = 0
  while tenths.rounded() >= 10240, unit < units.count - 1 {
    tenths /= 1024
    unit += 1
  }
  let rounded = Int(tenths.rounded())
  let fraction = rounded % 10 == 0 ? "" : ".\(rounded % 10)"
  return "\(rounded / 10)\(fraction) \(units[unit])"
}
