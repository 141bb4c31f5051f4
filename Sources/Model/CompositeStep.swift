/// `for: { member: members }`: runs its steps once for each selected node, in batches.
package struct StepLoop: Sendable {
  package var variable: String
  package var over: Located<Selector>
  /// The size of each batch; the last size repeats. Empty means one node at a time.
  package var serial: [BatchSize]
  package var steps: [Step]
  /// What to do when a step fails for one node. Nil: belay rolls the whole run back.
  package var onFailure: WhenTurnFails?
  /// Whether the leader at planning time comes last. Leadership then moves only once.
  package var isLeaderLast = false

  package init(variable: String, over: Located<Selector>, serial: [BatchSize], steps: [Step]) {
    self.variable = variable
    self.over = over
    self.serial = serial
    self.steps = steps
  }
}

package enum WhenTurnFails: String, CaseIterable, Sendable {
  /// Undo the steps of this node only, keep the finished nodes, and pause the run.
  case pause
}

/// `use: etcd/configure`: runs the steps of another runbook.
package struct RunbookCall: Sendable {
  package struct Argument: Sendable {
    package var name: Located<String>
    package var value: ScalarText

    package init(name: Located<String>, value: ScalarText) {
      self.name = name
      self.value = value
    }
  }

  package var name: Located<RunbookName>
  package var arguments: [Argument]
  package var runbook: Runbook

  package init(name: Located<RunbookName>, arguments: [Argument], runbook: Runbook) {
    self.name = name
    self.arguments = arguments
    self.runbook = runbook
  }
}

/// A number of nodes, or a percentage of all selected nodes.
package enum BatchSize: Hashable, Sendable {
  case count(Int)
  case percent(Int)

  /// Percentages are rounded down.
  package func count(of total: Int) -> Int {
    switch self {
    case .count(let count): count
    case .percent(let percent): total * percent / 100
    }
  }
}

extension Sequence<BatchSize> {
  /// Splits `elements` into batches of these sizes. A batch has at least one element, and the last size repeats.
  package func batches<Element>(of elements: [Element]) -> [[Element]] {
    var batches: [[Element]] = []
    var rest = elements[...]
    var size = 1
    var sizes = makeIterator()
    while !rest.isEmpty {
      if let next = sizes.next() { size = Swift.max(1, next.count(of: elements.count)) }
      batches.append(Array(rest.prefix(size)))
      rest = rest.dropFirst(size)
    }
    return batches
  }
}

extension Step {
  package var loop: StepLoop? { if case .loop(let loop) = kind { loop } else { nil } }
  package var call: RunbookCall? { if case .call(let call) = kind { call } else { nil } }

  /// Whether the step only contains other steps.
  package var isComposite: Bool { loop != nil || call != nil }

  /// Whether the step is an act or contains one.
  package var containsAnAct: Bool {
    (loop?.steps ?? call?.runbook.steps)?.contains(where: \.containsAnAct) ?? (role == .act)
  }
}

extension Runbook {
  /// Every step that runs something itself, including those in loops but not those of called runbooks.
  package var plainSteps: [Step] { Runbook.plain(steps) }

  package static func plain(_ steps: [Step]) -> [Step] {
    steps.flatMap { $0.isComposite ? plain($0.loop?.steps ?? []) : [$0] }
  }
}
