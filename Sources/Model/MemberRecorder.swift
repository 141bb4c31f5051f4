/// A decoder without input. It records which members a type decodes.
final class MemberRecorder: Decoder, SingleValueDecodingContainer {
  private let types: TypeSchema
  /// For an enum: the case to decode.
  fileprivate let caseName: String?
  private var single: Value.Object?
  private var members = Value.Object()
  private var required: [Value] = []
  private var payloads: [(name: String, recorder: MemberRecorder)] = []

  let codingPath: [any CodingKey] = []
  let userInfo: [CodingUserInfoKey: Any] = [:]

  init(_ types: TypeSchema, caseName: String? = nil) {
    self.types = types
    self.caseName = caseName
  }

  /// The schema of the recorded members.
  var schema: Value.Object {
    if let single { return single }
    var members = members
    var required = required
    for (name, recorder) in payloads {
      members[name] = .object(recorder.schema)
      required.append(.string(name))
    }
    var schema: Value.Object = ["type": "object", "properties": .object(members)]
    if !required.isEmpty { schema["required"] = .array(required) }
    if types.isClosed { schema["additionalProperties"] = false }
    return schema
  }

  func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
    KeyedDecodingContainer(RecordedMembers<Key>(recorder: self))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    throw TypeSchema.Unknown(description: "a list that is no array of its own")
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }
  func decodeNil() -> Bool { false }

  fileprivate func member<Subject: Decodable>(
    _ name: String, _ type: Subject.Type, isOptional: Bool
  ) throws -> Subject {
    let known = try types.learn(type)
    members[name] = .object(known.schema)
    if !isOptional { required.append(.string(name)) }
    return known.placeholder
  }

  func decode<Subject: Decodable>(_ type: Subject.Type) throws -> Subject {
    let known = try types.learn(type)
    single = known.schema
    return known.placeholder
  }

  fileprivate func payload(_ name: String) -> MemberRecorder {
    let recorder = MemberRecorder(types)
    payloads.append((name, recorder))
    return recorder
  }
}

private struct RecordedMembers<Key: CodingKey>: KeyedDecodingContainerProtocol {
  let recorder: MemberRecorder
  let codingPath: [any CodingKey] = []

  var allKeys: [Key] { recorder.caseName.flatMap { Key(stringValue: $0) }.map { [$0] } ?? [] }
  func contains(_ key: Key) -> Bool { true }
  func decodeNil(forKey key: Key) -> Bool { false }

  func decode<Subject: Decodable>(_ type: Subject.Type, forKey key: Key) throws -> Subject {
    try recorder.member(key.stringValue, type, isOptional: false)
  }

  func decodeIfPresent<Subject: Decodable>(_ type: Subject.Type, forKey key: Key) throws -> Subject? {
    try recorder.member(key.stringValue, type, isOptional: true)
  }

  // Without these overloads, the standard library's defaults would record the members as required.
  func decodeIfPresent(_ type: String.Type, forKey key: Key) throws -> String? {
    try recorder.member(key.stringValue, type, isOptional: true)
  }
  func decodeIfPresent(_ type: Bool.Type, forKey key: Key) throws -> Bool? {
    try recorder.member(key.stringValue, type, isOptional: true)
  }
  func decodeIfPresent(_ type: Int.Type, forKey key: Key) throws -> Int? {
    try recorder.member(key.stringValue, type, isOptional: true)
  }
  func decodeIfPresent(_ type: Double.Type, forKey key: Key) throws -> Double? {
    try recorder.member(key.stringValue, type, isOptional: true)
  }

  func nestedContainer<Nested: CodingKey>(
    keyedBy type: Nested.Type, forKey key: Key
  ) -> KeyedDecodingContainer<Nested> {
    recorder.payload(key.stringValue).container(keyedBy: type)
  }

  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try recorder.unkeyedContainer()
  }

  func superDecoder() -> any Decoder { recorder }
  func superDecoder(forKey key: Key) -> any Decoder { recorder.payload(key.stringValue) }
}
