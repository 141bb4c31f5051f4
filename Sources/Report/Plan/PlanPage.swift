import Model
package import Planning

/// Everything that a review of a plan shows, in reading order. Terminal, Markdown and HTML output are all made from
/// this, so they show the same facts. Texts are raw: each format has one function that escapes control characters and
/// markup.
package struct PlanPage: Hashable, Sendable {
  var runbook: String
  var cluster: String?
  var summary: String
  var isApplicable: Bool
  var inputs: [Fact]
  var facts: [Fact]
  var notes: [Note]
  var steps: [StepPart]
  /// The membership before the run, and after each act that changes it.
  var membership: [TimelineEntry]
  package var review: PlanReview
  /// Shell code at the beginning of every command on a node.
  var beforeRun: [String]
  /// For example `4 acts, 5 checks`.
  var counts: String

  struct Fact: Hashable, Sendable {
    var label: String
    var text: String
    var tone: Paint.Tone?
    /// Whether the text is code.
    var isCode = false

    static let newLeaderLabel = "new leader"
  }

  /// Something that a reviewer must not miss.
  struct Note: Hashable, Sendable {
    enum Kind: String, Hashable, Sendable { case refused, danger, warning }
    var kind: Kind
    var text: String
  }

  struct StepPart: Hashable, Sendable {
    var number: Int
    var id: StepID
    var role: Step.Role
    var title: String
    /// Why the step is skipped; nil if it runs or may run.
    var skipped: String?
    var details: [Detail]
    var isIrreversible: Bool
    var isRefused: Bool
    var needs: [StepID]
    /// The nodes on which it runs; empty for a check without a command.
    var places: [String]
    /// The node for which a loop at the top of the runbook repeats this step.
    var loopNode: String?
    /// Whether it is the first final act. The plan shows the line above it.
    var drawsTheLine = false

    static let lineText = "From here on, belay does not roll back. After a failure or Ctrl-C, the run pauses."
  }

  enum Detail: Hashable, Sendable {
    case action(Action)
    case fact(Fact)
  }

  /// One command, built-in act or undo, on one node or the same on several nodes.
  struct Action: Hashable, Sendable {
    var place = ""
    /// The lines of a shell command, or the description of a built-in act.
    var lines: [String]
    var isScript = false
    /// Whether it is marked as the undo of its step.
    var isUndo = false
    /// The standard input of a command.
    var input: [String] = []
    /// The state that a built-in act finds.
    var before: Fact?
    /// Nil unless the act writes a file.
    var diff: [DiffLine]?
  }
}

extension PlanPage {
  package init(_ plan: Plan, _ review: PlanReview) {
    runbook = plan.runbook.rawValue
    cluster = plan.cluster?.rawValue
    summary = plan.summary
    isApplicable = plan.isApplicable
    self.review = review
    beforeRun = plan.beforeRun.map { $0.split(separator: "\n").map(String.init) } ?? []
    inputs = plan.inputs.sorted { $0.key < $1.key }.map { Fact(label: $0.key, text: $0.value.text) }
    facts = [plan.before.map(Fact.observed), plan.before.flatMap(Fact.reported)].compactMap(\.self)
    if let cluster, let depends = plan.depends {
      let others = depends.commaList
      facts.append(Fact(label: "locks", text: "\(cluster), and \(others), which it depends on"))
    }
    if let leader = Fact.newLeader(of: plan) { facts.append(leader) }
    facts.append(.state(of: plan))
    if let approval = plan.approval { facts.append(.approval(approval)) }
    if let estimate = review.estimate { facts.append(Fact(label: "takes", text: estimate.text)) }
    let known = Set(plan.steps.map(\.id))
    notes = plan.danger.map { [Note(kind: .danger, text: "to be confirmed as \"\($0)\"")] } ?? []
    notes += plan.refusals.filter { refusal in refusal.step.map { !known.contains($0) } ?? true }.map {
      Note(kind: .refused, text: $0.reason)
    }
    notes += plan.warnings.map { Note(kind: .warning, text: $0) }
    notes += (plan.safety?.concerns ?? []).map { Note(kind: .warning, text: $0.text) }
    membership = plan.timeline
    let steps = StepParts(plan, review)
    self.steps = plan.steps.enumerated().map { steps.part($1, number: $0 + 1) }
    if let line = plan.steps.firstIndex(where: { $0.isFinal == true }) {
      self.steps[line].drawsTheLine = true
    }
    let running = plan.steps.filter { !$0.isSkipped }
    let acts = running.count { $0.role == .act }
    counts = "\(counted(acts, "act")), \(counted(running.count - acts, "check"))"
  }
}

