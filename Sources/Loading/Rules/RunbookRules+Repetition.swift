import Model
import YAML

/// Polls, retries and batches.
extension RunbookRules {
  /// A poll must not time out before the required number of answers.
  func checkPoll(_ step: Step) {
    guard step.role != .approve, let poll = step.poll, case .literal(let within) = poll.within,
      case .literal(let every) = poll.every ?? .literal(.seconds(1)), every * max(1, poll.steady - 1) > within
    else { return }
    let need =
      poll.steady > 1 ? "\(poll.steady) answers \(every.written) apart" : "an answer every \(every.written)"
    problems.error(
      "poll-too-short", "the step \"\(step.id)\" asks for \(need), but only within \(within.written)",
      at: place(of: "within", in: step), help: "make \"within\" longer, or \"every\" shorter")
  }

  /// `retries:` needs an act that may run twice, or a way to ask the cluster whether the act happened.
  func checkRetries(_ step: Step) {
    guard step.role == .act, step.retries != nil, !step.idempotent, step.landed == nil,
      !isUnreadable("landed", in: step), !isUnreadable("idempotent", in: step)
    else { return }
    problems.error(
      "unsafe-retry", "belay cannot tell whether the act \"\(step.id)\" may be retried",
      at: place(of: "retries", in: step),
      help: "add \"landed:\" with a query that tells whether it happened, "
        + "or \"idempotent: true\" if it is safe to run it twice")
  }

  /// A reference in a duration must name an input that holds one.
  func checkDurations(_ step: Step) {
    let texts = [
      step.poll?.within, step.poll?.every, step.poll?.progress?.stalled, step.retries?.every, step.timeout,
      step.undoCommand?.within, step.undoCommand?.timeout,
    ]
    for case .reference(let written)? in texts {
      let name = String(written.text.dropFirst(2).dropLast().trimmingPrefix("inputs."))
      let durations = runbook.inputs.filter { $0.type == .duration }.map(\.name)
      guard !durations.contains(name), !unreadableInputs.contains(name) else { continue }
      if let other = runbook.input(name) {
        problems.error(
          "not-a-duration", "the input \"\(name)\" does not hold a duration", at: written.location,
          help: "change its type to duration", notes: [.init("declared here", at: other.location)])
      } else {
        let near = didYouMean(name, among: durations, write: Spelling.reference.write)
        problems.error(
          "unknown-name", "there is no input \(quoted(name))", at: written.location,
          help: near ?? "declare it under \"inputs:\" with type duration")
      }
    }
  }

  func checkBatches(_ step: Step) {
    guard let sizes = step.serial else { return }
    let place = place(of: "serial", in: step)
    if sizes.contains(.count(0)) || sizes.contains(.percent(0)) {
      problems.error("empty-batch", "a batch needs at least one node", at: place, help: "write 1 or more")
    }
    // Two membership changes may each be safe but lose the quorum together.
    guard let loop = step.loop, sizes.contains(where: { $0 != .count(1) }),
      let act = Runbook.plain(loop.steps).first(where: { $0.effect != nil })
    else { return }
    problems.error(
      "unsafe-batch", "the act \"\(act.id)\" changes the membership: one node at a time", at: place,
      help: "write \"serial: 1\", or leave it out", notes: [.init("the act is here", at: act.location)])
  }

  /// `max_failures` needs an act that leaves a failed node unchanged, so that the other nodes can continue.
  func checkMaxFailures(_ step: Step) {
    guard step.maxFailures != nil, step.role == .act, !step.isComposite else { return }
    func refuse(_ reason: String, _ help: String) {
      problems.error(
        "unsafe-tolerance", "\"\(step.id)\" \(reason)", at: place(of: "max_failures", in: step), help: help)
    }
    switch step.rollback {
    case _ where step.effect != nil:
      refuse("changes the membership, so belay cannot ignore its failure", "remove \"max_failures\"")
    case .covered, .none?:
      refuse(
        "cannot be undone on the node where it fails",
        "give it a rollback of its own, or remove \"max_failures\"")
    case .command, .implied, nil: break
    }
  }
}
