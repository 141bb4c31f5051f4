package import Model
package import YAML

/// A built-in act as a runbook writes it: its texts may still contain references.
package protocol WrittenAct: BuiltInAct {
  /// Its key in a step.
  static var key: String { get }
  static func shape(_ files: RunbookFiles) -> Shape<Self>

  /// The texts that may contain references, but no secrets.
  var texts: [ScalarText] { get }
  var textsWithSecrets: [ScalarText] { get }
  /// Nil if the act has an undo.
  var reasonForNoUndo: String? { get }

  /// belay checks an act twice: while loading, and for each node while planning. `text` fills in the references that
  /// are known by then. `wipeable` is nil if the system is not known yet.
  func problems(wipeable: [String]?, _ text: (ScalarText) -> String) -> [Diagnostic]
  func planned(on site: some PlanningSite) -> TaskKind
}

extension WrittenAct {
  package var textsWithSecrets: [ScalarText] { [] }
  package var reasonForNoUndo: String? { nil }
  package func problems(wipeable: [String]?, _ text: (ScalarText) -> String) -> [Diagnostic] { [] }

  package static func read(_ keys: inout MappingReader, _ files: RunbookFiles) -> StepKind? {
    keys.optional(key, shape(files)).map { .builtIn($0) }
  }
}

extension StepKind {
  package var builtInAct: (any WrittenAct)? {
    if case .builtIn(let act) = self { act as? any WrittenAct } else { nil }
  }
}

/// Finds the files that a runbook names.
package struct RunbookFiles {
  let template: (String) throws(FileProblem) -> SourceFile
  let path: (String) throws(FileProblem) -> String

  package init(
    template: @escaping (String) throws(FileProblem) -> SourceFile,
    path: @escaping (String) throws(FileProblem) -> String
  ) {
    (self.template, self.path) = (template, path)
  }
}

/// The planner, as an act on one node sees it.
package protocol PlanningSite {
  /// Nil if the node is chosen when the step starts.
  var node: NodeName? { get }
  var forecast: Forecast { get }
  var isMember: Bool { get }
  /// Whether another act may run first.
  var followsAnAct: Bool { get }
  /// Whether the act waits until its node is reachable again.
  var isDeferred: Bool { get }

  func parts(of text: ScalarText) -> [PlannedTextPart]
  /// The value of a text that is exactly one reference.
  func value(of text: ScalarText) -> Value?
  /// Refuses the plan. The act is still planned, so that it can be shown.
  func refuse(_ reason: String, on node: NodeName?)
}

extension PlanningSite {
  func text(_ text: ScalarText) -> String { parts(of: text).shown }
  func refuse(_ reason: String) { refuse(reason, on: node) }
  func now(_ probe: Probe) -> ProbeResult? { probe.on(node).flatMap { forecast.now[$0] } }
  /// Nil if no earlier act changes it.
  func byThen(_ probe: Probe) -> ProbeResult? { probe.on(node).flatMap { forecast.changed[$0] } }
  func expected(_ probe: Probe) -> ProbeResult? { byThen(probe) ?? now(probe) }
}
