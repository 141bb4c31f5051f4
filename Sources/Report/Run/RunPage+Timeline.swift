import Execution
import Model
import Planning
import Platform

/// One attempt of a task or of its undo.
struct Attempt: Sendable {
  enum Result: String { case done, failed, open }

  var task: TaskKey
  var isUndo: Bool
  var node: NodeName?
  /// Nil if nothing was sent.
  var command: String?
  var start: Timestamp
  var end: Timestamp
  var result = Result.open
  var text = "its outcome is unknown"
  var output: TaskOutput?

  /// In the order in which they started.
  static func all(in events: [(time: Timestamp, event: RunEvent)]) -> [Attempt] {
    var found: [Attempt] = []
    /// The last attempt of each task, and of each undo.
    var last: [TaskKey: Int] = [:]
    var lastUndo: [TaskKey: Int] = [:]
    func add(_ task: TaskKey, _ time: Timestamp, _ node: NodeName?, _ command: String?, isUndo: Bool) -> Int {
      found.append(
        Attempt(task: task, isUndo: isUndo, node: node, command: command, start: time, end: time))
      return found.count - 1
    }
    for (time, event) in events {
      switch event {
      case .intended(let task, let node, let command, _):
        last[task] = add(task, time, node, command, isUndo: false)
      case .undoIntended(let task, let node, let command, _):
        lastUndo[task] = add(task, time, node, command, isUndo: true)
      case .finished(let task, let outcome, let output):
        // A refused task was never sent.
        let open = last[task].flatMap { found[$0].result == .open ? $0 : nil }
        let index = open ?? add(task, time, nil, nil, isUndo: false)
        last[task] = index
        found[index].finish(outcome, output, at: time)
      case .settled(let task, let settlement, let output):
        guard let index = last[task] else { continue }
        found[index].text += "; " + settlement.text
        if case .done = settlement { found[index].result = .done }
        found[index].output = output ?? found[index].output
      case .postponed(let task, let node, let why):
        found[add(task, time, node, nil, isUndo: false)].text = "later: \(why)"
      case .undoFinished(let task, let outcome, let output):
        let open = lastUndo[task].flatMap { found[$0].result == .open ? $0 : nil }
        found[open ?? add(task, time, nil, nil, isUndo: true)].finish(outcome, output, at: time)
      default: break
      }
    }
    return found
  }

  private mutating func finish(_ outcome: TaskOutcome, _ output: TaskOutput, at time: Timestamp) {
    (end, self.output) = (time, output)
    switch outcome {
    case .done: (result, text) = (.done, "done")
    case .failed(let reason): (result, text) = (.failed, "failed: \(reason)")
    case .refused(let reason): (result, text) = (.failed, "not started: \(reason)")
    case .unnecessary(let why): (result, text) = (.done, "not needed: \(why)")
    case .unknown(let reason): text = "unknown: \(reason)"
    }
  }

  private mutating func finish(_ outcome: UndoOutcome, _ output: TaskOutput, at time: Timestamp) {
    (end, self.output) = (time, output)
    switch outcome {
    case .undone: (result, text) = (.done, "undone")
    case .nothingToUndo(let why): (result, text) = (.done, "nothing to undo: \(why)")
    case .stillToUndo(let reason): (result, text) = (.failed, "still to undo: \(reason)")
    }
  }

  var seconds: Double { Report.seconds(from: start, to: end) }
}

extension RunPage {
  /// Bars for each step and node. Time in which no belay worked on the run is left out.
  struct Timeline: Sendable {
    struct Row: Sendable {
      var step: StepID
      var number: Int
      var place: String
      var took: String
      var bars: [Bar]
    }

    /// From 0 to 1000.
    struct Bar: Sendable {
      var from: Int
      var to: Int
      /// The CSS class.
      var style: String
    }

    var rows: [Row] = []
    /// Where belay ended, and went on later.
    var breaks: [Int] = []
    var started: String
    var took = ""

    private let first: Timestamp
    /// When no belay worked on the run.
    private var pauses: [(from: Timestamp, to: Timestamp)] = []
    /// Milliseconds of work.
    private var total: Int64 = 1

    /// With more rows than this, each step gets one row for all its nodes.
    private static let rowLimit = 60

    private func worked(until time: Timestamp) -> Int64 {
      let idle = pauses.reduce(Int64(0)) { sum, pause in
        sum + max(0, min(time, pause.to).millisecondsSince1970 - pause.from.millisecondsSince1970)
      }
      return max(0, time.millisecondsSince1970 - first.millisecondsSince1970 - idle)
    }

    /// From 0 to 1000.
    func place(of time: Timestamp) -> Int { Int(min(1000, worked(until: time) * 1000 / total)) }

    init(_ replay: RunLog.Replay, _ attempts: [Attempt]) {
      first = replay.events.first?.time ?? Timestamp(millisecondsSince1970: 0)
      let last = replay.events.last?.time ?? first
      started = first.description.prefix(10) + " " + clock(first) + " UTC"
      for (earlier, later) in zip(replay.events, replay.events.dropFirst()) {
        switch later.event {
        case .resumed, .reopened: if earlier.time < later.time { pauses.append((earlier.time, later.time)) }
        default: break
        }
      }
      total = max(1, worked(until: last))
      breaks = pauses.map { place(of: $0.from) }
      took = roughly(Double(total) / 1000)
      if !pauses.isEmpty {
        took +=
          " of work, \(pauses.count + 1) times begun; ended \(last.description.prefix(10)) \(clock(last))"
      }

      let byStep = Dictionary(grouping: attempts) { $0.task.step }
      let nodes = byStep.mapValues { Set($0.map(\.task.index)).count }
      let isLarge = nodes.values.reduce(0, +) > Self.rowLimit
      for (index, step) in replay.machine.plan.steps.enumerated() {
        guard let all = byStep[step.id] else { continue }
        let groups = isLarge ? [0: all] : Dictionary(grouping: all) { $0.task.index }
        for (_, group) in groups.sorted(by: { $0.key < $1.key }) {
          let names = Set(group.compactMap(\.node?.rawValue)).sorted()
          let bars = group.map { attempt in
            let from = min(place(of: attempt.start), 996)
            return Bar(from: from, to: max(place(of: attempt.end), from + 4), style: attempt.style)
          }
          let seconds = group.filter { !$0.isUndo }.reduce(0) { $0 + $1.seconds }
          rows.append(
            Row(
              step: step.id, number: index + 1,
              place: briefList(ofNodes: names),
              took: isLarge && names.count > 1 ? "" : roughly(seconds), bars: bars))
        }
      }
    }
  }
}
