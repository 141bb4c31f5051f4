import Expressions
import Model

/// Makes the tasks of a step, with their commands and files. Fills in all values that are known while planning.
extension PlanDraft {
  mutating func tasks(of step: Step) -> [PlannedTask] {
    var places: [PlannedTask.Place] = [.belay]
    if let at = step.at { places = self.places(of: at, in: step) }
    var loops: [LoopBinding?] = [nil]
    if let each = step.each {
      loops = selected(each.over, in: step).map { LoopBinding(variable: each.variable, node: $0) }
    }
    var tasks: [PlannedTask] = []
    // `serial:` divides the nodes into batches. If there is only one node, it divides the elements of `each:`.
    let dividesNodes = places.count > 1
    let count = dividesNodes ? places.count : loops.count
    var batches: [Int] = []
    for (batch, members) in (step.serial ?? [.percent(100)]).batches(of: Array(0..<count)).enumerated() {
      batches += members.map { _ in batch }
    }
    for (placeIndex, place) in places.enumerated() {
      for (loopIndex, loop) in loops.enumerated() {
        var task = task(of: step, at: place, loop: loop)
        task.batch = batches[dividesNodes ? placeIndex : loopIndex]
        tasks.append(task)
      }
    }
    return tasks
  }

  private mutating func task(of step: Step, at place: PlannedTask.Place, loop: LoopBinding?) -> PlannedTask {
    let here: NodeName? = if case .node(let name) = place { name } else { nil }
    let local = scope.at(here, loop: loop)
    var undo: PlannedCommand?
    if case .command(let command)? = step.rollback {
      // In an undo, `here` is the node where the undo runs.
      var there = here
      if let place = placeOfUndo(command.at, of: step) {
        there = if case .node(let name) = place { name } else { nil }
      }
      undo = self.command(command.run, in: scope.at(there, loop: loop), isAfterAct: true)
      undo?.become = step.become
    }
    let work: PlannedTask.Work =
      switch step.body {
      case .query, .loop, .call: .query
      case .run(let text): .command(command(text, of: step, in: local))
      case .file(let file): .file(self.file(file, in: local, on: here))
      case .own(let act): self.work(act, in: local, at: place, step: step)
      }
    var task = PlannedTask(place: place, loop: loop, work: work, undo: undo)
    task.become = if case .command = work { nil } else { step.become }
    remember(task)
    return task
  }

  private mutating func command(_ text: ScalarText, of step: Step, in local: Scope) -> PlannedCommand {
    var command = command(text, in: local, isAfterAct: followsAnAct(step))
    command.become = step.become
    if let stdin = step.stdin {
      command.stdin = parts(of: stdin, in: local)
      complainOfCode(in: stdin, of: command, in: local)
    }
    return command
  }

  /// Reports a value in the standard input of a program, such as a shell, that may run it as code.
  private mutating func complainOfCode(in stdin: ScalarText, of command: PlannedCommand, in local: Scope) {
    let programs = command.dataPrograms ?? []
    for reference in TextTemplate.parse(stdin.text).template.references {
      let isSecret = local.secret(at: reference.path) != nil
      guard isSecret || local.text(at: reference.path).flatMap({ specialCharacter(in: $0) }) != nil,
        let interpreter = ShellTemplate.parse(command.template).template.interpreter(programs: programs),
        !isSecret || isInterpreter(interpreter.name)
      else { continue }
      complain(
        "command",
        "\(interpreter.name) might run the value of ${\(reference.text)} in its standard input as code",
        at: stdin.location, help: interpreter.help)
    }
  }

  private mutating func command(_ text: ScalarText, in local: Scope, isAfterAct: Bool) -> PlannedCommand {
    let template = ShellTemplate.parse(text.text).template
    var command = PlannedCommand(template: text.text, fixed: [:], late: [:], display: "")
    let programs = planner.system?.dataPrograms ?? []
    if !programs.isEmpty { command.dataPrograms = programs }
    if local.here != .controller, let before = planner.system?.beforeRun?.text {
      let own = local.ofNodeAlone
      let values = ShellTemplate.parse(before).template.references.compactMap { reference in
        own.text(at: reference.path).map { (reference.text, $0) }
      }
      command.before = before
      if !values.isEmpty { command.beforeValues = Dictionary(values) { first, _ in first } }
    }
    for reference in template.references {
      let path = reference.path
      let value = local.text(at: path)
      if isLate(path, in: local, isAfterAct: isAfterAct) {
        command.late[reference.text] = .some(value)
      } else if let value {
        command.fixed[reference.text] = value
      } else {
        complainOfMissingValue(reference, in: local, at: text)
      }
    }
    do {
      command.display = try template.display(programs: programs) { command.fixed[$0.text] }
      // Check the current text of late values too, to refuse a value that is not allowed before the run starts.
      _ = try template.display(programs: programs) { command.fixed[$0.text] ?? command.late[$0.text] ?? nil }
    } catch let error as ShellTemplate.RenderError {
      complain("command", error.message, at: text.location, help: error.help)
    } catch {
      complain("command", "\(error)", at: text.location)
    }
    return command
  }

