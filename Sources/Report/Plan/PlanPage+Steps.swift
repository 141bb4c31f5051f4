import Model
import Planning
import Platform

/// Makes the page's steps. Indexes the plan once instead of searching it for each step.
struct StepParts {
  private let refusals: [StepID?: [Plan.Refusal]]
  private let timeline: [StepID?: [TimelineEntry]]
  private let times: [StepID: [TimeEstimate.StepTime]]
  private let nodes: Set<Substring>
  private let steps: [PlannedStep]

  init(_ plan: Plan, _ review: PlanReview) {
    refusals = Dictionary(grouping: plan.refusals, by: \.step)
    timeline = Dictionary(grouping: plan.timeline, by: \.step)
    times = Dictionary(grouping: review.estimate?.steps ?? [], by: \.step)
    nodes = Set(plan.nodes.map { $0.name.rawValue[...] })
    steps = plan.steps
  }

  func part(_ step: PlannedStep, number: Int) -> PlanPage.StepPart {
    var part = PlanPage.StepPart(
      number: number, id: step.id, role: step.role, title: step.title, details: [],
      isIrreversible: false, isRefused: refusals[step.id] != nil, needs: step.needs,
      places: step.places, loopNode: loopNode(step.id))
    if case .skipped(let because) = step.condition {
      part.skipped = because
      return part
    }
    if case .none = step.undo { part.isIrreversible = true }
    part.details = order(of: step, number) + actions(of: step) + facts(of: step) + verdict(on: step)
    part.details += undo(of: step)
    return part
  }

  /// The node in `LOOP.NODE.STEP`. Names of nodes may have dots too.
  private func loopNode(_ id: StepID) -> String? {
    let text = id.rawValue
    guard let first = text.firstIndex(of: ".") else { return nil }
    let rest = text[text.index(after: first)...]
    return rest.indices.lazy.filter { rest[$0] == "." }.map { rest[..<$0] }.first(where: nodes.contains).map(
      String.init)
  }

  /// When the step starts, unless it simply follows the step above it.
  private func order(of step: PlannedStep, _ number: Int) -> [PlanPage.Detail] {
    var facts: [PlanPage.Detail] = []
    if step.needs != (number > 1 ? [steps[number - 2].id] : []) {
      facts.append(step.needs.isEmpty ? fact("starts", "at once") : fact("after", step.needs.commaList))
    }
    if case .when(let query) = step.condition {
      facts.append(fact("only when", oneLine(query), tone: .warning, isCode: true))
      facts.append(fact("decided", "when its turn comes"))
    }
    return facts
  }

  private func actions(of step: PlannedStep) -> [PlanPage.Detail] {
    let hasBatches = step.tasks.contains { $0.batch > 0 }
    var details: [PlanPage.Detail] = []
    var batch: Int?
    for task in step.tasks {
      guard var action = PlanPage.Action(task.kind) else { continue }
      if hasBatches, task.batch != batch { details.append(fact("batch", "\(task.batch + 1)")) }
      batch = task.batch
      action.place = task.placeText
      if case .action(let last)? = details.last, let both = last.merged(with: action) {
        details[details.count - 1] = .action(both)
      } else {
        details.append(.action(action))
      }
    }
    return details
  }

  private func facts(of step: PlannedStep) -> [PlanPage.Detail] {
    var facts: [PlanPage.Detail] = []
    if let expect = step.expect { facts.append(fact("expects", oneLine(expect), isCode: true)) }
    if let poll = step.poll {
      var text = roughly(poll.withinSeconds)
      if poll.steady > 1 { text += ", \(poll.steady) times in a row" }
      if let progress = poll.progress, progress.stalledSeconds < poll.withinSeconds {
        text += "; fails without progress for \(roughly(progress.stalledSeconds))"
      }
      facts.append(fact("within", text))
    }
    if let retries = step.retries {
      let often = "\(retries.times) more times, \(roughly(retries.everySeconds)) apart"
      facts.append(fact("tried", "\(often), if it fails without effect"))
    }
    if step.unreachable == .later {
      let when = step.role == .act ? "by `belay resume`" : "before the next act there"
      facts.append(fact("later", "if its node cannot be reached, \(when)"))
    }
    if step.unreachable == .skip { facts.append(fact("skips", "a node that is unreachable")) }
    if step.tolerates > 0 {
      facts.append(fact("tolerates", "\(step.tolerates) of \(step.tasks.count) that fail"))
    }
    if let time = times[step.id]?.first {
      facts.append(fact("took", "\(roughly(time.seconds)) in \(counted(time.runs, "earlier run"))"))
    }
    for phrase in step.danger ?? [] {
      facts.append(fact("danger", "to be confirmed as \"\(phrase)\"", tone: .error))
    }
    return facts
  }

  /// The guard's verdict with its numbers.
  private func verdict(on step: PlannedStep) -> [PlanPage.Detail] {
    let refused = (refusals[step.id] ?? []).map { refusal in
      fact(
        "refused",
        refusal.reason.replacing("\n", with: "; ") + (refusal.verdict.map { " (\($0.evidence))" } ?? ""),
        tone: .error)
    }
    if !refused.isEmpty { return refused }
    guard let effect = step.effect else { return [] }
    let change = "\(effect.kind.rawValue) \(effect.node)"
    let entries = timeline[step.id] ?? []
    let quorum = entries.compactMap(\.verdict).first.map {
      fact("guard", "\(change): \($0.reason) (\($0.evidence))", tone: .good)
    }
    let declared = (entries.first?.declared ?? []).map {
      fact("guard", $0.text, tone: $0.decision == .allow ? .good : .warning)
    }
    return [quorum ?? fact("effect", change)] + declared
  }

  private func undo(of step: PlannedStep) -> [PlanPage.Detail] {
    switch step.undo {
    case .nothing where step.effect?.kind.needsNoUndo == true:
      return [fact("undo", "none needed: leadership moves by itself")]
    case .nothing: return []
    case .covered(let by): return [fact("undo", "covered by the undo of \(by)")]
    case .none(let because):
      return [fact("irreversible", because, tone: .error)]
    case .commands, .restoreFile, .restore:
      let limit = step.undoTimeoutSeconds.map { "times out after \(Int($0.rounded(.up))) s" }
      let check = step.undoCheck.map {
        "expects within \(Int($0.withinSeconds.rounded(.up))) s: \($0.expect)"
      }
      return step.undoActions.map { .action(PlanPage.Action($0, isUndo: true)) }
        + [limit, check].compactMap(\.self).map { fact("undo", $0) }
    }
  }
}

private func fact(_ label: String, _ text: String, tone: Paint.Tone? = nil, isCode: Bool = false)
  -> PlanPage.Detail
{
  .fact(PlanPage.Fact(label: label, text: text, tone: tone, isCode: isCode))
}

extension GuardVerdict {
  /// For example `before it 3 of 3 healthy, quorum 2`.
  fileprivate var evidence: String {
    "before it \(healthy) of \(voters) healthy, quorum \(quorumBefore)"
  }
}

/// Joins the lines of a query.
private func oneLine(_ text: String) -> String {
  text.split(whereSeparator: \.isNewline).map { $0.drop { $0 == " " } }.joined(separator: " ")
}
