import Execution
import Model

/// Compares the end of a run with the real state of the nodes.
extension Judge {
  func checkEnd(_ exit: ExitCode, before: [SimulatedCluster.Member]) {
    checkThatNoneVanished()
    switch exit {
    case .done: checkDone()
    case .refused: if everStarted { object("exit 4, and an act was started") }
    case .rolledBack:
      for key in inPlace.sorted() where runbook.step(ofKey: key)?.movesLeadership != true {
        object("guarantee 6: exit 5, and \(key) is still there")
      }
      let identity = { (members: [SimulatedCluster.Member]) in members.sorted { $0.id < $1.id } }
      if identity(before) != identity(world.cluster.members) {
        object("guarantee 6: exit 5, and the members are \(world.cluster.members)")
      }
    case .needsOperator:
      if line != nil, !isAskedFor { object("guarantee 6: exit 6, and not a pause, after a final act") }
      checkDebts()
    case .interrupted where mayHaveCrossedALine && hasBegunToUndo: checkLine()
    // All other acts must be done.
    case .interrupted where isOnlyWaiting: checkDone(besides: waiting)
    case .interrupted where runbook.steps.contains { $0.turn != nil }: checkPause()
    default: object("the run ended with \(exit)")
    }
  }

  /// The first final act that has had its effect.
  private var line: JudgedRunbook.Step? {
    runbook.steps.first { step in step.isFinal && inPlace.contains { $0.hasPrefix("\(step.id)@") } }
  }

  /// belay cannot always tell that a final act which failed had no effect.
  var mayHaveCrossedALine: Bool { begun.contains(where: \.isFinal) }

  var hasBegunIrreversibleAct: Bool {
    begun.contains { $0.isAct && $0.undo == .none && !$0.movesLeadership }
  }

  private var begun: [JudgedRunbook.Step] {
    events.compactMap {
      if case .intended(let task, _, _, _) = $0 { runbook.step("\(task.step)") } else { nil }
    }
  }

  /// The operator has asked for the rollback, so it may cross the line.
  private var isAskedFor: Bool { events.contains { if case .reopened = $0 { true } else { false } } }

  var hasBegunToUndo: Bool { events.contains { if case .rollingBack = $0 { true } else { false } } }

  /// After a final act, no act that it was built on is undone.
  private func checkLine() {
    guard let line, !isAskedFor else { return }
    for case .undoIntended(let task, _, _, _) in events {
      guard let undone = runbook.step("\(task.step)"), undone.tolerates == 0,
        runbook.depends(line, on: undone)
      else { continue }
      object("guarantee 6: \(undone.id) was undone across \(line.id)")
    }
  }

  /// A paused run leaves each turn done or undone as a whole, or says what is still to undo.
  private func checkPause() {
    var needless: Set<String> = []
    var owed: Set<String> = []
    for event in events {
      switch event {
      case .finished(let task, .unnecessary, _): needless.insert("\(task.step)")
      case .undoFinished(let task, .stillToUndo, _): owed.insert("\(task.step)")
      default: break
      }
    }
    let acts = runbook.steps.filter {
      $0.isAct && $0.undo != .none && !$0.mayBeSkipped && !needless.contains($0.id)
    }
    for (turn, acts) in Dictionary(grouping: acts, by: \.turn) where turn != nil {
      let done = acts.filter { act in inPlace.contains { $0.hasPrefix("\(act.id)@") } }
      guard !done.isEmpty, done.count < acts.count,
        !done.contains(where: { owed.contains($0.coveredBy ?? $0.id) })
      else { continue }
      object("guarantee 6: exit 7, and \(turn ?? "") is half done: \(done.map(\.id))")
    }
  }

  private func checkThatNoneVanished() {
    var open: [String: String] = [:]
    for event in events {
      switch event {
      case .intended(let task, _, _, _): open["\(task)"] = "intended"
      case .finished(let task, .unknown, _): open["\(task)"] = "unknown"
      case .finished(let task, _, _): open["\(task)"] = nil
      case .settled(let task, .undecidable, _): open["\(task)"] = nil
      case .settled(let task, _, _): open["\(task)"] = nil
      case .undoIntended(let task, _, _, _): open["undo of \(task)"] = "intended"
      case .undoFinished(let task, _, _): open["undo of \(task)"] = nil
      default: break
      }
    }
    for (task, state) in open.sorted(by: { $0.key < $1.key }) { object("guarantee 2: \(task) ends \(state)") }
  }

  /// Steps with a deferred act that is not done yet.
  var waiting: Set<String> {
    var tasks: Set<TaskKey> = []
    for event in events {
      switch event {
      case .postponed(let task, _, _): tasks.insert(task)
      case .finished(let task, .done, _), .finished(let task, .unnecessary, _), .settled(let task, .done, _):
        tasks.remove(task)
      default: break
      }
    }
    return Set(tasks.map { "\($0.step)" })
  }

  /// Whether the run waits only for deferred acts.
  var isOnlyWaiting: Bool {
    let last = events.lastIndex { if case .resumed = $0 { true } else { false } } ?? 0
    let wasStopped = events[last...].contains { event in
      switch event {
      case .interrupted, .paused, .awaiting: true
      default: false
      }
    }
    return !wasStopped && !waiting.isEmpty
  }

  private func checkDone(besides waiting: Set<String> = []) {
    var seen: Set<String> = []
    var needless: Set<String> = []
    for event in events {
      switch event {
      case .intended(let task, _, _, _): seen.insert("\(task.step)")
      case .answered(let step, true, _, _): seen.insert("\(step)")
      // The effect was already in place. If that is true, it is as good as an act.
      case .finished(let task, .unnecessary, _):
        seen.insert("\(task.step)")
        needless.insert("\(task.step)")
      default: break
      }
    }
    for step in runbook.steps where !step.mayBeSkipped && !waiting.contains(step.id) {
      // Every other step must have run.
      if !seen.contains(step.id) { object("exit 0, and \(step.id) never ran") }
      if step.isAct, step.tolerates == 0, !step.movesLeadership, !needless.contains(step.id),
        !inPlace.contains(where: { $0.hasPrefix("\(step.id)@") })
      {
        object("exit 0, and nothing is there of \(step.id)")
      }
    }
  }

  /// Whether belay has left a member running, because an undo would give it old data.
  var keepsNewData: Bool {
    guard case .ended(_, let summary)? = events.last else { return false }
    return summary.stillToUndo.contains { $0.contains("data that is out of date") }
  }

  /// Whether an undo is pending because a guard refused it.
  var isBlockedByAGuard: Bool {
    guard case .ended(_, let summary)? = events.last else { return false }
    return summary.stillToUndo.contains { $0.contains(" is unsafe: ") }
  }

  /// Every effect that is still there must be listed as pending, and the list must not be empty.
  private func checkDebts() {
    guard case .ended(_, let summary)? = events.last else { return object("exit 6 without an end") }
    for key in inPlace.sorted() {
      guard let step = runbook.step(ofKey: key), step.undo != .none else { continue }
      let owner = step.coveredBy ?? step.id
      if !summary.stillToUndo.contains(where: { names($0, owner) || names($0, step.id) }) {
        object(
          "guarantee 6: exit 6, and \(key) is still there but not listed as still to undo: \(summary.stillToUndo)"
        )
      }
    }
    if summary.stillToUndo.isEmpty { object("exit 6, and nothing is pending") }
  }

  private func names(_ text: String, _ step: String) -> Bool {
    text.hasPrefix("undo of \(step):") || text.hasPrefix("step \(step):")
  }
}
