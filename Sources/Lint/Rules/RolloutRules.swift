import Expressions
import Model

extension LintRule {
  static let allAtOnce = LintRule(
    "all-at-once", help: "repeat with `for: { member: members }`: restart one, verify it, then the next",
    check: .runbook(findAllAtOnce))

  static let killHard = LintRule(
    "kill-hard", help: "stop the unit: systemctl stop UNIT", check: .command(findHardKill))

  static let nestedSSH = LintRule(
    "nested-ssh", help: "run the command there with `at:`; repeat it for several nodes with `each:`",
    check: .word("this reaches another machine without belay") {
      $0.remoteCommand.isEmpty ? nil : $0.words.first
    })

  static let hardCodedNode = LintRule(
    "hard-coded-node", help: "take the address from an input: ${node.address}, or ${leader.address}",
    check: .runbook(findHardCodedNode))

  static let appendSection = LintRule(
    "append-section", help: "write the file with `file:`", check: .script(findAppendedSection))
}

private let gates: Set<String> = [
  "curl", "etcdctl", "nc", "until", "is-active", "grpcurl", "test", "[", "grep", "jq",
]

private func findAllAtOnce(_ runbook: LintRunbook) -> [LintFinding] {
  let unverified = Set(stepsOfUnverifiedLoops(runbook.runbook.steps).map(\.location))
  let wide = Set(stepsOfWideLoops(runbook.runbook.steps, in: runbook).map(\.location))
  /// Why the step stops several members, and whether they are down at the same time.
  func reason(_ step: Step) -> (text: String, isTogether: Bool)? {
    let isMany = step.at.map { runbook.selectsMembers($0.value) } ?? false
    if wide.contains(step.location) || isMany && !isOneByOne(step.serial ?? [.percent(100)]) {
      return ("this stops several members at the same time", true)
    }
    guard unverified.contains(step.location) else { return nil }
    return ("this stops one after the other, and no step of the loop verifies the last", false)
  }
  let services = runbook.serviceStops.compactMap { stop -> LintFinding? in
    guard let why = reason(stop.step) else { return nil }
    return LintFinding(
      why.text, at: stop.unit.location, severity: why.isTogether && stop.isOwn ? .error : nil)
  }
  return services
    + runbook.scripts.filter(\.changes).flatMap { script -> [LintFinding] in
      let why = script.part == .act ? script.step.flatMap(reason) : nil
      let gated = Set(script.commands.filter { gates.contains($0.program) }.flatMap(\.loops).map(\.offset))
      return script.commands.compactMap { command in
        guard let unit = command.stoppedUnits.first else { return nil }
        if let why {
          let isError = why.isTogether && script.isOwnUnit(unit)
          return LintFinding(why.text, at: script.place(unit.range), severity: isError ? .error : nil)
        }
        guard command.wrappers.contains("ssh"), let loop = command.loops.last(where: { $0.keyword == "for" }),
          !gated.contains(loop.offset)
        else { return nil }
        return script.finding(
          "this stops one member after the other, and never checks that the last one is back", at: unit)
      }
    }
}

extension LintRunbook {
  /// Whether it may select several members of the cluster.
  fileprivate func selectsMembers(_ selector: Selector) -> Bool {
    switch selector {
    case .members, .followers, .healthy, .answering: true
    case .minus(let all, _): selectsMembers(all)
    case .both(let a, let b): a != .spares && b != .spares && (selectsMembers(a) || selectsMembers(b))
    case .list(let parts): parts.count > 1 || parts.contains(where: selectsMembers)
    case .range(let range): range.names.count > 1
    case .name(let name):
      clusters?.contains { ($0.group(name.rawValue)?.members.count ?? 0) > 1 } ?? false
    case .leader, .freshest, .spares, .controller, .any, .reference: false
    }
  }
}

private func isOneByOne(_ serial: [BatchSize]) -> Bool { serial.allSatisfy { $0 == .count(1) } }

/// The steps of loops that run on several members at once.
/// If a step declares its effect, `unsafe-batch` reports it instead.
private func stepsOfWideLoops(_ steps: [Step], in runbook: LintRunbook) -> [Step] {
  steps.flatMap { step -> [Step] in
    guard case .loop(let loop) = step.kind else { return [] }
    let isWide =
      !isOneByOne(loop.serial) && runbook.selectsMembers(loop.over.value)
      && !Runbook.plain(loop.steps).contains { $0.effect != nil }
    return (isWide ? Runbook.plain(loop.steps) : []) + stepsOfWideLoops(loop.steps, in: runbook)
  }
}

