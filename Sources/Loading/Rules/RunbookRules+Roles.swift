import Acts
import Model
import YAML

/// The keys that a step's role needs or does not support.
extension RunbookRules {
  func checkRole(_ step: Step) {
    guard !isBrokenComposite(step) else { return }
    guard !step.isComposite else { return checkKeysOfComposite(step) }
    checkMisplacedKeys(step)
    checkMissingKeys(step)
  }

  /// A loop or a call supports only the keys that control when and for which nodes it runs.
  private func checkKeysOfComposite(_ step: Step) {
    let kind = step.call == nil ? "for" : "use"
    let own =
      step.call == nil
      ? ["for", "empty", "serial", "on_failure", "steps", "needs", "when"]
      : ["use", "with", "out", "needs", "when"]
    for key in keys(of: step) where !own.contains(key) {
      problems.error(
        "misplaced-key", "\"\(key)\" is not allowed in a step with \"\(kind)\"",
        at: place(of: key, in: step),
        help: "such a step has \(own.joined(separator: ", ")); the rest belongs to the steps that it runs")
    }
  }

  private func checkMisplacedKeys(_ step: Step) {
    if step.mayBeEmpty, step.at == nil, step.each == nil {
      return problems.error(
        "misplaced-key", "\"empty\" belongs to a step with \"at\", \"each\" or \"for\"",
        at: place(of: "empty", in: step), help: "remove it: this step selects no nodes")
    }
    let builtIn = step.kind.builtInAct.map { type(of: $0).key }
    let hasRollback = if case .implied? = step.rollback { false } else { step.rollback != nil }
    let acting = [
      ("effect", step.effect != nil), ("rollback", hasRollback), ("landed", step.landed != nil),
      ("idempotent", step.idempotent), (builtIn ?? "", builtIn != nil), ("retries", step.retries != nil),
      ("unreachable", step.unreachable == .later && step.role != .diagnose), ("final", step.isFinal != nil),
    ]
    refuseKeys(
      [("unreachable", step.unreachable == .skip && step.role != .diagnose)], in: step,
      "only a diagnose step can skip a node; an act waits for it with \"unreachable: later\"")
    refuseKeys(
      [("finds_loss", step.findsLoss && step.role != .verify)], in: step,
      "only a verify step can find that data was lost")
    switch step.role {
    case .act:
      refuseKeys([("within", step.poll != nil)], in: step, "an act runs once; poll in a verify step after it")
      guard let builtIn, !step.mayForgoItsUndo else { return }
      let reason = builtIn == "file" ? "is undone by putting the old file back" : "brings its own undo"
      refuseKeys([("rollback", hasRollback)], in: step, "\"\(builtIn)\" \(reason); remove \"rollback\"")
    case .diagnose, .verify:
      refuseKeys(acting, in: step, "a \(step.role.rawValue) step only reads; make it an act")
    case .approve:
      let checking: [(String, Bool)] = [
        ("at", step.at != nil), ("every", step.poll?.every != nil), ("steady", (step.poll?.steady ?? 1) > 1),
        ("run", step.command != nil), ("expect", step.expect != nil), ("out", !step.out.isEmpty),
        ("each", step.each != nil),
      ]
      refuseKeys(acting + checking, in: step, "an approve step only waits for an approval")
    }
  }

  func refuseKeys(_ keys: [(key: String, isWrong: Bool)], in step: Step, _ help: String) {
    for (key, isWrong) in keys where isWrong {
      problems.error(
        "wrong-role", "\"\(key)\" is not allowed in the \(step.role.rawValue) step \"\(step.id)\"",
        at: place(of: key, in: step), help: help)
    }
  }

