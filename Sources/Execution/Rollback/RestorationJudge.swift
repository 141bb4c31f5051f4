import Expressions
package import Model
package import Planning

/// Compares the cluster after a rollback with the one before the run. It must have the same members, with the same ids
/// and votes. Members that were healthy must be healthy, and members that answered must answer. The system's `compare:`
/// must give the same result, and there must be no new outage or broken copy.
package struct RestorationJudge: Sendable {
  /// Runs on one member. Without `compare:` it is `.state`, which is null if the view has none.
  private let query: Query

  package init(_ compare: ScalarText?) throws { query = try Query.compile(compare?.text ?? ".state") }

  /// `touched`: the nodes that the run has acted on. belay must have seen each of them both times.
  package func judge(_ now: Observation, against before: Observation, touched: Set<NodeName> = [])
    -> Restoration
  {
    let found = before.membership.map { judge(now, against: before, $0) } ?? judgeNodes(now, against: before)
    guard found == .restored else { return found }
    // Without agreed members, only the nodes themselves are evidence.
    let unseen = (before.unchecked + now.unchecked).first { report in
      touched.contains(report.node) || before.membership == nil && report.state == .unknown
    }
    if let unseen { return .unknown(reason: "could not check \(unseen.node): \(unseen.why ?? "no answer")") }
    return before.membership != nil || before.reports.contains(where: \.state.isKnown)
      ? .restored : .unknown(reason: "no node answered before the run")
  }

  private func judge(_ now: Observation, against before: Observation, _ old: Membership) -> Restoration {
    guard let new = now.membership else {
      return .unknown(reason: now.disagreements.joined(separator: "; "))
    }
    var differences = old.differences(from: new)
    var failure: String?
    for member in old.members {
      guard let current = new.members.first(where: { $0.id == member.id }) else { continue }
      if member.health == .healthy, current.health != .healthy {
        differences.append("\(member.label) was healthy and is \(current.health.rawValue)")
      } else if before.hasAnswer(of: member), !now.hasAnswer(of: member) {
        differences.append("\(member.label) answered, and does not answer now")
      }
      do {
        differences += try changes(of: member, to: current)
      } catch {
        // A member without a view has no values to compare.
        if before.hasAnswer(of: member) { failure = "could not compare \(member.label): \(error.message)" }
      }
    }
    if old.leader != nil, new.leader == nil { differences.append("the cluster has no leader") }
    if differences.isEmpty { differences = new.outages(since: old) }
    if differences.isEmpty { differences = new.brokenCopies(since: old) }
    if differences.isEmpty, let failure { return .unknown(reason: failure) }
    return differences.isEmpty ? .restored : .differs(differences)
  }

  /// The members had not agreed before the run, or there were none. So each node must answer as it did.
  private func judgeNodes(_ now: Observation, against before: Observation) -> Restoration {
    let differences = before.reports.compactMap { report -> String? in
      let (node, view) = (report.node, now.reports.first { $0.node == report.node }?.view)
      switch report.answer {
      case .unreachable: return nil
      case .noView where view != nil: return "\(node) gave no answer before the run, and gives one now"
      case .noView:
        // belay asks the spares only while the cluster does not serve.
        if report.isSpare == true, now.report(of: node) == nil { return nil }
        let isSame = report.down == nil || now.report(of: node)?.down == report.down
        return isSame ? nil : "\(node) is not as before, when \(report.down ?? "")"
      case .view(let old):
        guard let view else { return "\(node) answered, and does not answer now" }
        if old.identities != view.identities { return "\(node) lists other members than before" }
        return old.isHealthy && !view.isHealthy ? "\(node) was healthy, and is not now" : nil
      }
    }
    return differences.isEmpty ? .restored : .differs(differences)
  }

  /// Values that were unknown before the run are not compared.
  private func changes(of old: Member, to new: Member) throws(QueryError) -> [String] {
    let (then, now) = try (value(of: old), value(of: new))
    guard case .object(let fields) = then else {
      return then == .null || then == now
        ? [] : ["\(old.label) was \(then.json()) and is \(now.json())"]
    }
    return fields.entries.compactMap { name, value in
      let current = now[name] ?? .null
      return value == .null || value == current
        ? nil : "\(name) of \(old.label) was \(value.json()) and is \(current.json())"
    }
  }

  private func value(of member: Member) throws(QueryError) -> Value {
    try query.firstValue(memberValue(member), [:])
  }
}

extension Observation {
  fileprivate func hasAnswer(of member: Member) -> Bool { reports.contains { $0.view?.selfID == member.id } }
}

extension MemberView {
  fileprivate var identities: Set<String> {
    Set((members ?? []).map { "\($0.id) \($0.isLearner)" } + ["self \(selfID)"])
  }
}
