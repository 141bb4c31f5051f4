import Model
import Platform

/// How much of a running step is done, as a bar for a terminal.
struct Measurement: Sendable {
  enum Unit: Sendable { case number, bytes, percent }

  /// Why a check does not hold yet.
  var text = ""
  let unit: Unit
  /// The whole work. Nil: what was left when belay first looked.
  private let whole: Double?
  private var first: (left: Double, at: Double)?
  private var last: (left: Double, at: Double)?

  init(_ unit: Unit = .number, whole: Double? = nil) {
    self.unit = unit
    self.whole = whole
  }

  /// `at`: in seconds.
  mutating func note(_ left: Double?, at now: Double) {
    // A program that copies several files begins again with each.
    if unit == .percent, let left, let last, left > last.left { first = nil }
    last = left.map { ($0, now) }
    first = first ?? last
  }

  /// The bar, what is left, and for how long; otherwise the text.
  func line(at now: Double) -> String {
    guard let first, let last else { return text }
    let all = whole ?? first.left
    // A percentage that does not rise may be anything, such as how full a disk is.
    guard all > 0, unit != .percent || last.left < first.left else { return text }
    let share = min(1, max(0, 1 - last.left / all))
    let cells = 20
    let full = Int(share * Double(cells))
    let bar = String(repeating: "█", count: full) + String(repeating: "░", count: cells - full)
    var parts = ["\(bar) \(Int(share * 100 + 0.001)) %"]
    switch unit {
    case .number: parts.append("\(grouped(last.left)) left")
    case .bytes: parts.append("\(byteSize(Int(last.left))) left")
    case .percent: break
    }
    let speed = (first.left - last.left) / max(0.1, last.at - first.at)
    if speed > 0, last.left > 0 {
      parts.append("about \(roughly(max(1, last.left / speed - (now - last.at))))")
    }
    return parts.commaList
  }
}

/// The first percentage in a line of output, such as that of `rsync --info=progress2`, `curl` or `pv`.
func percentage(in line: String) -> Double? {
  guard let end = line.firstIndex(of: "%") else { return nil }
  let digits = line[..<end].reversed().prefix { $0 == "." || "0"..."9" ~= $0 }
  return Double(String(digits.reversed())).flatMap { $0 <= 100 ? $0 : nil }
}

/// For example `1,250,000`.
private func grouped(_ number: Double) -> String {
  guard let whole = Int(exactly: number.rounded()), number >= 10 || number == number.rounded() else {
    return "\((number * 100).rounded() / 100)"
  }
  return String(whole).reversed().enumerated().reduce(into: "") { text, digit in
    if digit.offset > 0, digit.offset.isMultiple(of: 3), digit.element != "-" { text = "," + text }
    text = String(digit.element) + text
  }
}
