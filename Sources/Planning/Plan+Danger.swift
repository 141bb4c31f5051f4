package import Model

extension Plan {
  /// The confirmation phrases of this plan, each once.
  package var dangerPhrases: [String] {
    ((danger.map { [$0] } ?? []) + steps.flatMap { $0.danger ?? [] }).withoutRepetitions
  }

  /// The confirmation phrases that this step needs before it starts.
  package func dangerPhrases(of step: StepID) -> [String] {
    (danger.map { [$0] } ?? []) + (self.step(step)?.danger ?? [])
  }
}
