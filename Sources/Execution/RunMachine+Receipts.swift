package import Model
import Planning

extension RunMachine {
  /// The receipt of the task's last attempt, or of an attempt to undo it.
  func receipt(of key: TaskKey, undoAttempt: Int? = nil, in run: RunID) -> Receipt {
    if let undoAttempt { return Receipt(run: run, name: "\(key).undo.\(undoAttempt)") }
    // A retry after a failure is a new attempt with its own receipt. A lost request is sent again under the same
    // receipt.
    let retry = laterReceipts(of: key)
    return Receipt(
      run: run, name: retry > 0 ? "\(key).retry.\(retry)" : "\(key)", attempt: attempts[key] ?? 1)
  }

  /// How many new receipts the task has had after its first one.
  func laterReceipts(of key: TaskKey) -> Int { retries[key, default: 0] + restarts[key, default: 0] }

  /// An act or undo that a node runs now.
  package struct RunningAct: Sendable, Equatable {
    package var task: TaskKey
    package var node: NodeName
    package var receipt: Receipt
    package var become: String?
  }

  /// The first one of this step; nil if none runs.
  package func runningAct(of id: StepID, in run: RunID) -> RunningAct? {
    guard let step = step(id), step.role == .act else { return nil }
    for key in step.taskKeys {
      if undos[key] == .running, let node = undoSentTo[key] {
        let receipt = receipt(of: key, undoAttempt: undoAttempts[key] ?? 1, in: run)
        return RunningAct(task: key, node: node, receipt: receipt, become: step.become)
      }
      if tasks[key] == .running, let node = sentTo[key] {
        return RunningAct(task: key, node: node, receipt: receipt(of: key, in: run), become: step.become)
      }
    }
    return nil
  }
}
