package import Model
package import Planning

/// A cluster on one screen: its members, and what is wrong with them.
package struct StatusText {
  private let cluster: Cluster
  private let observation: Observation
  private let paint: Paint
  /// Problems that no answer of the database shows.
  private let dangers: [String]

  package init(_ cluster: Cluster, _ observation: Observation, dangers: [String] = [], paint: Paint) {
    self.dangers = dangers
    self.cluster = cluster
    self.observation = observation
    self.paint = paint
  }

  /// `$cluster`. Only a run that has recovered the cluster knows why most of its members are missing.
  private var observed: Value {
    guard case .object(var value) = clusterValue(observation), mayBeAnotherCluster || !dangers.isEmpty else {
      return clusterValue(observation)
    }
    value["healthy"] = false
    value["problems"] = .array((value["problems"]?.arrayValue ?? []) + dangers.map(Value.string))
    return .object(value)
  }

  private var mayBeAnotherCluster: Bool { observation.membership?.mayBeAnotherCluster == true }

  package var isHealthy: Bool { observed["healthy"] == true }

  /// Whether belay could not check some members, and has no evidence of a problem.
  package var isUnknown: Bool {
    guard !isHealthy, dangers.isEmpty, !observation.incomplete.isEmpty,
      observation.membership?.mayHaveLostAny != true
    else {
      return false
    }
    return !observation.reports.contains { $0.state == .down && $0.isSpare != true }
      && observation.membership?.outages.isEmpty != false
  }

  /// One JSON object on one line: `$cluster`, and whether its lock is free.
  package func json(lock: String) -> String {
    jsonLine([
      "format": 1, "cluster": cluster.name, "system": cluster.system.value, "lock": lock,
      "observed": observed,
    ])
  }

  /// `notes`: lines such as `lock: free`, with their labels.
  package func text(_ notes: [(label: String, text: String)]) -> String {
    let head = "\(paint("\(cluster.name)", .strong)) (\(cluster.system.value)): "
    let unchecked = observation.incomplete.map(\.node).commaList
    let verdict = isHealthy ? "healthy" : isUnknown ? "could not check \(unchecked)" : "not healthy"
    var lines = [head + paint(verdict, isHealthy ? .good : .error) + summary]
    let rows = rows
    let widths = (0..<3).map { column in rows.map { $0.cells[column].count }.max() ?? 0 }
    for row in rows {
      let cells = zip(row.cells, widths).map { $0.padding(to: $1) }
      let health = paint(cells[2], row.isWell ? .good : .error)
      let line = "  \(cells[0])  \(cells[1])  \(health)  \(visibleLines(row.remark, indent: 4))"
      lines.append(String(line.reversed().drop { $0 == " " }.reversed()))
    }
    let missing = mayBeAnotherCluster ? observation.membership?.absenceTexts.prefix(1) : nil
    let problems =
      observation.disagreements + (observation.membership?.outages ?? []) + (missing ?? []) + dangers
    lines += problems.map { "  " + paint("problem", .error) + ": \(visible($0))" }
    let joined = cluster.nodes.filter {
      $0.state == .spare && observation.membership?.member(of: $0.name) != nil
    }
    lines += joined.map { "  inventory: \($0.name) is a member now. Write `state: member` for it" }
    lines += observation.reports.compactMap { report in
      observation.membership?.members.first { $0.node == nil && $0.id == report.view?.selfID }.map {
        "  inventory: the cluster knows \(report.node) as \(visible($0.label)), so belay cannot change it. Correct its address"
      }
    }
    lines += notes.map { "  \($0.label): \(visible($0.text))" }
    return lines.joined(separator: "\n") + "\n"
  }

  private var summary: String {
    guard let membership = observation.membership else { return "" }
    guard membership.hasVotes else { return ", \(membership.members.count) members" }
    let voters = "\(membership.healthyVoters.count) of \(membership.voters.count) voters are healthy"
    return
      "; \(voters), a quorum needs \(membership.isWeighted == true ? "a weight of " : "")\(membership.neededVotes)"
  }

  private struct Row {
    /// Name, role and health.
    var cells: [String]
    var remark: String
    var isWell = true
  }

  /// The members, then the nodes of the inventory that are not members.
  private var rows: [Row] {
    let membership = observation.membership
    let members = (membership?.members ?? []).map { member -> Row in
      let role =
        member.isLeader
        ? "leader"
        : member.isArbitrator
          ? "arbitrator" : member.isVoter ? "member" : member.isObserver ? "observer" : "learner"
      return Row(
        cells: [member.label, role, member.health.rawValue], remark: remark(on: member),
        isWell: member.health == .healthy)
    }
    let missing = (membership?.missing ?? []).map {
      Row(
        cells: ["\($0)", "missing", "-"],
        remark: observation.report(of: $0)?.listens == true
          ? "not in the cluster, but its database accepts connections. \(problem(of: $0))"
          : "in the inventory, and not in the cluster",
        isWell: membership?.mayHaveLostAny != true && !mayBeAnotherCluster)
    }
    let shown = Set((members + missing).map { $0.cells[0] })
    let others = cluster.nodes.filter { !shown.contains($0.name.rawValue) }.map { node in
      let isSpare = node.state == .spare
      return Row(
        cells: [node.name.rawValue, node.state.rawValue, isSpare ? "" : health(of: node.name)],
        remark: isSpare ? "" : problem(of: node.name), isWell: isSpare)
    }
    return members + missing + others
  }

  private func remark(on member: Member) -> String {
    if member.health != .healthy, let node = member.node { return problem(of: node) }
    if member.health == .healthy, let why = member.why { return "could not check \(why)" }
    let copy = observation.membership?.brokenCopy(on: member).map { "its copy of \($0) does not work" }
    let version = [member.record["version"]?.stringValue, member.closed, copy].compactMap(\.self)
      .joined(separator: ", ")
    guard let index = member.index, let newest = observation.membership?.leader?.index, newest > index else {
      return version
    }
    let lag = newest - index
    return "\(version)\(version.isEmpty ? "" : ", ")\(counted(lag, "entry", plural: "entries")) behind"
  }

  private func problem(of node: NodeName) -> String { observation.report(of: node)?.why ?? "" }

  /// For a node whose cluster has no agreed members. Its own report does not prove that it serves.
  private func health(of node: NodeName) -> String {
    (observation.report(of: node)?.state == .down ? Health.unhealthy : .unknown).rawValue
  }
}

extension Observation {
  package func answer(of node: NodeName) -> NodeReport.Answer? { reports.first { $0.node == node }?.answer }
}
