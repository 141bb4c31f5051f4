internal import Model

/// Parses the Prometheus text format into an array of `{name, labels, value, type}`. Values may be NaN or infinite.
/// JSON has neither, but queries can test for them.
func parsePrometheus(_ output: OutputLines) throws(OutputError) -> Value {
  var types: [String: String] = [:]
  var samples: [Value] = []
  for line in output.lines {
    let bytes = line.trimmed
    if bytes.isEmpty { continue }
    if bytes.first == UInt8(ascii: "#") {
      let words = text(bytes).split(separator: " ", omittingEmptySubsequences: true)
      if words.count == 4, words[0] == "#", words[1] == "TYPE" { types[String(words[2])] = String(words[3]) }
      continue
    }
    var reader = SampleReader(bytes, line)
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
  private let bytes: ArraySlice<UInt8>
  private let line: OutputLines.Line
  private var position: Int

  init(_ bytes: ArraySlice<UInt8>, _ line: OutputLines.Line) {
    self.bytes = bytes
    self.line = line
    position = bytes.startIndex
  }

  mutating func sample() throws(OutputError) -> Value.Object {
    let name = name(colons: true)
    guard !name.isEmpty else { throw line.failure("expected the name of a metric") }
    var labels = Value.Object()
    skipSpace()
    if take(UInt8(ascii: "{")) { labels = try self.labels() }
    skipSpace()
    let words = text(bytes[position...]).split { $0 == " " || $0 == "\t" }
    guard (1...2).contains(words.count), let value = number(words[0]) else {
      throw line.failure("expected a number after `\(name)`")
    }
    if words.count == 2, Int(words[1]) == nil { throw line.failure("expected a timestamp after the value") }
    return ["name": .string(name), "labels": .object(labels), "value": value]
  }

  private mutating func labels() throws(OutputError) -> Value.Object {
    var labels = Value.Object()
    skipSpace()
    while !take(UInt8(ascii: "}")) {
      let name = name(colons: false)
      skipSpace()
      guard !name.isEmpty, take(UInt8(ascii: "=")) else { throw line.failure("expected `label=\"value\"`") }
      skipSpace()
      guard take(UInt8(ascii: "\"")) else { throw line.failure("expected a label's value in double quotes") }
      labels[name] = .string(try labelValue())
      skipSpace()
      if !take(UInt8(ascii: ",")), !isNext(UInt8(ascii: "}")) {
        throw line.failure("expected ',' or '}' after a label")
      }
      skipSpace()
    }
    return labels
  }

  private mutating func labelValue() throws(OutputError) -> String {
    var value: [UInt8] = []
    while position < bytes.endIndex {
      let byte = bytes[position]
      position += 1
      switch byte {
      case UInt8(ascii: "\""): return text(value)
      case UInt8(ascii: "\\") where position < bytes.endIndex:
        value.append(bytes[position] == UInt8(ascii: "n") ? UInt8(ascii: "\n") : bytes[position])
        position += 1
      default: value.append(byte)
      }
    }
    throw line.failure("a label's value is never closed")
  }

  private mutating func name(colons: Bool) -> String {
    let start = position
    while position < bytes.endIndex,
      isNameStart(bytes[position]) || (colons && isNext(UInt8(ascii: ":")))
        || (position > start && isDigit(bytes[position]))
    {
      position += 1
    }
    return text(bytes[start..<position])
  }

  private func number(_ word: Substring) -> Value? {
    switch word {
    case "NaN": .number(.nan)
    case "+Inf", "Inf": .number(.infinity)
    case "-Inf": .number(-.infinity)
    default: Value(number: word.utf8)
    }
  }

  private func isNext(_ byte: UInt8) -> Bool { position < bytes.endIndex && bytes[position] == byte }

  private mutating func take(_ byte: UInt8) -> Bool {
    guard isNext(byte) else { return false }
    position += 1
    return true
  }

  private mutating func skipSpace() {
    while position < bytes.endIndex, isBlankByte(bytes[position]) { position += 1 }
  }
}
