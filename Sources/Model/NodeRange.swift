/// A range of node names such as `db-[01-12]`.
package struct NodeRange: Hashable, Sendable, CustomStringConvertible {
  package let prefix: String
  package let suffix: String
  package let numbers: ClosedRange<Int>
  /// Pads numbers with zeros to this many digits; 0 means no padding.
  package let width: Int

  /// More nodes than any cluster has.
  private static let limit = 1000

  package struct Failure: Error, Hashable, Sendable {
    package var message: String
    package var help: String
  }

  /// Nil if the text has no brackets.
  package init?(_ text: String) throws(Failure) {
    guard let open = text.firstIndex(where: { $0 == "[" || $0 == "]" }) else { return nil }
    func refuse(_ message: String) -> Failure {
      Failure(message: message, help: "a range of names is written db-[1-3], or db-[01-12] with zeros")
    }
    guard text[open] == "[", let close = text[open...].firstIndex(of: "]") else {
      throw refuse("the brackets of \"\(text)\" do not match")
    }
    let bounds = text[text.index(after: open)..<close].split(separator: "-", omittingEmptySubsequences: false)
    let rest = text[text.index(after: close)...]
    guard bounds.count == 2, !rest.contains(where: { $0 == "[" || $0 == "]" }),
      let first = shortNumber(bounds[0]), let last = shortNumber(bounds[1])
    else { throw refuse("\"\(text)\" is not a range of names") }
    guard first <= last else { throw refuse("\"\(text)\" counts backwards: it holds no name") }
    guard last - first < NodeRange.limit else {
      throw refuse("\"\(text)\" holds more than \(NodeRange.limit) names")
    }
    let isPadded = bounds[0].hasPrefix("0") && bounds[0].count > 1
    guard !isPadded || bounds[0].count == bounds[1].count else {
      throw refuse("the numbers of \"\(text)\" are not equally wide")
    }
    prefix = String(text[..<open])
    suffix = String(rest)
    numbers = first...last
    width = isPadded ? bounds[0].count : 0
  }

  package var names: [NodeName] { numbers.map { NodeName(prefix + padded($0) + suffix) } }

  package var description: String {
    "\(prefix)[\(padded(numbers.lowerBound))-\(padded(numbers.upperBound))]\(suffix)"
  }

  private func padded(_ number: Int) -> String {
    String(repeating: "0", count: max(0, width - String(number).count)) + String(number)
  }
}
