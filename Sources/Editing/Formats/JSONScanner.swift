import Model

/// Parses JSON into nodes with their positions.
struct JSONScanner {
  private var scanner: ByteScanner
  private static let depthLimit = 128

  init(_ bytes: [UInt8]) { scanner = ByteScanner(file: bytes) }

  mutating func document() throws(EditFault) -> SettingNode {
    let node = try value(depth: 0)
    scanner.skip(while: \.isSpace)
    guard scanner.isAtEnd else { throw fault("unexpected text after the value") }
    return node
  }

  private func fault(_ message: String) -> EditFault { EditFault(message, at: scanner.position) }

  private mutating func value(depth: Int) throws(EditFault) -> SettingNode {
    scanner.skip(while: \.isSpace)
    guard depth < Self.depthLimit else { throw fault("nested more than \(Self.depthLimit) levels deep") }
    let start = scanner.position
    let content: SettingNode.Content =
      switch scanner.next {
      case .openBrace: try object(depth)
      case .openBracket: try list(depth)
      case .quote: .scalar(.string(try string()))
      case nil: throw fault("the text ends where a value is missing")
      default: .scalar(try word())
      }
    return SettingNode(range: start..<scanner.position, content: content)
  }

  /// Skips white space first.
  private mutating func take(_ byte: UInt8) -> Bool {
    scanner.skip(while: \.isSpace)
    return scanner.take(byte)
  }

  private mutating func object(_ depth: Int) throws(EditFault) -> SettingNode.Content {
    var entries: [SettingEntry] = []
    scanner.position += 1
    while !take(.closeBrace) {
      guard entries.isEmpty || take(.comma) else { throw fault("expected a comma or }") }
      let keyStart = scanner.skip(while: \.isSpace).upperBound
      guard scanner.next == .quote else { throw fault("expected a key in double quotes") }
      let key = try string()
      let keyRange = keyStart..<scanner.position
      guard take(.colon) else { throw fault("expected a colon after the key") }
      entries.append(SettingEntry(keys: [key], keyRange: keyRange, value: try value(depth: depth + 1)))
    }
    try refuseDuplicates(entries)
    return .table(entries)
  }

  private mutating func list(_ depth: Int) throws(EditFault) -> SettingNode.Content {
    var elements: [SettingNode] = []
    scanner.position += 1
    while !take(.closeBracket) {
      guard elements.isEmpty || take(.comma) else { throw fault("expected a comma or ]") }
      elements.append(try value(depth: depth + 1))
    }
    return .list(elements)
  }

  private mutating func string() throws(EditFault) -> String {
    let start = scanner.position
    scanner.position += 1
    while let next = scanner.next, next != .quote, next != .newline {
      scanner.position += next == .backslash ? 2 : 1
    }
    guard scanner.take(.quote) else { throw EditFault("this text does not end", at: start) }
    return try jsonValue(start..<scanner.position).stringValue ?? ""
  }

  private func jsonValue(_ range: Range<Int>) throws(EditFault) -> Value {
    do throws(JSONError) {
      return try JSONReader.parse(Array(scanner.bytes[range]))
    } catch {
      throw EditFault(error.message, at: range.lowerBound + error.offset)
    }
  }

  /// A number, `true`, `false` or `null`. A number keeps its written form.
  private mutating func word() throws(EditFault) -> SettingValue? {
    let range = scanner.skip { $0.isWordCharacter || "+-.".utf8.contains($0) }
    guard !range.isEmpty else { throw fault("expected a value") }
    let value = try jsonValue(range)
    guard case .number(let number) = value else { return SettingValue(value) }
    return Int(scanner.text(range)).map(SettingValue.integer) ?? .float(number)
  }
}
