import Acts
import Expressions
package import Model

/// Makes a plan from a checked runbook, an inventory and an observation. Does no I/O and reads no clock.
package struct Planner: Sendable {
  package let runbook: Runbook
  package let cluster: Cluster?
  package let system: ClusterSystem?
  package var inputs: [String: InputValue]
  package let origin: Plan.Origin
  package let sources: [String: String]
  /// The declared guards that the operator overrides.
  package var overrides: [GuardOverride] = []
  /// Used only for plans with acts; nil if no colleague has to approve.
  package var approval: PlanApproval?

  package init(
    runbook: Runbook, cluster: Cluster?, system: ClusterSystem?, inputs: [String: InputValue],
    origin: Plan.Origin, sources: [String: String]
  ) {
    self.runbook = runbook
    self.cluster = cluster
    self.system = system
    self.inputs = inputs
    self.origin = origin
    self.sources = sources
  }

  /// The values of each node, also for scopes outside planning.
  package var nodeValues: [NodeName: Value.Object] {
    Dictionary(
      uniqueKeysWithValues: (cluster?.nodes ?? []).map { ($0.name, Planning.nodeValues($0, system: system)) })
  }

  /// Checks inputs that come from a saved plan, because its file may have been edited.
  package func checkSavedInputs() throws(DiagnosticList) {
    let problems = PlanProblems()
    for input in runbook.inputs where input.type != .secret {
      guard let text = inputs[input.name]?.written(for: input.type), let expected = input.mismatch(text)
      else {
        continue
      }
      problems.report(text, for: input, expected, at: input.location)
    }
    if problems.hasErrors { throw DiagnosticList(problems.errors) }
  }

  package func plan(_ facts: PlanningFacts) throws -> Plan {
    var facts = facts
    var draft = PlanDraft(self, facts)
    // Members that the plan itself adds or removes do not count as missing. If that changes the membership, plan again.
    var excused = facts.observation?.membership
    excused?.excuse(draft.changes)
    if excused != facts.observation?.membership {
      facts.observation?.membership = excused
      draft = PlanDraft(self, facts)
    }
    if draft.problems.hasErrors { throw DiagnosticList(draft.problems.errors) }
    var plan = Plan(
      format: Plan.currentFormat, runbook: runbook.name, summary: runbook.summary, cluster: cluster?.name,
      system: system?.name, inputs: inputs, origin: origin, sources: sources,
      nodes: (cluster?.nodes ?? []).map { PlannedNode($0, hostKeys: facts.hostKeys[$0.name] ?? []) },
      before: facts.observation, steps: draft.steps, timeline: [], refusals: draft.problems.refusals,
      warnings: [],
      danger: draft.danger)
    if let depends = cluster?.depends, !depends.isEmpty { plan.depends = depends.map(\.value) }
    if let guards = system?.allGuards, !guards.isEmpty { plan.guards = guards.map(PlannedGuard.init) }
    if draft.problems.premises != Premises() { plan.premises = draft.problems.premises }
    if !overrides.isEmpty { plan.overrides = overrides }
    plan.judgeTimeline(nodeValues)
    plan.drawLines(chosen: draft.finalActs)
    plan.proveSafety(nodeValues)
    plan.warnings =
      (plan.before?.membership?.absenceTexts ?? []) + plan.warnings + plan.delays
      + plan.steps.flatMap { step in
        guard case .passed(let out)? = facts.results[step.id] else { return [String]() }
        return toDos(in: out)
      }
    for step in plan.steps where step.condition == .always {
      plan.warnings += step.tasks.compactMap { $0.act?.warning }.map { "\(step.id) \($0)" }
    }
    if let system, system.observe.service == nil, plan.activeActs.contains(where: \.mayStopAUnit) {
      plan.warnings.append(
        "belay does not know the unit of \(system.name), so it may miss a stop or a late restart. "
          + "Add `observe.service` to its system.yaml")
    }
    if plan.changesSomething { plan.approval = approval }
    plan.refuseFailedSurvey(facts.results)
    let own = runbook.inputs.compactMap { input in inputs[input.name].map { (input, $0) } }
    plan.refuseWrongNodes(own + draft.expansion.arguments)
    plan.refuseFollowers(own)
    plan.refuseActsOnAnotherCluster()
    plan.stateFacts(facts)
    return plan
  }
}

