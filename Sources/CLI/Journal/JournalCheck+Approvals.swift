import Execution
import Hashing
import Journal
import Model
import Planning
import Platform
import Report
import Signing

/// Verifies the signatures of the plan in a journal again.
extension JournalCheck {
  mutating func approvals(_ signers: String?) async throws {
    guard let start, !signatures.isEmpty else { return }
    try compareEvidence(of: start)
    let allowed = try signers.map(Self.list)
    var good: [PlanSignature] = []
    for signature in signatures {
      if let proven = try await verified(signature, allowed) { good.append(proven) }
    }
    guard let allowed else {
      notChecked.append(
        "whose keys signed the plan: the journal says \(names(signatures)), and check this with `--allowed-signers FILE`"
      )
      return
    }
    if let approval = start.plan.approval { count(good, approval, allowed) }
    let isSameList = signatures.allSatisfy { $0.allowedSigners == allowed.digest }
    if isSameList {
      checked.append(
        "that \(allowed.path) is the list with which belay checked the signatures before the run")
    } else {
      notChecked.append(
        "who was allowed to sign when the plan was applied: \(allowed.path) differs from the list that belay used then"
      )
    }
  }

  /// Reads the operator's allowed-signers file.
  static func list(_ path: String) throws -> AllowedSigners {
    do throws(SystemError) { return try AllowedSigners(path: path) } catch {
      let namespaces = "\(SSHKeygen.namespace),\(SSHKeygen.journalNamespace)"
      throw Stop(
        .refused, "belay cannot read the list of signers: \(error.description)",
        help: "write one line for each person: NAME namespaces=\"\(namespaces)\" ssh-ed25519 AAAA…")
    }
  }

  /// Compares the journal's plan with the one that was signed, including the parts that the digest leaves out.
  private mutating func compareEvidence(of start: RunLog.Start) throws {
    let evidence = sha256(try start.plan.encoded()).hex
    guard signatures.contains(where: { $0.evidence != evidence }) else {
      checked.append("that the plan in the journal is, to the byte, the one that was shown and signed")
      return
    }
    // belay plans again right before the run. The digest is then the same, but the cluster may have changed.
    if start.plan.before != nil {
      notChecked.append(
        "how the cluster was when the plan was signed: the journal has it as it was right before the run")
      // Another version of belay may encode the same plan differently.
    } else if start.belay == Version.text {
      found.append("the journal differs from what the signers saw")
    } else {
      notChecked.append(
        "what was shown with the plan when it was signed: belay \(start.belay) wrote it, and this is \(Version.text)"
      )
    }
  }

  /// The signature with the names that the allowed-signers file gives its key; nil if it does not count.
  private mutating func verified(_ signature: PlanSignature, _ allowed: AllowedSigners?) async throws
    -> PlanSignature?
  {
    let what =
      signature.purpose == .author ? "the author's signature under the plan" : "an approval of the plan"
    switch try await SSHKeygen().verify(signature.signature, of: signature.message, allowedOrAnyKey: allowed)
    {
    case .bad(let why):
      found.append("\(what), by \(signature.person) as the journal says, is not valid: \(why)")
      return nil
    case .good(_, let fingerprint) where fingerprint != signature.fingerprint:
      found.append("\(what) was made with key \(fingerprint), and the journal names \(signature.fingerprint)")
      return nil
    case .good(let principals, let fingerprint):
      checked.append("\(what): \(principals.first.map { "by \($0), " } ?? "")with key \(fingerprint)")
      var proven = signature
      proven.principals = principals
      return proven
    }
  }

  /// Checks that enough different people approved the plan.
  private mutating func count(_ good: [PlanSignature], _ approval: PlanApproval, _ allowed: AllowedSigners) {
    let tally = ApprovalTally(approval, good)
    let demand = "the approval of \(approval.people) besides its author"
    if tally.isEnough {
      checked.append("that the plan had \(demand), by \(allowed.path)")
    } else {
      found.append(
        "the plan needed \(demand), and by \(allowed.path) it had \(tally.approvals.count)"
          + tally.discounted.map { "; \($0.why)" }.joined())
    }
  }

  private func names(_ signatures: [PlanSignature]) -> String {
    signatures.map { $0.purpose == .author ? "\($0.person) (author)" : $0.person }.commaList
  }
}

extension SSHKeygen {
  /// Without a list of signers, this finds only the key.
  func verify(_ signature: String, of message: String, allowedOrAnyKey allowed: AllowedSigners?) async throws
    -> SignatureFinding
  {
    guard let allowed else { return try await check(signature, of: message) }
    return try await verify(signature, of: message, allowed: allowed)
  }
}

extension Workspace {
  /// Everyone who can write to the store of a team can replace a whole journal. But only the approvers can sign its plan.
  func refuseForgery(in replay: RunLog.Replay, at path: String) async throws {
    guard JournalCopy.isOne(path) else { return }
    let plan = replay.machine.plan
    try refuseOlderRule(than: plan)
    try plan.refuseUnsigned(on: cluster)
    guard let approval = plan.approval else { return }
    var check = try JournalCheck(path)
    try await check.approvals(approval.allowedSigners)
    guard !check.signatures.isEmpty, check.isSound else {
      throw Stop(
        .refused,
        "run \(replay.start.run) is from another machine, and its plan is not approved; nothing was changed",
        details: check.found, help: "belay journal verify \(replay.start.run) --allowed-signers FILE")
    }
  }
}