  private func checkMissingKeys(_ step: Step) {
    func missing(_ key: String, _ message: String, _ help: String) {
      guard !isUnreadable(key, in: step) else { return }
      problems.error(
        "missing-\(key)", "the \(step.role.rawValue) step \"\(step.id)\" \(message)", at: step.location,
        help: help)
    }
    let hasBody =
      if case .query = step.kind { kindKeys.contains { isUnreadable($0, in: step) } } else { true }
    switch step.role {
    case .approve: break
    case .act where !hasBody:
      missing("run", "does nothing", "add \"run:\" with a command, or \"file:\"")
    case .verify where step.expect == nil && !hasBody:
      missing("expect", "does not say what must be true", "add \"expect:\" with a jq query, or \"run:\"")
    case .diagnose where !hasBody && step.expect == nil && step.out.isEmpty:
      missing("run", "asks nothing", "add \"run:\" with a command, or \"expect:\" with a query")
    case _ where hasBody && step.at == nil:
      missing(
        "at", "runs something but does not say where",
        "add \"at:\" with nodes such as ${node}, leader or members, or with controller")
    default: break
    }
  }

  /// `stdin:` needs a command, and `become:` a step that does something on a node.
  func checkCommandKeys(_ step: Step) {
    guard step.command == nil, !isUnreadable("run", in: step) else { return }
    let keys = [("stdin", step.stdin != nil), ("become", step.become != nil && step.kind.builtInAct == nil)]
    for (key, isWrong) in keys where isWrong {
      problems.error(
        "misplaced-key", "\"\(key)\" of the step \"\(step.id)\" belongs to a command",
        at: place(of: key, in: step), help: "add \"run:\", or remove \"\(key)\"")
    }
  }

  /// A runbook with findings may contain only `diagnose` steps.
  func checkFindings() {
    guard let first = runbook.findings.first else { return }
    let note = Diagnostic.Note("its findings are here", at: first.location)
    for step in acting(runbook.steps) {
      problems.error(
        "wrong-role", "a runbook with findings changes nothing, but \"\(step.id)\" is not a diagnose step",
        at: step.location, help: "make it a diagnose step, or move it to the runbook that mends the finding",
        notes: [note])
    }
    if runbook.verb != nil {
      problems.error(
        "misplaced-key", "a runbook with findings has no \"verb\": `belay diagnose` runs it",
        at: runbook.location, help: "remove \"verb\"", notes: [note])
    }
    for input in runbook.inputs where ["it", "nodes"].contains(input.name) {
      problems.error(
        "reserved-name", "an input of a diagnosis cannot be called \"\(input.name)\"", at: input.location,
        help: "this name is reserved in findings; choose another name")
    }
    for (step, name) in reservedOutputs(runbook.steps) {
      problems.error(
        "reserved-name", "an output in a diagnosis cannot be called \"\(name)\"", at: step.location,
        help: "belay sets this name for each step of a diagnosis; choose another name")
    }
  }
}

/// An output of a called runbook is reported at the call.
private func reservedOutputs(_ steps: [Step]) -> [(step: Step, name: String)] {
  steps.flatMap { step -> [(step: Step, name: String)] in
    switch step.kind {
    case .loop(let loop): reservedOutputs(loop.steps)
    case .call(let call): reservedOutputs(call.runbook.steps).map { (step, $0.name) }
    default:
      step.out.map(\.name).filter(["ok", "problem", "denied", "node", "nodes", "each"].contains)
        .map { (step, $0) }
    }
  }
}

/// Steps that are not `diagnose`, including those in loops and called runbooks.
private func acting(_ steps: [Step]) -> [Step] {
  steps.flatMap { step -> [Step] in
    switch step.kind {
    case .loop(let loop): acting(loop.steps)
    case .call(let call): acting(call.runbook.steps).isEmpty ? [] : [step]
    default: step.role == .diagnose ? [] : [step]
    }
  }
}

/// The keys that define what a step does.
let kindKeys = ["run"] + builtInActs.map { $0.key }

extension Step {
  /// True if an earlier act's undo covers it, or if the act itself is irreversible.
  fileprivate var mayForgoItsUndo: Bool {
    switch rollback {
    case .covered?: true
    case .none?: kind.builtInAct?.reasonForNoUndo != nil
    default: false
    }
  }
}
