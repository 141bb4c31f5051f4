package import Acts
package import Model

/// A run in advance, as plain data: every step with its nodes and commands, and the observation it was planned on.
package struct Plan: Codable, Hashable, Sendable {
  package static let currentFormat = 1

  package var format: Int
  package var runbook: RunbookName
  package var summary: String
  /// Nil for a runbook without a cluster.
  package var cluster: ClusterName?
  /// The clusters that this one needs. A run locks them too.
  package var depends: [ClusterName]?
  package var system: SystemName?
  package var inputs: [String: InputValue]
  package var origin: Origin
  /// SHA-256 of every file that the plan was made from, by path.
  package var sources: [String: String]
  package var nodes: [PlannedNode]
  package var before: Observation?
  /// In an order that respects `needs`.
  package var steps: [PlannedStep]
  /// Nil if no result of a check has gone into the plan.
  package var premises: Premises?
  package var timeline: [TimelineEntry]
  /// Why the plan must not be applied; empty if it may.
  package var refusals: [Refusal]
  package var warnings: [String]
  /// The confirmation phrase of the runbook as a whole.
  package var danger: String?
  /// What belay proved about the run and its rollback; nil in plans of older versions.
  package var safety: PlanSafety?
  /// The guards that the system declares.
  package var guards: [PlannedGuard]?
  /// The guards that the operator overrides.
  package var overrides: [GuardOverride]?
  /// Nil if no colleague has to approve.
  package var approval: PlanApproval?
  /// Every value is known already; nothing is looked up during the run.
  package var complete = false
  /// `isApplicable`, for programs that read the JSON.
  var applyable = false
  /// Planning could not find out something that it needed.
  package var errored = false

  /// The files that the plan was made from, so that `apply` and `resume` load the same ones.
  package struct Origin: Codable, Hashable, Sendable {
    package var runbook: String
    package var inventories: [String]

    package init(runbook: String, inventories: [String]) {
      self.runbook = runbook
      self.inventories = inventories
    }
  }

  package var isApplicable: Bool { refusals.isEmpty }
  package func step(_ id: StepID) -> PlannedStep? { steps.first { $0.id == id } }

  /// A refusal by a guard or a precondition, with the step that it concerns.
  package struct Refusal: Codable, Hashable, Sendable {
    package var step: StepID?
    package var reason: String
    package var verdict: GuardVerdict?
    /// Set if a guard of the system refused.
    package var declared: DeclaredVerdict?
  }
}

/// The value that the operator gave for an input.
package enum InputValue: Codable, Hashable, Sendable, SchemaCases {
  case node(NodeName)
  case nodes([NodeName])
  case value(Value)
  /// The value itself is never stored.
  case secret

  package static let caseNames = ["node", "nodes", "secret", "value"]

  package var text: String {
    switch self {
    case .node(let name): name.rawValue
    case .secret: Secret.shown
    case .nodes([]), .value(.null): InputDeclaration.noNode
    case .nodes(let names): names.map(\.rawValue).joined(separator: ",")
    case .value(.string(let text)): text
    case .value(let value): value.json()
    }
  }
}

/// A node as the plan knows it. If any of this changes, the plan is stale.
package struct PlannedNode: Codable, Hashable, Sendable {
  package var name: NodeName
  package var address: String
  package var state: NodeState
  package var ssh: SSHSettings
  /// From known_hosts when the plan was made.
  package var hostKeys: [String]
  package var variables: Value.Object

  package init(_ node: Node, hostKeys: [String]) {
    name = node.name
    address = node.address
    state = node.state
    ssh = node.ssh
    self.hostKeys = hostKeys
    variables = node.variables
  }
}

package struct PlannedStep: Codable, Hashable, Sendable {
  package var id: StepID
  package var role: Step.Role
  package var title: String
  package var needs: [StepID]
  package var condition: Condition
  package var tasks: [PlannedTask]
  package var parse: OutputFormat
  package var expect: String?
  /// A query for the sentence that belay shows if `expect` is not true.
  package var otherwise: String?
  /// True if data may be lost when this check fails; nil means false.
  package var findsLoss: Bool?
  package var out: [String: String]
  package var poll: PlannedPoll?
  package var timeoutSeconds: Double
  package var effect: PlannedEffect?
  package var undo: PlannedUndo
  /// True if an automatic rollback never crosses this act; nil means false.
  package var isFinal: Bool?
  package var undoCheck: UndoCheck?
  /// Nil if the undo has no timeout of its own.
  package var undoTimeoutSeconds: Double?
  package var landed: String?
  package var isIdempotent: Bool
  package var retries: PlannedRetries?
  /// How many of its tasks may fail without failing the step.
  package var tolerates = 0
  /// The inputs and step names that the step sees; nil outside of loops and calls, where it sees those of the plan.
  package var locals: StepLocals?
  /// The confirmation phrases of this step, one for each loss.
  package var danger: [String]?
  /// `later`: if the node is unreachable, the run goes on and does the act when the node is back.
  package var unreachable: WhenUnreachable?
  /// Nil outside of a loop with `on_failure: pause`.
  package var turn: PlannedTurn?
  /// `file:line` in the runbook.
  package var source: String

  package var isSkipped: Bool { if case .skipped = condition { true } else { false } }
  var isActiveAct: Bool { role == .act && !isSkipped }
  package var isIrreversible: Bool { if case .none = undo { true } else { false } }

  /// A query that must become true after the undo. Until then the act is still to undo.
  package struct UndoCheck: Codable, Hashable, Sendable {
    package var expect: String
    package var withinSeconds: Double
  }

  package enum Condition: Codable, Hashable, Sendable, SchemaCases {
    case always
    /// Decided while planning.
    case skipped(because: String)
    /// A jq condition, decided when the step starts.
    case when(String)

    package static let caseNames = ["always", "skipped", "when"]
  }
}

