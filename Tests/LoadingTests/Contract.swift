import Expressions
import Loading
import Model

/// The commands, routes and metrics of a system that its documents show, and the assumptions of belay:
/// `lab/standins/SYSTEM.contract.json`.
struct Contract {
  struct Form {
    /// Words in their order; one in capitals stands for any value.
    var words: [String]
    /// By its name, whether a flag takes a value.
    var flags: [String: Bool]
  }

  var commands: [String: [Form]] = [:]
  var routes: [String] = []
  /// Names in requests and answers.
  var fields: Set<String> = []
  var metrics: Set<String> = []
  var settings: Set<String> = []
  var assumptions: [String] = []
  /// Entries that do not say where they come from.
  var unfounded: [String] = []

  init(_ value: Value) {
    add(value, assumed: false)
    for (name, assumption) in value["assumptions"]?.objectValue?.entries ?? [] {
      assumptions.append(name)
      for key in ["default", "because"] where (assumption[key]?.stringValue ?? "").isEmpty {
        unfounded.append("\(name) has no \"\(key)\"")
      }
      add(assumption, assumed: true)
    }
  }

  private mutating func add(_ value: Value, assumed: Bool) {
    for (program, forms) in value["commands"]?.objectValue?.entries ?? [] {
      for form in forms.arrayValue ?? [] {
        let use = form["use"]?.stringValue ?? ""
        if !assumed, (form["source"]?.stringValue ?? "").isEmpty { unfounded.append("\(program) \(use)") }
        let flags = (form["flags"]?.arrayValue ?? []).compactMap(\.stringValue).map { flag in
          let parts = flag.split(separator: " ")
          return (String(parts.first ?? ""), parts.count > 1)
        }
        if use == "*" {
          for index in (commands[program] ?? []).indices {
            commands[program]?[index].flags.merge(flags) { $1 }
          }
        } else {
          let words = use.split(separator: " ").map(String.init)
          commands[program, default: []].append(Form(words: words, flags: Dictionary(flags) { $1 }))
        }
      }
    }
    routes += names("routes", of: value, assumed)
    fields.formUnion(names("fields", of: value, assumed))
    metrics.formUnion(names("metrics", of: value, assumed))
    settings.formUnion(names("settings", of: value, assumed))
  }

  /// Documented names have their heading beside them; assumed ones are a list.
  private mutating func names(_ key: String, of value: Value, _ assumed: Bool) -> [String] {
    if assumed { return (value[key]?.arrayValue ?? []).compactMap(\.stringValue) }
    let entries = value[key]?.objectValue?.entries ?? []
    unfounded += entries.filter { ($0.value.stringValue ?? "").isEmpty }.map(\.key)
    return entries.map(\.key)
  }

  func accepts(_ program: String, _ arguments: ArraySlice<ShellCommand.Word>) -> Bool {
    (commands[program] ?? []).contains { $0.accepts(arguments) }
  }

  func accepts(route path: String, method: String?) -> Bool {
    let parts = path.split(separator: "?")[0].split(separator: "/")
    return routes.contains { route in
      let words = route.split(separator: " ")
      let shown = (words.last ?? "").split(separator: "/")
      return (method == nil || words.first.map(String.init) == method) && parts.count == shown.count
        && zip(parts, shown).allSatisfy { part, shown in
          guard let capital = shown.firstIndex(where: \.isUppercase) else { return part == shown }
          return part.hasPrefix(shown[..<capital])
        }
    }
  }

  /// A part of a name, as in `startswith("inferadb_ledger_raft_")`, is enough where it ends in `_`.
  func accepts(metric name: String) -> Bool {
    metrics.contains(name) || name.hasSuffix("_") && metrics.contains { $0.hasPrefix(name) }
  }

  /// The beginnings of the metrics' names, such as `chainfire_`.
  var prefixes: Set<String> { Set(metrics.compactMap { $0.split(separator: "_").first.map { "\($0)_" } }) }
}

extension Contract.Form {
  func accepts(_ arguments: ArraySlice<ShellCommand.Word>) -> Bool {
    var operands: [ShellCommand.Word] = []
    var rest = arguments
    while let word = rest.popFirst() {
      guard word.text.hasPrefix("-"), word.text != "-", word.text != "--" else {
        if word.text != "--" { operands.append(word) }
        continue
      }
      let parts = word.text.split(separator: "=", maxSplits: 1)
      guard let takesValue = flags[String(parts[0])] else { return false }
      if takesValue, parts.count == 1 { _ = rest.popFirst() }
    }
    return matches(operands[...], words[...])
  }

  private func matches(_ operands: ArraySlice<ShellCommand.Word>, _ words: ArraySlice<String>) -> Bool {
    guard let operand = operands.first else { return words.isEmpty }
    // An unquoted variable may hold further flags, or nothing.
    if operand.variables.count == 1, operand.pieces.count == 1, !operand.pieces[0].isQuoted,
      matches(operands.dropFirst(), words)
    {
      return true
    }
    guard let word = words.first else { return false }
    let isAnything = word.allSatisfy { $0.isUppercase || $0 == "_" }
    return (isAnything || word == operand.text) && matches(operands.dropFirst(), words.dropFirst())
  }
}
