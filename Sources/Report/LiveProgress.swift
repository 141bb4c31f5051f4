import Acts
package import Execution
package import Model
import Planning

/// The progress of a run at a terminal. Finished steps become lines that stay. Below them is an area that is drawn
/// again and again: what Ctrl-C would do now, the steps that run, and the next ones.
package struct LiveProgress: Sendable {
  /// What Ctrl-C does at this terminal.
  package enum Interrupt: Sendable {
    /// It stops the run and undoes it.
    case undoes
    /// It stops the run, which can be resumed.
    case keeps
    /// It ends only the display: another belay does the run.
    case leaves
  }

  private var machine: RunMachine
  private let paint: Paint
  private let log: ProgressText
  /// Nil on a web page.
  private let interrupt: Interrupt?
  private let start: Double
  private var running: [StepID: Double] = [:]
  private var places: [StepID: [String]] = [:]
  private var measurements: [StepID: Measurement] = [:]
  /// The last line of output of each running act.
  private var lastLines: [StepID: String] = [:]
  /// The reasons of the guards for the running acts and undos, by the name of the guard.
  private var verdicts: [StepID: [String: String]] = [:]
  private var membership: Membership?
  /// Whether Ctrl-C was pressed. The next one ends belay at once.
  private var isStopping = false
  private var usual: [StepID: Double] = [:]
  private var usualTotal: Double?

  private var plan: Plan { machine.plan }

  package init(machine: RunMachine, paint: Paint, interrupt: Interrupt?, at start: Double) {
    self.machine = machine
    self.paint = paint
    self.interrupt = interrupt
    self.start = start
    log = ProgressText(plan: machine.plan, paint: paint, isVerbose: false)
    membership = machine.plan.before?.membership
  }

  /// How long the steps took in earlier runs.
  package mutating func expect(_ estimate: TimeEstimate) {
    usual = Dictionary(estimate.steps.map { ($0.step, $0.seconds) }) { first, _ in first }
    // A sum without all steps would promise too much.
    usualTotal = estimate.unknown.isEmpty ? estimate.seconds : nil
  }

  /// The line that stays, or nil. `at`: in seconds.
  package mutating func take(_ event: RunEvent, at now: Double) -> String? {
    // The runner and the journal have already accepted this event.
    try? machine.apply(event)
    switch event {
    case .intended(let task, let node, _, _):
      if running[task.step] == nil { running[task.step] = now }
      if let node { places[task.step, default: []].append(node.rawValue) }
      return nil
    case .finished(let task, .done, let output):
      guard let step = plan.step(task.step) else { return nil }
      let seconds = machine.isPassed(step) ? stop(step.id, at: now) : nil
      if log.onlyInforms(step) && !output.stdout.isEmpty || output.reasonForNoWork != nil { break }
      return seconds.map { "  " + paint("ok     ", .good) + named(step.id) + took($0) }
    case .finished(let task, _, _), .postponed(let task, _, _):
      _ = stop(task.step, at: now)
    case .guarded(let task, _, let verdict):
      verdicts[task.step, default: [:]]["quorum"] = verdict.reason
    case .judged(let task, _, let verdict):
      verdicts[task.step, default: [:]][verdict.guardName] = verdict.reason
    case .observed(_, let observation):
      membership = observation.membership ?? membership
    case .rollingBack(let reason):
      running = [:]
      // The line of the failed step has just said why.
      if reason == machine.firstFailure { return paint("rolling back", .strong) }
    case .interrupted, .paused:
      isStopping = true
    case .resumed, .reopened:
      isStopping = false
      running = [:]
    case .undoIntended(let task, _, _, _):
      running[task.step] = now
      return nil
    case .undoFinished(let task, let outcome, _):
      let seconds = stop(task.step, at: now)
      if case .undone = outcome { return "  " + paint("undone ", .good) + named(task.step) + took(seconds) }
    default: break
    }
    return log.line(for: event)
  }

  /// Returns how long it ran.
  private mutating func stop(_ step: StepID, at now: Double) -> Double {
    measurements[step] = nil
    lastLines[step] = nil
    verdicts[step] = nil
    return now - (running.removeValue(forKey: step) ?? now)
  }

  /// `reason`: why the check does not hold yet. `left`: how much work is left.
  package mutating func measure(_ task: TaskKey, _ reason: String, left: Double?, at now: Double) {
    measurements[task.step, default: Measurement()].text = reason
    measurements[task.step]?.note(left, at: now)
  }

  /// The running acts and undos in the area, one for each step. Most acts end too soon to be worth polling.
  package func runningActs(of run: RunID, at now: Double) -> [RunMachine.RunningAct] {
    shown.filter { now - $0.since >= 2 }.compactMap { machine.runningAct(of: $0.step, in: run) }
  }

  /// How far a running act is, as its node says.
  package mutating func hear(_ progress: Receipt.Progress, of act: RunMachine.RunningAct, at now: Double) {
    let task = act.task
    guard running[task.step] != nil, let tasks = plan.step(task.step)?.tasks else { return }
    let isOneOfMany = tasks.count > 1 && !progress.line.isEmpty
    lastLines[task.step] = (isOneOfMany ? "\(act.node): " : "") + progress.line
    func note(_ left: Double, of whole: Double, _ unit: Measurement.Unit) {
      if measurements[task.step]?.unit != unit { measurements[task.step] = Measurement(unit, whole: whole) }
      measurements[task.step]?.note(left, at: now)
    }
    if let size = tasks[task.index].act?.transferSize, let arrived = progress.arrived {
      note(Double(max(0, size - arrived)), of: Double(size), .bytes)
    } else if let done = percentage(in: progress.line) {
      note(100 - done, of: 100, .percent)
    } else {
      measurements[task.step] = nil
    }
  }

  private func took(_ seconds: Double) -> String { seconds < 1 ? "" : "  " + paint(roughly(seconds), .dim) }

  private func named(_ id: StepID) -> String {
    "\(id): \(visible(plan.step(id)?.title ?? ""))\(place(of: id))"
  }

  /// Where the step runs, or where it will run.
  private func place(of id: StepID) -> String {
    let nodes = places[id]?.withoutRepetitions ?? plan.step(id)?.places ?? []
    return nodes.isEmpty ? "" : "  @" + briefList(ofNodes: nodes)
  }

  // MARK: Area

  /// The steps that the area shows, in the order in which they started.
  private var shown: [(step: StepID, since: Double)] {
    running.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.prefix(4).map { ($0.key, $0.value) }
  }

  /// The lines below the log, none longer than `width` columns.
  package func area(at now: Double, width: Int) -> [String] {
    var lines: [String] = []
    func add(_ text: String, _ tone: Paint.Tone, end: String = "") {
      // Cut the title, not the node and the time behind it.
      let end = columns(of: end) <= width / 2 ? end : ""
      lines.append(paint(cut(text, to: width - columns(of: end)) + end, tone))
    }
    for (id, since) in shown {
      let mark = isRollingBack ? "undoing" : plan.step(id)?.role == .act ? "doing  " : "waiting"
      var end = visible(place(of: id))
      if now - since >= 1 { end += "  \(roughly(now - since))" }
      if !isRollingBack, let usual = usual[id], usual >= 1 { end += " (usually \(roughly(usual)))" }
      add("  \(mark) \(id): \(visible(plan.step(id)?.title ?? ""))", .warning, end: end)
      if let text = measurements[id]?.line(at: now), !text.isEmpty { add("          " + visible(text), .dim) }
      if let limit = plan.step(id)?.poll?.withinSeconds, now - since >= limit / 4 {
        add("          it fails in \(roughly(since + limit - now)) if this is not true by then", .dim)
      }
      if let line = lastLines[id], !line.isEmpty {
        add("          | " + visibleLines(line, indent: 0), .dim)
      }
      for (name, reason) in (verdicts[id] ?? [:]).sorted(by: { $0.key < $1.key }) {
        add("          \(visible("guard \(name): \(reason)"))", .dim)
      }
    }
    if running.count > 4 { add("          and \(running.count - 4) more steps", .dim) }
    for id in coming.prefix(2) {
      add(
        "  \(isRollingBack ? "to undo" : "then   ") \(id): \(visible(plan.step(id)?.title ?? ""))", .dim,
        end: visible(place(of: id)))
    }
    if interrupt != nil { add("  " + promise, .strong) }
    add("  " + standing(at: now), .dim)
    return lines
  }

  private var isRollingBack: Bool { if case .rollingBack = machine.phase { true } else { false } }

  /// The steps that have not started, or whose undos have not.
  private var coming: [StepID] {
    if isRollingBack {
      let pending = Set(machine.undos.filter { $0.value == .pending }.keys.map(\.step))
      return rollbackOrder(of: pending.subtracting(running.keys), in: plan.steps.map(\.id))
    }
    if isStopping || machine.firstFailure != nil || machine.interruption != nil { return [] }
    return plan.steps.filter { !$0.isSkipped && running[$0.id] == nil && !machine.isPassed($0) }.map(\.id)
  }

  private func standing(at now: Double) -> String {
    let steps = plan.steps.filter { !$0.isSkipped }
    var parts = [
      isRollingBack
        ? "\(running.count + coming.count) left to undo"
        : "\(steps.count(where: machine.isPassed)) of \(steps.count) steps"
    ]
    // A narrow terminal cuts the end of the line.
    if let membership { parts.append(TimelineEntry(membership, after: nil).numbers) }
    parts.append(roughly(max(1, now - start)) + (usualTotal.map { " (usually \(roughly($0)))" } ?? ""))
    return parts.joined(separator: " · ")
  }

  /// What Ctrl-C would do now.
  private var promise: String {
    if case .ended = machine.phase { return "the run has ended" }
    if interrupt == .leaves { return "Ctrl-C closes this view; the run goes on" }
    if isStopping { return "stopping; Ctrl-C again ends belay at once" }
    if isRollingBack {
      return interrupt == .keeps ? "rolling back; Ctrl-C pauses it" : "rolling back; Ctrl-C does not stop it"
    }
    if !machine.hasActed { return "Ctrl-C stops; nothing was changed yet" }
    if interrupt == .keeps || machine.deferred.isCatchingUp { return "Ctrl-C stops, and keeps what is done" }
    if let open = machine.halfFinished, let line = machine.firstFinalAct {
      let undone = plan.steps.count {
        open.contains($0.id) && $0.undo.acts && $0.taskKeys.contains(where: machine.mayBeUndone)
      }
      let first = undone > 0 ? "undoes \(counted(undone, "act")) and " : ""
      return "Ctrl-C \(first)pauses; belay does not roll back across \(line.id)"
    }
    let finished = machine.keptTurns
    let acted = plan.steps.filter { step in
      step.role == .act && machine.wouldUndo(step, keeping: finished)
        && step.tasks.indices.contains { machine.mayBeUndone(TaskKey(step.id, $0)) }
    }
    let undone = Set(acted.filter(\.undo.acts).map(\.id))
    let kept = acted.count { $0.stays(whenUndoing: undone) }
    let promise = undone.isEmpty ? "Ctrl-C stops" : "Ctrl-C undoes \(counted(undone.count, "act"))"
    return promise + (kept > 0 ? "; \(counted(kept, "act")) cannot be undone" : "")
  }
}
