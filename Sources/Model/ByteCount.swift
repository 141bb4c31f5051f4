/// Reads an amount of data such as `512`, `10GiB` or `500MB`. Binary units have an `i`.
func byteCount(_ text: String) -> Int? {
  let units: [Substring: Int] = [
    "": 1, "B": 1, "kB": 1000, "KB": 1000, "MB": 1_000_000, "GB": 1_000_000_000, "TB": 1_000_000_000_000,
    "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
  ]
  let digits = text.prefix { $0.isASCII && $0.isNumber }
  guard let count = Int(digits), let unit = units[text.dropFirst(digits.count)] else { return nil }
  let (bytes, overflow) = count.multipliedReportingOverflow(by: unit)
  return overflow ? nil : bytes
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
