import Model
import YAML

/// Reads `rolling:`. It becomes an ordinary loop with belay's steps around those of the author, so all rules, plans and
/// guards apply to it.
struct RollingReader {
  let system: SystemName?
  /// Whether `before_run` defines the function `after_start`.
  let hasAfterStart: Bool
  /// The position of the key. belay's own steps have it too.
  let place: SourceLocation
  let problems: Problems
  let surroundings: RunbookSurroundings

  private typealias Entries = [(name: String, node: YAMLNode)]

  private static let name = "rolling"
  private static let isWhole = "$cluster.healthy and ($cluster.groups | all(.healthy))"

  private static let whatIsMissing = """
    [($cluster.members[] | select(.healthy | not) | "\\(.name) is \\(.health): \\(.why // "no answer")"), \
    ($cluster.missing[] | "\\(.) is missing, but the inventory calls it a member"), $cluster.problems[], \
    ($cluster.groups[] | select(.healthy | not) | "\\(.name) lacks a copy")][:5] \
    | if . == [] then "the cluster has no leader, or does not list \\($inputs.member.name)" else join("; ") end
    """

  private static func serves(_ input: String) -> String {
    "($cluster.members | any(.name == $inputs.\(input).name and .healthy))"
  }

  func read(_ node: YAMLNode, after earlier: [WrittenStep]) -> WrittenStep? {
    guard var keys = MappingReader(node, "\"rolling\"", problems) else { return nil }
    let nodes = valid("nodes", Shape<Located<Selector>>.selector, &keys) ?? text("members")
    let within = valid("within", Shape<DurationText>.durationText, &keys) ?? text("5m")
    let unit = keys.optional("service", Shape<String>.string) ?? "${member.service}"
    let written = steps("steps", &keys)
    let after = steps("after", &keys)
    keys.finish()
    guard problems.recorder == nil else { return nil }
    guard let system else {
      problems.error(
        "misplaced-key", "\"rolling\" needs a cluster", at: place,
        help: "move the runbook to runbooks/SYSTEM/")
      return nil
    }

    let onlyRestarts = written.isEmpty && after.isEmpty
    let (first, last) = (stopping(system, unit, within), starting(unit, within, stays: onlyRestarts))
    let own = Set((first + last).map(\.name))
    func replacing(_ steps: Entries) -> [YAMLEntry] {
      entries(steps).map { step in written.first { $0.key.value == step.key.value } ?? step }
    }
    let needsNoHandover = onlyRestarts || written.contains { $0.key.value == "lead" }
    let handover = needsNoHandover ? [] : call("back", "\(system)/move-leader")
    let all =
      replacing(first) + written.filter { !own.contains($0.key.value) } + replacing(last) + after
      + entries(handover)
    guard areNamesFree(all.map(\.key), earlier) else { return nil }
    let loop = mapping([
      ("for", mapping([("member", nodes)])), ("on_failure", text("pause")),
      ("needs", YAMLNode(content: .sequence(earlier.map { text($0.id.rawValue) }), location: place)),
      ("steps", YAMLNode(content: .mapping(all), location: place)),
    ])
    var result = StepReader(id: Located(Self.name, at: place), problems: problems, surroundings: surroundings)
      .read(loop)
    guard case .loop(var body)? = result.step?.kind else { return result }
    body.isLeaderLast = true
    if !handover.isEmpty, let back = body.steps.popLast(), let step = asUndo(back) { body.steps.append(step) }
    result.step?.kind = .loop(body)
    return result
  }

  // MARK: The author's part

  private func valid<Result>(_ key: String, _ shape: Shape<Result>, _ keys: inout MappingReader) -> YAMLNode?
  {
    guard let node = keys.node(key), shape.read(node, quoted(key), problems) != nil else { return nil }
    return node
  }

  /// These steps run on the member, unless they say otherwise.
  private func steps(_ key: String, _ keys: inout MappingReader) -> [YAMLEntry] {
    guard let node = keys.node(key) else { return [] }
    guard problems.recorder == nil else {
      _ = readSteps(node, problems, surroundings, depth: StepReader.depthLimit)
      return []
    }
    return readEntries(node, quoted(key), problems).map { step in
      guard case .mapping(let parts) = step.value.content else { return step }
      if let needs = parts.first(where: { $0.key.value == "needs" }) {
        problems.error(
          "misplaced-key", "with \"needs\", the step could run before the member has stopped",
          at: needs.key.location, help: "remove it: the steps of \"rolling\" run in the written order")
      }
      let names = Set(parts.map(\.key.value))
      guard !names.contains("at"), !names.isDisjoint(with: kindKeys) else { return step }
      var step = step
      step.value.content = .mapping(parts + entries([("at", text("${member}"))]))
      return step
    }
  }

  private func areNamesFree(_ names: [Located<String>], _ earlier: [WrittenStep]) -> Bool {
    let counts = Dictionary(names.map { ($0.value, 1) }, uniquingKeysWith: +)
    let taken =
      names.last { counts[$0.value] != 1 && $0.location != place }
      ?? earlier.first { $0.id.rawValue == Self.name }.map {
        Located(Self.name, at: $0.step?.location ?? place)
      }
    guard let taken else { return true }
    problems.error(
      "bad-name", "\"rolling\" already has a step \(quoted(taken.value))", at: taken.location,
      help: "rename this step")
    return false
  }

