internal import FoundationEssentials

extension Value: Codable {
  /// Try the most frequent types first: each failed attempt throws an error.
  package init(from decoder: any Decoder) throws {
    let single = try decoder.singleValueContainer()
    if single.decodeNil() {
      self = .null
    } else if let text = try? single.decode(String.self) {
      self = Value(marked: text)
    } else if let keyed = try? decoder.container(keyedBy: AnyKey.self) {
      let pairs = try keyed.allKeys.map { ($0.stringValue, try keyed.decode(Value.self, forKey: $0)) }
      self = .object(Object(pairs.sorted { $0.0 < $1.0 }))
    } else if var list = try? decoder.unkeyedContainer() {
      var elements: [Value] = []
      while !list.isAtEnd { elements.append(try list.decode(Value.self)) }
      self = .array(elements)
    } else if let flag = try? single.decode(Bool.self) {
      self = .bool(flag)
    } else {
      self = try Value(numberIn: single)
    }
  }

  /// A `Decimal` keeps up to 38 digits. If decoding one fails, the number was written as a `Double`.
  private init(numberIn container: any SingleValueDecodingContainer) throws {
    if let decimal = try? container.decode(Decimal.self), let exact = Value(number: decimal.description.utf8)
    {
      self = exact
    } else {
      self = .number(try container.decode(Double.self))
    }
  }

  package func encode(to encoder: any Encoder) throws {
    switch self {
    case .object(let object):
      var container = encoder.container(keyedBy: AnyKey.self)
      for (key, value) in object.entries { try container.encode(value, forKey: AnyKey(key)) }
    case .array(let elements):
      var container = encoder.unkeyedContainer()
      for element in elements { try container.encode(element) }
    case .null:
      var container = encoder.singleValueContainer()
      try container.encodeNil()
    case .bool(let flag):
      var container = encoder.singleValueContainer()
      try container.encode(flag)
    case .number(let number):
      var container = encoder.singleValueContainer()
      if number.isNaN { return try container.encodeNil() }
      // Foundation reads `-0` as 0. Encoding it as `-0` would change the digest later.
      if number == 0 { return try container.encode(0) }
      try container.encode(max(-.greatestFiniteMagnitude, min(number, .greatestFiniteMagnitude)))
    case .exact(let number):
      var container = encoder.singleValueContainer()
      if let decimal = number.decimal {
        try container.encode(decimal)
      } else {
        try container.encode(Self.numberMark + number.text)
      }
    case .string(let text):
      var container = encoder.singleValueContainer()
      try container.encode(text.utf8.first == 0 ? Self.numberMark + text : text)
    }
  }
}

extension Value {
  /// Foundation's coders lose digits after the 38th. A longer number is encoded as text after this mark. A text that
  /// itself starts with the mark gets a second one.
  fileprivate static let numberMark = "\0"

  fileprivate init(marked text: String) {
    guard text.utf8.first == 0 else {
      self = .string(text)
      return
    }
    let rest = String(decoding: text.utf8.dropFirst(), as: UTF8.self)
    if case .exact(let number)? = Value(number: rest.utf8) {
      self = .exact(number)
    } else {
      // Older versions wrote no second mark.
      self = .string(rest.utf8.first == 0 ? rest : text)
    }
  }
}

extension ExactNumber {
  /// Nil if the conversion would lose digits.
  fileprivate var decimal: Decimal? {
    guard let decimal = Decimal(string: text), Value(number: decimal.description.utf8) == .exact(self) else {
      return nil
    }
    return decimal
  }
}

extension Value.Object: Codable {
  package init(from decoder: any Decoder) throws {
    guard case .object(let object) = try Value(from: decoder) else {
      throw DecodingError.typeMismatch(
        Value.Object.self, .init(codingPath: decoder.codingPath, debugDescription: "expected an object"))
    }
    self = object
  }

  package func encode(to encoder: any Encoder) throws { try Value.object(self).encode(to: encoder) }
}

private struct AnyKey: CodingKey {
  let stringValue: String
  var intValue: Int? { nil }
  init(_ text: String) { stringValue = text }
  init?(stringValue: String) { self.init(stringValue) }
  init?(intValue: Int) { return nil }
}
