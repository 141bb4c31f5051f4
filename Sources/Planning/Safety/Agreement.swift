package import Model

/// One node's answer about the state of the cluster.
package struct MemberView: Hashable, Codable, Sendable {
  package var reporter: NodeName
  package var cluster: String
  package var selfID: MemberID
  package var leader: MemberID?
  package var term: Int
  package var index: Int?
  package var isHealthy: Bool
  /// Nil if the member cannot list the members, like an etcd learner.
  /// The node is alive, but its view does not count for agreement.
  package var members: [ReportedMember]?
  /// Other facts about the member itself, such as the data it holds. They are added to its record.
  package var own: Value.Object?
  /// Nil in a system without groups.
  package var groups: MemberGroups?
  /// Parts of the view that belay could not use, such as misspelt keys; nil if there are none.
  package var problems: [String]?
  /// A question that failed, or that the view left the health open. Then `isHealthy` being false proves nothing.
  package var doubt: String?

  package struct ReportedMember: Hashable, Codable, Sendable {
    package var id: MemberID
    package var name: String
    package var isLearner: Bool
    /// The node of the inventory that this member runs on.
    package var node: NodeName?
    package var record: Value.Object

    package init(id: MemberID, name: String, isLearner: Bool, node: NodeName?, record: Value.Object) {
      self.id = id
      self.name = name
      self.isLearner = isLearner
      self.node = node
      self.record = record
    }
  }

  package init(
    reporter: NodeName, cluster: String, selfID: MemberID, leader: MemberID?, term: Int, index: Int?,
    isHealthy: Bool, members: [ReportedMember]?, own: Value.Object? = nil
  ) {
    self.own = own
    self.reporter = reporter
    self.cluster = cluster
    self.selfID = selfID
    self.leader = leader
    self.term = term
    self.index = index
    self.isHealthy = isHealthy
    self.members = members
  }
}

