import Acts
package import Model
import YAML

/// The system and the clusters of a runbook, as far as known. Rules skip checks that need a missing part.
package struct RunbookContext: Sendable {
  package let system: ClusterSystem?
  /// The clusters that the runbook may run on.
  package let clusters: [Cluster]?

  package init(system: ClusterSystem? = nil, clusters: [Cluster]? = nil) {
    self.system = system
    let own = clusters?.filter { system == nil || $0.system.value == system?.name } ?? []
    self.clusters = own.isEmpty ? nil : own
  }
}

/// A step as written, even if parts of it are invalid.
struct WrittenStep {
  let id: StepID
  /// Nil if too much of the step is invalid.
  var step: Step?
  /// Keys with an invalid value. They are already reported, so no rule calls them missing.
  var unreadable: Set<String> = []
  /// The position of each key.
  var places: [String: SourceLocation] = [:]
  /// The steps of a loop.
  var inner: [WrittenStep] = []
}

/// Checks a runbook after it was read. The extensions have the rules, one file for each topic.
struct RunbookRules {
  let runbook: Runbook
  let known: RunbookContext
  let problems: Problems
  let graph: StepGraph
  /// The ids of all steps in the order of the file, including invalid steps.
  let stepNames: [StepID]
  /// Inputs with an invalid declaration. They are already reported, so rules ignore their use.
  let unreadableInputs: Set<String>
  /// The known fields of a node in the runbook's system.
  let nodeFields: [String]
  /// For the steps of a loop: the steps that finish before the loop, with the names of their outputs.
  let outside: [StepID: [String]]
  /// The names of each step's outputs.
  let outputs: [StepID: [String]]
  private let written: [StepID: WrittenStep]
  let actingSteps: Set<StepID>
  /// For the steps of a loop: whether an act runs before the loop.
  private let isAfterAnAct: Bool

  init(
    _ runbook: Runbook, _ known: RunbookContext, _ problems: Problems,
    written: [WrittenStep], unreadableInputs: Set<String>,
    outside: [StepID: [String]] = [:], isAfterAnAct: Bool = false
  ) {
    self.runbook = runbook
    self.problems = problems
    self.outside = outside
    self.isAfterAnAct = isAfterAnAct
    actingSteps = Set(runbook.steps.filter(\.containsAnAct).map(\.id))
    self.outputs = outside.merging(runbook.outputs) { _, own in own }
    self.known = known
    self.graph = StepGraph(runbook.steps)
    let variables = (known.clusters ?? []).flatMap(\.nodes).flatMap(\.variables.keys)
    let defaults = known.system?.nodeDefaults.map(\.name) ?? []
    self.nodeFields = VisibleNames.builtInNodeFields.union(defaults).union(variables).sorted()
    self.stepNames = written.map(\.id)
    self.unreadableInputs = unreadableInputs
    self.written = Dictionary(written.map { ($0.id, $0) }) { first, _ in first }
  }

  func check() {
    checkSteps()
    checkOwnDanger()
    checkFindings()
    checkOwnExpressions()
    runbook.steps.forEach(checkLoop)
  }

  private func checkSteps() {
    checkCycles()
    let rules = [
      checkNeeds, checkUndo, checkRole, checkPoll, checkRetries, checkBatches, checkMaxFailures, checkPause,
      checkCall, checkSelectors, checkLoopVariable, checkDurations, checkDanger, checkCommandKeys,
      checkExpressions, checkLateWhen, checkLateSelection, checkLateContent, checkBuiltInAct,
    ]
    for rule in rules { runbook.steps.forEach(rule) }
  }

  /// Checks the steps of a loop like a runbook, with the loop variable as an additional input.
  private func checkLoop(_ step: Step) {
    guard let loop = step.loop else { return }
    var inner = runbook
    inner.steps = loop.steps
    inner.inputs.append(
      InputDeclaration(name: loop.variable, type: .node(state: nil), location: step.location))
    var outside = outside
    for earlier in graph.ancestors(of: step.id) { outside[earlier] = outputs[earlier] }
    let rules = RunbookRules(
      inner, known, problems, written: written[step.id]?.inner ?? [], unreadableInputs: unreadableInputs,
      outside: outside, isAfterAnAct: followsAnAct(step.id))
    rules.checkSteps()
    loop.steps.forEach(rules.checkLoop)
  }

  /// Texts with references are checked later, while planning.
  private func checkBuiltInAct(_ step: Step) {
    step.kind.builtInAct?.problems(wipeable: known.system?.wipeable, \.text).forEach(problems.report)
  }

  /// Whether the runbook has such a step, valid or not.
  func isWritten(_ id: StepID) -> Bool { written[id] != nil }

  /// Whether an act runs before this step.
  func followsAnAct(_ id: StepID) -> Bool {
    isAfterAnAct || !graph.ancestors(of: id).isDisjoint(with: actingSteps)
  }

  /// Whether a key that is nil in the step was written with an invalid value.
  func isUnreadable(_ key: String, in step: Step) -> Bool {
    written[step.id]?.unreadable.contains(key) ?? false
  }

  /// Whether it is a loop or a call whose content is invalid.
  func isBrokenComposite(_ step: Step) -> Bool { ["for", "use"].contains { isUnreadable($0, in: step) } }

  /// The valid keys of a step, in alphabetical order.
  func keys(of step: Step) -> [String] {
    guard let written = written[step.id] else { return [] }
    return written.places.keys.filter { !written.unreadable.contains($0) }.sorted()
  }

  /// The position of a step's key, or of the step if the key is missing.
  func place(of key: String, in step: Step) -> SourceLocation {
    written[step.id]?.places[key] ?? step.location
  }
}

extension Runbook {
  func input(_ name: String) -> InputDeclaration? { inputs.first { $0.name == name } }

  /// The names of each step's outputs.
  var outputs: [StepID: [String]] {
    Dictionary(steps.map { ($0.id, $0.out.map(\.name)) }) { first, _ in first }
  }
}
