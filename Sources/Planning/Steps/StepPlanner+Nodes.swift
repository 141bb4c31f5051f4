import Model

/// Turns selectors into nodes.
extension StepPlanner {
  /// The selector needs a fact that the cluster did not tell. It refuses the plan.
  private struct Unknown: Error { var reason: String }

  /// The one node that an effect names.
  func node(of target: Located<Selector>) -> NodeName? {
    switch target.value {
    case .name(let name): return known(name, at: target.location)
    case .reference(let path):
      if let nodes = scope.nodes(at: path), nodes.count == 1 { return nodes[0] }
      problems.report("selector", "${\(path.joined(separator: "."))} is not a node", at: target.location)
      return nil
    default:
      problems.report(
        "effect-target", target.value.reasonForNoEffect ?? "\"\(target.value)\" is not one node",
        at: target.location, help: "name the node, as in \"${node}\"")
      return nil
    }
  }

  /// Where a step runs. The leader is looked up again when the step starts.
  func places(of at: Located<Selector>, mayBeEmpty: Bool) -> [PlannedTask.Place] {
    switch at.value {
    case .controller: [.node(.controller)]
    case .leader: [.leader(now: basis.observation?.membership?.leader?.node)]
    case .any(let inner):
      [selected(Located(inner, at: at.location), mayBeEmpty: mayBeEmpty)].filter { !$0.isEmpty }.map {
        .anyOf($0)
      }
    default: selected(at, mayBeEmpty: mayBeEmpty).map { .node($0) }
    }
  }

  /// Where the undo runs; nil if it runs where the act ran.
  func placeOfUndo(_ at: Located<Selector>?) -> PlannedTask.Place? {
    guard let at else { return nil }
    let places = places(of: at, mayBeEmpty: false)
    if places.count > 1, !problems.hasErrors {
      problems.report(
        "selector", "an undo runs on one node, and \"\(at.value)\" selects \(places.count)", at: at.location,
        help: "write any(\(at.value)), or leave \"at\" out to undo it on each node where it ran")
    }
    return places.first
  }

  /// The nodes of a selector. It may be empty only if the step allows it: an act on no node looks like a finished one.
  func selected(_ selector: Located<Selector>, mayBeEmpty: Bool) -> [NodeName] {
    let nodes: [NodeName]
    do throws(Unknown) {
      nodes = try self.nodes(selector.value, at: selector.location)
    } catch {
      problems.refuse(step.id, error.reason)
      return []
    }
    if nodes.isEmpty, !mayBeEmpty, !problems.hasErrors, !basis.planner.runbook.isDiagnosis {
      // Then the cluster is at fault, not the runbook.
      if scope.before?.membership?.members.allSatisfy({ $0.health != .healthy }) == true {
        problems.refuse(step.id, "no member is healthy. `belay status` says why")
        return []
      }
      problems.report(
        "empty-selection", "\"\(selector.value)\" selects no node", at: selector.location,
        help: "write \"empty: ok\" in the step if there may be none")
    }
    return nodes
  }

  private func nodes(_ selector: Selector, at place: SourceLocation) throws(Unknown) -> [NodeName] {
    var inventory: [NodeName] { basis.planner.cluster?.nodes.map(\.name) ?? [] }
    switch selector {
    // A recovery must be able to look at them: one may be a member by now.
    case .spares where step.onlyDiagnoses && (try? membership()) == nil:
      return basis.planner.cluster?.nodes.filter { $0.state == .spare }.map(\.name) ?? []
    case .members, .spares:
      _ = try membership()
      return inventory.filter { basis.members.contains($0) == (selector == .members) }
    case .healthy:
      let membership = try membership()
      return inventory.filter { membership?.member(of: $0)?.health == .healthy }
    case .answering:
      let membership = try membership()
      return inventory.filter { membership?.member(of: $0).map { $0.isSilent != true } ?? false }
    case .leader, .followers, .freshest:
      if followsAnAct {
        problems.report(
          "late-selection", "the leader may change before this step starts", at: place,
          help: "select `members`, or put the step before the first act")
        return []
      }
      let leader = try leader()
      if selector == .freshest { return try freshest(of: inventory) }
      return inventory.filter { basis.members.contains($0) && ($0 == leader) == (selector == .leader) }
    case .name(let name):
      if let group = basis.planner.cluster?.group(name.rawValue) { return group.members }
      return known(name, at: place).map { [$0] } ?? []
    case .range(let range): return range.names.compactMap { known($0, at: place) }
    case .reference(let path):
      if let nodes = scope.nodes(at: path) { return nodes }
      problems.report("selector", "${\(path.joined(separator: "."))} is not a node", at: place)
      return []
    case .minus(let all, let without):
      let excluded = Set(try nodes(without, at: place))
      return try nodes(all, at: place).filter { !excluded.contains($0) }
    case .both(let one, let other):
      let wanted = Set(try nodes(other, at: place))
      return try nodes(one, at: place).filter(wanted.contains)
    case .list(let parts):
      var found: [NodeName] = []
      for part in parts { found += try nodes(part, at: place) }
      return found.withoutRepetitions
    case .any(let inner): return try nodes(inner, at: place)
    case .controller: return []
    }
  }

  private func freshest(of nodes: [NodeName]) throws(Unknown) -> [NodeName] {
    let membership = try membership()
    var best: (node: NodeName, progress: Double)?
    for node in nodes {
      guard let member = membership?.member(of: node), member.health == .healthy, member.isVoter,
        !member.isLeader
      else { continue }
      let position = member.record["offset"]?.numberValue ?? member.index.map(Double.init)
      guard let progress = member.record["lag"]?.numberValue.map(-) ?? position else {
        throw Unknown(
          reason: "\(node) reports no `lag`, `offset` or `index`, so belay cannot find the freshest follower")
      }
      if best.map({ progress > $0.progress }) ?? true { best = (node, progress) }
    }
    return best.map { [$0.node] } ?? []
  }

  /// If the members are unknown, every node would look like a spare.
  private func membership() throws(Unknown) -> Membership? {
    let membership = basis.observation?.membership
    if basis.planner.system == nil || basis.planner.runbook.isDiagnosis || membership != nil {
      return membership
    }
    throw Unknown(reason: Observation.reasonForNoMembership(basis.observation))
  }

  /// If the cluster has no leader, the leader would look like a follower.
  private func leader() throws(Unknown) -> NodeName? {
    let membership = try membership()
    guard basis.planner.runbook.isDiagnosis || membership?.leader != nil || membership?.wantsLeader == false
    else {
      throw Unknown(reason: "the cluster has no leader")
    }
    return membership?.leader?.node
  }

  private func known(_ name: NodeName, at place: SourceLocation) -> NodeName? {
    if basis.nodes.contains(name) { return name }
    let groups = basis.planner.cluster?.groups.map(\.name) ?? []
    if groups.contains(name.rawValue) {
      problems.report("effect-target", "\"\(name)\" is a group, and one node is wanted here", at: place)
      return nil
    }
    problems.report(
      "unknown-node", "no node and no group is called \"\(name)\" in this cluster", at: place,
      help: didYouMean(name.rawValue, among: basis.nodes.map(\.rawValue).sorted() + groups))
    return nil
  }
}
