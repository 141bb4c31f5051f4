import Model

private typealias Outage = (subject: String, text: String)

extension Member {
  /// Why clients cannot write to this member, although it is healthy. For example, it is drained.
  package var closed: String? { record["closed"]?.stringValue }
  /// Whether clients can use it, even if it is not healthy.
  fileprivate var isUsable: Bool { health == .healthy || record["usable"] == .bool(true) }
  /// A summary of its data at its log index.
  fileprivate var content: String? { record["content"]?.stringValue }

  /// Whether it has applied more of the log than the other member, and still has a lower revision.
  fileprivate func lacksWrites(of other: Member) -> Bool {
    guard let index, let earlier = other.index, let own = record["revision"]?.numberValue,
      let theirs = other.record["revision"]?.numberValue
    else { return false }
    return index > earlier && own < theirs
  }
  /// Where it sends clients for each part of the data.
  fileprivate var routes: String? { record["routes"]?.stringValue }
  fileprivate var trouble: Outage? {
    record["trouble"]?.stringValue.map { ($0.filter { !$0.isNumber }, "\(label): \($0)") }
  }
}

extension Membership {
  /// One sentence for each reason why clients cannot work, although the members may be healthy.
  package var outages: [String] { outagesBySubject.map(\.text) }

  /// The outages that an earlier membership did not have. An outage stays the same if its numbers or witnesses change.
  package func outages(since before: Membership) -> [String] {
    let known = Set(before.outagesBySubject.map(\.subject))
    return outagesBySubject.filter { !known.contains($0.subject) }.map(\.text)
  }

  /// What each member holds, if the same log has given members different data.
  var diverged: [String] { divergedMembers.map { "\($0.label) has \($0.content ?? "")" } }

  package var divergedMembers: [Member] {
    let comparable = members.filter { $0.health == .healthy && $0.index != nil && $0.content != nil }
    return comparable.filter { one in
      comparable.contains {
        $0.index == one.index && $0.content != one.content || one.lacksWrites(of: $0)
          || $0.lacksWrites(of: one)
      }
    }
  }

  /// Whether the revisions differ, and the indexes do not tell if new writes are the cause.
  package var mayHaveDiverged: Bool {
    let revisions = members.filter { $0.health == .healthy }.compactMap { $0.record["revision"]?.numberValue }
    return Set(revisions).count > 1 && diverged.isEmpty
  }

  /// Whether this member serves, but reports a trouble or a lost link that it did not have before.
  func hasNewOutage(at node: NodeName, since before: Membership?) -> Bool {
    func subjects(in members: Membership?) -> Set<String> {
      guard let members, let own = members.member(of: node) else { return [] }
      return Set([own.trouble, members.split(at: own)].compactMap { $0?.subject })
    }
    return !subjects(in: self).isSubset(of: subjects(in: before))
  }

  private var servingMembers: [Member] { members.filter { $0.health == .healthy && !$0.isArbitrator } }

  private func split(at member: Member) -> Outage? {
    let unseen = member.record["unseen"]?.arrayValue ?? []
    let others = members.filter { other in
      other.health == .healthy && (other.isSilent != true || other.isArbitrator)
        && unseen.contains(.string(other.id.rawValue))
    }
    let text = "\(member.label) does not reach \(others.map(\.label).joined(separator: ", "))"
    return others.isEmpty ? nil : (text, text)
  }

  private var outagesBySubject: [Outage] {
    let serving = servingMembers
    let (troubles, splits) = (serving.compactMap(\.trouble), serving.compactMap(split))
    let closed = serving.compactMap { member in member.closed.map { "\(member.label) is \($0)" } }
    // An unknown member may take writes, and may have the missing copy.
    let hopeful = ifUnknownMembersServe
    let isClosed =
      !closed.isEmpty
      && hopeful.members.allSatisfy { $0.closed != nil || !$0.isUsable || $0.isArbitrator }
    let stopped = (groups?.list ?? []).compactMap { group -> Outage? in
      let (copies, needed) = (group.copies.serving(in: hopeful).count, max(group.copies.needs, 1))
      let isKnown = group.copies.members.allSatisfy { id in
        !members.contains { $0.id == id && $0.health == .unknown }
      }
      return copies < needed && isKnown
        ? (
          group.label,
          "\(group.label): \(copies) of \(group.copies.members.count) copies work, and it needs \(needed)"
        )
        : nil
    }
    let noWriter: Outage = ("writes", "no member takes writes: \(closed.joined(separator: ", "))")
    let forked: Outage = ("data", "the members have different data: \(diverged.joined(separator: ", "))")
    return (isClosed ? [noWriter] : []) + (diverged.isEmpty ? [] : [forked]) + troubles + splits
      + conflictingRoutes(of: serving) + serving.compactMap(missingFollowers) + stopped.prefix(5)
  }

  /// A server of another cluster can have the same number, and list the same numbers.
  private func missingFollowers(of leader: Member) -> Outage? {
    let others = servingMembers.count { $0.isVoter && $0.id != leader.id }
    guard let count = leader.record["followers"]?.numberValue, count < Double(others) else { return nil }
    return (
      "followers",
      "not all of the \(others) other healthy voters follow \(leader.label). One may serve another cluster"
    )
  }

  private func conflictingRoutes(of serving: [Member]) -> [Outage] {
    let routers = serving.filter { $0.routes != nil }
    guard let first = routers.first, let other = routers.first(where: { $0.routes != first.routes }) else {
      return []
    }
    return [("routes", "\(first.label) and \(other.label) disagree on which member serves which data")]
  }
}
