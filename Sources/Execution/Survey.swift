import Acts
import Expressions
package import Model
package import Planning
package import Transport

/// Collects what a plan needs from the nodes, without changing them: the files that the run will replace, and the
/// results of diagnose steps that do not depend on an act.
package struct Survey: Sendable {
  private var checker: StepChecker
  /// How many commands may run at the same time.
  let atOnce: Int
  /// Whether it also runs the checks after a failed one, unless they read its values.
  private var goesOn = false

  package init(
    transport: any CommandTransport, observer: Observer?, secrets: [String: Secret] = [:],
    clock: any RunClock = SystemClock(), atOnce: Int = .max
  ) {
    self.atOnce = atOnce
    checker = StepChecker(
      transport: LimitedTransport(transport, atOnce: atOnce), observer: observer, secrets: secrets,
      clock: clock)
  }

  var transport: any CommandTransport { checker.transport }

  package func plan(with planner: Planner, hostKeys: [NodeName: [String]]) async throws -> Plan {
    transport.connect(toInputsOf: planner)
    var facts = PlanningFacts(hostKeys: hostKeys)
    facts.observation = await checker.observer?.observeSettled(within: .seconds(3))
    var plan = try await plan(with: planner, facts)
    await checkUsers(of: &plan)
    guard plan.before?.membership != nil || plan.isApplicable else { return plan }
    let calls = plan.earlyCalls(
      of: planner.system?.guardRunbooks ?? [], units: checker.observer?.units ?? [:])
    let problems = await inParallel(calls) { [plan] in await self.problems(in: $0.call, of: plan) }
    for (due, found) in zip(calls, problems) { plan.note(due.call, of: due.step, problems: found) }
    return plan
  }

  /// Runs the runbook of a guard. Returns why it refuses, and nothing only if all its steps have passed. Under an
  /// override it goes on after a failure, because the operator has not seen the later checks.
  func problems(in call: GuardCall, of plan: Plan) async -> [FailedCheck] {
    let name = call.declared.use.value
    guard let runbook = call.declared.runbook, let observer = checker.observer else {
      return [FailedCheck(allBecause: "belay has not loaded \(name)")]
    }
    let planner = Planner(
      runbook: runbook, cluster: observer.cluster, system: observer.system,
      inputs: call.inputs(
        unit: observer.liveness.service(on: call.effect.node),
        port: observer.liveness.port(of: call.effect.node)),
      origin: Plan.Origin(runbook: name, inventories: []), sources: [:])
    var survey = self
    survey.checker.needsMembers = call.effect.kind != .start
    survey.goesOn = plan.override(of: call.declared.name) != nil
    do {
      let checked = try await survey.plan(with: planner, PlanningFacts(observation: call.observation))
      return checked.refusals.prefix(survey.goesOn ? .max : 1).map(FailedCheck.init)
    } catch {
      let why = (error as? DiagnosticList)?.diagnostics.first?.message ?? "\(error)"
      return [FailedCheck(allBecause: "belay could not run \(name): \(why)")]
    }
  }

  /// Makes a plan, looks at what the plan names, and plans again until the plan names nothing new.
  private func plan(with planner: Planner, _ known: PlanningFacts) async throws -> Plan {
    var facts = known
    var tried: Set<StepID> = []
    // This loop ends: each round finishes at least one step or file.
    while true {
      let draft = try planner.plan(facts)
      facts.observation = draft.before
      let early = draft.checksOfSparesAfterTheLine.filter {
        facts.results[$0.id] == nil && !tried.contains($0.id)
      }
      tried.formUnion(early.map(\.id))
      let steps = dueSteps(in: draft, facts: facts) + early
      let probes = dueProbes(in: draft, facts: facts)
      if steps.isEmpty && probes.isEmpty { return draft }
      async let seen = inParallel(Array(probes), atMost: atOnce) {
        ($0.key, await transport.look(at: $0.key, for: $0.value))
      }
      let scope = Scope(planner, facts)
      let results = await inParallel(steps) { step in
        if step.isRuledOut(in: scope) { return SurveyResult.passed(out: [:]) }
        return await result(of: step, in: scope, expecting: draft.changes)
      }
      for (probe, result) in await seen { facts.probes[probe] = result }
      for (step, result) in zip(steps, results) {
        // A check that ran only in part can refuse the plan, but has not passed.
        if case .passed = result, step != draft.step(step.id) { continue }
        facts.results[step.id] = result
      }
    }
  }

  /// Repeats the checks that a run has passed after its line. Returns the first one that has another result now.
  func changedCheck(
    of machine: RunMachine, run: RunID, nodes: [NodeName: Value.Object], now: Observation
  )
    async -> PlannedStep?
  {
    let scope = machine.scope(of: run, nodes: nodes, now: now)
    for step in machine.plan.steps.drop(while: { $0.isFinal != true })
    where step.role == .diagnose && machine.decisions[step.id] != false && machine.isPassed(step) {
      guard case .passed(let out) = await result(of: step, in: scope, expecting: machine.changes),
        out == machine.outputs[step.id] ?? [:]
      else { return step }
    }
    return nil
  }

  /// Why a new plan would be refused: a passed check that fails with the last observation as `$before`.
  /// The run keeps its old results, because the operator has agreed to those.
  func refusalOfANewPlan(for machine: RunMachine, in old: Scope) async -> String? {
    var scope = old
    scope.before = old.now
    let checks = machine.plan.steps.filter {
      $0.role == .diagnose && !$0.isSkipped && machine.decisions[$0.id] != false && machine.isPassed($0)
    }
    // A resume repeats the other checks, unless an approval has followed them.
    let isApproved = machine.plan.steps.contains {
      $0.role == .approve && $0.taskKeys.allSatisfy { machine.tasks[$0] == .done }
    }
    return await refusal(
      by: checks, reading: isApproved ? nil : ["$before"], in: scope, expecting: machine.changes)
  }

  /// Repeats these checks, or only those that read one of the `variables` or a result that has changed.
  func refusal(
    by checks: [PlannedStep], reading variables: Set<String>? = nil, in old: Scope,
    expecting changes: MembershipChanges
  ) async -> String? {
    var (scope, changed) = (old, variables)
    for step in checks {
      let queries =
        step.out.values + [step.expect ?? ""] + step.tasks.flatMap(\.lateValues).map { "$" + $0.path }
      if let changed, !queries.contains(where: { query in changed.contains { query.contains($0) } }) {
        continue
      }
      switch await result(of: step, in: scope, expecting: changes) {
      case .failed(let reason), .unanswered(let reason):
        return "the check \(step.id) fails on the cluster as it is now: \(reason)"
      case .passed(let out):
        if out != scope.steps[step.id] ?? [:] { changed?.insert("$steps") }
        scope.steps[step.id] = out
      }
    }
    return nil
  }

  private func dueSteps(in draft: Plan, facts: PlanningFacts) -> [PlannedStep] {
    var afterAnAct = Set(draft.steps.filter { $0.role == .act && !$0.isSkipped }.map(\.id))
    var due: [PlannedStep] = []
    var withoutValues: Set<StepID> = []
    func isReady(_ step: PlannedStep) -> Bool {
      step.needs.allSatisfy { need in
        if withoutValues.contains(need) { return true }
        if case .passed? = facts.results[need] { return true }
        // A skipped step is ready when all steps that it needs are.
        return draft.step(need).map { $0.isSkipped && isReady($0) } ?? false
      }
    }
    for step in draft.steps {
      if step.needs.contains(where: afterAnAct.contains) { afterAnAct.insert(step.id) }
      if goesOn {
        let hasFailed = facts.results[step.id].map { if case .passed = $0 { false } else { true } }
        if hasFailed ?? !withoutValues.isDisjoint(with: step.stepsThatItReads) {
          withoutValues.insert(step.id)
          continue
        }
      }
      guard step.role == .diagnose, !afterAnAct.contains(step.id), !step.isSkipped,
        facts.results[step.id] == nil
      else { continue }
      if isReady(step) { due.append(step) }
    }
    return due
  }

  /// The probes without a result, each with the `become:` of a task that has one.
  private func dueProbes(in draft: Plan, facts: PlanningFacts) -> [NodeProbe: String?] {
    var due: [NodeProbe: String?] = [:]
    for task in draft.steps.lazy.filter({ !$0.isSkipped }).flatMap(\.tasks) {
      let probes = task.act?.probes.compactMap { $0.on(task.place.name) } ?? []
      due.merge(probes.filter { facts.probes[$0] == nil }.map { ($0, task.become) }) { $0 ?? $1 }
    }
    return due
  }

  /// Asks the step's nodes in parallel, and judges the answers in the step's order. So the same answers always give
  /// the same plan.
  private func result(of step: PlannedStep, in scope: Scope, expecting changes: MembershipChanges) async
    -> SurveyResult
  {
    var checker = checker.forOneStep
    checker.observer = checker.observer?.expecting(changes)
    let attempts = await inParallel(step.tasks, atMost: atOnce) { [checker] task in
      await checker.check(step, task, in: scope) { Task.isCancelled }
    }
    var outputs = StepOutputs()
    var failures = 0
    for (index, attempt) in attempts.enumerated() {
      guard case .done = attempt.outcome else {
        failures += 1
        if failures <= step.tolerates { continue }
        let place = if case .node(let node) = step.tasks[index].place { "\(node): " } else { "" }
        let reason = place + attempt.reason
        return attempt.isAnswered ? .failed(reason: reason) : .unanswered(reason: reason)
      }
      outputs.add(
        attempt.output.out, of: TaskKey(step.id, index),
        on: scope.node(at: step.tasks[index].place))
    }
    return .passed(out: outputs[step.id] ?? [:])
  }
}

