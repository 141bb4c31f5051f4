import Expressions
import Model

/// A step as it will stand in the plan, with loops and calls expanded.
struct ExpandedStep {
  /// With its id in the plan.
  var step: Step
  var needs: [StepID]
  var locals: StepLocals?
  /// Why the step is skipped, if this was decided for its whole loop or call.
  var skipped: String?
  /// The confirmation phrases of the called runbooks around the step.
  var dangers: [String]
  var turn: PlannedTurn?
}

extension PlanDraft {
  /// Enough for a loop of twenty steps over a thousand nodes. Stops runbooks that call each other without end.
  private static let stepLimit = 20_000

  /// The context of a list of steps: what comes before it, and what its steps see.
  private struct Frame {
    var prefix = ""
    var entry: [StepID] = []
    var locals: StepLocals?
    var skipped: String?
    var dangers: [String] = []
    var turn: PlannedTurn?
    /// Whether the steps belong to a called runbook. Its caller decides what a failure undoes.
    var isCalled = false
  }

  private struct Expansion {
    /// The steps that must be done before the next one may start.
    var exits: [StepID]
    var names: [String: StepID]
  }

  mutating func expandSteps() {
    _ = expand(planner.runbook.steps, Frame())
    if expanded.count > Self.stepLimit {
      complain(
        "too-many-steps", "written out, the runbook has more than \(Self.stepLimit) steps",
        at: planner.runbook.location)
    }
  }

  /// Names may collide: `loop.n1.a` is step `a` on node `n1`, or a step on a node called `n1.a`.
  mutating func areNamesUnique() -> Bool {
    var names: Set<StepID> = []
    guard let second = expanded.first(where: { !names.insert($0.step.id).inserted })?.step else {
      return true
    }
    complain(
      "bad-name", "two steps of the plan would be called \"\(second.id)\"", at: second.location,
      help: "rename the step or its loop")
    return false
  }

  private mutating func expand(_ steps: [Step], _ outer: Frame) -> Expansion {
    guard let graph = StepGraph(steps.map { (id: $0.id, needs: $0.needs?.map(\.value)) }) else {
      complain("cycle", "the steps' needs form a cycle", at: planner.runbook.location)
      return Expansion(exits: outer.entry, names: [:])
    }
    var frame = outer
    var names: [String: StepID] = [:]
    for step in steps where !step.isLoop { names[step.id.rawValue] = StepID(outer.prefix + step.id.rawValue) }
    if frame.locals != nil { frame.locals?.steps.merge(names) { _, own in own } }
    var exits: [StepID: [StepID]] = [:]
    let byID = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    for id in graph.order {
      guard let step = byID[id], expanded.count <= Self.stepLimit else { continue }
      let needs = graph.needs[id] ?? []
      var inner = frame
      inner.entry = needs.isEmpty ? outer.entry : needs.flatMap { exits[$0] ?? [] }.withoutRepetitions
      exits[id] = expand(step, inner)
    }
    let needed = Set(graph.needs.values.joined())
    let ends = steps.map(\.id).filter { !needed.contains($0) }
    return Expansion(exits: ends.flatMap { exits[$0] ?? [] }.withoutRepetitions, names: names)
  }

  private mutating func expand(_ step: Step, _ frame: Frame) -> [StepID] {
    switch step.body {
    case .loop(let loop): return expand(loop, of: step, frame)
    case .call(let call): return expand(call, of: step, frame)
    default: return [add(step, frame)]
    }
  }

  private mutating func add(_ step: Step, _ frame: Frame) -> StepID {
    var step = step
    step.id = StepID(frame.prefix + step.id.rawValue)
    expanded.append(
      ExpandedStep(
        step: step, needs: frame.entry, locals: frame.locals, skipped: frame.skipped,
        dangers: step.role == .act ? frame.dangers : [], turn: frame.turn))
    notePlace(of: step.id, after: frame.entry, acts: step.role == .act)
    return step.id
  }

  private mutating func expand(_ loop: StepLoop, of step: Step, _ outer: Frame) -> [StepID] {
    var frame = inside(step, outer)
    var place = step
    place.id = StepID(outer.prefix + step.id.rawValue)
    var nodes = judging(frame) { $0.selected(loop.over, in: place) }
    if loop.isLeaderLast, let leader = facts.observation?.membership?.leader?.node {
      nodes = nodes.filter { $0 != leader } + nodes.filter { $0 == leader }
    }
    if nodes.isEmpty {
      // Keep one skipped step, so that the plan shows the empty loop.
      var nowhere = outer
      nowhere.skipped = frame.skipped ?? "no node is selected"
      let title = ScalarText("For each of \(loop.over.value)", at: step.location)
      return [add(Step(id: step.id, role: .diagnose, title: title, location: step.location), nowhere)]
    }
    for batch in loop.serial.batches(of: nodes) {
      var done: [StepID] = []
      for node in batch {
        var copy = frame
        copy.prefix = "\(frame.prefix)\(node)."
        var locals = outer.locals ?? StepLocals(inputs: planner.inputs, steps: [:])
        locals.inputs[loop.variable] = .node(node)
        copy.locals = locals
        if loop.onFailure == .pause, !frame.isCalled {
          copy.turn = PlannedTurn(id: StepID("\(frame.prefix)\(node)"), node: node)
        }
        done += expand(loop.steps, copy).exits
      }
      frame.entry = done.withoutRepetitions
    }
    return frame.entry
  }

