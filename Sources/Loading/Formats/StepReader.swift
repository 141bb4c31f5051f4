import Acts
import Model
import YAML

struct StepReader {
  let id: Located<String>
  let problems: Problems
  let surroundings: RunbookSurroundings
  /// How many loops contain this step.
  var depth = 0

  func read(_ node: YAMLNode) -> WrittenStep {
    let name = StepID(id.value)
    guard var keys = MappingReader(node, "the step \(quoted(id.value))", problems) else {
      return WrittenStep(id: name)
    }
    // Without a role the step is dropped, but the problems of its other keys are still reported.
    let role = readRole(&keys) ?? compositeRole(&keys)
    let title = role?.title ?? ScalarText("", at: id.location)
    var step = Step(id: name, role: role?.role ?? .act, title: title, location: id.location)
    step.at = keys.optional("at", .selector)
    step.each = readVariable(&keys, "each")
    step.needs = keys.optional("needs", .oneOrMore(of: Shape<StepID>.name.located()))
    step.when = keys.optional("when", .text)
    step.serial = keys.optional("serial", .oneOrMore(of: .batchSize))
    let inner = readInnerSteps(&keys)
    step.kind = readKind(&keys, serial: step.serial ?? [], inner: inner)
    step.maxFailures = keys.optional("max_failures", .batchSize)
    step.parse = keys.optional("parse", .outputFormat) ?? .text
    step.expect = keys.optional("expect", .text)
    step.otherwise = keys.optional("otherwise", .text)
    if !keys.has("expect") { keys.forbid("otherwise", "belongs to \"expect\"") }
    step.findsLoss = keys.optional("finds_loss", .flag) ?? false
    step.out = keys.entries(of: "out").compactMap(readOutput)
    step.effect = keys.optional("effect", .effect)
    step.rollback = readRollback(&keys) ?? impliedRollback(of: step.kind)
    step.isFinal = keys.optional("final", .flag)
    step.landed = keys.optional("landed", .text)
    step.idempotent = keys.optional("idempotent", .flag) ?? false
    (step.poll, step.retries) = readRepetition(&keys)
    step.timeout = keys.optional("timeout", .durationText)
    step.danger = keys.optional("danger", .text)
    step.stdin = keys.optional("stdin", .text)
    step.become = keys.optional("become", .otherUser)
    step.unreachable = keys.optional("unreachable", Shape<WhenUnreachable>.choice)
    step.mayBeEmpty = keys.optional("empty", Shape<String>.ok) != nil
    keys.finish()
    return WrittenStep(
      id: name, step: role == nil ? nil : step, unreadable: keys.unreadable, places: keys.places, inner: inner
    )
  }

  /// The role is a key of its own, and its value is the title.
  private func readRole(_ keys: inout MappingReader) -> (role: Step.Role, title: ScalarText)? {
    let titles = Step.Role.allCases.map { (role: $0, title: keys.optional($0.rawValue, .text)) }
    let written = titles.filter { keys.has($0.role.rawValue) }
    guard let first = written.first else {
      let roles = Step.Role.allCases.map(\.rawValue)
      keys.require(
        oneOf: roles + ["for", "use"], code: "missing-role", "does not say what it is", at: id.location,
        help: "add one of \(roles.joined(separator: ", ")), with the step's title as its value")
      return nil
    }
    for other in written.dropFirst() {
      problems.error(
        "two-roles", "\(keys.subject) is both \(first.role.rawValue) and \(other.role.rawValue)",
        at: keys.location(of: other.role.rawValue), help: "make it two steps",
        notes: [.init("the other role", at: keys.location(of: first.role.rawValue))])
    }
    return written.count == 1 ? first.title.map { (first.role, $0) } : nil
  }

  /// `each: { peer: members }`
  func readVariable(_ keys: inout MappingReader, _ key: String) -> EachClause? {
    let single = Shape<EachClause>("one variable and the nodes it stands for, such as { peer: members }") {
      node, name, problems in
      guard let entry = singleEntry(node, name, "one variable, such as { peer: members }", problems) else {
        return nil
      }
      checkIdentifier(entry.key, "the variable", problems)
      return entry.read(.selector, problems).map { EachClause(variable: entry.key.value, over: $0) }
    }
    return keys.optional(key, single)
  }

