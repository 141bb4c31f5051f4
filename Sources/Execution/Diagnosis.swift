package import Model
package import Planning
package import Transport

/// Runs every step that it can, even after a failure: a failure is evidence too.
package struct Diagnosis: Sendable {
  private let planner: Planner
  private let checker: StepChecker

  package init(
    planner: Planner, transport: any CommandTransport, observer: Observer?, secrets: [String: Secret] = [:],
    atOnce: Int = .max
  ) {
    self.planner = planner
    checker = StepChecker(
      transport: LimitedTransport(transport, atOnce: atOnce), observer: observer, secrets: secrets)
  }

  package struct StepReport: Sendable {
    package var step: PlannedStep
    package var answers: [Answer]

    /// One node's answer. `node` is nil for a step that only queries the observation.
    package struct Answer: Sendable {
      package var node: NodeName?
      package var loop: LoopBinding?
      package var problem: String?
      package var out: Value.Object
      /// Whether the check could not run. Then `problem` says nothing about the cluster.
      package var isUnchecked = false
    }

    package var problem: String? { answers.lazy.compactMap(\.problem).first }
  }

  package struct Report: Sendable {
    package var runbook: RunbookName
    package var cluster: ClusterName?
    package var observation: Observation?
    package var steps: [StepReport]
    package var findings: [FoundProblem]
    /// What belay could not check, each with its reason.
    package var unchecked: [String] = []
  }

  /// `dangers`: what `belay status` says about lost nodes that run again.
  package func report(on observation: Observation?, dangers: [String] = []) async throws -> Report {
    var facts = PlanningFacts(observation: observation)
    var done: [StepID: StepReport] = [:]
    var order: [StepID] = []
    // Ends, because each round finishes at least one step.
    while true {
      let plan = try planner.plan(facts)
      order = plan.steps.map(\.id)
      let due = plan.steps.filter { step in
        !step.isSkipped && done[step.id] == nil
          && step.needs.allSatisfy { done[$0] != nil || plan.step($0)?.isSkipped ?? true }
      }
      if due.isEmpty { break }
      let scope = Scope(planner, facts)
      for report in await inParallel(due, { await run($0, in: scope) }) {
        done[report.step.id] = report
        facts.results[report.step.id] = report.result
      }
    }
    let steps = order.compactMap { done[$0] }
    let judge = FindingJudge(planner: planner, observation: observation, steps: steps)
    return Report(
      runbook: planner.runbook.name, cluster: planner.cluster?.name, observation: observation, steps: steps,
      findings: judge.withHealth(judge.findings(), dangers: dangers), unchecked: judge.unchecked)
  }

  private func run(_ step: PlannedStep, in scope: Scope) async -> StepReport {
    let checker = checker.forOneStep
    let answers = await inParallel(step.tasks) { task in
      let attempt = await checker.check(step, task, in: scope) { Task.isCancelled }
      var scope = scope
      scope.now = attempt.observation ?? scope.now
      return StepReport.Answer(
        node: scope.node(at: task.place), loop: task.loop,
        problem: attempt.outcome == .done ? nil : attempt.reason, out: attempt.output.out,
        isUnchecked: attempt.outcome != .done && !attempt.isDenied)
    }
    return StepReport(step: step, answers: answers)
  }
}

extension Diagnosis.StepReport {
  /// If several nodes give a name a value, the last node wins.
  private var out: Value.Object { Value.Object(answers.flatMap(\.out.entries).map { ($0.key, $0.value) }) }

  /// The result that later steps can use.
  fileprivate var result: SurveyResult {
    if let problem { return .failed(reason: problem) }
    var out = out
    if !out.isEmpty { out["nodes"] = value["nodes"] ?? .null }
    return .passed(out: out)
  }

  /// The step as findings see it: its `out` values, whether it succeeded, and each node's answer.
  package var value: Value {
    var value = out
    value["ok"] = .bool(problem == nil)
    value["problem"] = problem.map { .string($0) } ?? .null
    value["nodes"] = .array(
      answers.map { answer in
        var node = answer.out
        node["node"] = answer.node.map { .string($0.rawValue) } ?? .null
        node["each"] = answer.loop.map { .string($0.node.rawValue) } ?? .null
        node["ok"] = .bool(answer.problem == nil)
        node["denied"] = .bool(answer.problem != nil && !answer.isUnchecked)
        node["problem"] = answer.problem.map { .string($0) } ?? .null
        return .object(node)
      })
    return .object(value)
  }
}