extension PlannedStep {
  /// For a check that runs before its turn, when the steps that it reads may not have run.
  fileprivate var withResultsOfThePlan: PlannedStep {
    var step = self
    for index in tasks.indices {
      guard case .command(var command) = tasks[index].kind else { continue }
      for case (let path, let text?) in command.late where path.hasPrefix("steps.") {
        command.fixed[path] = text
        command.late.removeValue(forKey: path)
      }
      step.tasks[index].kind = .command(command)
    }
    return step
  }

  fileprivate var stepsThatItReads: [StepID] {
    var texts = out.values + [expect, otherwise].compactMap(\.self) + tasks.flatMap(\.lateValues).map(\.path)
    if case .when(let text) = condition { texts.append(text) }
    return texts.flatMap { $0.matches(of: /steps\.([A-Za-z0-9_-]+)/) }
      .map { locals?.steps[String($0.1)] ?? StepID(String($0.1)) }
  }

  /// A condition stays open if an act stands before its step, even if the plan skips this act.
  fileprivate func isRuledOut(in scope: Scope) -> Bool {
    guard case .when(let text) = condition else { return false }
    return (try? Query.compile(text).answer(.null, scope.inside(locals).bindings)) == false
  }
}

extension Plan {
  /// Checks that come after a final act, but ask only a spare that no earlier act changes. belay runs them while
  /// planning too, so that it removes no member for a spare that cannot join.
  fileprivate var checksOfSparesAfterTheLine: [PlannedStep] {
    guard let line, let membership = before?.membership else { return [] }
    var changed = Set(membership.members.compactMap(\.node) + [.controller])
    var isAfterTheLine = false
    return steps.map(\.withResultsOfThePlan).filter { step in
      let places = step.tasks.map(\.place.name)
      if step.role == .act, !step.isSkipped {
        changed.formUnion(places.compactMap(\.self) + [step.effect?.node].compactMap(\.self))
      }
      if step.id == line.id { isAfterTheLine = true }
      return isAfterTheLine && step.role == .diagnose && step.condition == .always && step.poll == nil
        && step.tasks.allSatisfy(\.lateValues.isEmpty)
        && places.allSatisfy { $0.map { !changed.contains($0) } ?? false }
    }.map { step in
      // These parts may need the steps before it, or be needed with a later value.
      var check = step
      check.out = [:]
      if ["$steps", "$cluster"].contains(where: { step.expect?.contains($0) == true }) { check.expect = nil }
      return check
    }
  }
}

extension CommandTransport {
  /// Members are asked first. A node that joins is asked later, and logging in takes six round trips.
  package func connect(toInputsOf planner: Planner) {
    connect(to: planner.inputs.values.compactMap { $0.nodes }.joined().sorted())
  }
}
