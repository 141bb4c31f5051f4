package import Model

extension Plan {
  /// The schema of a plan as `belay plan --json` prints it, and of the file that `--out` writes.
  package static func schema() throws -> Value {
    let file: Value = [
      "type": "object", "required": ["belay_plan", "digest", "statement", "plan"],
      "additionalProperties": false,
      "properties": [
        "belay_plan": ["const": .number(Double(currentFormat))],
        "digest": ["type": "string", "pattern": "^[0-9a-f]{64}$"],
        "statement": ["type": "string", "pattern": "^approve [0-9a-f]{64} [0-9a-f]{64}$"],
        "author_signature": ["type": "string"],
        "texts": ["type": "object", "additionalProperties": ["type": "string"]],
        "plan": ["$ref": "#/$defs/plan"],
      ],
    ]
    return [
      "$schema": "https://json-schema.org/draft/2020-12/schema", "title": "belay plan",
      "anyOf": [["$ref": "#/$defs/file"], ["$ref": "#/$defs/plan"]],
      "$defs": [
        "file": file, "plan": .object(try TypeSchema(isClosed: true).schema(of: Plan.self)),
      ],
    ]
  }
}
