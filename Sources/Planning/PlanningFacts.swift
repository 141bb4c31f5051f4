package import Acts
package import Model

/// The observations that a plan is based on. The planner itself does no I/O.
package struct PlanningFacts: Sendable {
  package var observation: Observation?
  package var hostKeys: [NodeName: [String]]
  package var probes: [NodeProbe: ProbeResult]
  /// Results of the read-only steps that ran before planning because they depend on no act.
  package var results: [StepID: SurveyResult]

  package init(
    observation: Observation? = nil, hostKeys: [NodeName: [String]] = [:],
    probes: [NodeProbe: ProbeResult] = [:],
    results: [StepID: SurveyResult] = [:]
  ) {
    self.observation = observation
    self.hostKeys = hostKeys
    self.probes = probes
    self.results = results
  }
}

extension Scope {
  /// The scope before the first act: the inputs, the observation and the results of early steps.
  package init(_ planner: Planner, _ facts: PlanningFacts) {
    self.init(
      nodes: planner.nodeValues, inputs: planner.inputs, before: facts.observation, now: facts.observation)
    for (step, result) in facts.results {
      if case .passed(let out) = result { steps[step] = out }
    }
  }
}

package enum SurveyResult: Hashable, Sendable {
  case passed(out: Value.Object)
  case failed(reason: String)
  /// No answer: the node was unreachable, or its output could not be read.
  case unanswered(reason: String)
}
