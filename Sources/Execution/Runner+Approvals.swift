package import Model
import Planning

/// An approval step's question, with the results to decide on.
package struct ApprovalQuestion: Sendable {
  package var step: StepID
  package var title: String
  /// The results of the steps that the approval step needs, line by line.
  package var evidence: [String]
  package var withinSeconds: Double?
}

package enum ApprovalAnswer: Sendable, Equatable {
  case approved(by: String)
  case denied(by: String, why: String)
  /// There is no terminal, and the command line gave no answer.
  case unanswered
  /// The run ends for another reason.
  case stopped
}

package typealias ApprovalDesk =
  @Sendable (
    _ question: ApprovalQuestion, _ isStopping: @escaping @Sendable () async -> Bool
  ) async -> ApprovalAnswer

extension Runner {
  /// Asks the operator to approve a step. The answer is on disk before the run continues.
  func ask(_ id: StepID) async {
    guard let step = plan.step(id) else { return }
    let question = ApprovalQuestion(
      step: id, title: step.title, evidence: evidence(for: step), withinSeconds: step.poll?.withinSeconds)
    let answer = await world.approve(question) { await self.isStopping }
    guard canAct, machine.actions.contains(.ask(id)) else { return }
    switch answer {
    case .approved(let operatorName): record(.answered(step: id, approved: true, by: operatorName, why: ""))
    case .denied(let operatorName, let why):
      record(.answered(step: id, approved: false, by: operatorName, why: why))
    case .unanswered, .stopped: record(.awaiting(step: id))
    }
  }

  private func evidence(for step: PlannedStep) -> [String] {
    needed(by: step).flatMap { need -> [String] in
      let head = "\(need.id) (\(need.role.rawValue)): \(need.title)"
      let out =
        scope.steps[need.id]?.entries.filter { $0.key != "nodes" }.map {
          "  \($0.key): \($0.value.asText ?? "null")"
        } ?? []
      let lines = (machine.printed[need.id] ?? "").split(whereSeparator: \.isNewline)
      let shown = out.isEmpty ? lines.prefix(8).map { "  \($0)" } : out
      return [head] + shown + (out.isEmpty && lines.count > 8 ? ["  …"] : [])
    }
  }

  /// The steps in `needs`. A skipped step is replaced by the steps in its own `needs`.
  private func needed(by step: PlannedStep) -> [PlannedStep] {
    step.needs.compactMap { plan.step($0) }.flatMap { need in
      machine.decisions[need.id] == false ? needed(by: need) : [need]
    }
  }
}
