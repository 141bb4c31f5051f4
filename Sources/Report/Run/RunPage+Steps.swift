import Execution
import Model
import Planning
import Platform

extension RunPage {
  struct StepPart: Sendable {
    var number: Int
    var step: PlannedStep
    /// For example `failed, undone`.
    var outcome: String
    var tone: Paint.Tone?
    /// The CSS class of the outcome.
    var style: String
    /// The verdicts of the guards, and the reasons for retries.
    var facts: [Fact]
    var attempts: [Attempt]
    /// How many successful attempts are left out.
    var more: Int
  }
}

extension RunPage.StepPart {
  /// A step on hundreds of nodes shows what failed, and some of the rest.
  private static let attemptLimit = 24

  static func all(_ replay: RunLog.Replay, _ attempts: [Attempt]) -> [Self] {
    let byStep = Dictionary(grouping: attempts) { $0.task.step }
    var facts: [StepID: [RunPage.Fact]] = [:]
    func add(_ step: StepID, _ label: String, _ text: String, _ tone: Paint.Tone) {
      let fact = RunPage.Fact(label: label, text: text, tone: tone)
      // Each retry asks the guards again, mostly with the same result.
      if facts[step]?.contains(fact) != true { facts[step, default: []].append(fact) }
    }
    for (_, event) in replay.events {
      switch event {
      case .guarded(let task, let isUndo, let verdict):
        let numbers =
          "\(verdict.healthy) of \(verdict.voters) healthy, quorum \(verdict.quorumBefore) before and "
          + "\(verdict.quorumAfter) after"
        let tone: Paint.Tone = verdict.decision == .allow ? .good : .error
        add(task.step, isUndo ? "undo guard" : "guard", "\(verdict.reason) (\(numbers))", tone)
      case .judged(let task, let isUndo, let verdict):
        let tone: Paint.Tone =
          switch verdict.decision {
          case .allow: .good
          case .warn, .overridden: .warning
          case .refuse: .error
          }
        add(task.step, isUndo ? "undo guard" : "guard", verdict.text, tone)
      case .retried(let task, true, let why): add(task.step, "retried", why, .warning)
      default: break
      }
    }
    return replay.machine.plan.steps.enumerated().map { index, step in
      let all = byStep[step.id] ?? []
      let shown = all.filter { $0.result != .done } + all.filter { $0.result == .done }
      let outcome = replay.machine.outcome(of: step)
      return Self(
        number: index + 1, step: step, outcome: outcome.text, tone: outcome.tone, style: outcome.style,
        facts: facts[step.id] ?? [],
        attempts: all.count > attemptLimit ? Array(shown.prefix(attemptLimit)) : all,
        more: max(0, all.count - attemptLimit))
    }
  }
}

extension Attempt {
  /// For example `n1: done, 3 s`.
  var title: String {
    let place = (isUndo ? "undo on " : "") + (node.map { "\($0): " } ?? "")
    let time = seconds >= 1 ? ", \(roughly(seconds))" : ""
    return place + text.split(whereSeparator: \.isNewline).joined(separator: " ↵ ") + time
  }

  var tone: Paint.Tone? { result == .failed ? .error : result == .open ? .warning : nil }

  /// The CSS class.
  var style: String { result == .done ? (isUndo ? "undone" : "ok") : result.rawValue }

  var blocks: [(label: String, lines: [String])] {
    [
      ("command", command?.scriptLines ?? []), ("output", Self.lines(of: output?.stdout)),
      ("errors", Self.lines(of: output?.stderr)),
    ].filter { !$1.isEmpty }
  }

  /// The journal has the rest.
  private static func lines(of text: String?) -> [String] {
    let lines = text?.scriptLines ?? []
    let limit = 200
    guard lines.count > limit else { return lines }
    return lines.prefix(limit) + ["… \(lines.count - limit) more lines are in the journal"]
  }
}

extension RunMachine {
  /// The step's outcome, in words.
  fileprivate func outcome(of step: PlannedStep) -> (text: String, tone: Paint.Tone?, style: String) {
    if step.isSkipped || decisions[step.id] == false { return ("skipped", .dim, "skipped") }
    let keys = step.tasks.indices.map { TaskKey(step.id, $0) }
    let states = keys.compactMap { tasks[$0] }
    let undone = keys.count { undos[$0] == .undone }
    let stillToUndo = keys.contains { if case .stillToUndo? = undos[$0] { true } else { false } }
    let (text, tone, style): (String, Paint.Tone?, String) =
      if states.contains(where: \.hasFailed) {
        ("failed", .error, "failed")
      } else if states.contains(where: \.isOpen) {
        ("not finished", .warning, "open")
      } else if states.allSatisfy({ $0 == .pending }), !states.isEmpty {
        ("not reached", .dim, "skipped")
      } else {
        ("done", .good, "ok")
      }
    if stillToUndo { return ("\(text), still to undo", .error, "failed") }
    guard undone > 0 else { return (text, tone, style) }
    return style == "failed" ? ("\(text), undone", tone, style) : ("undone", .warning, "undone")
  }
}

extension RunMachine.TaskState {
  fileprivate var hasFailed: Bool {
    switch self {
    case .failed, .undecidable: true
    default: false
    }
  }

  fileprivate var isOpen: Bool {
    switch self {
    case .running, .unknown, .retryable, .postponed: true
    default: false
    }
  }
}