extension PlanPage.Fact {
  fileprivate static func state(of plan: Plan) -> Self {
    let count = plan.knownLater.count
    var texts = [plan.isApplicable ? "ready to apply" : "refused"]
    if count > 0 {
      texts.append("\(counted(count, "value is", plural: "values are")) known only during the run")
    }
    if plan.errored { texts.append("some facts could not be looked up") }
    return Self(label: "plan", text: texts.joined(separator: "; "), tone: plan.errored ? .error : nil)
  }

  /// Nil if the plan does not move leadership away from a member that leads now, or does not know where to.
  fileprivate static func newLeader(of plan: Plan) -> Self? {
    let moves = plan.steps.compactMap(\.effect).filter {
      $0.kind == .transferLeadership && plan.before?.membership?.member(of: $0.node)?.leads == true
    }
    let texts = moves.compactMap { move in move.other.map { "\($0), in place of \(move.node)" } }
    return texts.isEmpty
      ? nil : Self(label: newLeaderLabel, text: texts.withoutRepetitions.joined(separator: "; "))
  }

  fileprivate static func approval(_ approval: PlanApproval) -> Self {
    let author = approval.author.map { ", \($0)" } ?? ""
    return Self(
      label: "approval",
      text: "by \(approval.required) of \(approval.allowedSigners) besides its author\(author)",
      tone: .warning)
  }

  /// The agreed membership, or why there is none.
  fileprivate static func observed(_ observation: Observation) -> Self {
    guard let membership = observation.membership else {
      let why = observation.disagreements.joined(separator: "; ")
      return Self(label: "cluster", text: "not agreed on: \(why)", tone: .error)
    }
    let areHealthy = membership.members.allSatisfy { $0.health == .healthy } && membership.missing.isEmpty
    return Self(label: "observed", text: membership.overview, tone: areHealthy ? nil : .warning)
  }

  /// The nodes that gave no view, and other contradictions; nil if there are none.
  fileprivate static func reported(_ observation: Observation) -> Self? {
    let failures = observation.reports.compactMap { report -> String? in
      switch report.answer {
      case .view, .noView:
        report.why.map {
          report.state == .down
            ? "\(report.node) does not serve: \($0)" : "could not check \(report.node): \($0)"
        }
      case .unreachable: "\(report.node) is unreachable: \(report.why ?? "")"
      }
    }
    // Without a membership, `observed` already shows the disagreements.
    let problems = observation.membership == nil ? [] : observation.disagreements
    let evidence = failures + problems
    return evidence.isEmpty
      ? nil : Self(label: "evidence", text: evidence.joined(separator: "; "), tone: .warning)
  }
}

extension Membership {
  /// For example `n1 (leader), n2 unhealthy, n3 missing; term 4`.
  var overview: String {
    let texts = members.map { member in
      let marks = [
        member.isLeader ? "leader" : nil, member.isVoter ? nil : member.isObserver ? "observer" : "learner",
      ].compactMap(\.self)
      let text = member.label + (marks.isEmpty ? "" : " (\(marks.commaList))")
      return member.health == .healthy ? text : "\(text) \(member.health.rawValue)"
    }
    return "\((texts + missing.map { "\($0) missing" }).commaList); term \(term)"
  }
}
