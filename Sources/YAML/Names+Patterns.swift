package import Model

/// The rules of `Names` as regular expressions for JSON Schema. A test compares each pair.
extension Names {
  package static let identifierPattern = "^[A-Za-z_][A-Za-z0-9_]{0,63}$"
  package static let nodeNamePattern = "^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$"
  package static let hostPattern = "^(?![^:]*:[^:]*$)[A-Za-z0-9:][A-Za-z0-9._:%-]{0,252}$"
  package static let userPattern = "^[A-Za-z0-9_][A-Za-z0-9._@$-]{0,63}$"
  package static let kebabPattern = "^(?=.{1,64}$)[a-z][a-z0-9]*(-[a-z0-9]+)*$"
  package static let runbookNamePattern =
    "^(?=[^/]{1,64}(/[^/]{1,64})?$)[a-z][a-z0-9]*(-[a-z0-9]+)*(/[a-z][a-z0-9]*(-[a-z0-9]+)*)?$"
  /// At least one digit is not zero, because a duration must not be zero.
  package static let durationPattern =
    "^(?=.*[1-9])([0-9]{1,9}d)?([0-9]{1,9}h)?([0-9]{1,9}m)?([0-9]{1,9}s)?([0-9]{1,9}ms)?$"
  /// At least two names, without `..` and without characters that a shell could expand.
  package static let pathPattern =
    "^(/(?!\\.{1,2}(/|$))[^/*?\\[\\]{}$`\\\\\"'\\x00-\\x1f\\x7f]+){2,}$"
  /// `${input}`, where an input may provide the value.
  package static let referencePattern = "^\\$\\{.*\\}$"

  /// Text only: YAML tools must not read it as a number.
  package static func schema(pattern: String) -> Value.Object {
    ["type": "string", "pattern": .string(pattern)]
  }
  /// Text that may look like a number, such as a node called `7`.
  package static func scalarSchema(pattern: String) -> Value.Object {
    var schema = SchemaRecorder.scalar
    schema["pattern"] = .string(pattern)
    return schema
  }
}
