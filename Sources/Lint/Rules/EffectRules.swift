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
    let defaults = system?.defaultsWithUnit ?? []
    return steps.compactMap { step in
      guard case .builtIn(let act as ServiceAct) = step.kind, act.state == .stopped || act.state == .restarted
      else {
        return nil
      }
      let references = TextTemplate.parse(act.name.text).template.references
      return (
        step, act.name,
        isUnit(act.name.text, naming: references, of: runbook.system ?? system?.name, defaults)
      )
    }
  }

  fileprivate func wordThatNeedsAnEffect(in command: LintCommand) -> ShellCommand.Word? {
    // The directory of the program may be a reference.
    guard let program = command.words.first?.text.split(separator: "/").last,
      let words = system?.needsEffect[String(program)]
    else { return nil }
    // With the name of a unit, a question changes nothing.
    if ["systemctl", "service"].contains(program), command.stoppedUnits.isEmpty,
      !command.hasArgument("start", "--now")
    {
      return nil
    }
    return words.isEmpty ? command.words.first : command.arguments.first { isListed($0.text, in: words) }
  }

  /// The units of `service:` acts that the system lists under `systemctl`: other names of its own unit.
  fileprivate var aliasesWithoutEffect: [ScalarText] {
    steps.compactMap { step in
      guard case .builtIn(let act as ServiceAct) = step.kind, step.effect == nil, !isSpare(step.at?.value),
        isListed(act.name.text, in: system?.needsEffect["systemctl"] ?? [])
      else { return nil }
      return act.name
    }
  }

  /// Whether it selects only spares.
  func isSpare(_ selector: Selector?) -> Bool {
    guard case .reference(let path)? = selector else { return selector == .spares }
    switch runbook.inputs.first(where: { [$0.name] == path })?.type {
    case .node(state: .spare?)?, .nodes(state: .spare?)?: return true
    default: return false
    }
  }

  /// Whether earlier acts have stopped or removed this node, and have not started it again.
  func isGone(_ node: Selector?, before step: Step) -> Bool {
    let last = steps.prefix { $0.location != step.location }.last {
      $0.effect?.target.value == node && ![.wipe, .transferLeadership, nil].contains($0.effect?.kind)
    }
    // A step with another condition may be skipped.
    return [.stop, .remove].contains(last?.effect?.kind) && [nil, step.when?.text].contains(last?.when?.text)
  }
}

/// Whether the unit belongs to the cluster: its name is the system's, or comes from the node's values.
private func isUnit(
  _ text: String, naming references: [Reference], of system: SystemName?, _ nodeDefaults: [NodeDefault]
) -> Bool {
  guard let system = system?.rawValue else { return false }
  let named = nodeDefaults.compactMap { entry -> String? in
    guard isUnitName(entry.name), case .text(let text) = entry.value else { return nil }
    return nodeDefaults.reduce(text.text) { name, other in
      guard case .text(let value) = other.value else { return name }
      return name.replacing("${\(other.name)}", with: value.text)
    }
  }
  // The output of a step may name any unit.
  if references.contains(where: { isUnitName($0.path.last ?? "") || $0.path.first == "steps" }) {
    return true
  }
  let unit = text.hasSuffix(".service") ? String(text.dropLast(8)) : text
  return ([system] + named).contains { unit == $0 || unit.hasPrefix("\($0)-") || unit.hasPrefix("\($0)@") }
}

private func isListed(_ word: String, in list: [String]) -> Bool {
  list.contains { [$0, "\($0).service"].contains(word.lowercased()) }
}

private func unguardedStop(at place: SourceLocation, effect: Effect?) -> LintFinding {
  guard declaresAStop(effect, at: nil) else {
    return LintFinding("this stops a member, but no guard checks it", at: place)
  }
  return LintFinding(
    "this may stop another member than its effect names", at: place,
    help: "name the same node in `at:` and in the effect")
}

private func unguardedChange(at place: SourceLocation) -> LintFinding {
  LintFinding(
    "this changes a member, but no guard checks it", at: place,
    help: "declare its `effect`, or call the system's runbook for this with `use:`")
}

