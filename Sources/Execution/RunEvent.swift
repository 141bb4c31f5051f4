package import Model
package import Planning

/// One thing that happened in a run. The journal stores the events in order. A live run and a replay apply the same
/// events, so both reach the same state. The coding key of each case is the `kind` of its record, and must not change.
package enum RunEvent: Codable, Hashable, Sendable {
  /// belay evaluated the `when:` of a step during the run, because the plan could not know its values.
  case decided(step: StepID, runs: Bool)
  /// An observation of the cluster, and why belay made it.
  case observed(purpose: String, observation: Observation)
  /// The verdict of the quorum guard.
  case guarded(task: TaskKey, isUndo: Bool, verdict: GuardVerdict)
  /// The verdict of a guard that `system.yaml` declares.
  case judged(task: TaskKey, isUndo: Bool, verdict: DeclaredVerdict)
  /// The task is about to start. For an act, this record is on disk before belay sends the command.
  case intended(task: TaskKey, node: NodeName?, command: String, attempt: Int)
  case finished(task: TaskKey, outcome: TaskOutcome, output: TaskOutput)
  /// The node of a deferred act is unreachable or broken. The run goes on without the act, and `belay resume` does it later.
  case postponed(task: TaskKey, node: NodeName, why: String)
  /// belay found out an unknown outcome. `output`: from the receipt, if the act succeeded.
  case settled(task: TaskKey, as: Settlement, output: TaskOutput? = nil)
  /// Whether a failed act is retried, and why.
  case retried(task: TaskKey, again: Bool, why: String)
  /// The rollback starts.
  case rollingBack(reason: String)
  case undoIntended(task: TaskKey, node: NodeName?, command: String, attempt: Int)
  case undoFinished(task: TaskKey, outcome: UndoOutcome, output: TaskOutput)
  /// Ctrl-C, a signal or a rehearsed failure: belay rolls the run back.
  case interrupted(reason: String)
  /// The plan's author or an approver signed the plan.
  case signed(signature: PlanSignature)
  /// The operator typed a confirmation phrase.
  case confirmed(phrase: String, by: String)
  /// The run stops at an approval step, because no operator can answer. `belay resume` continues it.
  case awaiting(step: StepID)
  case answered(step: StepID, approved: Bool, by: String, why: String)
  /// An operator continues the run with `belay resume`.
  case resumed(by: String)
  /// These checks passed before the run was resumed. belay repeats them, because the next act relies on them.
  case outdated(steps: [StepID])
  /// This member has started as a cluster of its own. The run stops it, and never starts it again.
  case strayed(node: NodeName)
  /// The member of this stop runs again, although the next act or undo needs it stopped. belay repeats the stop.
  case escaped(stop: StepID)
  /// The undo of this stop cannot start its member. belay does the undone acts on it again, and then starts it.
  case keeping(stop: TaskKey, reason: String)
  /// The command of this task, or of its undo, is to restart a member. `life`: a value that the restart will change.
  case restarting(task: TaskKey, life: String)
  /// belay continues or undoes the run on another machine than before.
  case moved(from: String, to: String)
  /// An operator rolls the run back with `belay rollback`, after it ended or stopped halfway.
  case reopened(by: String, why: String)
  /// Like `interrupted`, but belay undoes nothing, and the run can be resumed.
  case paused(reason: String)
  /// An operator told belay an unknown outcome, with `--settle`.
  case ruled(task: TaskKey, as: Ruling, by: String, because: String)
  /// An operator leaves out one node of a paused loop, with `--skip`.
  case skipped(turn: StepID, by: String, because: String)
  /// The run has the cluster's lock, with this fencing token. `after`: who unlocked the cluster before, and why.
  case locked(fence: Fence, after: String?)
  /// Another run has the lock now, so this one stops.
  case takenOver(by: String)
  /// belay compared the cluster after a rollback with the one before the run.
  case compared(restoration: Restoration)
  case ended(exit: Int, summary: RunSummary)

  private enum CodingKeys: String, CodingKey {
    case decided, observed, guarded, judged, intended, finished, postponed, settled, retried, undoIntended
    case undoFinished, interrupted, signed, confirmed, awaiting, answered, resumed, moved, reopened, paused,
      ruled
    case skipped, locked, takenOver, compared, ended, outdated, strayed, escaped, keeping, restarting
    case rollingBack = "unwinding"
  }
}