  private mutating func expand(_ call: RunbookCall, of step: Step, _ outer: Frame) -> [StepID] {
    var frame = inside(step, outer)
    frame.isCalled = true
    let isLate = followsAnAct(StepID(outer.prefix + step.id.rawValue))
    frame.locals = judging(frame) { StepLocals(inputs: $0.inputs(of: call, isLate: isLate), steps: [:]) }
    enter(frame.locals)
    frame.dangers += judging(frame) { draft in
      call.runbook.danger.map { [draft.phrase($0, in: draft.scope)] } ?? []
    }
    let expansion = expand(call.runbook.steps, frame)
    guard !step.out.isEmpty else { return expansion.exits }
    var closing = outer
    closing.entry = expansion.exits
    closing.locals = frame.locals
    closing.locals?.steps = expansion.names
    closing.skipped = frame.skipped
    let results = Step(
      id: step.id, role: .diagnose,
      title: ScalarText("What \(call.name.value) found", at: step.location), location: step.location,
      out: step.out)
    return [add(results, closing)]
  }

  /// The frame for the steps of a loop or a call, without its own inputs.
  private mutating func inside(_ step: Step, _ outer: Frame) -> Frame {
    notePlace(of: StepID(outer.prefix + step.id.rawValue), after: outer.entry, acts: false)
    enter(outer.locals)
    var frame = outer
    frame.prefix = "\(outer.prefix)\(step.id)."
    // Conditions on a loop or a call can only use what is known while planning.
    if outer.skipped == nil, let when = step.when, case .skipped(let why) = condition(when, isSettled: true) {
      frame.skipped = why
    }
    return frame
  }

  /// Evaluates a part of a skipped loop or call without keeping its errors: it may name missing nodes or bad values.
  private mutating func judging<Result>(_ frame: Frame, _ look: (inout PlanDraft) -> Result) -> Result {
    if frame.skipped == nil { return look(&self) }
    var draft = self
    return look(&draft)
  }

  /// `isLate`: acts before the called runbook may change its nodes' member values.
  private mutating func inputs(of call: RunbookCall, isLate: Bool) -> [String: InputValue] {
    let given = Dictionary(call.arguments.map { ($0.name.value, $0.value) }) { first, _ in first }
    var values: [String: InputValue] = [:]
    for input in call.runbook.inputs {
      let text: String
      if let argument = given[input.name] {
        guard let written = written(argument, for: input, isLate: isLate) else { continue }
        text = written
      } else if let standard = input.defaultText {
        text = standard
      } else {
        continue
      }
      do throws(InputMisfit) {
        let value = try InputValue(text, for: input, in: planner.cluster)
        values[input.name] = value
        checkedInputs.append((input, value))
      } catch {
        complain(
          of: error.unknownNode?.rawValue ?? text, for: input, error.expected,
          at: given[input.name]?.location ?? input.location, help: error.help)
      }
    }
    return values
  }

  /// The text of a `with:` argument, as an operator would type it.
  private mutating func written(_ argument: ScalarText, for input: InputDeclaration, isLate: Bool) -> String?
  {
    let template = TextTemplate.parse(argument.text).template
    let isWhole = wholeReference(argument.text) != nil
    var isComplete = true
    let written = template.render { reference in
      let path = reference.path
      if isWhole, scope.isNoNode(at: path) { return InputDeclaration.noNode }
      if self.isLate(path, in: scope, isAfterAct: isLate) {
        complain(
          "late-argument", "${\(reference.text)} may change before \(input.name) is needed",
          at: argument.location, help: "pass the node itself; the called runbook can look up the value")
      } else if let text = scope.text(at: path) {
        guard isWhole, let number = scope.value(at: path), case .number = number else { return text }
        return InputValue.value(number).written(for: input.type)
      } else {
        complainOfMissingValue(reference, in: scope, at: argument)
      }
      isComplete = false
      return ""
    }
    return isComplete ? written : nil
  }
}

extension Step {
  fileprivate var isLoop: Bool { if case .loop = body { true } else { false } }
}

extension [StepID] {
  fileprivate var withoutRepetitions: [StepID] {
    var seen: Set<StepID> = []
    return filter { seen.insert($0).inserted }
  }
}
