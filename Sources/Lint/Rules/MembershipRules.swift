import Expressions
import Model

extension LintRule {
  static let memberAddKind = LintRule(
    "member-add-kind", help: "pass --learner, and promote it once it has caught up; or --voter",
    check: .command(findMemberAddWithoutKind))

  static let evenVoters = LintRule(
    "even-voters",
    help:
      "verify the number at the end: expect: '($cluster.voters | length) == ($before.voters | length) + 1'",
    check: .runbook(findEvenVoters))

  static let notAtLeader = LintRule(
    "change-not-at-leader", help: "run it `at: leader`, or send it to ${leader.client_url}",
    check: .command(findChangeNotAtLeader))

  static let promoteUnchecked = LintRule(
    "promote-unchecked",
    help: "add a `verify` step before it that waits until the learner has caught up",
    check: .runbook(findUncheckedPromotion))

  static let startBeforeAdd = LintRule(
    "start-before-add", help: "add it to the cluster first, then start it",
    check: .runbook(findStartBeforeAdd))
}

private func findMemberAddWithoutKind(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard let change = MembershipCommand(command), change.kind == .add, command.program != "grpcurl",
    command.option("--voter", "--learner", "--is-learner") == nil
  else { return [] }
  // `etcdctl` has no word for voters, so the effect tells.
  if command.program == "etcdctl", script.effect?.kind == .addVoter { return [] }
  return [script.finding("this does not say whether the new member votes", at: change.word)]
}

private func findEvenVoters(_ runbook: LintRunbook) -> [LintFinding] {
  guard runbook.system?.voting.hasVotes ?? true else { return [] }
  // The number of voters is unknown if the runbook has loops or calls.
  guard !runbook.runbook.steps.contains(where: \.isComposite) else { return [] }
  let queries = runbook.steps.flatMap { step in
    [step.when, step.expect, step.landed].compactMap { $0?.text } + step.out.map(\.query.text)
  }
  guard !queries.contains(where: { $0.contains("voters") && $0.contains("length") }) else { return [] }
  var balance = 0
  var last: LintFinding?
  for script in runbook.scripts where script.part == .act {
    guard script.step?.each == nil else { return [] }
    for (kind, word) in changes(of: script) {
      switch kind {
      case .addVoter, .join, .promote: balance += 1
      case .remove: balance -= 1
      default: continue
      }
      last = script.finding(
        "after this, the number of voters may be even, and no step checks it", at: word)
    }
  }
  return balance > 0 && !balance.isMultiple(of: 2) ? last.map { [$0] } ?? [] : []
}

/// The script's changes to the voters: the declared effect, or else what its commands say.
private func changes(of script: LintScript) -> [(kind: Effect.Kind, word: ShellCommand.Word?)] {
  let commands = script.commands.compactMap { command in MembershipCommand(command).map { ($0, command) } }
  if let effect = script.effect { return [(effect.kind, commands.first?.0.word)] }
  return commands.map { change, command in
    switch change.kind {
    case .add: (command.option("--learner", "--is-learner") == nil ? .addVoter : .addLearner, change.word)
    case .promote: (.promote, change.word)
    case .remove: (.remove, change.word)
    }
  }
}

private func findChangeNotAtLeader(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard script.changes, script.at != .leader, let change = MembershipCommand(command), change.isForTheLeader,
    !command.words.contains(where: { $0.references.contains { $0.path.first == "leader" } })
  else { return [] }
  return [script.finding("this goes to a member that may not be the leader", at: change.word)]
}

private func findUncheckedPromotion(_ runbook: LintRunbook) -> [LintFinding] {
  // A called runbook may contain the check.
  var isChecked = runbook.runbook.steps.contains { if case .call = $0.kind { true } else { false } }
  let acts = Dictionary(grouping: runbook.scripts.filter { $0.part == .act }, by: { $0.step?.id })
  var findings: [LintFinding] = []
  for step in runbook.steps {
    if step.role == .verify || step.role == .diagnose && step.expect != nil { isChecked = true }
    for script in acts[step.id] ?? [] {
      for (kind, word) in changes(of: script) {
        // A check before the learner was added does not count.
        if kind == .addLearner { isChecked = false }
        if kind == .promote, !isChecked {
          findings.append(script.finding("no step has checked that the learner has caught up", at: word))
        }
      }
    }
  }
  return findings
}

private func findStartBeforeAdd(_ runbook: LintRunbook) -> [LintFinding] {
  var isOut = false
  var started: LintFinding?
  var findings: [LintFinding] = []
  for (script, command) in runbook.acts {
    switch MembershipCommand(command)?.kind {
    case .remove?: isOut = true
    case .add?:
      if let started { findings.append(started) }
      isOut = false
      started = nil
    default:
      let verb = command.program == "systemctl" ? command.operands.first : nil
      if isOut, let verb, ["start", "restart"].contains(verb.text), started == nil {
        started = script.finding("this starts a member that the cluster has not added again", at: verb)
      }
    }
  }
  return findings
}