/// One task of a step. A step has a task for each node and each element of `each:`.
package struct TaskKey: Codable, Hashable, Comparable, Sendable, CustomStringConvertible {
  package var step: StepID
  package var index: Int

  package init(_ step: StepID, _ index: Int) {
    self.step = step
    self.index = index
  }

  package var description: String { "\(step).\(index)" }
  package static func < (a: Self, b: Self) -> Bool { (a.step, a.index) < (b.step, b.index) }
}

extension PlannedStep {
  package var taskKeys: [TaskKey] { tasks.indices.map { TaskKey(id, $0) } }
}

package enum TaskOutcome: Codable, Hashable, Sendable {
  case done
  /// It ended with an error and may have changed something, so it must be undone.
  case failed(reason: String)
  /// It was never started.
  case refused(reason: String)
  /// It was never started: its effect was already there.
  case unnecessary(why: String)
  case unknown(reason: String)
}

/// What belay found out about an unknown outcome.
package enum Settlement: Codable, Hashable, Sendable {
  case done(how: String)
  case failed(reason: String)
  /// The act did not start, or had no effect.
  case without(effect: String)
  /// The act never reached its node, so it may start now.
  case neverStarted
  case undecidable(reason: String)
}

/// How an operator settles an unknown outcome.
package enum Ruling: String, Codable, CaseIterable, Sendable {
  case done
  /// It failed and may have changed something, so belay undoes it.
  case failed
  /// It had no effect and will have none, so it may start again.
  case never
  /// The operator undid it by hand, or does not want the undo any more.
  case undone
}

package enum UndoOutcome: Codable, Hashable, Sendable {
  case undone
  case nothingToUndo(why: String)
  /// The undo failed or was refused, so the act is still to undo.
  case stillToUndo(reason: String)

  private enum CodingKeys: String, CodingKey {
    case undone, nothingToUndo
    case stillToUndo = "owed"
  }
}

/// A command's output, cut to the journal's limit.
package struct TaskOutput: Codable, Hashable, Sendable {
  package var exit: Int?
  package var stdout = ""
  package var stderr = ""
  /// The full size, before the journal cut it.
  package var stdoutBytes = 0
  package var stderrBytes = 0
  /// The step's `out:` values.
  package var out = Value.Object()
}

extension TaskOutput {
  /// An act that finds nothing to do says so in its last line: `not needed: REASON`.
  package var reasonForNoWork: String? {
    let mark = "not needed: "
    guard let last = stdout.split(separator: "\n").last, last.hasPrefix(mark) else { return nil }
    return String(last.dropFirst(mark.count))
  }
}

/// The cluster after a rollback, compared with the one before the run.
package enum Restoration: Codable, Hashable, Sendable {
  case restored
  case differs([String])
  case unknown(reason: String)
}

/// What belay prints at the end of a run.
package struct RunSummary: Codable, Hashable, Sendable {
  package var happened: String
  package var undone: [String]
  package var stillToUndo: [String]
  /// The next tasks of the operator, or of a later `belay resume`.
  package var todo: [String]?
  package var next: String?

  private enum CodingKeys: String, CodingKey {
    case happened, undone
    case stillToUndo = "owed"
    case todo, next
  }

  package init(
    happened: String, undone: [String] = [], stillToUndo: [String] = [], todo: [String] = [],
    next: String? = nil
  ) {
    self.todo = todo.isEmpty ? nil : todo
    self.happened = happened
    self.undone = undone
    self.stillToUndo = stillToUndo
    self.next = next
  }
}

extension RunEvent {
  /// The only event that may follow the end of a run.
  var isReopening: Bool { if case .reopened = self { true } else { false } }
}
