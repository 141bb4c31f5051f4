import Acts
import Expressions
import Model

extension LintRule {
  static let stopWithoutEffect = LintRule(
    "stop-without-effect", severity: .error,
    help: "add `effect: { stop: \"${node}\" }` with the node that stops: belay then checks the quorum first",
    check: .runbook(findStopWithoutEffect))

  static let removeWithoutEffect = LintRule(
    "remove-without-effect", severity: .error,
    help: "add `effect: { remove: \"${node}\" }` with the node that leaves",
    check: .command(findRemoveWithoutEffect))

  static let addWithoutEffect = LintRule(
    "add-without-effect", severity: .error,
    help: "add `effect: { add-learner: \"${node}\" }`, or add-voter or promote",
    check: .command(findAddWithoutEffect))

  static let scaleWithoutEffect = LintRule(
    "scale-without-effect", severity: .error,
    help:
      "first remove the member (effect: remove), then declare what the scaling does (effect: start or stop)",
    check: .command(findScaleWithoutEffect))
}

extension LintCommand {
  /// The units that `systemctl` or `service` stops, restarts or kills.
  var stoppedUnits: [ShellCommand.Word] {
    let verbs: Set = [
      "stop", "restart", "try-restart", "kill", "reload-or-restart", "force-stop",
    ]
    switch program {
    case "systemctl"
    where verbs.contains(verb) || ["disable", "mask"].contains(verb) && option("--now") != nil:
      return Array(operands.dropFirst())
    case "service": return operands.count == 2 && verbs.contains(operands[1].text) ? [operands[0]] : []
    case "docker", "podman":
      return ["stop", "restart", "kill"].contains(verb) ? Array(operands.dropFirst()) : []
    default: return []
    }
  }
}

extension LintScript {
  func isOwnUnit(_ word: ShellCommand.Word) -> Bool {
    isUnit(word.text, naming: word.references, of: system, nodeDefaults)
  }
}

extension LintRunbook {
  /// Acts with `service:` that stop or restart a unit.
  var serviceStops: [(step: Step, unit: ScalarText, isOwn: Bool)] {
    let defaults = system?.nodeDefaults ?? []
    return steps.compactMap { step in
      guard case .builtIn(let act as ServiceAct) = step.kind, act.state == .stopped || act.state == .restarted
      else {
        return nil
      }
      let references = TextTemplate.parse(act.name.text).template.references
      return (step, act.name, isUnit(act.name.text, naming: references, of: runbook.system, defaults))
    }
  }

  /// Whether it selects only spares.
  fileprivate func isSpare(_ selector: Selector?) -> Bool {
    guard case .reference(let path)? = selector else { return selector == .spares }
    switch runbook.inputs.first(where: { [$0.name] == path })?.type {
    case .node(state: .spare?)?, .nodes(state: .spare?)?: return true
    default: return false
    }
  }

  /// Whether an earlier act has already stopped or removed this node.
  fileprivate func isGone(_ node: Selector?, before step: Step) -> Bool {
    steps.prefix { $0.location != step.location }.contains { earlier in
      guard let effect = earlier.effect, effect.target.value == node else { return false }
      return [.stop, .remove].contains(effect.kind)
    }
  }
}

/// Whether the unit belongs to the cluster: its name is the system's, or comes from the node's values.
private func isUnit(
  _ text: String, naming references: [Reference], of system: SystemName?, _ nodeDefaults: [NodeDefault]
) -> Bool {
  guard let system = system?.rawValue else { return false }
  let named = nodeDefaults.compactMap { entry -> String? in
    guard isUnitName(entry.name), case .text(let text) = entry.value else { return nil }
    return text.text
  }
  if references.contains(where: { isUnitName($0.path.last ?? "") }) { return true }
  let unit = text.hasSuffix(".service") ? String(text.dropLast(8)) : text
  return ([system] + named).contains { unit == $0 || unit.hasPrefix("\($0)-") || unit.hasPrefix("\($0)@") }
}

private func isUnitName(_ name: String) -> Bool { name.hasSuffix("unit") || name.hasSuffix("service") }

private func findStopWithoutEffect(_ runbook: LintRunbook) -> [LintFinding] {
  // Nodes that an earlier act has already stopped or removed.
  var gone: Set<Selector> = []
  let services = runbook.serviceStops.filter { stop in
    stop.isOwn && [nil, .start].contains(stop.step.effect?.kind) && !runbook.isSpare(stop.step.at?.value)
      && !runbook.isGone(stop.step.at?.value, before: stop.step)
  }.map { LintFinding("this stops a member, but no guard checks it", at: $0.unit.location) }
  return services
    + runbook.scripts.flatMap { script -> [LintFinding] in
      guard script.changes else { return [] }
      let isDeclared =
        script.effect.map { [.stop, .restart, .wipe, .remove].contains($0.kind) } ?? false
      let isGone = script.at.map(gone.contains) ?? false
      if script.part == .act, let effect = script.effect, [.stop, .remove].contains(effect.kind) {
        gone.insert(effect.target.value)
      }
      guard !isDeclared, !isGone else { return [] }
      return script.commands.flatMap { command -> [LintFinding] in
        if let finding = reboot(command, script) { return [finding] }
        return command.stoppedUnits.filter(script.isOwnUnit).map {
          script.finding("this stops a member, but no guard checks it", at: $0)
        }
      }
    }
}

private func reboot(_ command: LintCommand, _ script: LintScript) -> LintFinding? {
  let verbs: Set = ["reboot", "poweroff", "halt", "shutdown"]
  let name = command.program == "systemctl" ? command.verb : command.program
  guard verbs.contains(name), script.system != nil else { return nil }
  return script.finding(
    "this stops a member with its machine, but no guard checks it", at: command.words.first)
}

private func findRemoveWithoutEffect(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard script.changes, let change = MembershipCommand(command), change.kind == .remove,
    script.effect?.kind != .remove
  else { return [] }
  return [script.finding("this removes a member, but no guard checks it", at: change.word)]
}

private func findAddWithoutEffect(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard script.changes, let change = MembershipCommand(command), change.kind != .remove else { return [] }
  let expected: [Effect.Kind] =
    change.kind == .add ? [.addLearner, .addVoter, .join] : [.promote, .addVoter]
  guard script.effect.map({ !expected.contains($0.kind) }) ?? true else { return [] }
  let what = change.kind == .add ? "adds a member" : "adds a voter"
  let effects = expected.map { "`effect: { \($0.rawValue): \"${node}\" }`" }.joined(separator: ", or ")
  return [script.finding("this \(what), but no guard checks it", at: change.word, help: "add \(effects)")]
}

private func findScaleWithoutEffect(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard script.changes, script.effect == nil else { return [] }
  var word: ShellCommand.Word?
  switch command.program {
  case "kubectl": word = command.arguments.first { $0.text == "scale" }
  case "docker":
    let pairs = zip(command.arguments, command.arguments.dropFirst())
    word = pairs.first { $0.text == "service" && $1.text == "scale" }?.0
  case "helm":
    word = command.arguments.first { $0.text.hasPrefix("replicaCount=") || $0.text.contains("replicas=") }
  default: break
  }
  guard let word else { return [] }
  return [script.finding("this changes the number of running members, but no guard checks it", at: word)]
}
