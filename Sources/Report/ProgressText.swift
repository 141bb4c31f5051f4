package import Execution
import Model
package import Planning
package import Platform

/// The progress of a run: one line for each important event.
package struct ProgressText: Sendable {
  private let plan: Plan
  private let paint: Paint
  private let isVerbose: Bool

  package init(plan: Plan, paint: Paint, isVerbose: Bool) {
    self.plan = plan
    self.paint = paint
    self.isVerbose = isVerbose
  }

  /// For a log: each line begins with its time, such as `2026-03-01T04:05:06Z`. Nil gives the line for a terminal.
  package func line(for event: RunEvent, at time: Timestamp?) -> String? {
    guard let time, let text = line(for: event) else { return line(for: event) }
    let stamp = "\(time.description.prefix(19))Z "
    return stamp + text.replacing("\n", with: "\n" + stamp)
  }

  package func line(for event: RunEvent) -> String? {
    switch event {
    case .intended(let task, let node, let command, _):
      guard let step = plan.step(task.step) else { return nil }
      if step.role == .act { return "  " + paint("act    ", .warning) + named(task, node, command) }
      // A check may poll for minutes. One line is enough for all its nodes.
      guard task.index == 0 else { return nil }
      return step.poll.map {
        "  wait   \(task.step): \(visible(step.title)), up to \(roughly($0.withinSeconds))"
      }
    case .finished(let task, let outcome, let output): return finished(task, outcome, output)
    case .postponed(let task, _, let why):
      return "  " + paint("LATER  ", .warning) + "\(task.step): \(lines(why))"
    case .settled(let task, let settlement, _): return "  settled \(task.step): \(lines(settlement.text))"
    case .retried(let task, let again, let why):
      return again ? "  retry  \(task.step): \(lines(why))" : nil
    case .decided(let step, let runs):
      guard !runs, let planned = plan.step(step) else { return nil }
      let why = if case .when(let query) = planned.condition { "; not true: \(query)" } else { "" }
      return "  skip   \(step): " + lines(planned.title + why)
    case .guarded(let task, _, let verdict):
      return isVerbose ? "  guard  \(task.step): \(visible(verdict.reason))" : nil
    case .judged(let task, _, let verdict):
      if [.warn, .overridden].contains(verdict.decision) {
        return paint("warning: ", .warning) + "\(task.step): \(lines(verdict.text))"
      }
      return isVerbose ? "  guard  \(task.step): \(lines(verdict.text))" : nil
    case .observed(_, let observation):
      guard observation.reachedNoNode else { return nil }
      return paint("waiting: ", .warning)
        + "no node can be reached; is the network of this machine down?"
    case .rollingBack(let reason):
      return paint("rolling back", .strong) + ": " + lines(reason)
    case .undoIntended(let task, let node, let command, _):
      return "  " + paint("undo   ", .warning) + named(task, node, command, isUndo: true)
    case .undoFinished(let task, let outcome, _): return undone(task, outcome)
    case .interrupted(let reason): return paint("interrupted: ", .warning) + lines(reason)
    case .signed(let signature):
      let what = signature.purpose == .author ? "planned by" : "approved by"
      return "\(what) \(visible(signature.person)), key \(visible(signature.fingerprint))"
    case .confirmed(let phrase, let by): return "confirmed by \(visible(by)): \(visible(phrase))"
    case .awaiting(let step): return "  asks   \(step): \(visible(plan.step(step)?.title ?? ""))"
    case .answered(let step, let approved, let person, let why):
      return approved
        ? "  " + paint("yes    ", .good) + "\(step)  approved by \(visible(person))"
        : "  " + paint("NO     ", .error) + "\(step)  \(visible(person)) \(lines(why))"
    case .moved(let old, let new): return "belay ran on \(visible(old)), and now runs on \(visible(new))"
    case .resumed(let by): return "resumed by \(visible(by))"
    case .strayed(let node): return "\(node) serves as a cluster of its own, so belay stops it"
    case .escaped(let stop):
      let node = plan.step(stop)?.effect?.node.rawValue ?? "the member"
      return paint("\(node) runs again", .warning) + ", although \(stop) has stopped it. belay stops it again"
    case .keeping(_, let reason):
      return paint("belay keeps the change on this member", .warning) + ", because " + lines(reason)
    case .restarting: return nil
    case .outdated: return "belay repeats the checks that the next act relies on"
    case .reopened(let by, let why): return "rollback started by \(visible(by)): \(lines(why))"
    case .paused(let reason):
      return paint("interrupted: ", .warning) + lines(reason) + "; completed acts are kept"
    case .ruled(let task, let ruling, let by, let because):
      return "  settled \(plan.name(of: task)): \(ruling.rawValue), says \(visible(by)): \(lines(because))"
    case .skipped(let turn, let by, let because):
      return "  skip   \(turn): \(visible(by)) left it out: \(lines(because))"
    case .locked(let fence, let after):
      let before = after.map { "\n" + paint("note: ", .warning) + visible($0) } ?? ""
      return isVerbose || after != nil
        ? "holds \(visible("\(fence.cluster)")) as token \(fence.token)" + before : nil
    case .takenOver(let by):
      return paint("TAKEN OVER: ", .error) + visible(by) + "; this run stops here"
    case .compared(let restoration): return compared(restoration)
    case .ended: return nil
    }
  }

  private func finished(_ task: TaskKey, _ outcome: TaskOutcome, _ output: TaskOutput) -> String {
    let step = plan.step(task.step)
    let role = step?.role.rawValue ?? ""
    let loop = step?.tasks[task.index].loop.map { " (\($0.node))" } ?? ""
    let printed =
      (isVerbose || step.map(onlyInforms) == true) && !output.stdout.isEmpty
      ? "\n" + indented(output.stdout) : ""
    var outcome = outcome
    if outcome == .done, let why = output.reasonForNoWork { outcome = .unnecessary(why: why) }
    switch outcome {
    case .done: return "  " + paint("ok     ", .good) + "\(task.step)\(loop)  \(paint(role, .dim))" + printed
    case .failed(let reason), .refused(let reason):
      let place =
        if loop.isEmpty, case .node(let node)? = step?.tasks[task.index].place { at(node) } else { loop }
      return "  " + paint("FAILED ", .error) + "\(task.step)\(place): \(lines(reason))" + printed
    case .unnecessary(let why):
      return "  " + paint("not needed", .dim) + " \(task.step)\(loop): \(lines(why))"
    case .unknown(let reason):
      return "  " + paint("unknown", .warning) + " \(task.step)\(loop): \(lines(reason))"
    }
  }

  /// A check on the controller without `expect:` and `out:` exists only to show its output.
  func onlyInforms(_ step: PlannedStep) -> Bool {
    step.role != .act && step.expect == nil && step.out.isEmpty
      && step.tasks.allSatisfy { $0.place == .node(.controller) }
  }

  private func undone(_ task: TaskKey, _ outcome: UndoOutcome) -> String {
    switch outcome {
    case .undone: "  " + paint("undone ", .good) + "\(task.step)"
    case .nothingToUndo(let why): "  nothing to undo for \(task.step): \(lines(why))"
    case .stillToUndo(let reason): "  " + paint("NOT UNDONE ", .error) + "\(task.step): \(lines(reason))"
    }
  }

  private func compared(_ restoration: Restoration) -> String {
    switch restoration {
    case .restored where plan.before == nil: "the rollback has ended; this run has no cluster to compare"
    // The comparison sees neither the work of an irreversible act nor lost data.
    case .restored where !plan.irreversibleActs.isEmpty || plan.steps.contains { $0.findsLoss == true }:
      "verified: the members are as they were before the run"
    case .restored: "verified: \(restoration.text)"
    case .differs, .unknown: paint("not verified: ", .error) + lines(restoration.text)
    }
  }

  private func at(_ node: NodeName?) -> String { node.map { " @\($0)" } ?? "" }

  /// Shows the command only with `--verbose`; the plan and `belay show` have it too.
  private func named(
    _ task: TaskKey, _ node: NodeName?, _ command: String, isUndo: Bool = false
  ) -> String {
    let title =
      plan.step(task.step).map { isUndo ? " (\(visible($0.title)))" : ": \(visible($0.title))" } ?? ""
    return "\(task.step)\(at(node))\(title)" + (isVerbose ? "\n" + indented(short(command)) : "")
  }

  private func short(_ command: String) -> String {
    let line = shellLine(command)
    return line.count > 100 ? line.prefix(99) + "…" : line
  }

  private func lines(_ text: String) -> String { visibleLines(text, indent: Self.indent) }

  private func indented(_ text: String) -> String {
    String(repeating: " ", count: Self.indent) + "| " + lines(text)
  }

  private static let indent = 11
}

extension Settlement {
  var text: String {
    switch self {
    case .done(let how): "it was done: \(how)"
    case .failed(let reason): "it failed: \(reason)"
    case .without(let why): why
    case .neverStarted: "it never started"
    case .undecidable(let reason): "its outcome is unknown: \(reason)"
    }
  }
}
