/// Can be a field of the JSON that belay prints. Nil becomes `null`.
package protocol JSONField {
  var asJSON: Value { get }
}

extension Value: JSONField {
  package var asJSON: Value { self }

  /// An object with these fields, in this order.
  package init(fields: KeyValuePairs<String, (any JSONField)?>) {
    self = .object(Object(fields.map { ($0.key, $0.value?.asJSON ?? .null) }))
  }
}

/// One JSON object on one line.
package func jsonLine(_ fields: KeyValuePairs<String, (any JSONField)?>) -> String {
  Value(fields: fields).json()
}

extension String: JSONField { package var asJSON: Value { .string(self) } }
extension Bool: JSONField { package var asJSON: Value { .bool(self) } }
extension Int: JSONField { package var asJSON: Value { .integer(self) } }
extension Double: JSONField { package var asJSON: Value { .number(self) } }
extension Identifier { package var asJSON: Value { .string(rawValue) } }
extension Array: JSONField where Element: JSONField { package var asJSON: Value { .array(map(\.asJSON)) } }
