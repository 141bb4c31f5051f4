import Model
import Planning
import Platform
import Report
import Signing

/// The signatures of a plan file: its author, the approvals, and signatures that do not count.
struct ApprovalState {
  var signatures: [PlanSignature]
  var tally: ApprovalTally
  /// The name of a file in the folder of approvals, and why it does not count.
  var unusable: [(file: String, why: String)]
  /// Signers who have not approved yet and may.
  var others: [String]

  var lines: [String] {
    let authors = signatures.filter { $0.purpose == .author }.map {
      "planned by    \($0.person), key \($0.fingerprint)"
    }
    return authors + tally.approvals.map { "approved by   \($0.person), key \($0.fingerprint)" }
      + tally.discounted.map { "not counted   \($0.why)" }
      + unusable.map { "not counted   \($0.file): \($0.why)" }
      + (tally.missing > 0 && !others.isEmpty ? ["could approve \(others.commaList)"] : [])
  }
}

extension PlanFile {
  func statement(_ purpose: PlanSignature.Purpose) -> String {
    PlanSignature.statement(purpose, digest: digest, evidence: evidence)
  }

  func message(_ purpose: PlanSignature.Purpose) -> String { statement(purpose) + "\n" }

  /// The approvals that the plan needs, and who may give them.
  func policy() throws -> (approval: PlanApproval, allowed: AllowedSigners) {
    guard let approval = plan.approval else {
      throw Stop(
        .usage, "this plan needs no approval",
        help: "to require approvals, use `belay plan … --require-approval N --out FILE`")
    }
    return (approval, try AllowedSigners.read(approval.allowedSigners))
  }

  /// Reads and verifies every signature of the plan, each once, with the same allowed-signers file.
  func approvalState(at path: String) async throws -> ApprovalState {
    let (approval, allowed) = try policy()
    var signatures: [PlanSignature] = []
    var unusable: [(file: String, why: String)] = []
    func take(_ text: String, _ purpose: PlanSignature.Purpose, from file: String) async throws {
      switch try await verify(text, purpose, allowed) {
      case .success(let signature): signatures.append(signature)
      case .failure(let why): unusable.append((file, why.message))
      }
    }
    guard let authorSignature else {
      throw Stop(.refused, "\(path) does not prove who made it; nothing was changed", help: PlanFile.remake)
    }
    try await take(authorSignature, .author, from: "the author's signature")
    guard let author = signatures.first, author.principals.contains(approval.author ?? "") else {
      let why = unusable.first?.why ?? "it is of \(signatures.first?.person ?? "an unknown signer")"
      throw Stop(
        .refused,
        "the author's signature does not prove that \(approval.author ?? "somebody") made \(path): \(why); "
          + "nothing was changed", help: PlanFile.remake)
    }
    let files = try Result { try SignatureFolder(beside: path).files() }
      .mapError { Stop(.refused, "\($0); nothing was changed") }.get()
    for file in files {
      switch file.content {
      case .success(let text): try await take(text, .approve, from: file.name)
      case .failure(let error): unusable.append((file.name, error.reason))
      }
    }
    let tally = ApprovalTally(approval, signatures)
    let done = Set(signatures.flatMap(\.principals))
    let others = allowed.entries.filter { done.isDisjoint(with: $0.principals) }
      .compactMap(\.principals.first).filter(namesOnePerson)
    return ApprovalState(
      signatures: signatures, tally: tally, unusable: unusable,
      others: Array(others.prefix(8)) + (others.count > 8 ? ["…"] : []))
  }

  /// The signatures of the author and the approvers, for the journal. Throws if an approval is missing.
  func requiredSignatures(of saved: SavedPlan) async throws -> [PlanSignature] {
    guard let approval = plan.approval else { return [] }
    let state = try await approvalState(at: saved.path)
    guard state.tally.isEnough else {
      throw Stop(
        .refused,
        "the plan needs the approval of \(approval.people) besides its author, and has "
          + "\(state.tally.approvals.count); nothing was changed",
        details: state.lines, help: "each of them types: belay approve \(saved.name)")
    }
    return state.signatures.filter { $0.purpose == .author } + state.tally.approvals
  }

  /// Signs the plan, then verifies the signature like any other.
  func sign(_ purpose: PlanSignature.Purpose, with key: SigningKey) async throws -> PlanSignature {
    let allowed = try policy().allowed
    let text = try await SSHKeygen().sign(message(purpose), with: key)
    switch try await verify(text, purpose, allowed) {
    case .success(let signature): return signature
    case .failure(let why):
      throw Stop(.refused, "a signature with \(key.label) is not valid: \(why.message)")
    }
  }

  private func verify(_ text: String, _ purpose: PlanSignature.Purpose, _ allowed: AllowedSigners)
    async throws -> Result<PlanSignature, SSHKeygen.Problem>
  {
    switch try await SSHKeygen().verify(text, of: message(purpose), allowed: allowed) {
    case .bad(let why): return .failure(SSHKeygen.Problem(why))
    case .good(let principals, let fingerprint):
      return .success(
        PlanSignature(
          purpose: purpose, digest: digest, evidence: evidence, principals: principals,
          fingerprint: fingerprint, signature: text, allowedSigners: allowed.digest))
    }
  }

  private static let remake = "make it again with `belay plan … --out FILE`"
}

extension AllowedSigners {
  static func read(_ path: String) throws -> AllowedSigners {
    do {
      return try AllowedSigners(path: path)
    } catch {
      throw Stop(
        .refused, "belay cannot read the list of approvers: \(error.description); nothing was changed",
        help: "write one line for each person: NAME namespaces=\"\(SSHKeygen.namespace)\" ssh-ed25519 AAAA…")
    }
  }
}

extension Plan {
  /// Records the author in a plan that needs approvals, and returns the author's key.
  mutating func nameAuthor(_ arguments: Arguments) async throws -> SigningKey? {
    guard let path = approval?.allowedSigners else { return nil }
    let allowed = try AllowedSigners.read(path)
    let key = try await SigningKey.choose(named: arguments.value(.key), allowed: allowed)
    approval?.author = key.person
    let others = Set(
      allowed.entries.filter { Set(key.principals).isDisjoint(with: $0.principals) }.compactMap(
        \.principals.first))
    if let approval, others.count < approval.required, !allowed.entries.contains(where: \.isAuthority) {
      throw Stop(
        .refused,
        "this plan can never be applied: it needs \(approval.people) besides \(key.person), and \(path) names "
          + (others.isEmpty ? "no other signer" : "only \(others.sorted().commaList)"),
        help: "ask for fewer, or have more people added to \(path)")
    }
    return key
  }
}
