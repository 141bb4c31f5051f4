package import Model

/// An action that the runner may do now.
package enum RunAction: Hashable, Sendable {
  case decide(StepID)
  case start(TaskKey)
  case ask(StepID)
  case settle(TaskKey)
  case retry(TaskKey)
  case rollBack(reason: String)
  case undo(TaskKey)
  case compare
  case end(exit: Int)
}

/// An event that cannot follow the events before it. The journal is damaged or belay has a bug, so belay stops.
package struct IllegalEvent: Error, Hashable, Sendable {
  package var reason: String
}

/// Refuses an event unless the condition holds.
func require(_ condition: Bool, _ reason: @autoclosure () -> String) throws(IllegalEvent) {
  if !condition { throw IllegalEvent(reason: reason()) }
}

extension RunAction {
  var isStart: Bool { if case .start = self { true } else { false } }
  var isRollback: Bool { if case .rollBack = self { true } else { false } }
}
