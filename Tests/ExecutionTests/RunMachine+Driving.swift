@testable import Execution
import Model
import Planning
import Testing

func key(_ step: String) -> TaskKey { TaskKey(StepID(step), 0) }

/// Applies the events that a runner would record.
extension RunMachine {
  mutating func start(_ step: String) throws {
    try apply(.intended(task: key(step), node: NodeName("n1"), command: "true", attempt: 1))
  }

  mutating func finish(_ step: String, _ outcome: TaskOutcome = .done) throws {
    try apply(.finished(task: key(step), outcome: outcome, output: TaskOutput()))
  }

  mutating func does(_ steps: String...) throws {
    for step in steps {
      #expect(actions == [.start(key(step))])
      try start(step)
      #expect(actions == [])
      try finish(step)
    }
  }

  mutating func undoes(_ step: String, _ outcome: UndoOutcome = .undone) throws {
    #expect(actions == [.undo(key(step))])
    try apply(.undoIntended(task: key(step), node: NodeName("n1"), command: "true", attempt: 1))
    #expect(actions == [])
    try apply(.undoFinished(task: key(step), outcome: outcome, output: TaskOutput()))
  }

  mutating func ends(_ exit: Int) throws {
    #expect(actions == [.end(exit: exit)])
    try apply(.ended(exit: exit, summary: RunSummary(happened: "")))
    #expect(phase == .ended(exit: exit))
    #expect(actions == [])
  }
}
