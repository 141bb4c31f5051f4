internal import Model

/// The regular expression of `parse: { lines: … }`, applied to each line.
struct LinePattern {
  private let expression: RegularExpression
  private let names: [String]

  init(_ pattern: String) throws(OutputError) {
    do throws(PatternError) {
      expression = try RegularExpression(pattern)
    } catch {
      throw OutputError("the pattern of `lines` is not a valid regular expression: \(error.message)")
    }
    names = expression.groupNames.compactMap { $0 }.withoutRepetitions
    guard !names.isEmpty else {
      throw OutputError(
        "the pattern of `lines` names no group: write (?<name>…) around each part that you need")
    }
  }

  /// One object for each matching line. Groups that did not match are null.
  func records(of output: [UInt8]) throws(OutputError) -> Value {
    var records: [Value] = []
    // A line feed at the end of the output does not start another line.
    let text = output.last == UInt8(ascii: "\n") ? output.dropLast() : output[...]
    guard !output.isEmpty else { return .array([]) }
    for line in try OutputLine.all(in: Array(text)) {
      let subject = RegularExpression.Subject(Expressions.text(line.bytes))
      do throws(PatternError) {
        let groups = try expression.firstMatch(in: subject, from: 0, retries: OutputLimits.patternRetries)
        if let groups { records.append(.object(record(groups, subject.bytes))) }
      } catch {
        throw line.failure("the pattern of `lines` gives up: \(error.message)")
      }
    }
    return .array(records)
  }

  private func record(_ groups: RegularExpression.Groups, _ bytes: [UInt8]) -> Value.Object {
    var record = Value.Object(names.map { ($0, .null) })
    for (name, range) in zip(expression.groupNames, groups.dropFirst()) {
      if let name, let range { record[name] = .string(Expressions.text(bytes[range])) }
    }
    return record
  }
}
