import Execution
import Model
import Planning
import Platform

extension Flag {
  static let settle = Flag(
    name: "settle", value: "STEP=done|failed|never|undone", isRepeatable: true,
    help:
      "tell belay the outcome of an act that it could not find out, or that an act needs no undo any more; "
      + "STEP@NODE names one of its nodes; needs --because")
}

/// The operator's answers about unknown outcomes (`--settle`).
/// belay uses them only if neither the receipt nor the cluster can tell.
struct Rulings: Sendable {
  private(set) var byTask: [TaskKey: OperatorRuling] = [:]

  init(_ arguments: Arguments, _ replay: RunLog.Replay, isRollback: Bool = false) throws {
    let given = arguments.values(.settle)
    let because = arguments.because
    guard !given.isEmpty else {
      if arguments.has(.because), !arguments.has(.skip), !isRollback {
        throw UsageError("--because goes with --settle STEP=… or --skip NODE")
      }
      return
    }
    guard !because.isEmpty else {
      throw UsageError("--settle needs --because \"…\": the journal must say how you know")
    }
    for text in given {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2, let ruling = Ruling(rawValue: parts[1]) else {
        throw UsageError(
          "--settle takes STEP=\(Ruling.allCases.map(\.rawValue).joined(separator: "|")), not \"\(text)\"")
      }
      if ruling == .undone, !isRollback {
        throw UsageError("--settle STEP=undone works only with belay rollback")
      }
      let open = try Self.tasks(parts[0], ruling, replay.machine)
      // The operator may have checked only one of the nodes.
      guard open.count == 1 else {
        throw Stop(
          .usage, "\(parts[0]) is open in \(open.count) places; nothing was changed",
          help: "name each one that you mean: \(replay.machine.plan.settling(open, as: ruling))")
      }
      byTask[open[0]] = OperatorRuling(ruling: ruling, by: Host.userName, because: because)
    }
  }

  /// The tasks with an unknown outcome that `STEP`, `STEP@NODE` or `STEP.2` can mean.
  private static func tasks(_ text: String, _ ruling: Ruling, _ machine: RunMachine) throws -> [TaskKey] {
    let named = machine.tasks.keys.filter { task in
      let node = machine.sentTo[task] ?? machine.plan.step(task.step)?.tasks[task.index].place.name
      return [task.step.rawValue, task.description, node.map { "\(task.step)@\($0)" }].contains(text)
    }.sorted()
    guard !named.isEmpty else {
      let acts = machine.plan.steps.filter { $0.role == .act && !$0.isSkipped }.map(\.id.rawValue)
      let near = didYouMean(text, among: acts)
      throw Stop(.usage, "the run has no step \"\(text)\"; nothing was changed", help: near)
    }
    if ruling == .undone {
      let undoable = named.filter(machine.mayBeSettledAsUndone)
      guard undoable.isEmpty else { return undoable }
      throw Stop(
        .usage, "\(text) has nothing to undo: \(machine.outcome(of: named[0]))", help: "leave --settle out")
    }
    let doubtful = named.filter(machine.isInDoubt)
    guard !doubtful.isEmpty else {
      throw Stop(
        .usage,
        "--settle \(text) is not possible, because belay knows the outcome: \(machine.outcome(of: named[0]))",
        help: "leave --settle out")
    }
    return doubtful
  }

  /// Answers that belay did not need because it found out the outcome itself.
  func unused(in events: [RunEvent]) -> [TaskKey] {
    let used = Set(
      events.compactMap { event -> TaskKey? in
        if case .ruled(let task, _, _, _) = event { task } else { nil }
      })
    return byTask.keys.filter { !used.contains($0) }.sorted()
  }
}

extension RunMachine {
  fileprivate func isInDoubt(_ task: TaskKey) -> Bool {
    guard plan.step(task.step)?.role == .act else { return false }
    if mayBeRuled(task) { return true }
    return switch tasks[task] {
    case .running, .unknown, .undecidable: true
    default: false
    }
  }

  fileprivate func outcome(of task: TaskKey) -> String {
    switch tasks[task] {
    case .done: "it was done"
    case .unnecessary(let why): "it was not needed: \(why)"
    case .failed(let reason, _), .retryable(let reason): "it failed: \(reason)"
    case .pending, nil: "it never started"
    default: "it is no act"
    }
  }
}
