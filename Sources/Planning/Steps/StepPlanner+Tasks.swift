import Acts
import Expressions
import Model

/// Makes the tasks of a step, with their commands and files. Fills in all values that are known while planning.
extension StepPlanner {
  func tasks(_ forecast: inout Forecast) -> [PlannedTask] {
    var places: [PlannedTask.Place] = [.belay]
    if let at = step.at { places = self.places(of: at, mayBeEmpty: step.mayBeEmpty) }
    // A built-in act reads its node for the plan and for its undo, so that node cannot be chosen later.
    if step.kind.builtInAct != nil, let at = step.at, places.contains(where: { $0.name == nil }) {
      let nodes = selected(at, mayBeEmpty: step.mayBeEmpty)
      let healthy = nodes.filter { basis.observation?.membership?.member(of: $0)?.health == .healthy }
      places = (healthy + nodes).prefix(1).map { .node($0) }
    }
    var loops: [LoopBinding?] = [nil]
    if let each = step.each {
      loops = selected(each.over, mayBeEmpty: step.mayBeEmpty).map {
        LoopBinding(variable: each.variable, node: $0)
      }
    }
    var tasks: [PlannedTask] = []
    // `serial:` divides the nodes into batches. If there is only one node, it divides the elements of `each:`.
    let dividesNodes = places.count > 1
    let count = dividesNodes ? places.count : loops.count
    let batches = (step.serial ?? [.percent(100)]).batches(of: Array(0..<count)).enumerated()
      .flatMap { repeatElement($0.offset, count: $0.element.count) }
    for (placeIndex, place) in places.enumerated() {
      for (loopIndex, loop) in loops.enumerated() {
        var task = task(at: place, loop: loop, forecast)
        if let node = place.name, let act = task.act { forecast.apply(act, on: node) }
        task.batch = batches[dividesNodes ? placeIndex : loopIndex]
        tasks.append(task)
      }
    }
    return tasks
  }

  private func task(at place: PlannedTask.Place, loop: LoopBinding?, _ forecast: Forecast) -> PlannedTask {
    let local = scope.at(place.name, loop: loop)
    var task = PlannedTask(place: place, loop: loop, kind: .query)
    if let undo = step.undoCommand {
      // In an undo, `here` is the node where the undo runs.
      let there = placeOfUndo(undo.at) ?? place
      task.undo = command(undo.run, in: scope.at(there.name, loop: loop), isAfterAct: true)
    }
    if let act = step.kind.builtInAct {
      task.kind = act.planned(on: Site(planner: self, scope: local, forecast: forecast))
      task.become = step.become
      problems.report(act.problems(wipeable: basis.planner.system?.wipeable ?? [], local.preview))
    } else if case .run(let text) = step.kind {
      var command = command(text, in: local, isAfterAct: followsAnAct)
      if let stdin = step.stdin {
        command.stdin = parts(of: stdin, in: local)
        reportCode(in: stdin, of: command, in: local)
      }
      task.kind = .command(command)
    }
    return task
  }

  private struct Site: PlanningSite {
    let planner: StepPlanner
    let scope: Scope
    let forecast: Forecast

    private var observation: Observation? { planner.basis.observation }

    var node: NodeName? { scope.here }
    var isMember: Bool { node.flatMap { observation?.membership?.member(of: $0) } != nil }
    var followsAnAct: Bool { planner.followsAnAct }
    var isDeferred: Bool {
      planner.step.unreachable == .later && observation?.unreachableNodes.contains { $0 == node } == true
    }

    func parts(of text: ScalarText) -> [PlannedTextPart] { planner.parts(of: text, in: scope) }
    func value(of text: ScalarText) -> Value? {
      guard let path = text.wholeReference else { return nil }
      planner.rely(on: path, in: scope)
      return scope.value(at: path)
    }
    func refuse(_ reason: String, on node: NodeName?) {
      planner.problems.refuse(planner.step.id, (node.map { "\($0): " } ?? "") + reason)
    }
  }