extension PlannedStep {
  /// Whether only the name of the database's unit can tell what this act does to a member.
  fileprivate var mayStopAUnit: Bool {
    tasks.contains { task in
      if case .service = task.kind { effect == nil } else { effect?.kind == .restart }
    }
  }
}

/// The texts of a step's output `todo`: what the operator must do besides the run.
package func toDos(in out: Value.Object) -> [String] {
  let all = (out["nodes"]?.arrayValue ?? []).map { $0["todo"] } + [out["todo"]]
  return all.compactMap { $0?.stringValue }.filter { !$0.isEmpty }.withoutRepetitions
}

extension Plan {
  /// Refuses the plan if a diagnosis failed while planning: it would fail in the run too.
  fileprivate mutating func refuseFailedSurvey(_ results: [StepID: SurveyResult]) {
    for step in steps {
      switch results[step.id] {
      case .failed(let reason)?, .unanswered(let reason)?:
        refusals.append(Refusal(step: step.id, reason: reason, verdict: nil))
      case .passed?, nil: break
      }
    }
  }

  /// A warning for each deferred act whose node is unreachable now.
  fileprivate var delays: [String] {
    let unreachable = before?.unreachableNodes ?? []
    let deferred = steps.filter { $0.role == .act && $0.unreachable == .later && !$0.isSkipped }
    let nodes = unreachable.intersection(deferred.flatMap(\.tasks).compactMap(\.place.name))
    return fencingAdvice(for: nodes)
      + deferred.flatMap { step in
        step.tasks.compactMap { task -> String? in
          guard case .node(let node) = task.place, unreachable.contains(node) else { return nil }
          return
            "\(step.id) is done later: \(node) cannot be reached. The run goes on without it and ends with 7; "
            + "`belay resume` does it once \(node) answers"
        }
      }
  }

  /// Only the operator's own inputs must lead: a runbook that is called learns during the run whether its node leads.
  fileprivate mutating func refuseFollowers(_ inputs: [(InputDeclaration, InputValue)]) {
    guard let membership = before?.membership else { return }
    for case (let input, .node(let name)) in inputs
    where input.mustLead && membership.member(of: name)?.leads == false {
      let leaders = membership.members.filter(\.leads).map(\.label).joined(separator: ", ")
      refuse("\(name) does not lead: " + (leaders.isEmpty ? "the cluster has no leader" : "name \(leaders)"))
    }
  }

  /// Refuses inputs whose node is not in the wanted state. The cluster decides, since the inventory may be out of date.
  /// A missing member still counts as a member: it can be repaired or removed.
  fileprivate mutating func refuseWrongNodes(_ inputs: [(InputDeclaration, InputValue)]) {
    guard let membership = before?.membership else { return refuseListedSpares(inputs) }
    let absent = Set((membership.absent ?? []).map(\.node))
    for (declaration, value) in inputs {
      guard let state = declaration.type.nodeState else { continue }
      for name in value.nodes ?? [] {
        let isMember = membership.member(of: name) != nil
        let isWrong = state == .spare ? isMember : !isMember && !absent.contains(name)
        guard isWrong else { continue }
        let what = state == .member ? "not a member of the cluster" : "a member of the cluster already"
        let refusal = Refusal(step: nil, reason: "\(name) is \(what)", verdict: nil)
        // A runbook and the runbooks that it calls often name the same node.
        if !refusals.contains(refusal) { refusals.append(refusal) }
      }
    }
  }

  /// Without agreed members, the list of any other node is enough to doubt that a node is a spare.
  private mutating func refuseListedSpares(_ inputs: [(InputDeclaration, InputValue)]) {
    let spares = inputs.filter { $0.0.type.nodeState == .spare }.flatMap { $0.1.nodes ?? [] }
    for name in spares.withoutRepetitions {
      let witness = before?.reports.first {
        $0.node != name && $0.view?.members?.contains { $0.node == name } == true
      }
      if let witness {
        refuse("\(name) is not a spare: \(witness.node) lists it as a member")
      } else if before != nil, steps.contains(where: { $0.isActiveAct && $0.setsDataAside(on: name) }) {
        refuse(
          "\(name) may have become a member, so belay does not take its data away: \(Observation.reasonForNoMembership(before))"
        )
      }
    }
  }
}
