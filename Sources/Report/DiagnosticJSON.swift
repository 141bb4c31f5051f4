package import Model

extension Diagnostic {
  /// One object, with a format version. Lines and columns start at 1; columns and lengths count Unicode scalars.
  package var json: Value {
    let notes = notes.map {
      Value(fields: [
        "message": $0.message, "file": $0.location?.file, "line": $0.location?.line,
        "column": $0.location?.column, "length": $0.location?.length,
      ])
    }
    return Value(fields: [
      "format": 1, "severity": severity.rawValue, "code": code, "message": message, "file": location?.file,
      "line": location?.line, "column": location?.column, "length": location?.length, "help": help,
      "notes": notes,
    ])
  }
}