  /// Reports a value in the standard input of a program, such as a shell, that may run it as code.
  private func reportCode(in stdin: ScalarText, of command: PlannedCommand, in local: Scope) {
    let programs = command.dataPrograms ?? []
    for reference in TextTemplate.parse(stdin.text).template.references {
      let isSecret = local.secret(at: reference.path) != nil
      guard isSecret || local.text(at: reference.path).flatMap({ specialCharacter(in: $0) }) != nil,
        let interpreter = ShellTemplate.parse(command.template).template.interpreter(programs: programs),
        !isSecret || isInterpreter(interpreter.name)
      else { continue }
      problems.report(
        "command",
        "\(interpreter.name) might run the value of ${\(reference.text)} in its standard input as code",
        at: stdin.location, help: interpreter.help)
    }
  }

  private func command(_ text: ScalarText, in local: Scope, isAfterAct: Bool) -> PlannedCommand {
    let template = ShellTemplate.parse(text.text).template
    var command = PlannedCommand(template: text.text)
    command.become = step.become
    let programs = basis.planner.system?.dataPrograms ?? []
    if !programs.isEmpty { command.dataPrograms = programs }
    if local.here != .controller, let before = basis.planner.system?.beforeRun {
      let own = local.forBeforeRun
      let values = ShellTemplate.parsedOnce(before).references.compactMap { reference in
        own.text(at: reference.path).map { (reference.text, $0) }
      }
      command.before = before
      if !values.isEmpty { command.beforeValues = Dictionary(values) { first, _ in first } }
    }
    for reference in template.references {
      let path = reference.path
      let value = local.text(at: path)
      // A check reads the results of its own run. In the plan, a size or a revision would make it stale at once.
      if local.isLate(path, isAfterAct: isAfterAct)
        || step.role != .act && path.first == "steps" && value != nil
      {
        command.late[reference.text] = .some(value)
      } else if let value {
        command.fixed[reference.text] = value
        rely(on: path, in: local)
      } else if path.count > 2, path[1] == "member", let name = local.text(at: [path[0], "name"]),
        let before = local.before, before.membership?.member(of: NodeName(name)) == nil
      {
        problems.refuse(
          step.id,
          before.membership == nil ? before.reasonForNoMembership : "\(name) is not a member of the cluster")
      } else {
        problems.reportMissing(reference, in: local, at: text)
      }
    }
    do {
      command.display = try template.display(programs: programs) { command.fixed[$0.text] }
      // Check the current text of late values too, to refuse a value that is not allowed before the run starts.
      _ = try template.display(programs: programs) { command.fixed[$0.text] ?? command.late[$0.text] ?? nil }
    } catch let error as ShellTemplate.RenderError {
      problems.report("command", error.message, at: text.location, help: error.help)
    } catch {
      problems.report("command", "\(error)", at: text.location)
    }
    return command
  }

  /// The checks of the run must not pass for one value, while an act uses another.
  private func rely(on path: [String], in local: Scope) {
    guard step.role == .act, path.count > 2, path[0] == "steps", let found = local.value(at: path) else {
      return
    }
    let value = Premises.FixedValue(check: local.stepID(path[1]), path: Array(path[2...]), value: found)
    if !problems.premises.values.contains(value) { problems.premises.values.append(value) }
  }

  /// Plans show files as a diff, so every value in a file must be known while planning.
  private func parts(of text: ScalarText, in local: Scope) -> [PlannedTextPart] {
    var parts: [PlannedTextPart] = []
    for part in TextTemplate.parse(text.text).template.parts {
      switch part {
      case .text(let text): parts.append(.text(text))
      case .reference(let reference, _, _):
        if let name = local.secret(at: reference.path) {
          parts.append(.secret(name))
        } else if let value = local.text(at: reference.path) {
          parts.append(.text(value))
          rely(on: reference.path, in: local)
        } else if reference.path.first == "steps" {
          // The diagnosis failed or has not run yet, so the draft shows the reference itself.
          parts.append(.text("${\(reference.text)}"))
          reportLateValue(reference, in: local, at: text)
        } else {
          problems.reportMissing(reference, in: local, at: text)
        }
      }
    }
    return parts
  }

  /// Reports a value that is known only after an act, because the plan cannot show it.
  private func reportLateValue(_ reference: Reference, in local: Scope, at text: ScalarText) {
    guard reference.path.count > 1, afterActs.contains(local.stepID(reference.path[1])) else { return }
    problems.report(
      "late-content", "${\(reference.text)} is known only after an act, but the plan must show this",
      at: text.location, help: "move its step before the first act, with `needs: []`")
  }
}
