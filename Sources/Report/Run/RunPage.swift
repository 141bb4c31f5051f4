package import Execution
import Model
import Planning
package import Platform

/// Everything that a review of a run shows, in reading order. HTML and Markdown are made from this. Texts are raw: each
/// format escapes them.
package struct RunPage: Sendable {
  typealias Fact = PlanPage.Fact

  var title: String
  var summary: String
  /// The state as in `belay runs`, and what happened.
  var state: String
  var tone: Paint.Tone
  var happened: String
  var facts: [Fact]
  var undone: [String]
  /// Pending acts and undos, each with its command if there is one.
  var left: [(text: String, command: String?)]
  /// Further things to do, such as a change of the inventory.
  var todo: [String]
  /// The next command to type.
  var next: String?
  /// What runs now and next, as a terminal shows it.
  var progress: [String] = []
  var steps: [StepPart]
  var timeline: Timeline
  /// Each time that the members, their votes or their health changed.
  var membership: [Change]
  var approvals: [Fact]
  /// All events, one on each line.
  var log: [String]
  /// The results of the journal's verification.
  var journal: [Fact]

  struct Change: Sendable {
    var time: String
    /// Its place on the timeline, from 0 to 1000.
    var place: Int
    /// The act or undo before this observation.
    var after: String
    var standing: TimelineEntry
  }

  /// `journal`: the results of the journal's verification.
  package init(_ replay: RunLog.Replay, journal: [(label: String, text: String)]) {
    let (machine, start) = (replay.machine, replay.start)
    let plan = machine.plan
    title = "Run: \(plan.title)"
    summary = plan.summary
    state = machine.stateText
    tone =
      switch machine.exitCode {
      case .done: .good
      case .rolledBack, nil: .warning
      default: .error
      }
    let closing = replay.summary()
    happened = closing.happened
    (undone, todo) = (closing.undone, closing.todo ?? [])
    if let code = machine.exitCode {
      next = machine.hasPendingWork ? machine.summary(exit: code, run: start.run).next : nil
    } else {
      next = replay.continuation
    }
    left =
      machine.hasPendingWork || machine.restoration != nil
      ? machine.pendingWork.map { ($0.text, $0.command) } : []
    let attempts = Attempt.all(in: replay.events)
    timeline = Timeline(replay, attempts)
    facts = [
      Fact(label: "started", text: timeline.started), Fact(label: "took", text: timeline.took),
      Fact(label: "by", text: "\(start.operatorName) on \(start.host), belay \(start.belay)"),
    ]
    facts += plan.inputs.sorted { $0.key < $1.key }.map { Fact(label: $0.key, text: $0.value.text) }
    facts += [
      Fact(label: "run", text: start.run.rawValue, isCode: true),
      Fact(label: "plan", text: start.planDigest, isCode: true),
    ]
    steps = StepPart.all(replay, attempts)
    membership = Change.all(in: replay, on: timeline)
    approvals = replay.events.compactMap { _, event in Fact(approval: event) }
    let progress = ProgressText(plan: plan, paint: Paint(isOn: false), isVerbose: false)
    log = replay.events.flatMap { time, event in
      progress.line(for: event, at: time)?.split(separator: "\n").map(String.init) ?? []
    }
    self.journal = journal.map { label, text in
      Fact(label: label, text: text, tone: label == "found" ? .error : nil)
    }
  }
}

extension RunPage {
  /// For a run that may be going on. Its journal alone looks like that of an interrupted run.
  package mutating func showProgress(of replay: RunLog.Replay, at now: Timestamp) {
    guard state == "not ended", replay.machine.stopReason == nil, let first = replay.events.first,
      let last = replay.events.last
    else { return }
    var live = LiveProgress(
      machine: RunMachine(plan: replay.start.plan), paint: Paint(isOn: false), interrupt: nil, at: 0)
    for (time, event) in replay.events { _ = live.take(event, at: seconds(from: first.time, to: time)) }
    progress = live.area(at: seconds(from: first.time, to: now), width: 160)
    happened = "Its last event was \(roughly(seconds(from: last.time, to: now))) ago."
    next = "belay watch \(replay.start.run)"
    (left, todo) = ([], [])
  }
}

extension RunPage.Change {
  fileprivate static func all(in replay: RunLog.Replay, on timeline: RunPage.Timeline) -> [Self] {
    var changes: [Self] = []
    var after = "before the run"
    func note(_ membership: Membership, at time: Timestamp) {
      let standing = TimelineEntry(membership, after: nil)
      guard changes.last?.standing != standing else { return }
      changes.append(
        Self(time: clock(time), place: timeline.place(of: time), after: after, standing: standing))
    }
    if let first = replay.events.first?.time, let before = replay.machine.plan.before?.membership {
      note(before, at: first)
    }
    for (time, event) in replay.events {
      switch event {
      case .observed(_, let observation):
        if let membership = observation.membership { note(membership, at: time) }
      case .intended(let task, _, _, _) where replay.machine.plan.step(task.step)?.role == .act:
        after = task.step.rawValue
      case .undoIntended(let task, _, _, _): after = "undo of \(task.step)"
      default: break
      }
    }
    return changes
  }
}

extension RunPage.Fact {
  /// Nil for an event without a signature or an answer of an operator.
  fileprivate init?(approval event: RunEvent) {
    switch event {
    case .signed(let signature):
      self.init(
        label: signature.purpose == .author ? "planned by" : "approved by",
        text: "\(signature.person), key \(signature.fingerprint)")
    case .confirmed(let phrase, let by): self.init(label: "confirmed", text: "\(phrase), by \(by)")
    case .answered(let step, let approved, let by, let why):
      self.init(
        label: step.rawValue,
        text: "\(approved ? "approved" : "denied") by \(by)\(why.isEmpty ? "" : ": \(why)")",
        tone: approved ? .good : .error)
    case .ruled(let task, let ruling, let by, let because):
      self.init(label: task.step.rawValue, text: "settled as \(ruling.rawValue) by \(by): \(because)")
    case .skipped(let turn, let by, let because):
      self.init(label: turn.rawValue, text: "left out by \(by): \(because)")
    case .moved(let old, let new): self.init(label: "moved", text: "from \(old) to \(new)")
    case .resumed(let by): self.init(label: "resumed", text: "by \(by)")
    case .reopened(let by, let why): self.init(label: "rollback", text: "started by \(by): \(why)")
    default: return nil
    }
  }
}

/// The time of day, in UTC.
func clock(_ time: Timestamp) -> String { String(time.description.dropFirst(11).prefix(8)) }
