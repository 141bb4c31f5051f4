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

/// A runbook as a flat list of steps: each loop is repeated for its nodes, and each call is replaced by its steps.
struct Expansion {
  /// In an order in which they can run; empty after an error.
  private(set) var steps: [ExpandedStep] = []
  /// The steps before which an act may run.
  private(set) var afterActs: Set<StepID> = []
  /// The inputs of called runbooks. The planner checks their nodes against the cluster's members.
  private(set) var arguments: [(InputDeclaration, InputValue)] = []

  private let basis: PlanBasis
  private let problems: PlanProblems
  private var expanded: [ExpandedStep] = []
  private var acts: Set<StepID> = []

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

  private struct Block {
    /// The steps that must be done before the next one may start.
    var exits: [StepID]
    var names: [String: StepID]
  }

  init(_ basis: PlanBasis, _ problems: PlanProblems) {
    (self.basis, self.problems) = (basis, problems)
    let runbook = basis.planner.runbook
    _ = expand(runbook.steps, Frame())
    if expanded.count > Self.stepLimit {
      problems.report(
        "too-many-steps", "written out, the runbook has more than \(Self.stepLimit) steps",
        at: runbook.location)
    }
    var byID: [StepID: ExpandedStep] = [:]
    // Names may collide: `loop.n1.a` is step `a` on node `n1`, or a step on a node called `n1.a`.
    if let second = expanded.first(where: { byID.updateValue($0, forKey: $0.step.id) != nil })?.step {
      problems.report(
        "bad-name", "two steps of the plan would be called \"\(second.id)\"", at: second.location,
        help: "rename the step or its loop")
    }
    // Report only the first errors: later ones would follow from the same wrong argument.
    guard !problems.hasErrors else { return }
    steps = StepGraph(expanded.map { ($0.step.id, $0.needs) }).order?.compactMap { byID[$0] } ?? []
  }

  private mutating func notePlace(of step: StepID, after needs: [StepID], acts isAct: Bool) {
    if isAct { acts.insert(step) }
    if needs.contains(where: { acts.contains($0) || afterActs.contains($0) }) { afterActs.insert(step) }
  }

  /// The planner for a loop or a call itself. A skipped one may name missing nodes or bad values, so its problems are dropped.
  private func planner(of step: Step, in outer: Frame, skipped: String?) -> StepPlanner {
    var step = step
    step.id = StepID(outer.prefix + step.id.rawValue)
    return StepPlanner(
      step: step, scope: basis.scope.inside(outer.locals), basis: basis,
      afterActs: afterActs.contains(step.id) ? [step.id] : [],
      problems: skipped == nil ? problems : PlanProblems())
  }

  private mutating func expand(_ steps: [Step], _ outer: Frame) -> Block {
    let graph = StepGraph(steps)
    guard let order = graph.order else {
      problems.report("cycle", "the steps' needs form a cycle", at: basis.planner.runbook.location)
      return Block(exits: outer.entry, names: [:])
    }
    var frame = outer
    var names: [String: StepID] = [:]
    for step in steps where step.loop == nil {
      names[step.id.rawValue] = StepID(outer.prefix + step.id.rawValue)
    }
    frame.locals?.steps.merge(names) { _, own in own }
    var exits: [StepID: [StepID]] = [:]
    let byID = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    for id in order {
      guard let step = byID[id], expanded.count <= Self.stepLimit else { continue }
      let needs = graph.needs[id] ?? []
      var inner = frame
      inner.entry = needs.isEmpty ? outer.entry : needs.flatMap { exits[$0] ?? [] }.withoutRepetitions
      exits[id] = expand(step, inner)
    }
    let needed = Set(graph.needs.values.joined())
    let ends = steps.map(\.id).filter { !needed.contains($0) }
    return Block(exits: ends.flatMap { exits[$0] ?? [] }.withoutRepetitions, names: names)
  }

  private mutating func expand(_ step: Step, _ frame: Frame) -> [StepID] {
    switch step.kind {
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
    var nodes = planner(of: step, in: outer, skipped: frame.skipped).selected(
      loop.over, mayBeEmpty: step.mayBeEmpty)
    if loop.isLeaderLast, let leader = basis.observation?.membership?.leader?.node {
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
        var locals = outer.locals ?? StepLocals(inputs: basis.scope.inputs, steps: [:])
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
    let planner = planner(of: step, in: outer, skipped: frame.skipped)
    let given = planner.arguments(of: call)
    if frame.skipped == nil { arguments += given }
    frame.locals = StepLocals(
      inputs: Dictionary(given.map { ($0.name, $1) }) { first, _ in first }, steps: [:])
    if let danger = call.runbook.danger {
      frame.dangers.append(basis.scope.inside(frame.locals).phrase(danger, planner.problems))
    }
    let expansion = expand(call.runbook.steps, frame)
    guard !step.out.isEmpty else { return expansion.exits }
    var closing = outer
    closing.entry = expansion.exits
    closing.locals = frame.locals
    closing.locals?.steps = expansion.names
    closing.skipped = frame.skipped
    let title = ScalarText("What \(call.name.value) found", at: step.location)
    var results = Step(id: step.id, role: .diagnose, title: title, location: step.location)
    results.out = step.out
    return [add(results, closing)]
  }

  /// The frame for the steps of a loop or a call, without its own inputs.
  private mutating func inside(_ step: Step, _ outer: Frame) -> Frame {
    notePlace(of: StepID(outer.prefix + step.id.rawValue), after: outer.entry, acts: false)
    var frame = outer
    frame.prefix = "\(outer.prefix)\(step.id)."
    // Conditions on a loop or a call can only use what is known while planning.
    if outer.skipped == nil,
      case .skipped(let why) = planner(of: step, in: outer, skipped: nil).condition(isSettled: true)
    {
      frame.skipped = why
    }
    return frame
  }
}

extension StepPlanner {
  fileprivate func arguments(of call: RunbookCall) -> [(InputDeclaration, InputValue)] {
    call.runbook.inputs.compactMap { input in
      let argument = call.arguments.first { $0.name.value == input.name }?.value
      let text = if let argument { written(argument, for: input) } else { input.defaultText }
      guard let text else { return nil }
      do throws(InputMisfit) {
        return (input, try InputValue(text, for: input, in: basis.planner.cluster))
      } catch {
        problems.report(
          error.unknownNode?.rawValue ?? text, for: input, error.expected,
          at: argument?.location ?? input.location, help: error.help)
        return nil
      }
    }
  }

  /// The text of a `with:` argument, as an operator would type it.
  private func written(_ argument: ScalarText, for input: InputDeclaration) -> String? {
    let template = TextTemplate.parse(argument.text).template
    let isWhole = argument.wholeReference != nil
    var isComplete = true
    let written = template.render { reference in
      let path = reference.path
      if isWhole, scope.isNoNode(at: path) { return InputDeclaration.noNode }
      if scope.isLate(path, isAfterAct: followsAnAct) {
        problems.report(
          "late-argument", "${\(reference.text)} may change before \(input.name) is needed",
          at: argument.location, help: "pass the node itself; the called runbook can look up the value")
      } else if let text = scope.text(at: path) {
        guard isWhole, let number = scope.value(at: path), case .number = number else { return text }
        return InputValue.value(number).written(for: input.type)
      } else {
        problems.reportMissing(reference, in: scope, at: argument)
      }
      isComplete = false
      return ""
    }
    return isComplete ? written : nil
  }
}
