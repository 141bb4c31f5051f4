extension InputType {
  /// Describes the valid texts if `text` is invalid; otherwise nil.
  package func mismatch(_ text: String) -> String? {
    switch self {
    case .string, .secret: nil
    case .int: wholeNumber(text) == nil ? "a whole number" : nil
    case .bool: ["true", "false"].contains(text) ? nil : "true or false"
    case .duration: Duration(written: text) == nil ? "a duration such as 30s, 2m or 1m30s" : nil
    case .size: byteCount(text) == nil ? "a size such as 10GiB, 500MB or 4096" : nil
    case .percent: percentage(text) == nil ? "a percentage such as 25%" : nil
    case .choice(let choices):
      choices.contains(text) ? nil : "one of \(choices.joined(separator: ", "))"
    case .node: Names.isNodeName(text) ? nil : "a node's name"
    case .nodes: nodeNames(text) == nil ? "nodes' names with commas between them, each once" : nil
    case .cluster: Names.isNodeName(text) ? nil : "a cluster's name"
    }
  }

  /// The number that `min` and `max` compare: bytes, seconds, a percentage or the number itself.
  package func number(_ text: String) -> Value? {
    switch self {
    case .int: wholeNumber(text)
    case .duration: (Duration(written: text)?.inSeconds).map { .number($0) }
    case .size: byteCount(text).map { .integer($0) }
    case .percent: percentage(text).map { .number($0) }
    default: nil
    }
  }

  /// The value as queries and references see it. Nil if the text is invalid, and for nodes and secrets.
  package func plainValue(_ text: String) -> Value? {
    switch self {
    case .string, .cluster: .string(text)
    case .choice(let choices): choices.contains(text) ? .string(text) : nil
    case .duration: Duration(written: text) == nil ? nil : .string(text)
    case .bool: ["true": .bool(true), "false": .bool(false)][text]
    case .int, .size, .percent: number(text)
    case .node, .nodes, .secret: nil
    }
  }

  /// Accepts numbers of any size, because identifiers may need 64 bits or more.
  private func wholeNumber(_ text: String) -> Value? {
    let digits = text.utf8.drop { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "+") }
    guard digits.count <= 1000, digits.allSatisfy(\.isDigit) else { return nil }
    return Value(number: text.utf8)
  }

  /// 12.5 for `12.5%`.
  private func percentage(_ text: String) -> Double? {
    let parts = text.dropLast().split(separator: ".", omittingEmptySubsequences: false)
    guard text.hasSuffix("%"), parts.count <= 2, parts.allSatisfy({ shortNumber($0) != nil }) else {
      return nil
    }
    return Double(text.dropLast())
  }

  /// The node names in a text such as `n1,n2`; nil if it is not a list of distinct names.
  package func nodeNames(_ text: String) -> [String]? {
    let names = text.split(separator: ",", omittingEmptySubsequences: false)
      .map { $0.drop { $0 == " " }.description }
    guard names.allSatisfy(Names.isNodeName), Set(names).count == names.count else { return nil }
    return names
  }
}