/// Merges the nodes' views. Views of an older term do not count. Of the rest, a majority of the voters must report the
/// same cluster, members and leader. In a system without votes it is a majority of all members. With
/// `agreement: leader`, the leader's view is enough.
package func agree(_ reports: [NodeReport], voting: Voting = Voting()) -> Observation {
  let views = reports.compactMap(\.view)
  let problems = problemsOfViews(views)
  func refused(_ reason: String) -> Observation {
    Observation(reports: reports, membership: nil, disagreements: [reason] + problems)
  }
  guard let term = views.map(\.term).max() else { return refused(reasonForNoViews(reports)) }
  let current = views.filter { $0.term == term }
  let stale = views.filter { $0.term < term }

  if let (one, other) = viewsWithSameID(views) {
    return refused("\(one.reporter) and \(other.reporter) both answer as member \(one.selfID)")
  }
  if let mixUp = mixUp(in: views) { return refused(mixUp) }
  let clusters = Set(views.map(\.cluster))
  if clusters.count > 1 {
    return refused("the members belong to different clusters: \(clusters.sorted().joined(separator: ", "))")
  }
  let leaders = Set(current.compactMap(\.leader))
  if leaders.count > 1 {
    return refused(
      "members report \(leaders.count) leaders in term \(term): \(leaders.map(\.rawValue).sorted().joined(separator: ", "))"
    )
  }
  if let difference = differingMembers(current) { return refused(difference) }

  guard let reported = current.lazy.compactMap(\.members).first else {
    return refused("no member in the current term \(term) lists the members")
  }
  let voterIDs = Set(reported.filter { !$0.isLearner && $0.record["arbitrator"] != true }.map(\.id))
  let witnesses = current.filter { $0.members != nil && voterIDs.contains($0.selfID) }
  let isLeaderHeard = voting.trustsLeader && witnesses.contains { $0.selfID == $0.leader }
  guard isLeaderHeard || witnesses.count >= quorum(of: voterIDs.count) else {
    if voting.trustsLeader, !voting.hasVotes {
      return refused("no member says that it leads, and too few others confirm the list of members")
    }
    if leaders.isEmpty, secondCluster(stale, newest: term) != nil {
      let names = current.map(\.reporter.rawValue).sorted().joined(separator: ", ")
      return refused(
        "a majority follows a leader, but \(names) has the newer term \(term) and no leader. "
          + "If it is cut off, repair its network, or stop the database there")
    }
    let (answered, needed) = ("only \(witnesses.count) of \(voterIDs.count)", quorum(of: voterIDs.count))
    return refused(
      voting.hasVotes
        ? "\(answered) voters answered, and a quorum needs \(needed)"
        : "\(answered) members answered, and belay needs \(needed) to trust their list. The cluster may still serve"
    )
  }
  if let other = secondCluster(stale, newest: term) ?? majorityLeftOut(stale, of: reported) {
    return refused(other)
  }
  var notes = stale.map { "\($0.reporter) is behind: it reports term \($0.term), the others \(term)" }
  // A leader with too few followers is not the leader yet, or no longer.
  let followers = witnesses.count { $0.leader != nil }
  var isLed = voting.trustsLeader ? isLeaderHeard : followers >= quorum(of: voterIDs.count)
  // The others may still name a leader that has stepped down or takes no writes.
  let hasResigned = reports.contains { report in
    report.state == .down && report.view.map { $0.selfID == leaders.first } ?? false
  }
  if isLed, hasResigned, let leader = leaders.first {
    isLed = false
    notes.append("the members report \(leader) as their leader, but it does not serve")
  } else if !isLed, let leader = leaders.first {
    notes.append(
      voting.trustsLeader
        ? "the members report \(leader) as their leader, but it does not answer"
        : "only \(followers) of \(voterIDs.count) voters follow \(leader)")
  }
  var membership = Membership(
    cluster: current[0].cluster, term: term,
    members: reported.map {
      merged($0, leader: isLed ? leaders.first : nil, reports: reports, current: current)
    }.sorted { ($0.label, $0.id) < ($1.label, $1.id) })
  membership.groups = MemberGroups(merging: current.compactMap(\.groups))
  for index in membership.members.indices where membership.groups == .unknown {
    membership.members[index].why = membership.members[index].why ?? "it does not list the groups"
  }
  if !voting.hasVotes { membership.votes = false }
  if voting.quorum == .weighted { membership.isWeighted = true }
  if membership.leadership != voting.leadership { membership.ledBy = voting.leadership }
  return Observation(reports: reports, membership: membership, disagreements: notes + problems)
}

/// Each problem once, with the nodes that reported it.
private func problemsOfViews(_ views: [MemberView]) -> [String] {
  var reporters: [String: [String]] = [:]
  for view in views {
    for problem in view.problems ?? [] { reporters[problem, default: []].append(view.reporter.rawValue) }
  }
  return reporters.sorted { $0.key < $1.key }.map { problem, nodes in
    "\(problem) (on \(nodes.joined(separator: ", ")))"
  }
}

/// Two reports with the same member id, for example behind a shared address. The member must not be counted twice.
private func viewsWithSameID(_ views: [MemberView]) -> (MemberView, MemberView)? {
  var first: [MemberID: MemberView] = [:]
  for view in views {
    if let known = first.updateValue(view, forKey: view.selfID) { return (known, view) }
  }
  return nil
}

/// A node that runs the member of another node. belay would remove one member, and stop the other one.
/// If a view reports that itself, the guard `same_node` refuses.
private func mixUp(in views: [MemberView]) -> String? {
  for view in views where view.own?["mixed_up"] != true {
    guard let node = view.members?.first(where: { $0.id == view.selfID })?.node, node != view.reporter
    else { continue }
    return "\(view.reporter) runs the member that the inventory describes as \(node). Correct the inventory"
  }
  return nil
}

