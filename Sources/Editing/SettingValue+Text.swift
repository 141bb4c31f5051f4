import Model

extension SettingValue {
  /// A number in the syntax of JSON; nil for any other text, and if the number is too large.
  init?(decimal text: String) {
    guard let number = (try? JSONReader.parse(text))?.numberValue, number.isFinite else { return nil }
    let isWhole = !text.utf8.contains(where: ".eE".utf8.contains)
    guard let value = isWhole ? Int(text).map(Self.integer) : .float(number) else { return nil }
    self = value
  }

  /// The formats differ only in strings and floating-point numbers. The defaults write JSON.
  func written(string: (String) -> String = jsonText, float: (Double) -> String = jsonNumber) -> String {
    switch self {
    case .string(let text): string(text)
    case .integer(let number): "\(number)"
    case .float(let number): float(number)
    case .exact(let number): number.text
    case .bool(let flag): "\(flag)"
    case .list(let elements):
      "[" + elements.map { $0.written(string: string, float: float) }.joined(separator: ", ") + "]"
    }
  }

  /// The value without quotes, for a format that has no lists. `file` names the format in the error.
  func plainText(in file: String) throws(EditFault) -> String {
    guard case .list = self else { return written(string: { $0 }) }
    throw EditFault("\(file) has no lists: write the value as the program wants it", at: 0)
  }
}

func jsonText(_ text: String) -> String { Value.string(text).json() }
