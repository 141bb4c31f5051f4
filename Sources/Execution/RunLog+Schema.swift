internal import Journal
package import Model
internal import Planning

// Decoding cannot list the cases of enums with associated values. A test checks these lists against real journals.

extension RunEvent: SchemaCases {
  package static var caseNames: [String] {
    [
      "decided", "observed", "guarded", "judged", "intended", "finished", "settled", "retried", "unwinding",
      "undoIntended", "undoFinished", "interrupted", "resumed", "compared", "ended", "confirmed",
      "awaiting", "answered", "signed", "reopened", "paused", "ruled", "locked", "takenOver", "postponed",
      "skipped", "moved", "outdated", "strayed", "escaped", "keeping", "restarting",
    ]
  }
}

extension TaskOutcome: SchemaCases {
  package static var caseNames: [String] { ["done", "failed", "refused", "unnecessary", "unknown"] }
}

extension Settlement: SchemaCases {
  package static var caseNames: [String] { ["done", "failed", "without", "neverStarted", "undecidable"] }
}

extension UndoOutcome: SchemaCases {
  package static var caseNames: [String] { ["undone", "nothingToUndo", "owed"] }
}

extension Restoration: SchemaCases {
  package static var caseNames: [String] { ["restored", "differs", "unknown"] }
}

extension RunLog {
  /// The JSON Schema of one record, which is one line of a journal.
  package static func schema() throws -> Value {
    let types = TypeSchema(isClosed: false)
    // `JournalWriter` adds the format's version to the data of the first record.
    var started = try types.schema(of: Start.self)
    started["required"] = .array((started["required"]?.arrayValue ?? []).filter { $0 != "plan" })
    let start: Value = [
      "allOf": [.object(started)], "required": ["format"],
      "anyOf": [["required": ["plan"]], ["required": ["planParts"]]],
      "properties": [
        "format": ["const": .number(Double(JournalFormat.version))],
        "planParts": ["type": "integer", "minimum": 2],
      ],
    ]
    let part: Value = [
      "required": ["at", "add"],
      "properties": ["at": ["type": "array", "items": ["type": ["string", "integer"]]]],
    ]
    let events = try types.schema(of: RunEvent.self)["anyOf"]?.arrayValue ?? []
    let kinds = [(startKind, start), (partKind, part)] + events.flatMap(recordKinds)
    let digest: Value = ["type": "string", "pattern": "^[0-9a-f]{64}$"]
    let number: Value = ["type": "integer", "minimum": 0]
    let time = "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}\\.[0-9]{3}Z$"
    return [
      "$schema": "https://json-schema.org/draft/2020-12/schema", "title": "belay journal record",
      "type": "object", "required": ["seq", "time", "mono_ns", "kind", "data", "prev", "hash"],
      "additionalProperties": false,
      "properties": [
        "seq": number, "time": ["type": "string", "pattern": .string(time)], "mono_ns": number,
        "kind": ["enum": .array(kinds.map { .string($0.0) })], "data": ["type": "object"], "prev": digest,
        "hash": digest,
      ],
      "allOf": .array(
        kinds.map { kind, data in
          [
            "if": ["properties": ["kind": ["const": .string(kind)]]], "then": ["properties": ["data": data]],
          ]
        }),
    ]
  }

  /// The case of an event is the record's kind, and its values are the record's data.
  private static func recordKinds(_ event: Value) -> [(String, Value)] {
    event["properties"]?.objectValue?.entries.map { (kebab($0.key), $0.value) } ?? []
  }
}
