package import Execution
package import Model
import Planning
import Platform

extension RunMachine {
  /// Nil if the run has not ended.
  package var exitCode: ExitCode? {
    if case .ended(let exit) = phase { ExitCode(rawValue: exit) ?? .internalError } else { nil }
  }

  /// For example `done`, `rolled back` or `taken over`.
  package var stateText: String {
    guard case .ended(let exit) = phase else {
      if reopening != nil { return "rollback not finished" }
      if takenOver != nil { return "taken over" }
      if isOnlyWaiting {
        let nodes = Set(deferredWork.compactMap(\.node?.rawValue)).sorted()
        return "waits for \(nodes.commaList)"
      }
      if linePause != nil, let line = firstFinalAct { return "paused after \(line.id)" }
      if rollingPause != nil {
        return "paused" + (openTurns.first.map { " before \($0.node)" } ?? "")
      }
      return waitingFor.map { "waits for an approval at \($0)" } ?? "not ended"
    }
    switch ExitCode(rawValue: exit) {
    case .done: return "done"
    case .refused: return "refused"
    case .rolledBack: return "rolled back"
    case .needsOperator: return "not rolled back"
    default: return "exit \(exit)"
    }
  }
}

/// A run as told from its journal: what was planned, what happened, how it ended.
extension RunLog.Replay {
  /// The summary that the run recorded at its end, or a new one if it has not ended.
  package func summary(exit: ExitCode = .interrupted) -> RunSummary {
    if machine.exitCode != nil, case .ended(_, let written)? = events.last?.event { return written }
    return machine.summary(exit: exit, run: start.run)
  }

  /// The command that goes on with a run that has not ended.
  var continuation: String {
    if machine.reopening != nil { return "belay rollback \(start.run)" }
    return "belay resume \(start.run)" + (machine.waitingFor.map { " --approve \($0)" } ?? "")
  }

  /// From the first event to the last one; nil if there is none.
  var seconds: Double? {
    guard let first = events.first, let last = events.last else { return nil }
    return Report.seconds(from: first.time, to: last.time)
  }

  /// The summary at the end of a run: four lines after a failure, fewer after success.
  /// `isShown`: `belay show` prints it, and need not name itself.
  package func closing(exit: ExitCode, paint: Paint, isShown: Bool = false) -> String {
    let summary = summary(exit: exit)
    let isGood = exit == .done
    var text =
      paint(isGood ? "done           " : "result         ", isGood ? .good : .error)
      + visibleLines(summary.happened, indent: 15) + "\n"
    if !isGood {
      text +=
        "undone         \(summary.undone.isEmpty ? "nothing" : summary.undone.joined(separator: ", then "))\n"
      text +=
        "still to undo  \(summary.stillToUndo.isEmpty ? "nothing" : visibleLines(summary.stillToUndo.joined(separator: "; "), indent: 15))\n"
    }
    for todo in summary.todo ?? [] { text += paint("to do          ", .warning) + visible(todo) + "\n" }
    if exit == .interrupted, machine.waitingFor == nil, machine.stopReason == nil, !machine.isOnlyWaiting,
      machine.rollingPause == nil
    {
      return text + "next           belay resume \(start.run)\n"
    }
    let show = "belay show \(start.run)"
    let next = summary.next ?? show
    return text + (isShown && next == show ? "" : "next           \(next)\n")
  }

  package func text(paint: Paint) -> String {
    let plan = machine.plan
    var text = paint("Run \(start.run)", .strong) + "  \(plan.runbook)"
    if let cluster = plan.cluster { text += " on cluster \(cluster)" }
    text += ": \(machine.stateText)\n"
    text +=
      "  by \(visible(start.operatorName)) on \(visible(start.host)), belay \(start.belay), plan \(start.planDigest.prefix(16))\n"
    for (name, value) in plan.inputs.sorted(by: { $0.key < $1.key }) {
      text += "  \(name) = \(visibleLines(value.text, indent: 4))\n"
    }
    text += log(paint: paint)
    guard let exit = machine.exitCode else {
      return text + "This run has not ended. Continue with: \(continuation)\n"
    }
    return text + closing(exit: exit, paint: paint, isShown: true)
  }

  /// The events of the run, with all output. `steps`: shows only these steps.
  package func log(of steps: [StepID]? = nil, paint: Paint) -> String {
    let progress = ProgressText(plan: machine.plan, paint: paint, isVerbose: true)
    var text = paint("What happened", .strong) + "\n"
    for (time, event) in events where steps.map({ event.step.map($0.contains) ?? false }) ?? true {
      guard let line = progress.line(for: event) else { continue }
      text += "  \(paint(clock(time), .dim)) "
      text += line.split(separator: "\n").joined(separator: "\n           ") + "\n"
    }
    return text
  }

  package func json(exit: ExitCode? = nil) -> String {
    let summary = machine.summary(exit: exit ?? machine.exitCode ?? .interrupted, run: start.run)
    let approvals = machine.signatures.map {
      Value(fields: ["purpose": $0.purpose.rawValue, "principal": $0.person, "fingerprint": $0.fingerprint])
    }
    return jsonLine([
      "format": 1, "run": start.run, "runbook": machine.plan.runbook, "cluster": machine.plan.cluster,
      "plan_digest": start.planDigest, "state": machine.stateText,
      "started": events.first?.time.description, "seconds": seconds,
      "by": start.operatorName, "exit": (exit ?? machine.exitCode)?.rawValue, "happened": summary.happened,
      "approvals": approvals, "undone": summary.undone, "owed": summary.stillToUndo,
      "todo": summary.todo ?? [String](),
    ])
  }
}

extension RunEvent {
  /// The step that it is about; nil if it is about the whole run.
  fileprivate var step: StepID? {
    switch self {
    case .guarded(let task, _, _), .judged(let task, _, _), .intended(let task, _, _, _),
      .finished(let task, _, _), .postponed(let task, _, _), .settled(let task, _, _),
      .retried(let task, _, _), .undoIntended(let task, _, _, _), .undoFinished(let task, _, _),
      .ruled(let task, _, _, _), .restarting(let task, _):
      task.step
    case .decided(let step, _), .awaiting(let step), .answered(let step, _, _, _): step
    case .observed, .rollingBack, .interrupted, .signed, .confirmed, .resumed, .reopened, .paused, .skipped,
      .moved, .locked, .takenOver, .compared, .ended, .outdated, .strayed, .escaped, .keeping:
      nil
    }
  }
}