/// The steps of loops without a `verify` step.
private func stepsOfUnverifiedLoops(_ steps: [Step]) -> [Step] {
  steps.flatMap { step -> [Step] in
    guard case .loop(let loop) = step.kind else { return [] }
    let verifies = loop.steps.contains { $0.role == .verify || $0.isComposite }
    return (verifies ? [] : loop.steps) + stepsOfUnverifiedLoops(loop.steps)
  }
}

private func findHardKill(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  let signals: Set = ["-9", "-KILL", "-SIGKILL"]
  let names: Set = ["9", "KILL", "SIGKILL", "--signal=9", "--signal=KILL", "--signal=SIGKILL"]
  guard
    ["kill", "pkill", "killall"].contains(command.program)
      || (command.program == "systemctl" && command.verb == "kill"),
    let word = command.arguments.first(where: { signals.contains($0.text) })
      ?? command.value("-s", "--signal", "-n").flatMap({ names.contains($0.text) ? $0 : nil })
  else { return [] }
  return [script.finding("this gives the process no chance to finish", at: word)]
}

// MARK: Names of machines

private func findHardCodedNode(_ runbook: LintRunbook) -> [LintFinding] {
  guard runbook.runbook.inputs.contains(where: \.isNode) else { return [] }
  let nodes = (runbook.clusters ?? []).flatMap(\.nodes)
  let known = Set(nodes.map(\.address) + nodes.map(\.name.rawValue))
  return runbook.arguments(except: ["echo", "printf", "for", "grep", "case"]).compactMap { script, word in
    machine(in: word.text, known).map { script.finding("\($0) is one machine of one cluster", at: word) }
  }
}

/// The host in a URL or in `host:port` if the inventory has it, or a plain IP address.
private func machine(in text: String, _ known: Set<String>) -> String? {
  let isSeparator = { (byte: UInt8) in ",/= \"'\\\n\t{}()[];".utf8.contains(byte) }
  // A quick test that skips most words.
  guard !known.isEmpty || text.utf8.contains(where: \.isDigit) else { return nil }
  for part in text.utf8.split(whereSeparator: isSeparator) {
    let pieces = part.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard let last = pieces.first?.split(separator: UInt8(ascii: "@")).last, let host = String(last) else {
      continue
    }
    if known.contains(host) || isAddress(last) { return host }
    // A name left over from an example, such as `node1:50051`.
    let digits = last.drop { !$0.isDigit }
    if pieces.count == 2, (1...3).contains(digits.count), digits.allSatisfy(\.isDigit),
      ["node", "node-"].contains(host.dropLast(digits.count))
    {
      return host
    }
  }
  return nil
}

private func isAddress(_ text: Substring.UTF8View) -> Bool {
  let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
  guard parts.count == 4,
    parts.allSatisfy({ part in (1...3).contains(part.count) && part.allSatisfy(\.isDigit) })
  else {
    return false
  }
  return !["127", "0", "255"].contains { parts[0].elementsEqual($0.utf8) }
}

// MARK: Configuration

private func findAppendedSection(_ script: LintScript) -> [LintFinding] {
  var piped = ""
  return script.commands.compactMap { command in
    guard !command.program.isEmpty else { return nil }
    let text = (command.command.document ?? "") + command.arguments.map(\.text).joined(separator: "\n")
    defer { if command.command.writesPipe { piped = text } }
    if let target = command.command.redirections.first(where: { $0.operation == ">>" })?.target,
      isSectioned(target),
      hasSection(text)
    {
      return !command.isWrapped
        ? script.finding("this appends a section that the file may have already", at: target) : nil
    }
    guard command.program == "tee", command.option("-a", "--append") != nil, command.command.readsPipe,
      hasSection(piped), let target = command.operands.first(where: isSectioned)
    else { return nil }
    return script.finding("this appends a section that the file may have already", at: target)
  }
}

private func isSectioned(_ word: ShellCommand.Word) -> Bool {
  [".toml", ".ini", ".conf", ".cfg", ".cnf", ".service"].contains { word.text.hasSuffix($0) }
}

private func hasSection(_ text: String) -> Bool {
  text.split(separator: "\n").contains { line in
    let line = line.drop { $0 == " " || $0 == "\t" }
    return line.hasPrefix("[") && line.contains("]")
  }
}
