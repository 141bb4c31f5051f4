/// One step of a runbook.
package struct Step: Sendable {
  package enum Role: String, CaseIterable, Codable, Sendable {
    case diagnose, act, verify, approve
  }

  package var id: StepID
  package var role: Role
  package var title: ScalarText
  /// Nil for a step without a command, which belay evaluates itself.
  package var at: Located<Selector>?
  package var each: EachClause?
  /// Nil means the step above. An empty list means that the step can start at once.
  package var needs: [Located<StepID>]?
  package var when: ScalarText?
  package var kind = StepKind.query
  package var parse = OutputFormat.text
  package var expect: ScalarText?
  /// A query for the sentence that belay shows if `expect` is not true.
  package var otherwise: ScalarText?
  /// `finds_loss:`. If this check fails, data may be lost, which no comparison of the members shows.
  package var findsLoss = false
  package var out: [OutValue] = []
  package var effect: Effect?
  package var rollback: Rollback?
  /// `final:`, if the author decides whether an automatic rollback stops at this act.
  package var isFinal: Bool?
  package var landed: ScalarText?
  package var idempotent = false
  package var retries: Retries?
  package var poll: Poll?
  package var timeout: DurationText?
  /// The standard input of the step's command.
  package var stdin: ScalarText?
  /// The user that the step's command and its undo run as; nil means the user as which belay works on the node.
  package var become: String?
  /// How many nodes of `at:` run the step at the same time; the last size repeats. Nil means all.
  package var serial: [BatchSize]?
  /// How many nodes may fail without failing the step.
  package var maxFailures: BatchSize?
  /// The confirmation phrase: names what the step deletes. The operator types it before the run.
  package var danger: ScalarText?
  /// What to do with an act whose node is unreachable.
  package var unreachable: WhenUnreachable?
  /// `empty: ok`: skip the step if `at`, `each` or `for` selects no node. Otherwise belay refuses the plan.
  package var mayBeEmpty = false
  package var location: SourceLocation

  package var command: ScalarText? { if case .run(let command) = kind { command } else { nil } }
  package var undoCommand: UndoCommand? { if case .command(let undo)? = rollback { undo } else { nil } }

  /// Also the steps inside a loop or a call.
  package var onlyDiagnoses: Bool {
    switch kind {
    case .loop(let loop): loop.steps.allSatisfy(\.onlyDiagnoses)
    case .call(let call): call.runbook.steps.allSatisfy(\.onlyDiagnoses)
    case .run, .builtIn, .query: role == .diagnose
    }
  }

  package init(id: StepID, role: Role, title: ScalarText, location: SourceLocation) {
    self.id = id
    self.role = role
    self.title = title
    self.location = location
  }
}

package enum WhenUnreachable: String, CaseIterable, Codable, Sendable {
  /// A deferred act: the run continues without it, and ends only after the act is done.
  /// A check passes without this node, and runs there before the first of its deferred acts.
  case later
  /// A check passes without this node. Each other node must answer.
  case skip
}

package enum StepKind: Sendable {
  /// A shell command on each selected node.
  case run(ScalarText)
  case builtIn(any BuiltInAct)
  /// Runs no command: evaluates `expect` and `out` on the observation.
  case query
  case loop(StepLoop)
  case call(RunbookCall)
}

/// An act such as `file:` or `service:`, which brings its own undo. The module `Acts` has all of them.
package protocol BuiltInAct: Sendable {}

/// `each: { peer: members }`: runs the step once for every selected node, bound as `peer`.
package struct EachClause: Sendable {
  package var variable: String
  package var over: Located<Selector>

  package init(variable: String, over: Located<Selector>) {
    self.variable = variable
    self.over = over
  }
}

package struct OutValue: Sendable {
  package var name: String
  package var query: ScalarText

  package init(name: String, query: ScalarText) {
    self.name = name
    self.query = query
  }
}

/// `within`, `every`, `steady`: polls until the result is true `steady` times in a row, or times out.
package struct Poll: Sendable {
  package var within: DurationText
  package var every: DurationText?
  package var steady: Int
  package var progress: Progress?

  /// `progress:`, a query that gives the amount left. If it does not drop for `stalled`, the step fails as stuck.
  package struct Progress: Sendable {
    package var left: ScalarText
    package var stalled: DurationText?

    package init(left: ScalarText, stalled: DurationText?) {
      self.left = left
      self.stalled = stalled
    }
  }

  package init(within: DurationText, every: DurationText?, steady: Int, progress: Progress? = nil) {
    self.within = within
    self.every = every
    self.steady = steady
    self.progress = progress
  }
}

/// `retries`, `every`: how often to retry an act that failed without an effect.
package struct Retries: Sendable {
  package var times: Int
  package var every: DurationText?

  package init(times: Int, every: DurationText?) {
    self.times = times
    self.every = every
  }
}

/// A duration such as `1m30s`, or a reference to an input that holds one.
package enum DurationText: Sendable {
  case literal(Duration)
  case reference(ScalarText)
}

/// `parse:` in a runbook: how a step's output becomes a value.
package enum OutputFormat: Hashable, Codable, Sendable, SchemaCases {
  /// A string without the line feed at its end.
  case text
  case json
  /// One record for each line that matches the pattern, made of its named groups.
  case lines(pattern: String)
  /// `a: b` and `a = b`; the last line with a key wins.
  case keys
  /// A header and rows. Columns are separated by two spaces or by `|`.
  case table
  /// The text format of Prometheus metrics.
  case prometheus

  package static let caseNames = ["text", "json", "lines", "keys", "table", "prometheus"]
}
