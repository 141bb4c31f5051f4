import Model
import YAML

/// Selectors may use only nodes, groups, and inputs or variables that hold nodes.
extension RunbookRules {
  func checkSelectors(_ step: Step) {
    let inputs = runbook.inputs.filter(\.type.isOfNodes).map(\.name) + unreadableInputs
    let variables = inputs + (step.each.map { [$0.variable] } ?? [])
    step.effectTargets.forEach(checkIsOneNode)
    for selector in step.loopSelectors { check(selector, with: inputs) }
    for selector in step.placeSelectors { check(selector, with: variables) }
    let lists = Set(runbook.inputs.filter(\.isNodes).map(\.name))
    for target in step.effectTargets where target.value.reasonForNoEffect == nil {
      check(target, with: variables.filter { !lists.contains($0) })
    }
  }

  private func checkIsOneNode(_ target: Located<Selector>) {
    var reason = target.value.reasonForNoEffect
    if case .name(let name) = target.value, groupNames.contains(name.rawValue) {
      reason = "\(quoted(name.rawValue)) is a group, and an effect happens to one node"
    }
    guard let reason else { return }
    problems.error("effect-target", reason, at: target.location, help: "name the node, as in \"${node}\"")
  }

  private func check(_ selector: Located<Selector>, with variables: [String]) {
    let (parts, place) = (selector.value.withParts, selector.location)
    // `controller` and `any(…)` are valid only alone. Combined with other nodes they would have no effect.
    for part in parts.dropFirst() {
      if part == .controller {
        problems.error(
          "bad-selector", "controller cannot be combined with nodes", at: place,
          help: "make it a step of its own with \"at: controller\"")
      } else if case .any = part {
        problems.error(
          "bad-selector", "\(part) cannot be a part of another selection", at: place,
          help: "put the rest into its parentheses, as in any(members - ${node})")
      }
    }
    for part in parts {
      switch part {
      case .leader, .followers, .members, .spares, .healthy, .answering, .freshest, .controller:
        checkKeyword(part.description, at: place)
      case .reference(let path): checkReference(path, at: place, with: variables)
      case .name(let name): checkName(name.rawValue, at: place)
      case .range(let range): checkRange(range, at: place)
      case .any, .minus, .both, .list: break
      }
    }
  }

  private func checkReference(_ path: [String], at place: SourceLocation, with variables: [String]) {
    let written = path.joined(separator: ".")
    if let root = path.first, variables.contains(root) {
      guard path.count > 1 else { return }
      problems.error(
        "not-a-node", "${\(written)} is a part of a node, not a node", at: place, help: "write ${\(root)}")
    } else if let input = runbook.input(written) {
      problems.error(
        "not-a-node", "the input \"\(written)\" does not hold a node", at: place,
        help: "change its type to node, or name another input",
        notes: [.init("declared here", at: input.location)])
    } else {
      let near = didYouMean(written, among: variables, write: Spelling.reference.write)
      problems.error(
        "unknown-name", "no input and no loop variable is called \(quoted(written))", at: place,
        help: near ?? "declare it under \"inputs:\" with type node")
    }
  }

  /// `at: members` is ambiguous if an input has the same name.
  private func checkKeyword(_ word: String, at place: SourceLocation) {
    // Inputs with a reserved name such as `leader` are already refused at their declaration.
    guard !VisibleNames.reservedNames.contains(word),
      let input = runbook.inputs.first(where: { $0.name == word && $0.type.isOfNodes })
    else { return }
    problems.error(
      "reserved-name", "\(quoted(word)) may mean the cluster's \(word) or the input of that name", at: place,
      help: "write ${\(word)} for the input, or give the input another name",
      notes: [.init("the input is here", at: input.location)])
  }

  private var nodeNames: [String]? { known.clusters?.flatMap(\.nodes).map(\.name.rawValue) }
  private var groupNames: [String] { known.clusters?.flatMap(\.groups).map(\.name) ?? [] }

  private func checkName(_ name: String, at place: SourceLocation) {
    let words = SelectorParser.words.keys.sorted()
    if runbook.inputs.contains(where: { $0.name == name && $0.type.isOfNodes }) {
      problems.error(
        "unknown-node", "\(quoted(name)) is an input, not a node's name", at: place, help: "write ${\(name)}")
    } else if let nodeNames {
      guard !nodeNames.contains(name), !groupNames.contains(name) else { return }
      let what = groupNames.isEmpty ? "node" : "node and no group"
      problems.error(
        "unknown-node", "the inventory has no \(what) \(quoted(name))", at: place,
        help: didYouMean(name, among: nodeNames + groupNames + words))
    } else if let help = didYouMean(name, among: words) {
      // Without an inventory the nodes are unknown, but a word close to a keyword may be a typo.
      problems.report(
        Diagnostic(
          .warning, "unknown-node", "\(quoted(name)) is taken for a node's name", at: place, help: help))
    }
  }

  private func checkRange(_ range: NodeRange, at place: SourceLocation) {
    guard let nodes = nodeNames.map(Set.init) else { return }
    let missing = range.names.map(\.rawValue).filter { !nodes.contains($0) }
    guard let first = missing.first else { return }
    let names = missing.prefix(5).map(quoted).joined(separator: ", ")
    let more = missing.count > 5 ? " and \(missing.count - 5) more" : ""
    problems.error(
      "unknown-node", "the inventory has no \(names)\(more) of \(range)", at: place,
      help: didYouMean(first, among: nodes))
  }

  /// A loop variable must not have the name of an input or a built-in word.
  func checkLoopVariable(_ step: Step) {
    guard let variable = step.loop?.variable ?? step.each?.variable else { return }
    checkUsesOfEach(step)
    let place = place(of: step.loop == nil ? "each" : "for", in: step)
    if let input = runbook.input(variable) {
      problems.error(
        "reserved-name", "the variable \"\(variable)\" hides the input of that name", at: place,
        help: "choose another name", notes: [.init("the input is here", at: input.location)])
    } else if VisibleNames.reservedNames.contains(variable) {
      problems.error(
        "reserved-name", "the variable cannot be called \"\(variable)\": the name is reserved", at: place,
        help: "choose another name")
    }
  }

  /// `at:` and `effect:` apply to the whole step, so they cannot use the variable of `each:`.
  private func checkUsesOfEach(_ step: Step) {
    guard let each = step.each, runbook.input(each.variable) == nil else { return }
    let variable = Selector.reference([each.variable])
    let loop = "for: { \(each.variable): \(each.over.value) }"
    for use in step.placeSelectors + step.effectTargets where use.value.withParts.contains(variable) {
      problems.error(
        "not-a-node", "\(variable) is a different node each time, but this must be the same for all",
        at: use.location, help: "write a loop, \(loop), with this step below its \"steps:\"")
    }
  }
}

extension Step {
  var loopSelectors: [Located<Selector>] { [each?.over, loop?.over].compactMap(\.self) }
  var placeSelectors: [Located<Selector>] { [at, undoCommand?.at].compactMap(\.self) }
  var effectTargets: [Located<Selector>] { [effect?.target, undoCommand?.effect?.target].compactMap(\.self) }
}

extension Selector {
  /// This selector, followed by all selectors inside it.
  var withParts: [Selector] {
    switch self {
    case .minus(let a, let b), .both(let a, let b): [self] + a.withParts + b.withParts
    case .any(let inner): [self] + inner.withParts
    case .list(let parts): [self] + parts.flatMap(\.withParts)
    default: [self]
    }
  }
}
