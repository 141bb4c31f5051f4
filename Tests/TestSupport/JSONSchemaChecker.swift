package import Model
internal import Platform

/// Checks documents against a JSON Schema with Python's jsonschema, as other tools would read it. It also checks the
/// schema against the draft that the schema names.
package struct JSONSchemaChecker: Sendable {
  package struct Finding: Hashable, Sendable {
    /// The place in the document, as keys and numbers. For a missing or extra key, that key comes last.
    package var path: [String]
    package var message: String
  }

  private let schema: Value

  package init(_ schema: Value) { self.schema = schema }

  /// The problems of each document. Throws if the schema itself is wrong or jsonschema is not installed.
  package func findings(in documents: [Value]) async throws -> [[Finding]] {
    let input: Value = ["schema": schema, "documents": .array(documents)]
    let result = try await Subprocess(
      "/usr/bin/python3", ["-c", Self.script], stdin: Array(input.json().utf8), outputLimit: 64 << 20
    ).run()
    guard result.isSuccess else {
      throw FixtureError(
        "Debian's python3-jsonschema (`scripts/install-dependencies test`) says: \(result.stderr.text)")
    }
    let lists = try JSONReader.parse(result.stdout.bytes).arrayValue ?? []
    guard lists.count == documents.count else { throw FixtureError("not every document was checked") }
    return lists.map { list in
      (list.arrayValue ?? []).map { finding in
        Finding(
          path: (finding["path"]?.arrayValue ?? []).map { $0.stringValue ?? $0.json() },
          message: finding["message"]?.stringValue ?? "")
      }
    }
  }

  private static let script = """
    import json, sys
    from jsonschema import Draft202012Validator as Validator

    def leaves(error):
        path = list(error.absolute_path)
        yield path, error
        if error.validator == "required":
            for key in error.validator_value:
                if key not in error.instance:
                    yield path + [key], error
        elif error.validator == "additionalProperties" and error.validator_value is False:
            for key in error.instance:
                if key not in error.schema.get("properties", {}):
                    yield path + [key], error
        elif "propertyNames" in error.absolute_schema_path:
            yield path + [error.instance], error
        for inner in error.context or []:
            yield from leaves(inner)

    task = json.load(sys.stdin)
    Validator.check_schema(task["schema"])
    validator = Validator(task["schema"])
    json.dump([
        [{"path": [part if isinstance(part, str) else str(part) for part in path], "message": error.message[:500]}
         for top in validator.iter_errors(document) for path, error in leaves(top)]
        for document in task["documents"]
    ], sys.stdout)
    """
}