private func isUnitName(_ name: String) -> Bool { name.hasSuffix("unit") || name.hasSuffix("service") }

private func findStopWithoutEffect(_ runbook: LintRunbook) -> [LintFinding] {
  let services = runbook.serviceStops.filter { stop in
    stop.isOwn && !declaresAStop(stop.step.effect, at: stop.step.at?.value)
      && !runbook.isSpare(stop.step.at?.value)
      && !runbook.isGone(stop.step.at?.value, before: stop.step)
  }.map { unguardedStop(at: $0.unit.location, effect: $0.step.effect) }
  return services + runbook.aliasesWithoutEffect.map { unguardedChange(at: $0.location) }
    + runbook.scripts.flatMap { script -> [LintFinding] in
      guard let step = script.step, !runbook.isGone(script.at, before: step), !script.undoesAStop else {
        return []
      }
      let found = script.commands.flatMap { command -> [LintFinding] in
        // A command behind `ssh` stops another node than the one that it runs on.
        if declaresAStop(script.effect, at: command.wrappers.contains("ssh") ? nil : script.at) { return [] }
        if let finding = reboot(command, script) { return [finding] }
        if script.effect == nil, !runbook.isSpare(script.at),
          let word = runbook.wordThatNeedsAnEffect(in: command)
        {
          return [unguardedChange(at: script.place(word.range))]
        }
        let others = runbook.isSpare(script.at) ? [] : script.indirectStops(by: command)
        return (command.stoppedUnits.filter(script.isOwnUnit) + others).map {
          unguardedStop(at: script.place($0.range), effect: script.effect)
        }
      }
      guard !script.changes, !found.isEmpty else { return found }
      return [
        LintFinding(
          "this check changes a member, and belay runs checks even for a plan", at: script.text.location,
          help: "make it an act with an `effect`")
      ]
    }
}

/// Whether the effect covers a stop on this node. From the controller, a command may stop any node.
private func declaresAStop(_ effect: Effect?, at place: Selector?) -> Bool {
  guard let effect, [.stop, .restart, .wipe, .remove].contains(effect.kind) else { return false }
  return [nil, .controller, effect.target.value].contains(place)
}

extension LintScript {
  /// The words with which a signal or a package manager stops the database.
  fileprivate func indirectStops(by command: LintCommand) -> [ShellCommand.Word] {
    let servers: Set = [
      "postgres", "mysqld", "mariadbd", "beam.smp", "java", "redis-server", "valkey-server",
    ]
    lazy var own = command.operands.filter { isOwnUnit($0) || system != nil && servers.contains($0.text) }
    switch command.program {
    case "pkill", "killall":
      let isHarmless = command.arguments.contains { $0.text.contains(/^-(0|(SIG)?(HUP|USR[12]|CONT))$/) }
      return isHarmless ? [] : own
    case "pidof", "pgrep":
      let kills = text.text.contains(
        /\bkill +(?!-(0|(SIG)?(HUP|USR[12]|CONT))\b)(-\w+ +)*"?(\$\(|`) *p(idof|grep)\b/)
      return kills && command.isSubstituted ? own : []
    case "dpkg":
      guard let system, !text.text.contains("SYSTEMD_OFFLINE"), command.option("-i", "--install") != nil
      else { return [] }
      return command.operands.filter { $0.text.contains(system.rawValue) }
    case "apt", "apt-get":
      guard system != nil, !text.text.contains("SYSTEMD_OFFLINE"),
        command.option("-s", "-d", "--simulate", "--download-only", "--print-uris") == nil
      else { return [] }
      if ["upgrade", "dist-upgrade", "full-upgrade"].contains(command.verb) {
        return Array(command.operands.prefix(1))
      }
      return ["install", "reinstall", "remove", "purge"].contains(command.verb)
        ? own.filter { !$0.text.hasSuffix("-client") } : []
    default: return []
    }
  }

  /// Whether it is the undo of an act that has stopped this node.
  fileprivate var undoesAStop: Bool {
    part == .undo && [.stop, .remove].contains(step?.effect?.kind) && step?.effect?.target.value == at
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
  guard let change = MembershipCommand(command), change.kind == .remove, script.step != nil,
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
