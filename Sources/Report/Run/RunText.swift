package import Execution
package import Model
import Planning
import Platform

/// A run as told from its journal: what was planned, what happened, how it ended.
package struct RunText {
  private let replay: RunLog.Replay
  private let paint: Paint

  package init(_ replay: RunLog.Replay, paint: Paint) {
    self.replay = replay
    self.paint = paint
  }

  private var machine: RunMachine { replay.machine }
  private var start: RunLog.Start { replay.start }

  /// The state of a run, for example `done`, `rolled back` or `taken over`.
  package static func state(of machine: RunMachine) -> String {
    guard case .ended(let exit) = machine.phase else {
      if machine.reopening != nil { return "rollback not finished" }
      if machine.takenOver != nil { return "taken over" }
      if machine.isOnlyWaiting {
        let nodes = Set(machine.lateDebts.compactMap(\.node?.rawValue)).sorted()
        return "waits for \(nodes.commaList)"
      }
      if machine.halt != nil {
        return "paused" + (machine.openTurns.first.map { " before \($0.node)" } ?? "")
      }
      return machine.waitingFor.map { "waits for an approval at \($0)" } ?? "not ended"
    }
    switch ExitCode(rawValue: exit) {
    case .done: return "done"
    case .refused: return "refused"
    case .rolledBack: return "rolled back"
    case .needsPerson: return "not rolled back"
    default: return "exit \(exit)"
    }
  }

  /// The summary that the run recorded at its end, or a new one if it has not ended.
  package func summary(exit: ExitCode) -> RunSummary { replay.closing(exit: exit) }

  /// The summary at the end of a run: four lines after a failure, fewer after success.
  /// `isShown`: `belay show` prints it, and need not name itself.
  package func closing(exit: ExitCode, isShown: Bool = false) -> String {
    let summary = summary(exit: exit)
    let isGood = exit == .done
    var text =
      paint(isGood ? "done           " : "result         ", isGood ? .good : .error)
      + visibleLines(summary.happened, indent: 15) + "\n"
    if !isGood {
      text +=
        "undone         \(summary.undone.isEmpty ? "nothing" : summary.undone.joined(separator: ", then "))\n"
      text +=
        "still to undo  \(summary.owed.isEmpty ? "nothing" : visibleLines(summary.owed.joined(separator: "; "), indent: 15))\n"
    }
    for todo in summary.todo ?? [] { text += paint("to do          ", .warning) + visible(todo) + "\n" }
    if exit == .interrupted, machine.waitingFor == nil, machine.pause == nil, !machine.isOnlyWaiting,
      machine.halt == nil
    {
      return text + "next           belay resume \(start.run)\n"
    }
    let show = "belay show \(start.run)"
    let next = summary.next ?? show
    return text + (isShown && next == show ? "" : "next           \(next)\n")
  }

  package var text: String {
    let plan = machine.plan
    var text = paint("Run \(start.run)", .strong) + "  \(plan.runbook)"
    if let cluster = plan.cluster { text += " on cluster \(cluster)" }
    text += ": \(RunText.state(of: machine))\n"
    text +=
      "  by \(visible(start.operatorName)) on \(visible(start.host)), belay \(start.belay), plan \(start.planDigest.prefix(16))\n"
    for (name, value) in plan.inputs.sorted(by: { $0.key < $1.key }) {
      text += "  \(name) = \(visibleLines(value.text, indent: 4))\n"
    }
    text += log()
    guard case .ended(let exit) = machine.phase else {
      return text + "This run has not ended. Continue with: \(replay.continuation)\n"
    }
    return text + closing(exit: ExitCode(rawValue: exit) ?? .internalError, isShown: true)
  }

  /// What happened, with all output. `steps`: only at these.
  package func log(of steps: [StepID]? = nil) -> String {
    let progress = ProgressText(plan: machine.plan, paint: paint, isVerbose: true)
    var text = paint("What happened", .strong) + "\n"
    for (time, event) in replay.events where steps.map({ event.step.map($0.contains) ?? false }) ?? true {
      guard let line = progress.line(for: event) else { continue }
      text += "  \(paint(clock(time), .dim)) "
      text += line.split(separator: "\n").joined(separator: "\n           ") + "\n"
    }
    return text
  }

  package static func json(_ replay: RunLog.Replay, exit: ExitCode?) -> String {
    let machine = replay.machine
    var code = exit
    if case .ended(let ended) = machine.phase { code = code ?? ExitCode(rawValue: ended) }
    let summary = machine.summary(exit: code ?? .interrupted, run: replay.start.run)
    let approvals = machine.signatures.map {
      Value(fields: ["purpose": $0.purpose.rawValue, "principal": $0.person, "fingerprint": $0.fingerprint])
    }
    return jsonLine([
      "format": 1, "run": replay.start.run, "runbook": machine.plan.runbook, "cluster": machine.plan.cluster,
      "plan_digest": replay.start.planDigest, "state": state(of: machine),
      "started": replay.events.first?.time.description, "seconds": replay.seconds,
      "by": replay.start.operatorName, "exit": exit?.rawValue, "happened": summary.happened,
      "approvals": approvals, "undone": summary.undone, "owed": summary.owed,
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
      .ruled(let task, _, _, _):
      task.step
    case .decided(let step, _), .awaiting(let step), .answered(let step, _, _, _): step
    case .observed, .unwinding, .interrupted, .signed, .confirmed, .resumed, .reopened, .paused, .skipped,
      .moved, .locked, .takenOver, .compared, .ended:
      nil
    }
  }
}