  private func readKind(
    _ keys: inout MappingReader, serial: [BatchSize], inner: [WrittenStep]
  ) -> StepKind {
    let run = keys.optional("run", .text).map { StepKind.run($0) }
    let acts = builtInActs.compactMap { $0.read(&keys, surroundings.files) }
    let loop = readLoop(&keys, serial: serial, inner: inner).map { StepKind.loop($0) }
    let call = readCall(&keys).map { StepKind.call($0) }
    let written = kindKeys.filter(keys.has)
    for second in written.dropFirst() {
      problems.error(
        "two-bodies", "\(keys.subject) has both \"\(written[0])\" and \"\(second)\"",
        at: keys.location(of: second), help: "make it two steps",
        notes: [.init("\"\(written[0])\" is here", at: keys.location(of: written[0]))])
    }
    return loop ?? call ?? run ?? acts.first ?? .query
  }

  /// `out: { id: '.member.id' }`
  private func readOutput(_ entry: YAMLEntry) -> OutValue? {
    checkIdentifier(entry.key, "the output", problems)
    return entry.read(.text, problems).map { OutValue(name: entry.key.value, query: $0) }
  }

  /// Either a mapping, or `none` with a reason in `because:`.
  private func readRollback(_ keys: inout MappingReader) -> Rollback? {
    let because = keys.optional("because", .string)
    let rollback = keys.optional("rollback", .rollback(because: because ?? ""))
    if case .none? = rollback {
      if !keys.has("because") {
        problems.error(
          "missing-because", "\(keys.subject) cannot be undone and does not say why",
          at: keys.location(of: "rollback"), help: "add \"because:\" with the reason; plans and runs show it")
      }
    } else if !keys.unreadable.contains("rollback") {
      keys.forbid("because", "belongs to \"rollback: none\"")
    }
    return rollback
  }

  private func impliedRollback(of kind: StepKind) -> Rollback? {
    kind.builtInAct.map { act in act.reasonForNoUndo.map { Rollback.none(because: $0) } ?? .implied }
  }

  /// Checks have `within`, `every` and `steady`; acts have `retries` and `every`.
  private func readRepetition(_ keys: inout MappingReader) -> (Poll?, Retries?) {
    let within = keys.optional("within", .durationText)
    let every = keys.optional("every", .durationText)
    let steady = keys.optional("steady", .int(1...1000))
    let times = keys.optional("retries", .int(1...100))
    let left = keys.optional("progress", .text)
    let stalled = keys.optional("stalled", .durationText)
    for key in ["every", "progress", "steady"] where keys.has(key) && !keys.has("within") {
      if key == "every", keys.has("retries") { continue }
      problems.error(
        "unbounded-poll", "\"\(key)\" needs \"within\": how long to poll",
        at: keys.location(of: key), help: "add \"within:\" with a duration such as 1m")
    }
    if !keys.has("progress") {
      keys.forbid(
        "stalled", "belongs to \"progress\"",
        help: "add \"progress:\" with a query that says how much is left")
    }
    let progress = left.map { Poll.Progress(left: $0, stalled: stalled) }
    return (
      within.map { Poll(within: $0, every: every, steady: steady ?? 1, progress: progress) },
      times.map { Retries(times: $0, every: every) }
    )
  }
}

/// Reports names that `${…}` and `$…` cannot use.
func checkIdentifier(_ name: Located<String>, _ what: String, _ problems: Problems) {
  problems.recorder?.learnName(["pattern": .string(Names.identifierPattern)], at: name.location)
  guard !Names.isIdentifier(name.value) else { return }
  problems.error(
    "bad-name", "\(what) \(quoted(name.value)) must be named with letters, digits and _", at: name.location,
    help: "queries and references must be able to name it")
}

/// The entry of a mapping that must have exactly one.
func singleEntry(
  _ node: YAMLNode, _ name: String, _ expected: String, _ problems: Problems
) -> YAMLEntry? {
  if let recorder = problems.recorder {
    return node.entries(problems).map { _ in recorder.entry(ofMappingAt: node.location, count: 1...1) }
  }
  guard case .mapping(let entries) = node.content else {
    problems.mismatch(node, name, expected: expected)
    return nil
  }
  if entries.count == 1 { return entries[0] }
  problems.error(
    "wrong-type", "\(name) must be \(expected), found \(entries.count) of them", at: node.location)
  return nil
}

/// Reads an entry such as a guard or a finding: a name that the author chooses, and a mapping.
func readDefinition<Result>(
  _ entry: YAMLEntry, _ kind: String, _ problems: Problems, _ body: (inout MappingReader) -> Result?
) -> Result? {
  checkIdentifier(entry.key, kind, problems)
  return readMapping(entry.value, "\(kind) \(quoted(entry.key.value))", problems, body)
}