  // MARK: belay's part

  private func stopping(_ system: SystemName, _ unit: String, _ within: YAMLNode) -> Entries {
    let ready = mapping([
      ("diagnose", text("All members are healthy")), ("expect", text(Self.isWhole)),
      ("otherwise", text(Self.whatIsMissing)),
    ])
    let isBack =
      Self.serves("member") + " and ($cluster.groups | all(.down | index($inputs.member.name) == null))"
    let undo = service("start", unit, within) + [("verify", text(isBack)), ("within", within)]
    let stop = act("Stop ${member}", service("stop", unit, within), undo: undo)
    let leaving = call("lead", "\(system)/move-leader") + call("drain", "\(system)/drain-node")
    return [("ready", ready)] + leaving + [("stop", stop)]
  }

  /// `stays`: nothing has changed on the member. A second stop would only interrupt a slow start.
  private func starting(_ unit: String, _ within: YAMLNode, stays: Bool) -> Entries {
    let stop = service("stop", unit, within) + [("verify", text("\(Self.serves("member")) | not"))]
    let undo = stays ? [("covered-by", text("stop"))] : stop
    let start = act("Start ${member}", service("start", unit, within), undo: undo)
    let settled = mapping([
      ("verify", text("It serves again, and so do all others")),
      ("expect", text("\(Self.isWhole) and \(Self.serves("member"))")), ("within", within),
      ("steady", text("3")), ("otherwise", text(Self.whatIsMissing)),
    ])
    return [("start", start), ("settled", settled)]
  }

  private func act(_ title: String, _ command: Entries, undo: Entries) -> YAMLNode {
    let head: Entries = [("act", text(title)), ("at", text("${member}")), ("idempotent", text("true"))]
    return mapping(head + command + [("rollback", mapping(undo))])
  }

  /// After several failed starts, systemd refuses the next one until `reset-failed`.
  private func service(_ verb: String, _ unit: String, _ within: YAMLNode) -> Entries {
    let reset = verb == "start" ? "systemctl reset-failed \(unit) 2>/dev/null || true\n" : ""
    let early =
      verb == "start" && hasAfterStart ? "systemctl start --no-block \(unit) && after_start && " : ""
    return [
      ("run", text("\(reset)\(early)systemctl \(verb) \(unit)")),
      ("effect", mapping([(verb, text("${member}"))])), ("timeout", within),
    ]
  }

  /// No step if the system has no such runbook. An invalid runbook is called, which reports its error.
  private func call(_ name: String, _ runbook: String) -> Entries {
    if surroundings.runbooks(runbook).diagnostics.contains(where: { $0.code == "no-such-runbook" }) {
      return []
    }
    return [(name, mapping([("use", text(runbook)), ("with", mapping([("node", text("${member}"))]))]))]
  }

  /// A finished member may be the leader when a rollback must stop it. This turns a call of `move-leader` into an act that
  /// does nothing, and whose undo moves leadership. Nil if no plain command of that runbook has this effect.
  private func asUndo(_ step: Step) -> Step? {
    guard case .call(var call) = step.kind,
      let index = call.runbook.steps.firstIndex(where: { $0.effect?.kind == .transferLeadership })
    else { return nil }
    let transfer = call.runbook.steps[index]
    guard transfer.stdin == nil, transfer.each == nil,
      case .run(let command) = transfer.kind
    else { return nil }
    var undo = UndoCommand(run: command, effect: transfer.effect, at: nil)
    undo.verify = ScalarText(
      "($cluster.leader != null or ($cluster.members | any(.leads))) and $cluster.leader != $inputs.node.name"
        + " and ($cluster.members | any(.name == $inputs.node.name and .healthy and (.leads | not)))",
      at: place
    )
    undo.within = .literal(.seconds(120))
    var act = Step(
      id: transfer.id, role: .act,
      title: ScalarText("Do nothing now; in a rollback, move leadership away from ${node}", at: place),
      location: transfer.location)
    act.kind = .run(ScalarText("true", at: place))
    act.rollback = .command(undo)
    act.idempotent = true
    act.at = transfer.at
    act.timeout = transfer.timeout
    act.become = transfer.become
    call.runbook.steps = call.runbook.steps[..<index].filter { !containsAnAct($0) } + [act]
    var step = step
    step.kind = .call(call)
    return step
  }

  /// A loop or a call has the role `act`, even if it only checks.
  private func containsAnAct(_ step: Step) -> Bool {
    switch step.kind {
    case .loop(let loop): loop.steps.contains(where: containsAnAct)
    case .call(let call): call.runbook.steps.contains(where: containsAnAct)
    case .run, .builtIn, .query: step.role == .act
    }
  }

  private func text(_ text: String) -> YAMLNode { YAMLNode(text: text, at: place) }

  private func entries(_ pairs: Entries) -> [YAMLEntry] {
    pairs.map { YAMLEntry(key: Located($0.name, at: place), value: $0.node) }
  }

  private func mapping(_ pairs: Entries) -> YAMLNode {
    YAMLNode(content: .mapping(entries(pairs)), location: place)
  }
}