/// One step on one node, or for one element of `each`.
package struct PlannedTask: Codable, Hashable, Sendable {
  package var place: Place
  package var loop: LoopBinding?
  package var kind: TaskKind
  package var undo: PlannedCommand?
  /// Tasks of a later batch wait for the earlier batches.
  package var batch = 0
  /// The user of a built-in act and its undo. A command names its own.
  package var become: String?

  /// Nil for a query.
  package var act: (any PlannedAct)? { kind.act(undo: undo) }

  private enum CodingKeys: String, CodingKey {
    case place, loop, undo, batch, become
    case kind = "work"
  }

  package enum Place: Codable, Hashable, Sendable, SchemaCases {
    case node(NodeName)
    /// The node that leads when the step starts.
    case leader(now: NodeName?)
    /// The first of these nodes that is reachable.
    case anyOf([NodeName])
    /// On no node: belay evaluates the task from its observation.
    case belay

    package static let caseNames = ["node", "leader", "anyOf", "belay"]

    /// Nil if the node is chosen when the step starts.
    package var name: NodeName? { if case .node(let name) = self { name } else { nil } }
  }

}

/// The steps for one node in a loop with `on_failure: pause`. A failure undoes only the turns that are not finished.
package struct PlannedTurn: Codable, Hashable, Sendable {
  /// For example `rolling.n2`.
  package var id: StepID
  package var node: NodeName

  package init(id: StepID, node: NodeName) {
    self.id = id
    self.node = node
  }
}

/// The inputs and step names that steps see in a loop or a called runbook.
package struct StepLocals: Codable, Hashable, Sendable {
  package var inputs: [String: InputValue]
  /// Step names as written in the runbook, with their names in the plan.
  package var steps: [String: StepID]
}

package struct LoopBinding: Codable, Hashable, Sendable {
  package var variable: String
  package var node: NodeName
}

package struct PlannedPoll: Codable, Hashable, Sendable {
  package var withinSeconds: Double
  package var everySeconds: Double
  package var steady: Int
  package var progress: Progress?

  package struct Progress: Codable, Hashable, Sendable {
    /// A jq expression that gives a number.
    package var left: String
    package var stalledSeconds: Double
  }
}

/// How often belay retries an act that failed without an effect.
package struct PlannedRetries: Codable, Hashable, Sendable {
  package var times: Int
  package var everySeconds: Double
}

package struct PlannedEffect: Codable, Hashable, Sendable {
  package var kind: Effect.Kind
  package var node: NodeName
  /// The new leader, or the member whose groups a joining one gets; nil if the plan does not know it.
  package var other: NodeName?
  /// The reference that gives `other` during the run.
  package var lateOther: [String]?

  package init(kind: Effect.Kind, node: NodeName, other: NodeName? = nil) {
    self.kind = kind
    self.node = node
    self.other = other
  }
}

package enum PlannedUndo: Codable, Hashable, Sendable, SchemaCases {
  case nothing
  case commands(effect: PlannedEffect?, place: PlannedTask.Place?)
  case restoreFile
  /// The act itself recorded the old state on its node.
  case restore(effect: PlannedEffect?)
  case covered(by: StepID)
  case none(because: String)

  package static let caseNames = ["nothing", "commands", "restoreFile", "restore", "covered", "none"]
}

/// The membership that the plan expects after an act.
package struct TimelineEntry: Codable, Hashable, Sendable {
  /// Nil for the state before the run.
  package var step: StepID?
  package var voters: [String]
  package var learners: [String]
  /// 0 in a system without votes.
  package var quorum: Int
  /// How many more healthy voters may fail before the quorum is lost.
  package var tolerates: Int
  package var verdict: GuardVerdict?
  /// The verdicts of the guards that the system declares.
  package var declared: [DeclaredVerdict]?
}
