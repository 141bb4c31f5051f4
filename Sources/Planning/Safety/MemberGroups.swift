import Hashing
package import Model

/// The quorums inside a cluster, such as its queues or shards.
package struct MemberGroups: Codable, Hashable, Sendable {
  package static let guardName = "groups"
  /// The guard of the last copies. A confirmation phrase passes it, and no override does.
  static let dataGuardName = "data"
  package static let unknown = MemberGroups(list: nil)

  /// Nil if the system has groups, but they could not be listed.
  var list: [Group]?

  /// All groups with the same copies. A cluster can have thousands of queues, and each observation is journaled.
  struct Group: Codable, Hashable, Sendable {
    /// The name of the first one.
    var name: String
    var count = 1
    var copies: Copies
    /// The first few other names, if there is only one copy: belay must name data before it is given up.
    var others: [String]?
    /// Of all names, if there is only one copy. A phrase must not hold for other data that belay has not named.
    var fingerprint: String?

    var label: String { count == 1 ? name : "\(name) and \(count - 1) more" }
    var identity: String { "\(name) \(fingerprint ?? "")" }
  }

  struct Copies: Codable, Hashable, Sendable {
    var members: [MemberID]
    /// Members whose copy does not serve, even if the member is healthy.
    var down: [MemberID]
    /// 0 if the group has no quorum, and only its data matters.
    var needs: Int
    /// True if a joining member gets a copy; nil means false.
    var grows: Bool?
    /// True if `needs` is a majority, and so changes with the members; nil means false.
    var isMajority: Bool?

    mutating func change(members new: [MemberID]) {
      members = new
      down.removeAll { !new.contains($0) }
      if isMajority == true { needs = quorum(of: new.count) }
    }

    func serving(in membership: Membership) -> [MemberID] {
      members.filter { id in
        !down.contains(id) && membership.members.contains { $0.id == id && $0.health == .healthy }
      }
    }
  }
}

extension MemberGroups {
  /// Reads `groups` of a view; nil if any part of it is invalid.
  package init?(listed value: Value) {
    guard let elements = value.arrayValue else { return nil }
    let groups = elements.compactMap(Group.init(listed:))
    guard groups.count == elements.count else { return nil }
    list = Self.combined(groups.sorted { $0.name < $1.name }, ofOneMember: true)
  }

  /// If members describe a group differently, all descriptions stay. So the worst one decides.
  init?(merging reports: [MemberGroups]) {
    guard !reports.isEmpty else { return nil }
    let lists = reports.compactMap(\.list)
    list = lists.isEmpty ? nil : Self.combined(lists.flatMap(\.self), ofOneMember: false)
  }

  private static func combined(_ groups: [Group], ofOneMember: Bool) -> [Group] {
    var combined: [Group] = []
    var places: [Copies: Int] = [:]
    for group in groups {
      if let place = places[group.copies] {
        let first = combined[place]
        combined[place].count = ofOneMember ? first.count + group.count : max(first.count, group.count)
        if group.copies.members.count == 1, ofOneMember || first.identity != group.identity {
          combined[place].fingerprint = Self.fingerprint(of: [first, group])
        }
        let known = [combined[place].name] + (combined[place].others ?? [])
        if group.copies.members.count == 1, known.count < 20, !known.contains(group.name) {
          combined[place].others = Array(known.dropFirst()) + [group.name]
        }
      } else {
        places[group.copies] = combined.count
        combined.append(group)
      }
    }
    return combined
  }

  private static func fingerprint(of groups: [Group]) -> String {
    String(sha256(groups.map(\.identity).sorted().joined(separator: "\n")).hex.prefix(12))
  }

  mutating func start(_ member: MemberID) {
    for index in (list ?? []).indices { list?[index].copies.down.removeAll { $0 == member } }
  }

  /// A group without an available copy has nothing to give.
  mutating func grow(by member: MemberID, like model: MemberID?, in membership: Membership) {
    for (index, group) in (list ?? []).enumerated()
    where group.copies.grows == true && !group.copies.serving(in: membership).isEmpty
      && model.map(group.copies.members.contains) ?? true
    {
      list?[index].copies.change(members: group.copies.members + [member])
    }
  }

  mutating func remove(_ member: MemberID) {
    for (index, group) in (list ?? []).enumerated() {
      list?[index].copies.change(members: group.copies.members.filter { $0 != member })
    }
    list?.removeAll(where: \.copies.members.isEmpty)
  }

  /// The data that an effect gives up, because no other member has a copy that is available.
  struct Loss {
    var phrase: String
    var names: String
    /// Nil if belay knows only some of the names.
    var allNames: Set<String>?

    /// An act that has failed halfway has given up a part of the data already.
    func includes(_ rest: Loss) -> Bool {
      guard let allNames, let left = rest.allNames else { return names == rest.names }
      return left.isSubset(of: allNames)
    }
  }

  func loss(by effect: PlannedEffect, on membership: Membership) -> Loss? {
    let target = membership.member(of: effect.node)?.id
    guard effect.kind.givesUpAMember else { return nil }
    // The members may have forgotten a node whose copies they still list. Each copy without a member may be its own.
    let listed = Set(membership.members.map(\.id))
    let lost = (list ?? []).filter { group in
      group.copies.members.contains { target == nil ? !listed.contains($0) : $0 == target }
        && group.copies.serving(in: membership).allSatisfy { $0 == target }
    }
    let names = lost.flatMap { [$0.name] + ($0.others ?? []) }.withoutRepetitions.sorted()
    guard let first = names.first else { return nil }
    // Members that describe a group differently list it twice.
    let count = Dictionary(lost.map { ($0.name, $0.count) }, uniquingKeysWith: max).values.reduce(0, +)
    func more(than shown: Int) -> String { count > shown ? " and \(count - shown) more" : "" }
    return Loss(
      phrase: "discard \(first)\(more(than: 1)) on \(effect.node)",
      names: names.joined(separator: ", ") + more(than: names.count)
        + (count > names.count ? " (fingerprint \(Self.fingerprint(of: lost)))" : ""),
      allNames: count == names.count ? Set(names) : nil)
  }

