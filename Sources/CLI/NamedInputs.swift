import Model
import Planning
import Platform
import Report

/// The inputs on the command line, before belay knows their types.
struct NamedInputs {
  private let positionals: [String]
  private let set: [(name: String, value: GivenText)]

  struct GivenText {
    var text: String
    var isFromFile = false
  }

  init(_ arguments: Arguments) throws {
    positionals = arguments.positionals + arguments.values(.with)
    set = try (arguments.values(.set) + arguments.values(.to).map { "to=\($0)" }).map { pair in
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2, !parts[0].isEmpty else {
        throw UsageError("--set takes NAME=VALUE, not \"\(pair)\"")
      }
      guard parts[1].hasPrefix("@") else { return (parts[0], GivenText(text: parts[1])) }
      let bytes = try readFile(String(parts[1].dropFirst()), limit: 1 << 20)
      return (parts[0], GivenText(text: String(decoding: bytes, as: UTF8.self), isFromFile: true))
    }
  }

  /// The words that may name nodes or the cluster.
  var words: [String] {
    (positionals + set.filter { !$0.value.isFromFile }.map(\.value.text))
      .flatMap { $0.split(separator: ",").map { String($0.drop { $0 == " " }) } }
  }

  var setNames: [String] { self.set.map(\.name) }
  func given(_ name: String) -> GivenText? { set.last { $0.name == name }?.value }

  func resolve(_ runbook: Runbook, cluster: Cluster?) throws -> [String: InputValue] {
    var texts: [String: String] = [:]
    for input in runbook.inputs {
      texts[input.name] = Host.environment("BELAY_VAR_\(input.name)") ?? input.defaultText
      // The nodes already determine the cluster.
      if input.type == .cluster { texts[input.name] = texts[input.name] ?? cluster?.name.rawValue }
    }
    texts.merge(try words(for: runbook, cluster)) { $1 }
    for (name, value) in set {
      guard runbook.inputs.contains(where: { $0.name == name }) else {
        let near = didYouMean(name, among: runbook.inputs.map(\.name))
        throw UsageError(
          "\(runbook.name) has no input \"\(name)\"\(near.map { "; \($0)" } ?? "")")
      }
      texts[name] = value.text
    }
    var resolved: [String: InputValue] = [:]
    for input in runbook.inputs {
      if input.type == .secret {
        resolved[input.name] = .secret
        continue
      }
      guard let text = texts[input.name] else {
        // The workspace asks the cluster for its leader.
        if input.mustLead { continue }
        let isWord = input.type.isPositional || input.type.isChoice
        throw UsageError(
          "\(runbook.name) needs \(input.name): \(input.help) "
            + (isWord ? "(type it after the command)" : "(--set \(input.name)=…)"))
      }
      resolved[input.name] = try value(text, for: input, cluster: cluster)
    }
    return resolved
  }

  /// Assigns unnamed arguments to inputs in order. Inputs with a default get one only if enough arguments are left.
  private func words(for runbook: Runbook, _ cluster: Cluster?) throws -> [String: String] {
    var words = positionals
    let inputs = runbook.inputs.filter { input in
      (input.type.isPositional || input.type.isChoice) && (!input.isOptional || input.name == runbook.lost)
        && given(input.name) == nil
        && (input.type != .cluster || words.contains { $0 == cluster?.name.rawValue })
    }
    guard words.count <= inputs.count else { throw tooMany(words, for: inputs, of: runbook, cluster) }
    var more = words.count - inputs.count { $0.defaultText == nil }
    var texts: [String: String] = [:]
    for input in inputs where !words.isEmpty {
      if input.defaultText != nil {
        guard more > 0 else { continue }
        more -= 1
      }
      texts[input.name] = words.removeFirst()
    }
    return texts
  }

  private func tooMany(
    _ words: [String], for inputs: [InputDeclaration], of runbook: Runbook, _ cluster: Cluster?
  ) -> UsageError {
    let named = runbook.inputs.filter(\.type.isOfNodes).map { "--set \($0.name)=…" }.commaList
    let takes =
      switch inputs.count {
      case 0: "no node" + (named.isEmpty ? "" : " besides \(named)")
      case 1: "only its input \(inputs[0].name)"
      default: "only its inputs \(inputs.map(\.name).commaList)"
      }
    let given = words.map { "\"\($0)\"" }.commaList
    var message = "`\(runbook.name.last)` takes \(takes); you gave \(given)"
    if let cluster, words.contains(cluster.name.rawValue) {
      message += ". To choose the cluster, write --limit \(cluster.name)"
    }
    return UsageError(message)
  }

  private func value(_ text: String, for input: InputDeclaration, cluster: Cluster?) throws -> InputValue {
    if input.type == .cluster, cluster == nil {
      throw Stop(
        .invalid, "\(input.name) takes a cluster's name, and no inventory was found",
        help: "name one with -i FILE, or set BELAY_INVENTORY")
    }
    do throws(InputMisfit) {
      return try InputValue(text, for: input, in: cluster)
    } catch {
      guard let node = error.unknownNode else {
        throw UsageError("\(input.name) takes \(error.expected), not \"\(text)\"")
      }
      let line = cluster.map {
        "a new machine needs a line in \($0.location.file), below `nodes:` of \($0.name): "
          + "\(node): { address: ADDRESS, state: spare }"
      }
      throw Stop(
        .invalid, "no node is called \"\(node)\" in the inventory", details: [line].compactMap(\.self),
        help: error.help)
    }
  }
}
