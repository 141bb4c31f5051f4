import Acts
import Model

/// The steps of a plan, before the guards have judged them.
struct PlanDraft {
  let problems = PlanProblems()
  let expansion: Expansion
  let danger: String?
  private(set) var steps: [PlannedStep] = []
  /// Members that the steps add or remove, including steps that are skipped because the change is in place.
  private(set) var changes = MembershipChanges()
  /// The steps that have `final:`.
  private(set) var finalActs: [StepID: Bool] = [:]

  init(_ planner: Planner, _ facts: PlanningFacts) {
    let (basis, problems) = (PlanBasis(planner, facts), problems)
    expansion = Expansion(basis, problems)
    danger = planner.runbook.danger.map { basis.scope.phrase($0, problems) }
    var (scope, forecast) = (basis.scope, Forecast(from: facts.probes))
    for expanded in expansion.steps {
      let planner = StepPlanner(
        step: expanded.step, scope: scope.inside(expanded.locals), basis: basis,
        afterActs: expansion.afterActs, problems: problems)
      let step = planner.planned(as: expanded, &forecast)
      steps.append(step)
      finalActs[step.id] = expanded.step.isFinal
      if let effect = expanded.step.effect, let node = planner.subject { changes.note(effect.kind, of: node) }
      if !step.isSkipped, let values = planner.fixedValues { scope.steps[step.id] = values }
    }
  }
}

/// The facts that are the same for all steps of a plan.
struct PlanBasis {
  let planner: Planner
  let observation: Observation?
  let scope: Scope
  /// Sets, because every task looks its node up and an inventory may have a thousand nodes.
  let nodes: Set<NodeName>
  let members: Set<NodeName>

  init(_ planner: Planner, _ facts: PlanningFacts) {
    (self.planner, observation, scope) = (planner, facts.observation, Scope(planner, facts))
    nodes = Set((planner.cluster?.nodes ?? []).map(\.name))
    // Without a system belay cannot observe members, so the inventory decides.
    // The same holds for a diagnosis without an agreed membership: that is when it is needed most.
    let membership = facts.observation?.membership
    let trustsInventory = planner.system == nil || planner.runbook.isDiagnosis && membership == nil
    members = Set(
      trustsInventory
        ? (planner.cluster?.nodes ?? []).filter { $0.state == .member }.map(\.name)
        : membership?.members.compactMap(\.node) ?? [])
  }
}