  /// Every group of the member must keep its quorum without it. Nil if the effect takes no copy away.
  func judge(_ effect: PlannedEffect, on membership: Membership) -> DeclaredVerdict? {
    guard [.stop, .restart, .wipe, .remove].contains(effect.kind),
      let member = membership.member(of: effect.node)
    else { return nil }
    let target = member.id
    func verdict(_ decision: DeclaredVerdict.Decision, _ reason: String, _ evidence: [String] = [])
      -> DeclaredVerdict
    {
      DeclaredVerdict(guardName: Self.guardName, decision: decision, reason: reason, evidence: evidence)
    }
    guard let list else { return verdict(.refuse, "no member could list the groups") }
    let short = list.compactMap { group -> String? in
      var copies = group.copies
      let serving = copies.serving(in: membership)
      guard copies.members.contains(target) else { return nil }
      // An only copy that is down has no quorum to lose. The guard of the data asks before one is given up.
      if copies.members == [target], serving.isEmpty || effect.kind == .remove { return nil }
      // A group needs its quorum to agree on a removal, and a smaller one afterwards. A member that only refuses its
      // clients, as with an alarm, still votes for its own removal.
      let alsoVotes = member.health == .unhealthy && member.isSilent != true && !copies.down.contains(target)
      if effect.kind == .remove, serving.count + (alsoVotes ? 1 : 0) >= copies.needs {
        copies.change(members: copies.members.filter { $0 != target })
      }
      let left = serving.count { $0 != target }
      guard left < copies.needs else { return nil }
      return "\(group.label): \(left) healthy of \(copies.members.count), and a quorum needs \(copies.needs)"
    }
    if short.isEmpty { return verdict(.allow, "each group of \(effect.node) has a quorum without it") }
    return verdict(.refuse, "a group would lose its quorum without \(effect.node)", Array(short.prefix(5)))
  }

  /// `$cluster.groups`. Unknown groups are one unhealthy group, because an empty list would pass every check.
  func value(in membership: Membership) -> Value {
    func names(_ ids: [MemberID]) -> Value {
      .array(ids.map { id in .string(membership.members.first { $0.id == id }?.label ?? id.rawValue) })
    }
    let all = membership.members.map(\.id)
    let groups = list ?? [Group(name: "(unknown)", copies: Copies(members: all, down: all, needs: 1))]
    return .array(
      groups.map { group -> Value in
        let serving = group.copies.serving(in: membership)
        let down = group.copies.members.filter { !serving.contains($0) }
        let tolerates = serving.count - group.copies.needs
        return [
          "name": .string(group.label), "members": names(group.copies.members), "down": names(down),
          "healthy": .bool(down.isEmpty && tolerates >= 0), "tolerates": .integer(tolerates),
          "count": .integer(group.count),
        ]
      })
  }
}

extension Membership {
  /// The first group whose copy on this member does not work, although the member is healthy.
  package func brokenCopy(on member: Member) -> String? { brokenGroups(on: member).first?.label }

  /// The members that have more broken copies than before. Their groups may still have a quorum.
  package func brokenCopies(since before: Membership) -> [String] {
    members.compactMap { member in
      guard let old = before.members.first(where: { $0.id == member.id }), old.health == .healthy
      else { return nil }
      // Equal groups are combined under one name, so only their number tells.
      let (then, now) = (before.brokenGroups(on: old), brokenGroups(on: member))
      let (known, count) = (then.reduce(0) { $0 + $1.count }, now.reduce(0) { $0 + $1.count })
      guard count > known, let first = now.first else { return nil }
      return known == 0
        ? "the copy of \(first.label) on \(member.label) does not work"
        : "\(count) copies on \(member.label) do not work, and \(known) did not before"
    }
  }

  private func brokenGroups(on member: Member) -> [MemberGroups.Group] {
    member.health == .healthy ? groups?.list?.filter { $0.copies.down.contains(member.id) } ?? [] : []
  }
}

extension MemberGroups.Group {
  fileprivate init?(listed value: Value) {
    func ids(_ value: Value?) -> [MemberID]? {
      guard let elements = value?.arrayValue else { return nil }
      let texts = elements.compactMap(\.stringValue)
      return texts.count == elements.count ? Set(texts).sorted().map { MemberID($0) } : nil
    }
    guard
      value.objectValue?.keys.allSatisfy({
        ["name", "members", "down", "needs", "grows", "count", "fingerprint"].contains($0)
      }) == true,
      let name = value["name"]?.stringValue, let members = ids(value["members"]),
      let down = ids(value["down"] ?? []), down.allSatisfy({ members.contains($0) }),
      let needs = (value["needs"] ?? .integer(quorum(of: members.count))).intValue, needs >= 0,
      let grows = (value["grows"] ?? false).boolValue, let count = (value["count"] ?? 1).intValue,
      (1...1 << 30).contains(count)
    else { return nil }
    let copies = MemberGroups.Copies(
      members: members, down: down, needs: needs, grows: grows ? true : nil,
      isMajority: value["needs"] == nil ? true : nil)
    self.init(name: name, count: count, copies: copies, fingerprint: value["fingerprint"]?.stringValue)
  }
}
