import Expressions
import Model

/// The state of one planning: the scope for lookups and the problems found.
struct PlanDraft {
  let planner: Planner
  let facts: PlanningFacts
  /// The scope of the current step.
  private(set) var scope: Scope
  var diagnostics: [Diagnostic] = []
  var refusals: [Plan.Refusal] = []
  /// Files as the acts planned so far leave them.
  var written: [FilePlace: PreviousFile] = [:]
  /// Copied files as the acts planned so far leave them; the plan knows only their digests.
  var copied: [FilePlace: PathSight] = [:]
  /// Services as the acts planned so far leave them.
  var services: [Sight: ServiceStatus] = [:]
  var expanded: [ExpandedStep] = []
  /// The number of selections that belay could not resolve without the cluster's state. Each has refused the plan.
  var doubts = 0
  /// Inputs of called runbooks, checked later against the cluster's members.
  var checkedInputs: [(declaration: InputDeclaration, value: InputValue)] = []
  /// Members that the steps add or remove, including steps that are skipped because the change is in place.
  private(set) var changes = MembershipChanges()
  /// Sets, because every task looks its node up and an inventory may have a thousand nodes.
  let nodeNames: Set<NodeName>
  let memberNames: Set<NodeName>
  private var outermost: Scope
  private let runbookStart: SourceLocation
  private var acts: Set<StepID> = []
  private var followers: Set<StepID> = []

  init(planner: Planner, facts: PlanningFacts) {
    self.planner = planner
    self.facts = facts
    scope = Scope(planner, facts)
    outermost = scope
    nodeNames = Set((planner.cluster?.nodes ?? []).map(\.name))
    // Without a system belay cannot observe members, so the inventory decides.
    // The same holds for a diagnosis without an agreed membership: that is when it is needed most.
    let membership = facts.observation?.membership
    let isBelieved = planner.system == nil || planner.runbook.isDiagnosis && membership == nil
    memberNames = Set(
      isBelieved
        ? (planner.cluster?.nodes ?? []).filter { $0.state == .member }.map(\.name)
        : membership?.members.compactMap(\.node) ?? [])
    runbookStart = planner.runbook.location
  }

  /// The steps in an order in which they can run, with loops and calls expanded.
  mutating func steps() -> [PlannedStep] {
    checkInputs()
    expandSteps()
    // Report only the first errors: later ones would follow from the same wrong argument.
    guard !diagnostics.hasErrors, areNamesUnique(),
      let graph = StepGraph(expanded.map { (id: $0.step.id, needs: $0.needs) })
    else { return [] }
    let byID = Dictionary(expanded.map { ($0.step.id, $0) }) { first, _ in first }
    return graph.order.compactMap { id in byID[id].map { planned($0) } }
  }

  /// Checks every input again, because values may come from a saved plan or another program.
  private mutating func checkInputs() {
    for input in planner.runbook.inputs where input.type != .secret {
      guard let text = planner.inputs[input.name]?.written(for: input.type) else { continue }
      if let expected = input.mismatch(text) { complain(of: text, for: input, expected, at: input.location) }
    }
  }

  mutating func complain(
    of text: String, for input: InputDeclaration, _ expected: String, at place: SourceLocation,
    help: String? = nil
  ) {
    complain(
      "bad-argument", "\"\(input.name)\" must be \(expected), found \"\(text)\"", at: place, help: help)
  }

  mutating func enter(_ locals: StepLocals?) { scope = outermost.inside(locals) }

  mutating func notePlace(of step: StepID, after needs: [StepID], acts isAct: Bool) {
    if isAct { acts.insert(step) }
    if needs.contains(where: { acts.contains($0) || followers.contains($0) }) { followers.insert(step) }
  }

  /// Whether an act may run before this step and change what it uses.
  func followsAnAct(_ step: Step) -> Bool { followsAnAct(step.id) }
  func followsAnAct(_ step: StepID) -> Bool { followers.contains(step) }

  mutating func complain(_ code: String, _ message: String, at place: SourceLocation, help: String? = nil) {
    diagnostics.append(Diagnostic(.error, code, message, at: place, help: help))
  }

  private mutating func planned(_ expanded: ExpandedStep) -> PlannedStep {
    let step = expanded.step
    enter(expanded.locals)
    var result = PlannedStep(
      id: step.id, role: step.role, title: title(of: step), needs: expanded.needs,
      condition: expanded.skipped.map { .skipped(because: $0) } ?? condition(of: step), tasks: [],
      parse: step.parse, expect: step.expect?.text,
      out: Dictionary(step.out.map { ($0.name, $0.query.text) }) { first, _ in first },
      poll: step.poll.flatMap { poll($0) }, timeoutSeconds: 60, effect: nil, undo: .nothing,
      landed: step.landed?.text, isIdempotent: step.idempotent,
      retries: step.retries.map { retries($0) }, locals: expanded.locals,
      turn: expanded.turn, source: "\(step.location.file):\(step.location.line)")
    if let timeout = step.timeout, let seconds = seconds(timeout, at: step.location) {
      result.timeoutSeconds = seconds
    }
    if let effect = step.effect { noteChange(by: effect) }
    // A skipped step may name nodes that do not exist.
    if case .skipped = result.condition { return result }
    result.unreachable = step.unreachable
    result.tasks = tasks(of: step)
    if let values = fixedValues(of: step) { outermost.steps[step.id] = values }
    if result.tasks.isEmpty, step.mayBeEmpty {
      result.condition = .skipped(because: "no node is selected")
      return result
    }
    result.effect = step.effect.flatMap { effect($0) }
    result.tolerates = step.maxFailures?.count(of: result.tasks.count) ?? 0
    result.danger = dangers(of: step, expanded.dangers, result.tasks)
    result.undo = undo(of: step)
    if case .command(let undo)? = step.rollback {
      let within = undo.within.flatMap { seconds($0, at: step.location) } ?? 60
      result.undoCheck = undo.verify.map { .init(expect: $0.text, withinSeconds: within) }
      result.undoTimeoutSeconds = undo.timeout.flatMap { seconds($0, at: step.location) }
    }
    return result
  }

