import Acts
import Expressions
import Model

/// Plans one step in its scope.
struct StepPlanner {
  /// With its id in the plan.
  let step: Step
  let scope: Scope
  let basis: PlanBasis
  /// The steps before which an act may run.
  let afterActs: Set<StepID>
  let problems: PlanProblems

  /// Whether an act may run before this step and change what it uses.
  var followsAnAct: Bool { afterActs.contains(step.id) }

  func planned(as expanded: ExpandedStep, _ forecast: inout Forecast) -> PlannedStep {
    var result = PlannedStep(
      id: step.id, role: step.role, title: scope.preview(step.title), needs: expanded.needs,
      condition: expanded.skipped.map { .skipped(because: $0) } ?? condition(isSettled: !followsAnAct),
      tasks: [],
      parse: step.parse, expect: step.expect?.text, otherwise: step.otherwise?.text,
      out: Dictionary(step.out.map { ($0.name, $0.query.text) }) { first, _ in first },
      poll: poll, timeoutSeconds: seconds(step.timeout) ?? 60, undo: .nothing,
      landed: step.landed?.text, isIdempotent: step.idempotent,
      retries: step.retries.map { PlannedRetries(times: $0.times, everySeconds: seconds($0.every) ?? 1) },
      locals: expanded.locals, turn: expanded.turn, source: "\(step.location.file):\(step.location.line)")
    // A skipped step may name nodes that do not exist.
    if result.isSkipped { return result }
    result.unreachable = step.unreachable
    result.findsLoss = step.findsLoss ? true : nil
    result.tasks = tasks(&forecast)
    if result.tasks.isEmpty, step.mayBeEmpty {
      result.condition = .skipped(because: "no node is selected")
      return result
    }
    result.effect = step.effect.flatMap(effect)
    result.tolerates = step.maxFailures?.count(of: result.tasks.count) ?? 0
    let dangers =
      expanded.dangers
      + result.tasks.compactMap { task in
        step.danger.map { scope.at(task.place.name, loop: task.loop).phrase($0, problems) }
      }
    result.danger = dangers.isEmpty ? nil : dangers.withoutRepetitions
    result.undo = undo(of: result.effect)
    if let undo = step.undoCommand {
      result.undoCheck = undo.verify.map { .init(expect: $0.text, withinSeconds: seconds(undo.within) ?? 60) }
      result.undoTimeoutSeconds = seconds(undo.timeout)
    }
    return result
  }

  /// The `out:` values of a step that needs only `$before` and `$inputs`. They cannot change, so later steps may use them
  /// in files and conditions, even if acts come first.
  var fixedValues: Value.Object? {
    guard case .query = step.kind, step.at == nil, step.poll == nil, !step.out.isEmpty,
      scope.steps[step.id] == nil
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

  /// `isSettled`: everything that the condition uses is known now.
  func condition(isSettled: Bool) -> PlannedStep.Condition {
    guard let when = step.when else { return .always }
    do {
      let query = try Query.compile(when.text)
      let settled: Set<String> = ["before", "inputs"]
      guard isSettled || query.variables.allSatisfy({ settled.contains($0.name) }) else {
        return .when(when.text)
      }
      let bindings = scope.bindings
      let runs = try query.isTrue(.null, bindings)
      // An early draft lacks the results of some steps.
      if query.variables.allSatisfy({ $0.name != "steps" || bindings["steps"]?.at($0.path.prefix(1)) != nil }
      ),
        case .failure(let error) = Result(catching: { () throws(QueryError) in
          try query.answer(.null, bindings)
        })
      {
        problems.refuse(step.id, "when: \(error.message)")
      }
      // A check that runs without need does no harm.
      if !runs || step.role == .act, query.namesOfSteps.contains(where: { bindings["steps"]?[$0] != nil }) {
        let locals = StepLocals(inputs: scope.inputs, steps: scope.stepNames)
        problems.premises.conditions.append(
          .init(step: step.id, when: when.text, isTrue: runs, locals: locals))
      }
      return runs ? .always : .skipped(because: "when: \(when.text)")
    } catch {
      problems.report("query", error.message, at: when.location(atByte: error.offset), help: error.help)
      return .always
    }
  }

  private func effect(_ effect: Effect) -> PlannedEffect? {
    let other = effect.other.map { NodeName(scope.preview($0)) }.flatMap {
      basis.nodes.contains($0) ? $0 : nil
    }
    var planned = node(of: effect.target).map { PlannedEffect(kind: effect.kind, node: $0, other: other) }
    if other == nil, effect.kind == .transferLeadership { planned?.lateOther = effect.other?.wholeReference }
    return planned
  }

  /// The node of the step's effect, even if the step is skipped.
  var subject: NodeName? {
    switch step.effect?.target.value {
    case .name(let name)?: name
    case .reference(let path)?: scope.nodes(at: path).flatMap { $0.count == 1 ? $0[0] : nil }
    default: nil
    }
  }

  private var poll: PlannedPoll? {
    guard let poll = step.poll, let within = seconds(poll.within) else { return nil }
    return PlannedPoll(
      withinSeconds: within, everySeconds: seconds(poll.every) ?? 1, steady: poll.steady,
      progress: poll.progress.map { .init(left: $0.left.text, stalledSeconds: seconds($0.stalled) ?? 30) })
  }

  private func seconds(_ duration: DurationText?) -> Double? {
    switch duration {
    case nil: return nil
    case .literal(let duration): return duration.inSeconds
    case .reference(let text):
      let written = scope.preview(text)
      if let duration = Duration(written: written) { return duration.inSeconds }
      problems.report(
        "duration", "\"\(written)\" is not a duration", at: text.location, help: "write 30s, 2m or 1h")
      return nil
    }
  }

  private func undo(of planned: PlannedEffect?) -> PlannedUndo {
    guard let rollback = step.rollback else { return .nothing }
    switch rollback {
    case .implied where step.kind.builtInAct is FileAct: return .restoreFile
    case .implied:
      // Guards judge a built-in undo too: a start undoes a stop, and a stop undoes a start.
      guard let planned, [.start, .stop].contains(planned.kind) else { return .restore(effect: nil) }
      return .restore(effect: PlannedEffect(kind: planned.kind == .stop ? .start : .stop, node: planned.node))
    case .covered(let by):
      let own = step.id.rawValue.split(separator: ".").dropLast() + [Substring(by.value.rawValue)]
      return .covered(by: StepID(own.joined(separator: ".")))
    case .none(let because): return .none(because: because)
    case .command(let undo):
      return .commands(effect: undo.effect.flatMap(effect), place: placeOfUndo(undo.at))
    }
  }
}
