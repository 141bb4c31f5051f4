internal import Model

/// Parses an output that must be exactly one JSON document.
func parseJSON(_ output: [UInt8]) throws(OutputError) -> Value {
  guard !output.allSatisfy(\.isSpace) else {
    throw OutputError("the output is empty where JSON was expected", offset: 0)
  }
  do throws(JSONError) {
    return try JSONReader.parse(output)
  } catch {
    let line = 1 + output.prefix(error.offset).count { $0 == UInt8(ascii: "\n") }
    let excerpt = output.dropFirst(error.offset)
    let startsValue = excerpt.first.map { $0.isDigit || "{[\"-tfn".utf8.contains($0) } ?? false
    let several = error.message.hasPrefix("unexpected text after") && startsValue
    throw OutputError(
      several
        ? "the output holds more than one JSON document: parse it with `lines`, or make one array of them"
        : "the output is not JSON: \(error.message) (line \(line), byte \(error.offset))",
      line: line, offset: error.offset, excerpt: excerpt)
  }
}