/// Finds a second cluster. If nodes with an older term are a majority of their own and follow a leader, the newer term
/// belongs to another cluster, such as a node that was started with empty data. During an election this can be a false
/// alarm; the next observation clears it.
private func secondCluster(_ stale: [MemberView], newest: Int) -> String? {
  for (term, views) in Dictionary(grouping: stale, by: \.term).sorted(by: { $0.key > $1.key }) {
    for view in views {
      guard let leader = view.leader, let members = view.members else { continue }
      let voters = Set(members.filter { !$0.isLearner }.map(\.id))
      let followers = views.filter { $0.leader == leader && voters.contains($0.selfID) }
      // If this leader is itself in a newer term, its followers are only behind.
      guard followers.contains(where: { $0.selfID == leader }) else { continue }
      guard followers.count >= quorum(of: voters.count) else { continue }
      let names = followers.map(\.reporter.rawValue).sorted().joined(separator: ", ")
      let claim = followers.count == 1 ? "leads alone" : "are a majority and follow \(leader)"
      return
        "\(names) \(claim) in term \(term), but other nodes are in term \(newest): "
        + "there may be two clusters"
    }
  }
  return nil
}

/// Finds a second cluster that has no leader yet. A regular change of members needs a majority of the old voters, so
/// it cannot leave such a majority behind with the old list.
private func majorityLeftOut(_ stale: [MemberView], of members: [MemberView.ReportedMember]) -> String? {
  func voters(_ view: MemberView) -> Set<MemberID> {
    Set((view.members ?? []).filter { !$0.isLearner }.map(\.id))
  }
  let outside = stale.filter { view in
    voters(view).contains(view.selfID) && !members.contains { $0.id == view.selfID }
  }
  for view in outside {
    let names = outside.filter { voters($0) == voters(view) }.map(\.reporter.rawValue).sorted()
    guard names.count >= quorum(of: voters(view).count) else { continue }
    return
      "\(names.joined(separator: ", ")) can elect a leader, but the other nodes do not list them: there may be two clusters"
  }
  return nil
}

private func differingMembers(_ all: [MemberView]) -> String? {
  let views = all.filter { $0.members != nil }
  func identity(_ view: MemberView) -> [String] {
    (view.members ?? []).map { "\($0.id) \($0.isLearner)" }.sorted()
  }
  guard let other = views.first(where: { identity($0) != identity(views[0]) }) else { return nil }
  func names(_ view: MemberView) -> String {
    (view.members ?? []).map {
      ($0.name.isEmpty ? $0.id.rawValue : $0.name) + ($0.isLearner ? " (learner)" : "")
    }
    .sorted().joined(separator: ", ")
  }
  return "the member lists differ: \(views[0].reporter) reports {\(names(views[0]))}, "
    + "\(other.reporter) reports {\(names(other))}"
}

private func merged(
  _ reported: MemberView.ReportedMember, leader: MemberID?, reports: [NodeReport], current: [MemberView]
) -> Member {
  let own = current.first { $0.selfID == reported.id }
  let report = reports.first { report in
    own.map { $0.reporter == report.node } ?? (report.node == reported.node)
  }
  var record = reported.record
  for (key, value) in own?.own?.entries ?? [] { record[key] = value }
  var member = Member(
    id: reported.id, node: reported.node, name: reported.name, isVoter: !reported.isLearner,
    health: .unknown, isLeader: reported.id == leader, index: own?.index, record: record,
    isSilent: own == nil ? true : nil)
  // An arbitrator has no view, and is listed only while it runs.
  if own?.isHealthy ?? member.isArbitrator {
    (member.health, member.why) = (.healthy, own?.doubt)
  } else {
    if report?.state == .down { member.health = .unhealthy }
    member.why = report?.why
  }
  return member
}

/// A server without a majority may answer, and still list no members.
private func reasonForNoViews(_ reports: [NodeReport]) -> String {
  let down = reports.filter { $0.isSpare != true }.compactMap { report in
    report.down.map { "\(report.node): \($0)" }
  }
  guard !down.isEmpty else { return "no member answered" }
  return "no member answered with a list of members (\(down.prefix(3).joined(separator: "; ")))"
}