  /// The `out:` values of a step that needs only `$before` and `$inputs`. They cannot change, so later steps may use them
  /// in files and conditions, even if acts come first.
  private func fixedValues(of step: Step) -> Value.Object? {
    guard case .query = step.body, step.at == nil, step.poll == nil, !step.out.isEmpty,
      outermost.steps[step.id] == nil
    else { return nil }
    var values = Value.Object()
    for value in step.out {
      guard let query = try? Query.compile(value.query.text),
        query.variables.allSatisfy({ ["before", "inputs"].contains($0.name) && !$0.path.contains("member") }),
        // The time, and what the cluster says of a node, change during the run.
        !value.query.text.contains(/\b(now|member)\b/),
        // A null belongs to a step that fails. Its refusal says why; a complaint about a missing value would not help.
        let found = try? query.firstValue(.null, scope.bindings), found != .null
      else { return nil }
      values[value.name] = found
    }
    return values
  }

  private mutating func title(of step: Step) -> String {
    let template = TextTemplate.parse(step.title.text).template
    return template.render { scope.text(at: $0.path) ?? "${\($0.text)}" }
  }

  private mutating func condition(of step: Step) -> PlannedStep.Condition {
    step.when.map { condition($0, isSettled: !followsAnAct(step)) } ?? .always
  }

  /// `isSettled`: everything that the condition uses is known now.
  mutating func condition(_ when: ScalarText, isSettled: Bool) -> PlannedStep.Condition {
    do {
      let query = try Query.compile(when.text)
      let settled: Set<String> = ["before", "inputs"]
      guard isSettled || query.variables.allSatisfy({ settled.contains($0.name) }) else {
        return .when(when.text)
      }
      return try query.isTrue(.null, scope.bindings) ? .always : .skipped(because: "when: \(when.text)")
    } catch {
      complain("query", error.message, at: when.location(atByte: error.offset), help: error.help)
      return .always
    }
  }

  mutating func effect(_ effect: Effect) -> PlannedEffect? {
    node(of: effect.target).map { PlannedEffect(kind: effect.kind, node: $0) }
  }

  private mutating func noteChange(by effect: Effect) {
    switch effect.target.value {
    case .name(let name): changes.note(effect.kind, of: name)
    case .reference(let path):
      if let nodes = scope.nodes(at: path), nodes.count == 1 { changes.note(effect.kind, of: nodes[0]) }
    default: break
    }
  }

  private mutating func poll(_ poll: Poll) -> PlannedPoll? {
    guard let within = seconds(poll.within, at: runbookStart) else { return nil }
    let every = poll.every.flatMap { seconds($0, at: runbookStart) } ?? 1
    let progress = poll.progress.map { progress in
      PlannedPoll.Progress(
        left: progress.left.text,
        stalledSeconds: progress.stalled.flatMap { seconds($0, at: runbookStart) } ?? 30)
    }
    return PlannedPoll(
      withinSeconds: within, everySeconds: every, steady: poll.steady, progress: progress)
  }

  private mutating func retries(_ retries: Retries) -> PlannedRetries {
    let every = retries.every.flatMap { seconds($0, at: runbookStart) } ?? 1
    return PlannedRetries(times: retries.times, everySeconds: every)
  }

  private mutating func seconds(_ duration: DurationText, at place: SourceLocation) -> Double? {
    switch duration {
    case .literal(let duration): return duration.inSeconds
    case .reference(let text):
      let written = TextTemplate.parse(text.text).template.render {
        scope.text(at: $0.path) ?? "${\($0.text)}"
      }
      guard let duration = Duration(written: written) else {
        complain(
          "duration", "\"\(written)\" is not a duration", at: text.location, help: "write 30s, 2m or 1h")
        return nil
      }
      return duration.inSeconds
    }
  }

  private mutating func undo(of step: Step) -> PlannedUndo {
    guard let rollback = step.rollback else { return .nothing }
    switch rollback {
    case .implied: return ownUndo(of: step)
    case .covered(let by):
      let own = step.id.rawValue.split(separator: ".").dropLast() + [Substring(by.value.rawValue)]
      return .covered(by: StepID(own.joined(separator: ".")))
    case .none(let because): return .none(because: because)
    case .command(let undo):
      return .commands(effect: undo.effect.flatMap { effect($0) }, place: placeOfUndo(undo.at, of: step))
    }
  }

  /// The undo of an act with a built-in undo. Guards judge it too: a start undoes a stop, and a stop a start.
  private mutating func ownUndo(of step: Step) -> PlannedUndo {
    if case .file = step.body { return .restoreFile }
    if case .own(.edit) = step.body { return .restoreFile }
    let opposites: [Effect.Kind: Effect.Kind] = [.stop: .start, .start: .stop]
    let effect = step.effect.flatMap { self.effect($0) }
    return .restore(
      effect: effect.flatMap { effect in
        opposites[effect.kind].map { PlannedEffect(kind: $0, node: effect.node) }
      })
  }
}