  /// Whether the value may change before the command runs. If so, belay looks it up again right before the command.
  /// `isAfterAct`: an act may run before the command.
  func isLate(_ path: [String], in local: Scope, isAfterAct: Bool) -> Bool {
    switch path.first {
    case "run", "leader", "cluster": return true
    case "steps":
      // A diagnosis that failed has no values. Its own message says why, so do not report a missing value too.
      guard path.count > 1 else { return true }
      return local.value(at: Array(path.prefix(2))) == nil
    case "before": return false
    default:
      // The leader, or the node that `any` picks, is known only when the step starts.
      let isOpen = local.here == nil && local.value(at: Array(path.prefix(1))) == nil
      if isOpen, path.first == "here" || path.first == "node" { return true }
      return isAfterAct && path.dropFirst(Scope.depthOfRoot(path)).first == "member"
    }
  }

  mutating func complainOfMissingValue(_ reference: Reference, in local: Scope, at text: ScalarText) {
    let parent = local.value(at: Array(reference.path.dropLast()))?.objectValue?.keys ?? []
    let near = didYouMean(reference.path.last ?? "", among: parent)
    complain(
      "missing-value", "nothing is at ${\(reference.text)}", at: text.location,
      help: near
        ?? "give it a value in the inventory or in the system's `node:` defaults")
  }

  private mutating func file(_ act: FileAct, in local: Scope, on node: NodeName?) -> PlannedFile {
    let path = text(act.path, in: local)
    let parts = parts(of: act.content, in: local)
    let previous = previous(path, on: node)
    return PlannedFile(
      path: path, content: parts.shown, mode: act.mode, owner: act.owner,
      previous: parts.holdsSecrets ? previous.redacted(against: parts.shown) : previous,
      parts: parts.holdsSecrets ? parts : nil)
  }

  /// The file as it will be when the step starts, if the plan knows it.
  func previous(_ path: String, on node: NodeName?) -> PreviousFile {
    guard let node else { return .unknown }
    let place = FilePlace(node: node, path: path)
    return written[place] ?? facts.files[place] ?? .unknown
  }

  /// Like `previous`, but without the content.
  func sight(_ path: String, on node: NodeName?) -> PathSight? {
    let place = node.map { FilePlace(node: $0, path: path) }
    if let copied = place.flatMap({ copied[$0] }) { return copied }
    if let written = place.flatMap({ written[$0] }) { return PathSight(written) }
    return facts.path(path, on: node)
  }

  /// Records the state after the task, for later acts on the same file or service.
  mutating func remember(_ task: PlannedTask) {
    guard case .node(let node) = task.place else { return }
    switch task.work {
    case .file(let file):
      let place = FilePlace(node: node, path: file.path)
      remember(file, at: place)
      copied[place] = nil
    case .copy(let copy):
      let place = FilePlace(node: node, path: copy.path)
      copied[place] = copy.after
      written[place] = .unknown
    case .service(let service): services[.service(node, service.name)] = service.after
    case .command, .moveAside, .wipe, .query: break
    }
  }

  private mutating func remember(_ file: PlannedFile, at place: FilePlace) {
    guard file.parts == nil else {
      written[place] = .unknown
      return
    }
    var mode = file.mode ?? "0644"
    var owner = file.owner ?? ""
    if case .present(_, let oldMode, let oldOwner) = file.previous {
      mode = file.mode ?? oldMode
      owner = file.owner ?? oldOwner
    } else if case .unknown = file.previous {
      written[place] = .unknown
      return
    }
    written[place] = .present(content: file.content, mode: mode, owner: owner)
  }

  /// The path if the text is exactly one reference.
  func wholeReference(_ text: String) -> [String]? {
    let parts = TextTemplate.parse(text).template.parts
    guard parts.count == 1, case .reference(let reference, _, _) = parts[0] else { return nil }
    return reference.path
  }

  /// Plans show files as a diff, so every value in a file must be known while planning.
  mutating func text(_ text: ScalarText, in local: Scope) -> String {
    parts(of: text, in: local).shown
  }

  private mutating func parts(of text: ScalarText, in local: Scope) -> [PlannedTextPart] {
    var parts: [PlannedTextPart] = []
    for part in TextTemplate.parse(text.text).template.parts {
      switch part {
      case .text(let text): parts.append(.text(text))
      case .reference(let reference, _, _):
        if let name = local.secret(at: reference.path) {
          parts.append(.secret(name))
        } else if let value = local.text(at: reference.path) {
          parts.append(.text(value))
        } else if reference.path.first == "steps" {
          // The diagnosis failed or has not run yet, so the draft shows the reference itself.
          parts.append(.text("${\(reference.text)}"))
          complainOfLateValue(reference, in: local, at: text)
        } else {
          complainOfMissingValue(reference, in: local, at: text)
        }
      }
    }
    return parts
  }

  /// Reports a value that is known only after an act, because the plan cannot show it.
  private mutating func complainOfLateValue(_ reference: Reference, in local: Scope, at text: ScalarText) {
    guard reference.path.count > 1, followsAnAct(local.stepID(reference.path[1])) else { return }
    complain(
      "late-content", "${\(reference.text)} is known only after an act, but the plan must show this",
      at: text.location, help: "move its step before the first act, with `needs: []`")
  }
}
