/// Counts who has approved a plan. Signatures that share a name or a key count as one person.
package struct ApprovalTally: Sendable {
  /// The first signature of each person.
  package private(set) var approvals: [PlanSignature] = []
  /// Signatures that do not count, with the reason.
  package private(set) var discounted: [(signature: PlanSignature, why: String)] = []
  package let required: Int

  package init(_ approval: PlanApproval, _ signatures: [PlanSignature]) {
    required = approval.required
    let people = ApprovalTally.people(signatures.map { Set($0.principals + [$0.fingerprint]) })
    let authors = signatures.filter { $0.purpose == .author }
    let authorNames = Set(authors.flatMap { $0.principals + [$0.fingerprint] } + [approval.author ?? ""])
    // Without a proven author, any signer could be the author.
    guard let author = approval.author, authors.contains(where: { $0.principals.contains(author) }) else {
      return
    }
    var seen: [Int] = []
    for (signature, person) in zip(signatures, people.owners) where signature.purpose == .approve {
      if !people.names[person].isDisjoint(with: authorNames) {
        discounted.append((signature, "\(signature.person) is the author"))
      } else if seen.contains(person) {
        discounted.append((signature, "\(signature.person) has approved already"))
      } else {
        seen.append(person)
        approvals.append(signature)
      }
    }
  }

  package var missing: Int { max(0, required - approvals.count) }
  package var isEnough: Bool { missing == 0 && required > 0 }

  /// Groups signers that share a name or a key: for each signer the index of its person, and all names of each person.
  private static func people(_ marks: [Set<String>]) -> (owners: [Int], names: [Set<String>]) {
    var names: [Set<String>] = []
    for mark in marks {
      let person = names.filter { !$0.isDisjoint(with: mark) }.reduce(mark) { $0.union($1) }
      names = names.filter { $0.isDisjoint(with: mark) } + [person]
    }
    return (marks.map { mark in names.firstIndex { !$0.isDisjoint(with: mark) } ?? 0 }, names)
  }
}
