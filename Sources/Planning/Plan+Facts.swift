import Acts
package import Model

extension Plan {
  /// The system's `before_run`, if any command of the plan begins with it.
  package var beforeRun: String? {
    for step in steps {
      for task in step.tasks {
        for command in task.commands where command.before != nil { return command.before }
      }
    }
    return nil
  }

  /// The confirmation phrases of this plan, each once.
  package var dangerPhrases: [String] {
    ((danger.map { [$0] } ?? []) + steps.flatMap { $0.danger ?? [] }).withoutRepetitions
  }

  /// The names behind the phrases that give up data. A phrase has only the first name and their number.
  var discardedData: [String] {
    guard let membership = before?.membership else { return [] }
    return steps.filter { $0.danger != nil }.compactMap(\.effect).compactMap {
      membership.groups?.loss(by: $0, on: membership)?.names
    }
  }

  /// The confirmation phrases that this step needs before it starts.
  package func dangerPhrases(of step: StepID) -> [String] {
    (danger.map { [$0] } ?? []) + (self.step(step)?.danger ?? [])
  }

  /// The clusters that a run locks, in the order in which every run locks them: of two runs that want the same clusters,
  /// one then gets all of them.
  package var lockedClusters: [ClusterName] { ((depends ?? []) + [cluster].compactMap(\.self)).sorted() }

  /// What belay decides or looks up only when the step starts, in the order of the steps.
  package var knownLater: [String] {
    var found: [String] = []
    for step in steps where !step.isSkipped {
      if case .when = step.condition { found.append("whether \(step.id) runs") }
      for task in step.tasks {
        switch task.place {
        case .leader, .anyOf: found.append("where \(step.id) runs")
        case .node, .belay: break
        }
        found += task.lateValues.map { "${\($0.path)}" }
      }
    }
    return found.withoutRepetitions
  }

  /// Refuses the plan for a reason from outside the planner.
  package mutating func refuse(_ reason: String) {
    refusals.append(Refusal(step: nil, reason: reason, verdict: nil))
    applyable = false
  }

  mutating func stateFacts(_ facts: PlanningFacts) {
    complete = knownLater.isEmpty
    applyable = refusals.isEmpty
    let isUnanswered = facts.results.values.contains {
      if case .unanswered = $0 { true } else { false }
    }
    let isUnread = facts.probes.values.contains { $0.failure != nil }
    let isUnagreed = before.map { $0.membership == nil } ?? false
    errored = isUnanswered || isUnread || isUnagreed
  }
}

extension PlannedTask {
  /// The shell commands of the task and of its undo.
  fileprivate var commands: [PlannedCommand] {
    guard case .command(let command) = kind else { return [undo].compactMap(\.self) }
    return [command, undo].compactMap(\.self)
  }

  /// The values that belay looks up right before a command runs, with their values at planning time.
  package var lateValues: [(path: String, now: String?)] {
    commands.flatMap { $0.late.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }
  }

  package var placeText: String {
    place.text + (loop.map { " for \($0.node)" } ?? "") + (become.map { " as \($0)" } ?? "")
  }
}

extension PlannedTask.Place {
  package var text: String {
    switch self {
    case .node(let name): name.rawValue
    case .leader(let now): "leader" + (now.map { " (now \($0))" } ?? "")
    case .anyOf(let names): "any of \(names.map(\.rawValue).joined(separator: ", "))"
    case .belay: "belay"
    }
  }
}
