internal import Model

extension Evaluator {
  /// The matches of jq's `match`. As in jq, the search continues one byte after an empty match.
  func matches(
    _ input: Value, _ pattern: Value, _ flags: Value, testing: Bool = false
  ) throws -> [PatternMatch] {
    let text = try input.string(or: "\(described(input)) cannot be matched, as it is not a string")
    let pattern = try pattern.string(or: "\(described(pattern)) is not a string")
    let letters = flags == .null ? "" : try flags.string(or: "\(described(flags)) is not a string")
    let isGlobal = letters.utf8.contains(UInt8(ascii: "g"))
    let regex = try expression(pattern, letters)
    let subject = RegularExpression.Subject(text)
    let bytes = subject.bytes
    try chargeString(bytes: bytes.count)
    var places = CodePoints(bytes)
    var found: [PatternMatch] = []
    var start = 0
    repeat {
      try charge(20)
      let groups: RegularExpression.Groups?
      do throws(PatternError) {
        groups = try regex.firstMatch(in: subject, from: start, retries: limits.patternRetries)
      } catch {
        throw exceeded("a regular expression gives up: \(error.message)")
      }
      guard let groups, let whole = groups.first ?? nil else { break }
      let all = places.group(whole, nil)
      // jq leaves out the captures of an empty match.
      let captures =
        whole.isEmpty ? [] : zip(groups.dropFirst(), regex.groupNames).map { places.group($0, $1) }
      found.append(PatternMatch(whole: all, groups: captures, range: whole))
      if testing { break }
      start = whole.isEmpty ? start + 1 : whole.upperBound
      try charge(whole.count >> 6 + groups.count)
    } while isGlobal && start < bytes.count
    return found
  }

  /// Compiles each pattern once for an evaluation.
  private func expression(_ pattern: String, _ letters: String) throws -> RegularExpression {
    let options = try letters.unicodeScalars.reduce(into: RegularExpression.Options()) { options, letter in
      guard let option = Self.options[letter] else {
        throw failure("\(letters) is not a valid modifier string")
      }
      options.formUnion(option)
    }
    let key: Value = [.string(pattern), .integer(options.rawValue)]
    if let known = expressions[key] { return known }
    try charge(200 + pattern.utf8.count)
    do throws(PatternError) {
      let regex = try RegularExpression(pattern, options)
      if expressions.count < 100 { expressions[key] = regex }
      return regex
    } catch {
      throw failure("Regex failure: \(error.message)")
    }
  }

  private static let options: [Unicode.Scalar: RegularExpression.Options] = [
    "g": [], "i": .ignoreCase, "x": .extended, "s": .singleLine, "p": [.multiLine, .singleLine],
    "l": .findLongest, "n": .findNotEmpty,
  ]
}

/// Converts byte offsets to code points. Continues from the last offset for speed.
private struct CodePoints {
  private let bytes: [UInt8]
  private var lastByte = 0
  private var lastCount = 0

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  mutating func group(_ range: Range<Int>?, _ name: String?) -> PatternMatch.Group {
    guard let range else { return .init(name: name) }
    if range.lowerBound < lastByte { (lastByte, lastCount) = (0, 0) }
    lastCount += bytes[lastByte..<range.lowerBound].count { !UTF8.isContinuation($0) }
    lastByte = range.lowerBound
    let length = bytes[range].count { !UTF8.isContinuation($0) }
    return .init(
      offset: .integer(lastCount), length: .integer(length), text: .string(text(bytes[range])), name: name)
  }
}
