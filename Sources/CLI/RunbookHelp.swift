import Loading
import Model
import Report

extension Session {
  /// The help of a verb or a runbook, from its own file; nil if there is none. If several systems have the verb, those of
  /// the inventory come first.
  func runbookHelp(_ name: String) -> String? {
    let library = library
    let inventory = Loading.loadInventory(paths: inventoryPaths(Arguments()), home: home).value
    let used = (inventory?.clusters ?? []).compactMap { library.entry(giving: name, of: $0.system.value) }
    var entries = used + library.systemNames.compactMap { library.entry(giving: name, of: SystemName($0)) }
    entries += library.entries().filter { $0.name.rawValue == name }
    guard let first = entries.first else { return nil }
    if used.isEmpty, entries.count > 1 {
      return "`belay \(name)` depends on the database. Explain it for yours:\n"
        + entries.map { "  belay help \($0.name)\n" }.joined()
    }
    guard let runbook = library.loadRunbook(first).value?.runbook else {
      return "\(first.name) is invalid: `belay check \(first.name)` says why\n"
    }
    let others = Set(entries.map(\.name.rawValue)).subtracting([first.name.rawValue]).sorted()
    return runbook.helpText
      + (others.isEmpty
        ? "" : "\nother systems: \(others.map { "belay help \($0)" }.commaList)\n")
  }
}

extension Runbook {
  fileprivate var helpText: String {
    let words = inputs.filter { ($0.type.isPositional || $0.type.isChoice) && !$0.isOptional }.map { input in
      let word = input.name.uppercased().replacing("_", with: "-")
      return input.defaultText == nil && input.type != .cluster ? word : "[\(word)]"
    }
    let model = isDiagnosis ? Command.diagnose : .run
    let afterFailure =
      steps.contains { $0.loop?.onFailure == .pause }
      ? "If a node fails, belay undoes that node and pauses." : "If a step fails, belay rolls back."
    let manner = isDiagnosis ? "It changes nothing." : "It shows the plan and asks first. \(afterFailure)"
    let command = Command(
      name: verb ?? "\(model.name) \(self.name)", usage: words.joined(separator: " "),
      summary: "\(summary)\n\(manner)", flags: model.flags, run: model.run)
    var table = ""
    for input in inputs {
      let value =
        input.defaultText.map { "\(input.type.name), \($0.isEmpty ? "\"\"" : $0)" } ?? input.type.name
      table += "  \(input.name) (\(value)): \(input.help)\n"
    }
    return command.helpText(inputs: table.isEmpty ? "" : "\ninputs, also as --set NAME=VALUE:\n\(table)")
  }
}
