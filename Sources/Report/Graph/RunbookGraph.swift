import Acts
package import Model

internal import Planning

/// A runbook's steps and their order, ready to be drawn. To show a new key of the language, add a line to `remarks`.
package struct RunbookGraph: Sendable {
  let name: String
  let summary: String
  /// In an order that respects `needs`.
  let nodes: [Step]
  /// Between indices of `nodes`. The second step may start when the first is done, or its undo also undoes the first.
  private(set) var edges: [(from: Int, to: Int, isUndo: Bool)] = []

  package init(_ runbook: Runbook) {
    name = runbook.name.rawValue
    summary = runbook.summary
    let graph = StepGraph(runbook.steps)
    let written = Dictionary(runbook.steps.map { ($0.id, $0) }) { first, _ in first }
    nodes = graph.order?.compactMap { written[$0] } ?? runbook.steps
    let places = Dictionary(nodes.enumerated().map { ($1.id, $0) }) { first, _ in first }
    for (index, step) in nodes.enumerated() {
      for need in graph.needs[step.id] ?? [] {
        if let place = places[need] { edges.append((place, index, isUndo: false)) }
      }
      if case .covered(let cover)? = step.rollback, let place = places[cover.value] {
        edges.append((index, place, isUndo: true))
      }
    }
  }
}

extension Step.Role {
  /// How each format draws it: acts are boxes, checks are rounded, approval steps are hexagons.
  var look: (mark: String, dot: String, mermaid: (String, String), fill: String, border: String) {
    switch self {
    case .act: ("●", "box", ("[", "]"), "#fde2c4", "#b35900")
    case .diagnose, .verify: ("○", "box, style=\"filled,rounded\"", ("([", "])"), "#e3eefc", "#34618e")
    case .approve: ("◎", "hexagon", ("{{", "}}"), "#f4e3fc", "#7a348e")
    }
  }
}

extension Step {
  package var isIrreversible: Bool { if case .none? = rollback { true } else { false } }

  var remarks: [String] {
    let own = [
      place, danger.map { "danger: \(oneLine($0.text))" }, when.map { "when \(oneLine($0.text))" }, batches,
      effect.map { "effect: \($0.kind.rawValue) \($0.target.value)" }, kindText(isCalled: false), poll?.text,
      rollback?.text,
    ]
    return own.compactMap { $0 } + innerLines(isCalled: false)
  }

  /// A line for each step inside this one. The calls of a called runbook are only named: each has its own graph.
  private func innerLines(isCalled: Bool) -> [String] {
    switch kind {
    case .loop(let loop): loop.steps.flatMap { $0.lines(isCalled: isCalled) }
    case .call(let call) where !isCalled: call.runbook.steps.flatMap { $0.lines(isCalled: true) }
    default: []
    }
  }

  private func lines(isCalled: Bool) -> [String] {
    let what = isComposite ? kindText(isCalled: isCalled) ?? "" : oneLine(title.text)
    return ["- \(label) \(id): \(what)"] + innerLines(isCalled: isCalled).map { "  \($0)" }
  }

  private func kindText(isCalled: Bool) -> String? {
    switch kind {
    case .builtIn(let file as FileAct): "writes \(oneLine(file.path.text))"
    case .loop(let loop): "for each \(loop.variable) of \(loop.over.value), these steps:"
    case .call(let call):
      "the steps of \(call.name.value)" + (isCalled || call.runbook.steps.isEmpty ? "" : ":")
    default: nil
    }
  }

  /// Whether it is a loop or a call.
  var isComposite: Bool { label != role.rawValue }

  var label: String {
    switch kind {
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

extension BatchSize {
  fileprivate var text: String {
    switch self {
    case .count(let count): "\(count)"
    case .percent(let percent): "\(percent)%"
    }
  }
}

extension Poll {
  fileprivate var text: String {
    let often = steady > 1 ? ", \(steady) times in a row" : ""
    return switch within {
    case .literal(let duration): "within \(duration.written)\(often)"
    case .reference(let reference): "within \(reference.text)\(often)"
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
