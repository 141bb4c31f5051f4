internal import Model

/// Parses the Prometheus text format into an array of `{name, labels, value, type}`. Values may be NaN or infinite.
/// JSON has neither, but queries can test for them.
func parsePrometheus(_ output: [OutputLine]) throws(OutputError) -> Value {
  var types: [String: String] = [:]
  var samples: [Value] = []
  for line in output {
    let bytes = line.trimmed
    if bytes.isEmpty { continue }
    if bytes.first == UInt8(ascii: "#") {
      let words = text(bytes).split(separator: " ", omittingEmptySubsequences: true)
      if words.count == 4, words[0] == "#", words[1] == "TYPE" { types[String(words[2])] = String(words[3]) }
      continue
    }
    var reader = SampleReader(scanner: ByteScanner(Array(bytes)), line: line)
    var sample = try reader.sample()
    let name = sample["name"]?.stringValue ?? ""
    sample["type"] = .string(type(of: name, types))
    samples.append(.object(sample))
  }
  return .array(samples)
}

/// `x_bucket`, `x_sum` and `x_count` belong to the histogram or summary `x`.
private func type(of name: String, _ types: [String: String]) -> String {
  if let known = types[name] { return known }
  for suffix in ["_bucket", "_sum", "_count"] where name.hasSuffix(suffix) {
    if let known = types[String(name.dropLast(suffix.count))], known == "histogram" || known == "summary" {
      return known
    }
  }
  return "untyped"
}

/// `name{label="value",…} value [timestamp]`
private struct SampleReader {
  var scanner: ByteScanner
  let line: OutputLine

  mutating func sample() throws(OutputError) -> Value.Object {
    let name = name(colons: true)
    guard !name.isEmpty else { throw line.failure("expected the name of a metric") }
    let labels = take("{") ? try labels() : [:]
    let words = text(trim(scanner.rest)).split { $0 == " " || $0 == "\t" }
    guard (1...2).contains(words.count), let value = number(words[0]) else {
      throw line.failure("expected a number after `\(name)`")
    }
    if words.count == 2, Int(words[1]) == nil { throw line.failure("expected a timestamp after the value") }
    return ["name": .string(name), "labels": .object(labels), "value": value]
  }

  private mutating func labels() throws(OutputError) -> Value.Object {
    var labels = Value.Object()
    while !take("}") {
      let name = name(colons: false)
      guard !name.isEmpty, take("=") else { throw line.failure("expected `label=\"value\"`") }
      guard take("\"") else { throw line.failure("expected a label's value in double quotes") }
      labels[name] = .string(try labelValue())
      if take("}") { break }
      guard take(",") else { throw line.failure("expected ',' or '}' after a label") }
    }
    return labels
  }

  private mutating func labelValue() throws(OutputError) -> String {
    var value: [UInt8] = []
    while let byte = scanner.takeNext() {
      switch Unicode.Scalar(byte) {
      case "\"": return text(value)
      case "\\": value.append(scanner.take("n") ? UInt8(ascii: "\n") : scanner.takeNext() ?? byte)
      default: value.append(byte)
      }
    }
    throw line.failure("a label's value is never closed")
  }

  private mutating func name(colons: Bool) -> String {
    guard scanner.next?.isDigit == false else { return "" }
    return scanner.text(scanner.skip { $0.isWordCharacter || (colons && $0 == UInt8(ascii: ":")) })
  }

  private func number(_ word: Substring) -> Value? {
    switch word {
    case "NaN": .number(.nan)
    case "+Inf", "Inf": .number(.infinity)
    case "-Inf": .number(-.infinity)
    default: Value(number: word.utf8)
    }
  }

  /// Skips blanks first.
  private mutating func take(_ symbol: String) -> Bool {
    scanner.skip(while: isBlankByte)
    return scanner.take(symbol)
  }
}
