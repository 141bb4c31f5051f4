import Execution
import Loading
import Model
import Report

extension Command {
  private static let formats = WrittenFormat.allCases.map(\.rawValue) + ["plan", "journal"]

  /// Formats that operators write come from the loader; formats that belay writes come from the encoded types.
  static func jsonSchema(of format: String) throws -> Value? {
    switch format {
    case "plan": try PlanReview.planSchema()
    case "journal": try RunLog.schema()
    default: WrittenFormat(rawValue: format)?.schema
    }
  }

  static let schema = Command(
    name: "schema", usage: formats.joined(separator: "|"),
    summary: "a format as JSON Schema, for editors and other programs", flags: []
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay schema needs one format: \(formats.commaList)")
    guard let schema = try jsonSchema(of: name) else {
      let near = didYouMean(name, among: formats).map { "; \($0)" } ?? ""
      throw UsageError("there is no format \"\(name)\"\(near); there are \(formats.commaList)")
    }
    session.print(schema.json())
    return .done
  }
}
