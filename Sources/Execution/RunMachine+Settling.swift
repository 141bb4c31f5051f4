import Model
package import Planning

/// Outcomes that became known later: from a receipt, or from an operator.
extension RunMachine {
  mutating func checkOutcomesAgain() {
    for (task, state) in tasks {
      if case .undecidable(let reason) = state { tasks[task] = .unknown(reason: reason) }
    }
  }

  /// An operator may settle only deferred acts, and outcomes that belay cannot find out.
  mutating func settle(_ task: TaskKey, _ ruling: Ruling, _ reason: String) throws(IllegalEvent) {
    try require(mayBeRuled(task), "an operator cannot settle the outcome of \(task) now")
    switch ruling {
    case .done:
      tasks[task] = .done
      vouchedFor.insert(task)
    case .failed: tasks[task] = .failed(reason: reason, mayHaveActed: true)
    case .never where phase == .forward:
      tasks[task] = .pending
      restarts[task, default: 0] += 1
    case .never:
      tasks[task] = .failed(reason: reason, mayHaveActed: actedBefore(task))
      if undos[task] == .pending, !actedBefore(task) { undos[task] = nil }
    case .undone: break
    }
  }

  mutating func settle(_ task: TaskKey, _ settlement: Settlement) throws(IllegalEvent) {
    if case .without = settlement, failedIrreversibly.contains(task) {
      ineffective.insert(task)
      return
    }
    guard case .unknown? = tasks[task] else {
      throw IllegalEvent(reason: "the outcome of \(task) is known already")
    }
    switch settlement {
    case .done: tasks[task] = .done
    case .failed(let reason): tasks[task] = stateAfterFailure(of: task, reason)
    case .without(let why): tasks[task] = .failed(reason: why, mayHaveActed: actedBefore(task))
    case .neverStarted: tasks[task] = .pending
    case .undecidable(let reason): tasks[task] = .undecidable(reason: reason)
    }
  }
}

extension Plan {
  /// The name of exactly this task for `--settle`: `STEP`, or `STEP@NODE` if the step has several.
  /// `STEP.2` is for a node with several tasks.
  package func name(of task: TaskKey) -> String {
    guard let tasks = step(task.step)?.tasks, tasks.count > 1 else { return task.step.rawValue }
    guard tasks.indices.contains(task.index), let node = tasks[task.index].place.name,
      tasks.count(where: { $0.place.name == node }) == 1
    else { return task.description }
    return "\(task.step)@\(node)"
  }

  /// The options that settle these tasks, and no others.
  package func settling(_ tasks: [TaskKey], as ruling: Ruling) -> String {
    tasks.map { "--settle \(name(of: $0))=\(ruling.rawValue)" }.joined(separator: " ")
  }
}

extension RunMachine {
  func waiting(on node: NodeName) -> [TaskKey] {
    waiting.filter { plan.step($0.step)?.tasks[$0.index].place == .node(node) }
  }
}
