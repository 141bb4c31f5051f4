import Execution
import Expressions
import Journal
import Model
import Planning
import Platform

/// The secrets of a run by input name. They stay in memory, and belay masks them in all output.
struct Secrets: Sendable {
  let values: [String: Secret]
  let mask: SecretMask

  init(_ values: [String: Secret]) {
    self.values = values
    mask = values.isEmpty ? .none : SecretMask(values.values.map { $0.reveal() }, replacement: Secret.shown)
  }

  /// Refuses a secret whose value also appears in the plan or the journal's own words:
  /// masking it would damage the journal.
  func refuseCollisions(with plan: Plan) throws {
    if values.isEmpty { return }
    let record = String(decoding: try plan.encoded(), as: UTF8.self) + Secrets.vocabulary
    for (name, secret) in values.sorted(by: { $0.key < $1.key })
    where SecretMask([secret.reveal()]).apply(record) != record {
      throw Stop(
        .refused,
        "the secret \(name) cannot be hidden: the plan holds the same text in clear; nothing was changed",
        help: "take it out of the runbook, the inventory and the other inputs, or use a longer secret")
    }
  }

  /// The words that the journal itself uses: the names of events and of their values.
  private static var vocabulary: String {
    let cases: [[String]] = [
      RunEvent.caseNames, RunEvent.caseNames.map(RunLog.kebab), TaskOutcome.caseNames, Settlement.caseNames,
      UndoOutcome.caseNames, Restoration.caseNames, GuardVerdict.Decision.allCases.map(\.rawValue),
      Health.allCases.map(\.rawValue), [RunLog.startKind, RunLog.partKind, words],
    ]
    return cases.joined().joined(separator: " ")
  }
  private static let words = """
    warn overridden runs purpose observation membership disagreements reports silent verdict outcome output
    command attempt restoration summary decision quorumBefore quorumAfter fence after
    planParts
    """

  /// Why a text cannot be used as a secret; nil if it can.
  static func unfitness(of text: String) -> String? {
    if text.utf8.count < 4 { return "has fewer than 4 characters, so belay cannot hide it" }
    if text.utf8.count < 8, text.allSatisfy(\.isNumber) {
      return "is a short number, so belay cannot hide it in the journal"
    }
    return text.utf8.contains(0) ? "holds a NUL byte" : nil
  }
}

extension NamedInputs {
  /// Reads secrets from a file, the environment or the terminal.
  /// Never from the command line: every user of this machine can read that.
  func secrets(of runbook: Runbook, _ session: Session) throws -> Secrets {
    var values: [String: Secret] = [:]
    for input in runbook.inputs where input.type == .secret {
      let text = try text(of: input, session)
      let secret = text.hasSuffix("\n") ? String(text.dropLast()) : text
      if let problem = Secrets.unfitness(of: secret) {
        throw UsageError("the secret \(input.name) \(problem)")
      }
      if input.mismatch(secret) != nil {
        throw UsageError("the secret \(input.name) does not match \(input.limits.pattern ?? "its pattern")")
      }
      values[input.name] = Secret(secret)
    }
    let secrets = Secrets(values)
    session.hide(secrets.mask)
    return secrets
  }

  /// Refuses new values for other inputs: a reviewed plan keeps its inputs, and only secrets must be given again.
  func refuseAllButSecrets(of runbook: Runbook) throws {
    let names = runbook.inputs.filter { $0.type == .secret }.map(\.name)
    if let other = setNames.first(where: { !names.contains($0) }) {
      throw UsageError("\(other) is as it was reviewed: only secrets are given again")
    }
  }

  private func text(of input: InputDeclaration, _ session: Session) throws -> String {
    if let given = given(input.name) {
      if given.isFromFile { return given.text }
      throw UsageError(
        "\(input.name) is a secret, and every user of this machine can read a command line; "
          + "write it to a file for --set \(input.name)=@FILE, or set BELAY_VAR_\(input.name)")
    }
    if let text = Host.environment("BELAY_VAR_\(input.name)") { return text }
    let help = input.help.isEmpty ? "" : " (\(input.help))"
    guard let text = session.askHidden("\(input.name)\(help):") else {
      throw UsageError(
        "the secret \(input.name) is missing: give it with --set \(input.name)=@FILE or BELAY_VAR_\(input.name)"
      )
    }
    return text
  }
}
