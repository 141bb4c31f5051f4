import Model
import Planning
import Report
import Signing

extension Flag {
  static let digest = Flag(
    name: "digest", value: "HEX", help: "approve without a question if the plan's digest begins with HEX")
  static let check = Flag(name: "check", help: "list given and missing approvals; signs nothing")
}

extension Command {
  static let approve = Command(
    name: "approve", usage: "PLAN", summary: "approve a saved plan with your SSH key",
    flags: [.key, .digest, .check, .json]
  ) { arguments, session in
    let name = try arguments.onlyWord(or: "belay approve needs one plan file, or the name of a saved plan")
    let saved = try SavedPlan.named(name)
    let file = try saved.read()
    if arguments.has(.check) {
      let state = try await file.approvalState(at: saved.path)
      let lines = state.lines.map(visible) + [next(state.tally.missing, name)]
      session.print(arguments.has(.json) ? state.json(file) : lines.joined(separator: "\n"))
      return state.tally.isEnough ? .done : .refused
    }
    let allowed = try file.policy().allowed
    if !arguments.has(.json) {
      session.print(try file.plan.shown(.text, digest: file.digest, paint: session.outputPaint))
    }
    let state = try await file.approvalState(at: saved.path)
    for line in state.lines { session.say("  \(visible(line))") }
    let key = try await SigningKey.choose(named: arguments.value(.key), allowed: allowed)
    let names = Set(key.principals)
    if let author = state.signatures.first(where: { $0.purpose == .author }),
      !names.isDisjoint(with: author.principals)
    {
      throw Stop(
        .refused, "\(key.person) made this plan; its author cannot approve it",
        help: "ask a colleague" + (state.others.isEmpty ? "" : ": \(state.others.commaList)"))
    }
    if state.tally.approvals.contains(where: { !names.isDisjoint(with: $0.principals) }) {
      // The store may have failed the first time.
      try saved.share()
      session.say("\(visible(key.person)) has approved it already; \(next(state.tally.missing, name))")
      if arguments.has(.json) { session.print(state.json(file)) }
      return .done
    }
    try confirm(file, name, as: key.person, arguments, session)
    let signature = try await file.sign(.approve, with: key)
    let place = try SignatureFolder(beside: saved.path).add(
      signature.signature, of: signature.person, fingerprint: signature.fingerprint)
    session.say("approved as \(visible(signature.person)), in \(visible(place))")
    try saved.share()
    session.say(next(max(0, state.tally.missing - 1), name))
    if arguments.has(.json) { session.print(try await file.approvalState(at: saved.path).json(file)) }
    return .done
  }

  private static func next(_ missing: Int, _ name: String) -> String {
    missing == 0
      ? "all approvals are given: belay apply \(visible(name))"
      : "\(counted(missing, "more approval is", plural: "more approvals are")) missing: belay approve \(visible(name))"
  }

  /// Returns after the operator confirmed the plan above, or gave the digest of a plan reviewed elsewhere.
  private static func confirm(
    _ file: PlanFile, _ name: String, as person: String, _ arguments: Arguments, _ session: Session
  ) throws {
    if let digest = arguments.value(.digest) {
      guard digest.count >= 16, file.digest.hasPrefix(digest.lowercased()) else {
        throw Stop(
          .refused,
          "\(name) does not match --digest: its digest is \(file.digest); nothing was signed",
          help: "give at least the first 16 digits of the reviewed plan's digest")
      }
      return
    }
    guard session.canAsk else {
      throw Stop(
        .usage, "there is no terminal to ask on; nothing was signed",
        help: "name the plan that you reviewed: --digest \(file.digest.prefix(16))")
    }
    guard session.askLine("Approve this plan as \(visible(person))? Type yes:") == "yes" else {
      throw Stop(.refused, "not approved, nothing was signed")
    }
  }
}

extension ApprovalState {
  func json(_ file: PlanFile) -> String {
    let notCounted = tally.discounted.map(\.why) + unusable.map { "\($0.file): \($0.why)" }
    return jsonLine([
      "format": 1, "digest": file.digest, "statement": file.statement(.approve), "required": tally.required,
      "missing": tally.missing, "author": file.plan.approval?.author,
      "approvals": tally.approvals.map {
        Value(fields: ["principal": $0.person, "fingerprint": $0.fingerprint])
      }, "not_counted": notCounted,
    ])
  }
}
