import Acts
package import Model
import YAML

/// The formats that operators write. Their JSON Schemas come from the loaders.
package enum WrittenFormat: String, CaseIterable, Sendable {
  case runbook, system, inventory

  package var schema: Value {
    let recorder = SchemaRecorder()
    let root = recorder.probe()
    read(root, Problems(recorder: recorder))
    var schema: Value.Object = [
      "$schema": "https://json-schema.org/draft/2020-12/schema", "title": .string("belay \(rawValue)"),
    ]
    for (key, value) in recorder.schema(at: root.location).entries { schema[key] = value }
    return .object(schema)
  }

  /// Runs the format's loader only to record the keys that it reads. Its result is not used.
  private func read(_ root: YAMLNode, _ problems: Problems) {
    switch self {
    case .runbook:
      let files = RunbookFiles(template: { SourceFile(path: $0, text: "") }, path: { $0 })
      let surroundings = RunbookSurroundings(files: files, runbooks: noRunbooks)
      let reader = RunbookReader(problems: problems, expectedName: nil, surroundings: surroundings)
      _ = reader.read(root, RunbookContext())
    case .system: _ = SystemReader(problems: problems, expectedName: nil).read(root)
    case .inventory: _ = InventoryReader(directory: "", home: nil, problems: problems).read(root)
    }
  }
}
