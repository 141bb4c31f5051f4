internal import Model
internal import Planning

/// Reads the result of a system's `view:` for one node, and collects its mistakes.
struct ViewReading {
  private let value: Value
  private let voting: Voting
  private(set) var problems: [String] = []

  init(_ value: Value, _ voting: Voting) {
    self.value = value
    self.voting = voting
    guard value != .null else { return }
    guard let keys = value.objectValue?.keys else {
      problems.append("the view is of type \(value.typeName), but must be a mapping")
      return
    }
    let needed = ObserveRules.neededViewKeys(voting).filter { !keys.contains($0) }
    var meant: Set<String> = []
    for key in keys where !ObserveRules.viewKeys.contains(key) {
      let near = suggestion(for: key, among: ObserveRules.viewKeys.filter { !keys.contains($0) })
      problems.append(
        "the view has an unknown key \"\(key)\"" + (near.map { "; did you mean \"\($0)\"?" } ?? ""))
      if let near { meant.insert(near) }
    }
    for key in needed where !meant.contains(key) { problems.append("the view has no \"\(key)\"") }
  }

  /// Needed keys that are null: the node cannot answer, or the query looks in the wrong place.
  var nulls: [String] {
    ["cluster", "self", "term"].filter { value[$0] == .null }.map { "\"\($0)\" of the view is null" }
  }

  /// `node`: finds the node of a member in the inventory.
  mutating func memberView(of reporter: NodeName, identifying node: (Value) -> NodeName?) -> MemberView? {
    let clusterName = take("cluster", "a text", \.asText)
    let ownID = take("self", "a text", \.stringValue)
    let ownTerm = take("term", "a whole number", \.intValue)
    let leader = take("leader", "a member's id as a text, or null", \.stringValue)
    let index = take("index", "a whole number", \.intValue)
    let isHealthy = take("healthy", "true or false", \.boolValue)
    let own = take("own", "a mapping", \.objectValue)
    let members = take("members", "a list, or null", \.arrayValue)
    // Systems without elections have no terms.
    guard let cluster = clusterName, let selfID = ownID, let term = ownTerm ?? (voting.hasTerms ? nil : 0),
      let listed = value["members"]
    else { return nil }
    let reported = members?.compactMap { member -> MemberView.ReportedMember? in
      guard let id = member["id"]?.stringValue, let record = member.objectValue else { return nil }
      return MemberView.ReportedMember(
        id: MemberID(id), name: member["name"]?.stringValue ?? "",
        isLearner: member["learner"]?.boolValue ?? false, node: node(member), record: record)
    }
    // A null list is fine, as learners give none. A list that is only partly readable is an error.
    guard listed == .null || members != nil else { return nil }
    guard reported?.count == members?.count else {
      problems.append("a member of the view has no \"id\" that is a text")
      return nil
    }
    var result = MemberView(
      reporter: reporter, cluster: cluster, selfID: MemberID(selfID),
      leader: voting.hasLeader ? leader.map { MemberID($0) } : nil, term: term, index: index,
      isHealthy: isHealthy ?? false, members: reported, own: own)
    // A list of groups that is only partly readable counts as unknown.
    let wanted = "a list of {name, members, down, needs, grows} with the ids of members, or null"
    if value["groups"] != nil {
      result.groups = take("groups", wanted, MemberGroups.init(listed:)) ?? .unknown
    }
    return result
  }

  /// Nil if the key is missing or null. A value of another type is recorded as a problem.
  private mutating func take<T>(_ key: String, _ wanted: String, _ read: (Value) -> T?) -> T? {
    guard let found = value[key], found != .null else { return nil }
    if let result = read(found) { return result }
    problems.append("\"\(key)\" of the view must be \(wanted), found \(found.json().prefix(60))")
    return nil
  }
}
