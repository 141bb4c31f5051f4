package import Model
package import Planning

extension PlanReview {
  /// The plan as JSON, with the same review that the other formats show.
  package func json(of plan: Plan) throws -> String {
    // Insert the review before the closing brace: parsing a large plan again would take longer than planning.
    let members = try plan.encoded().dropLast()
    return String(decoding: members + Array(",\"review\":".utf8) + (try canonicalJSON(self)), as: UTF8.self)
      + "}"
  }

  /// The schema of a plan as `belay plan --json` prints it, and of the file that `--out` writes.
  package static func planSchema() throws -> Value {
    try Plan.schema()
      .setting(["$defs", "review"], to: .object(TypeSchema(isClosed: true).schema(of: PlanReview.self)))
      .setting(["$defs", "plan", "properties", "review"], to: ["$ref": "#/$defs/review"])
  }
}

extension Value {
  fileprivate func setting(_ path: ArraySlice<String>, to value: Value) -> Value {
    guard let key = path.first else { return value }
    var object = objectValue ?? [:]
    object[key] = (object[key] ?? .null).setting(path.dropFirst(), to: value)
    return .object(object)
  }
}
