import Model
import Planning
import Platform
import Report

extension Command {
  static let quorum = Command(
    name: "quorum", usage: "< VIEWS",
    summary: "judge member views from standard input, one JSON object a line",
    flags: [.json]
  ) { arguments, session in
    guard arguments.positionals.isEmpty else {
      throw UsageError("belay quorum reads views from standard input: belay quorum < FILE")
    }
    var reader = ViewReader()
    var count = 0
    var allowed = 0
    var broken = 0
    while let view = try reader.next() {
      count += 1
      do throws(Stop) {
        let verdict = try view.judged()
        if verdict.decision == .allow { allowed += 1 }
        session.print(json(verdict, reason: verdict.reason))
      } catch {
        broken += 1
        // Print a verdict for bad input too, so that verdicts and views stay in the same order.
        session.print(json(nil, reason: error.message))
        if broken <= 10 { session.fail(error.message) }
      }
    }
    if broken > 0 {
      session.say(
        "\(broken) of \(count) could not be read; `belay help quorum` and docs/guards.md show the form")
    }
    // Empty input is refused, because a script may expect a verdict.
    if count == 0 {
      session.fail("there is no view on standard input", help: "docs/guards.md shows the form")
    }
    return count > 0 && allowed == count ? .done : .refused
  }
}

extension ViewReader.View {
  func judged() throws(Stop) -> GuardVerdict {
    if let problem { throw Stop(.invalid, "line \(line), column 1: \(problem)") }
    let view: Value
    do {
      view = try JSONReader.parse(bytes)
    } catch {
      throw Stop(.invalid, "\(place(ofByte: error.offset)): \(error.message)")
    }
    func wrong(_ key: String, _ why: String) -> Stop {
      Stop(.invalid, "\(place(ofKey: key)): \(why)")
    }
    guard view.objectValue != nil else {
      throw wrong("", "a view is an object with operation, target and members")
    }
    guard let operation = view["operation"]?.stringValue.flatMap({ GuardedOperation(rawValue: $0) }) else {
      let known = GuardedOperation.allCases.map(\.rawValue)
      let near = view["operation"]?.stringValue.flatMap { didYouMean($0, among: known) }
      throw wrong("operation", "operation must be one of \(known.commaList)" + (near.map { "; \($0)" } ?? ""))
    }
    guard let target = view["target"]?.stringValue, !target.isEmpty else {
      throw wrong("target", "target must be a member's name")
    }
    guard let members = view["members"]?.arrayValue else { throw wrong("members", "members must be a list") }
    var guarded: [GuardedMember] = []
    for (index, member) in members.enumerated() {
      guard let name = member["name"]?.stringValue, !name.isEmpty, let isVoter = member["voter"]?.boolValue,
        let state = member["state"]?.stringValue.flatMap({ Health(rawValue: $0) }),
        let leads = flag(member["leader"])
      else {
        throw wrong(
          "members",
          "member \(index + 1) needs name, voter (true or false) and state (healthy, unhealthy or unknown), "
            + "and the optional leader is true or false")
      }
      guarded.append(GuardedMember(name: name, isVoter: isVoter, health: state, isLeader: leads))
    }
    guard let caughtUp = flag(view["learner_caught_up"]) else {
      throw wrong("learner_caught_up", "learner_caught_up is true or false")
    }
    return Planning.judge(operation, target: target, among: guarded, learnerCaughtUp: caughtUp)
  }

  /// A missing key or null is false; nil for any value that is not a boolean.
  private func flag(_ value: Value?) -> Bool? {
    switch value {
    case nil, .null?: false
    case .bool(let flag)?: flag
    default: nil
    }
  }
}

/// Without a verdict, this is a refusal without numbers.
private func json(_ verdict: GuardVerdict?, reason: String) -> String {
  jsonLine([
    "verdict": (verdict?.decision ?? .refuse).rawValue, "reason": reason, "voters": verdict?.voters,
    "healthy": verdict?.healthy, "quorum_before": verdict?.quorumBefore, "quorum_after": verdict?.quorumAfter,
    "margin": verdict?.margin,
  ])
}
