internal import FoundationEssentials

/// JSON on one line, with sorted keys. The same value always gives the same bytes.
///
/// Digests and signatures cover these bytes, so they must never change. They are those that `JSONEncoder` of Swift 6.3
/// writes with sorted keys and plain slashes. Foundation does not promise to keep them, and is slower.
package func canonicalJSON(_ value: some Encodable) throws -> [UInt8] {
  let root = Part()
  try root.encode(value)
  var out: [UInt8] = []
  root.write(into: &out)
  return out
}

/// One value of the JSON text. A value that encodes nothing is an empty object.
private final class Part: Encoder, SingleValueEncodingContainer {
  enum Content {
    case object, list
    case string(String)
    case literal(String)
  }

  var content = Content.object
  var members: [String: Part] = [:]
  var elements: [Part] = []

  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedEncodingContainer<Key> {
    KeyedEncodingContainer(Members<Key>(object: self))
  }

  func unkeyedContainer() -> any UnkeyedEncodingContainer {
    content = .list
    return Elements(list: self)
  }

  func singleValueContainer() -> any SingleValueEncodingContainer { self }

  func encodeNil() { content = .literal("null") }
  func encode(_ flag: Bool) { content = .literal(flag ? "true" : "false") }
  func encode(_ text: String) { content = .string(text) }
  func encode(_ number: some BinaryInteger & Encodable) { content = .literal(number.description) }

  func encode(_ number: some BinaryFloatingPoint & CustomStringConvertible & Encodable) throws {
    guard number.isFinite else {
      throw EncodingError.invalidValue(
        number, .init(codingPath: [], debugDescription: "JSON has no \(number)"))
    }
    let text = number.description
    content = .literal(text.hasSuffix(".0") ? String(text.dropLast(2)) : text)
  }

  func encode<Subject: Encodable>(_ value: Subject) throws {
    // A cast of each value would take most of the time.
    guard Subject.self == Decimal.self else { return try value.encode(to: self) }
    content = .literal("\(value)")
  }

  func write(into out: inout [UInt8]) {
    switch content {
    case .literal(let text): out += text.utf8
    case .string(let text): writeJSONString(text, into: &out, escapesDelete: false)
    case .list:
      out.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        element.write(into: &out)
      }
      out.append(UInt8(ascii: "]"))
    case .object:
      out.append(UInt8(ascii: "{"))
      let sorted = members.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
      for (index, member) in sorted.enumerated() {
        if index > 0 { out.append(UInt8(ascii: ",")) }
        writeJSONString(member.key, into: &out, escapesDelete: false)
        out.append(UInt8(ascii: ":"))
        member.value.write(into: &out)
      }
      out.append(UInt8(ascii: "}"))
    }
  }

  func addMember(_ name: String) -> Part {
    let part = Part()
    members[name] = part
    return part
  }

  func addElement() -> Part {
    let part = Part()
    elements.append(part)
    return part
  }
}

private struct Members<Key: CodingKey>: KeyedEncodingContainerProtocol {
  let object: Part
  var codingPath: [any CodingKey] { [] }

  func encodeNil(forKey key: Key) { object.addMember(key.stringValue).encodeNil() }
  func encode(_ value: some Encodable, forKey key: Key) throws {
    try object.addMember(key.stringValue).encode(value)
  }
  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type, forKey key: Key)
    -> KeyedEncodingContainer<Nested>
  {
    object.addMember(key.stringValue).container(keyedBy: type)
  }
  func nestedUnkeyedContainer(forKey key: Key) -> any UnkeyedEncodingContainer {
    object.addMember(key.stringValue).unkeyedContainer()
  }
  func superEncoder() -> any Encoder { object.addMember("super") }
  func superEncoder(forKey key: Key) -> any Encoder { object.addMember(key.stringValue) }
}

private struct Elements: UnkeyedEncodingContainer {
  let list: Part
  var codingPath: [any CodingKey] { [] }
  var count: Int { list.elements.count }

  func encodeNil() { list.addElement().encodeNil() }
  func encode(_ value: some Encodable) throws { try list.addElement().encode(value) }
  func nestedContainer<Nested: CodingKey>(keyedBy type: Nested.Type) -> KeyedEncodingContainer<Nested> {
    list.addElement().container(keyedBy: type)
  }
  func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { list.addElement().unkeyedContainer() }
  func superEncoder() -> any Encoder { list.addElement() }
}
