import Acts
package import Model

internal import Planning

/// A runbook's steps and their order, ready to be drawn. To show a new key of the language, add a line to `remarks`.
package struct RunbookGraph: Sendable {
  package struct Node: Sendable {
    package var id: StepID
    package var role: Step.Role
    package var title: String
    package var remarks: [String]
    /// The act is irreversible.
    package var isFinal: Bool
    /// Contains other steps: a loop or a call.
    package var isComposite: Bool

    /// The role, or how it contains other steps.
    var kind: String
  }

  package struct Edge: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
      /// The second step may start when the first is done.
      case order
      /// The second step's undo also undoes the first.
      case undo
    }
    package var from: Int
    package var to: Int
    package var kind: Kind
  }

  package var name: String
  package var summary: String
  /// In an order that respects `needs`.
  package var nodes: [Node]
  /// `from` and `to` are indices into `nodes`.
  package var edges: [Edge]

  package init(_ runbook: Runbook) {
    name = runbook.name.rawValue
    summary = runbook.summary
    let graph = StepGraph(runbook.steps)
    let written = Dictionary(runbook.steps.map { ($0.id, $0) }) { first, _ in first }
    let steps = graph.order?.compactMap { written[$0] } ?? runbook.steps
    let places = Dictionary(steps.enumerated().map { ($1.id, $0) }) { first, _ in first }
    nodes = steps.map { step in
      Node(
        id: step.id, role: step.role, title: step.title.text, remarks: step.remarks, isFinal: step.isFinal,
        isComposite: step.isComposite, kind: step.kind)
    }
    edges = []
    for (index, step) in steps.enumerated() {
      for need in graph.needs[step.id] ?? [] {
        if let place = places[need] { edges.append(Edge(from: place, to: index, kind: .order)) }
      }
      if case .covered(let cover)? = step.rollback, let place = places[cover.value] {
        edges.append(Edge(from: index, to: place, kind: .undo))
      }
    }
  }

  /// The steps that this one waits for.
  func needs(of index: Int) -> [Int] {
    edges.filter { $0.kind == .order && $0.to == index }.map(\.from)
  }
}

extension Step {
  fileprivate var isFinal: Bool { if case .none? = rollback { true } else { false } }

  fileprivate var remarks: [String] {
    let own = [
      place, danger.map { "danger: \(oneLine($0.text))" }, when.map { "when \(oneLine($0.text))" }, batches,
      effect?.text, body.text, poll?.text,
      rollback?.text,
    ]
    return own.compactMap { $0 } + body.innerSteps.flatMap(\.asRemarks)
  }

  /// A step inside another one: one line for itself, then the lines of its own inner steps.
  private var asRemarks: [String] {
    let what = isComposite ? body.text : oneLine(title.text)
    return ["- \(kind) \(id)" + (what.map { ": \($0)" } ?? "")]
      + body.innerSteps.flatMap(\.asRemarks).map { "  \($0)" }
  }

  fileprivate var isComposite: Bool { kind != role.rawValue }

  fileprivate var withoutInnerCalls: Step {
    var step = self
    switch body {
    case .loop(var loop):
      loop.steps = loop.steps.map(\.withoutInnerCalls)
      step.body = .loop(loop)
    case .call(var call):
      call.runbook.steps = []
      step.body = .call(call)
    default: break
    }
    return step
  }

  fileprivate var kind: String {
    switch body {
    case .loop: "for"
    case .call: "use"
    default: role.rawValue
    }
  }

  private var batches: String? {
    let sizes = serial.map { "in batches of " + $0.map(\.text).commaList }
    let failures = maxFailures.map { "until more than \($0.text) failed" }
    let parts = [sizes, failures].compactMap { $0 }
    return parts.isEmpty ? nil : parts.commaList
  }

  private var place: String? {
    let at = at.map { "at \($0.value)" }
    let each = each.map { "for each \($0.variable) of \($0.over.value)" }
    let parts = [at, each].compactMap { $0 }
    return parts.isEmpty ? nil : parts.commaList
  }
}

extension Effect {
  fileprivate var text: String { "effect: \(kind.rawValue) \(target.value)" }
}

extension BatchSize {
  fileprivate var text: String {
    switch self {
    case .count(let count): "\(count)"
    case .percent(let percent): "\(percent)%"
    }
  }
}

extension StepBody {
  fileprivate var text: String? {
    switch self {
    case .builtIn(let file as FileAct): "writes \(oneLine(file.path.text))"
    case .loop(let loop): "for each \(loop.variable) of \(loop.over.value), these steps:"
    case .call(let call): "the steps of \(call.name.value)" + (call.runbook.steps.isEmpty ? "" : ":")
    default: nil
    }
  }

  /// The steps of a called runbook. Its own calls are only named: each has its own graph.
  fileprivate var innerSteps: [Step] {
    switch self {
    case .loop(let loop): loop.steps
    case .call(let call): call.runbook.steps.map(\.withoutInnerCalls)
    default: []
    }
  }
}

extension Poll {
  fileprivate var text: String {
    "within \(within.text)" + (steady > 1 ? ", \(steady) times in a row" : "")
  }
}

extension DurationText {
  fileprivate var text: String {
    switch self {
    case .literal(let duration): duration.written
    case .reference(let reference): reference.text
    }
  }
}

extension Rollback {
  fileprivate var text: String {
    switch self {
    case .command(let undo):
      "undo: " + (undo.effect.map { "\($0.kind.rawValue) \($0.target.value)" } ?? oneLine(undo.run.text))
    case .covered(let step): "undone by the undo of \(step.value)"
    case .none(let because): "irreversible: \(oneLine(because))"
    case .implied: "undo: put back what was there"
    }
  }
}

/// The first line of a text, cut to fit a drawing.
private func oneLine(_ text: String) -> String {
  let limit = 60
  let lines = text.split(whereSeparator: \.isNewline)
  let line = lines.first.map(String.init) ?? ""
  return line.count > limit || lines.count > 1 ? "\(line.prefix(limit))…" : line
}
