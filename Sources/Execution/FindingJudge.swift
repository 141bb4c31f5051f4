import Expressions
package import Model
import Planning

/// A finding of the diagnosis, with its texts filled in.
package struct FoundProblem: Sendable, Hashable {
  package var name: String
  package var severity: Finding.Severity
  package var means: String
  package var evidence: [String]
  package var mend: String?
}

/// Evaluates the runbook's findings on the observation and the step results.
struct FindingJudge {
  let planner: Planner
  let observation: Observation?
  let steps: [Diagnosis.StepReport]

  /// A query can return a very long list.
  private static let limit = 100

  func findings() -> [FoundProblem] {
    let scope = scope(with: steps)
    let shared = scope.bindings
    var hopeful = self.scope(with: steps.map(withoutUnknownNodes))
    hopeful.now?.membership = observation?.membership?.ifUnknownMembersServe
    let ifAllServe = hopeful.now == scope.now && hopeful.additions == scope.additions ? nil : hopeful.bindings
    return outages + missingMembers + unsupportedFeatures(shared)
      + planner.runbook.findings.filter(canBeJudged).flatMap { finding -> [FoundProblem] in
        do throws(QueryError) {
          // A member that belay could not ask is not a finding about the cluster, and causes none.
          if let ifAllServe, (try? items(of: finding, ifAllServe)) == [] { return [] }
          let items = try items(of: finding, shared).filter { !isOnlyUnknown($0) }
          return items.prefix(Self.limit).map { item in
            found(finding, about: item, in: scope, shared)
          }
        } catch {
          // A finding whose query fails is reported, not dropped.
          return [
            FoundProblem(
              name: finding.name, severity: .warning, means: "this could not be judged: \(error.message)",
              evidence: [], mend: nil)
          ]
        }
      }
  }

  /// Whether the item is an unknown member, or a question that belay could not send to a node which may work well.
  private func isOnlyUnknown(_ item: Value) -> Bool {
    if item["health"] == "unknown" { return true }
    guard item["problem"]?.stringValue != nil,
      let node = (item["node"] ?? item["from"])?.stringValue.map({ NodeName($0) })
    else { return false }
    return mayWorkUnseen(node)
  }

  private func mayWorkUnseen(_ node: NodeName) -> Bool {
    observation?.unreachableNodes.contains(node) == true && observation?.report(of: node)?.state == .unknown
  }

  private func withoutUnknownNodes(_ report: Diagnosis.StepReport) -> Diagnosis.StepReport {
    var report = report
    report.answers.removeAll { $0.isUnchecked && $0.node.map(mayWorkUnseen) == true }
    return report
  }

  /// The diagnosis of a whole cluster must not be milder than `belay status`, whatever its findings look for.
  func withHealth(_ found: [FoundProblem], dangers: [String]) -> [FoundProblem] {
    guard planner.runbook.name.last == "diagnose", let observation else { return found }
    guard dangers.isEmpty else {
      let problem = FoundProblem(
        name: "lost_node_runs", severity: .critical, means: "a recovery has not stopped each lost node",
        evidence: dangers, mend: nil)
      return [problem] + found
    }
    guard clusterValue(observation)["healthy"] == false else { return found }
    let down = observation.reports.filter { $0.state == .down && $0.isSpare != true }
    guard observation.incomplete.isEmpty || !down.isEmpty else { return found }
    let isCritical = !observation.works && observation.unchecked.isEmpty
    guard !found.contains(where: { $0.severity == .critical || $0.severity == .warning && !isCritical })
    else {
      return found
    }
    let isSplit = observation.membership == nil && down.isEmpty
    let problem = FoundProblem(
      name: "not_healthy", severity: isCritical ? .critical : .warning,
      means: isSplit
        ? "the members do not agree, so there may be two clusters" : "the cluster is not healthy",
      evidence: observation.disagreements + down.map { "\($0.node): \($0.why ?? "it does not serve")" },
      mend: "belay status")
    return [problem] + found
  }

  /// Nodes and steps that gave no answer. A node that is known to be down explains its own steps.
  var unchecked: [String] {
    let reports = observation?.incomplete ?? []
    let explained = Set(
      reports.map(\.node) + (observation?.reports ?? []).filter { $0.state == .down }.map(\.node))
    // No step reaches them, even if one has answered through a node with another address.
    let strangers = (observation?.membership?.members ?? []).filter {
      $0.node == nil && ($0.health == .unknown || $0.isSilent != true)
    }
    return reports.map { "\($0.node): \($0.why ?? "no answer")" }
      + strangers.map { "\($0.label): this member is not in the inventory" }
      + steps.compactMap { report in
        let open = report.answers.filter { $0.isUnchecked && !($0.node.map(explained.contains) ?? false) }
        let nodes = open.compactMap(\.node?.rawValue).withoutRepetitions.joined(separator: ", ")
        return open.isEmpty
          ? nil : "\(report.step.id)\(nodes.isEmpty ? "" : " on \(nodes)"): \(report.step.title)"
      }
  }

  /// Without agreed members, `$cluster` looks like an outage. It is one only if the nodes that belay can ask say so.
  private func canBeJudged(_ finding: Finding) -> Bool {
    guard let observation, observation.membership == nil, !observation.unchecked.isEmpty else { return true }
    let states = Set(observation.reports.filter { $0.isSpare != true }.map(\.state))
    if states.contains(.down), states.isDisjoint(with: [.unknown, .serves]) { return true }
    let uses = (try? Query.compile(finding.when.text))?.variables.filter { $0.name == "cluster" } ?? []
    return uses.isEmpty || uses.contains { $0.path.first == "unknown" || $0.path.first == "nodes" }
  }

  private func unsupportedFeatures(_ bindings: [String: Value]) -> [FoundProblem] {
    (planner.system?.unsupported ?? []).compactMap { feature in
      let seen = try? Query.compile(feature.sightings).firstValue(.null, bindings).arrayValue
      guard let seen, !seen.isEmpty else { return nil }
      return FoundProblem(
        name: feature.name, severity: .info, means: feature.means.text, evidence: seen.compactMap(\.asText),
        mend: nil)
    }
  }

  private var outages: [FoundProblem] {
    (observation?.membership?.outages ?? []).map {
      FoundProblem(name: "outage", severity: .critical, means: $0, evidence: [], mend: nil)
    }
  }

  /// Reported for every system: queries over the members that exist cannot notice a missing one.
  private var missingMembers: [FoundProblem] {
    guard let membership = observation?.membership else { return [] }
    let listed = membership.members.map(\.label).joined(separator: ", ")
    return zip(membership.missing, membership.absenceTexts).map { node, text in
      FoundProblem(
        name: "missing_member",
        severity: membership.mayHaveLostAny || membership.mayBeAnotherCluster ? .critical : .warning,
        means: text,
        evidence: ["the cluster lists \(listed)", observation?.answer(of: node)?.text].compactMap(\.self),
        mend: nil)
    }
  }

  private func items(of finding: Finding, _ bindings: [String: Value]) throws(QueryError) -> [Value] {
    switch try Query.compile(finding.when.text).firstValue(.null, bindings) {
    case .null, .bool(false): []
    case .array(let items): items
    case let item: [item]
    }
  }

  private func scope(with steps: [Diagnosis.StepReport]) -> Scope {
    var scope = Scope(
      nodes: planner.nodeValues, inputs: planner.inputs, before: observation, now: observation)
    let nodes = (planner.cluster?.nodes ?? []).map {
      scope.at($0.name, loop: nil).value(at: ["here"]) ?? .null
    }
    scope.additions = [
      "nodes": .array(nodes), "steps": .object(Value.Object(steps.map { ($0.step.id.rawValue, $0.value) })),
    ]
    return scope
  }

  private func found(_ finding: Finding, about item: Value, in scope: Scope, _ shared: [String: Value])
    -> FoundProblem
  {
    let bindings = shared.merging(["it": item]) { $1 }
    var scope = scope
    scope.additions["it"] = item
    func text(_ reference: Reference) -> String { scope.text(at: reference.path) ?? "unknown" }
    return FoundProblem(
      name: finding.name, severity: finding.severity,
      means: TextTemplate.parse(finding.means.text).template.render(text),
      evidence: finding.evidence.flatMap { evidence($0, bindings) },
      mend: finding.mend.flatMap { mend(ShellTemplate.parse($0.text).template, text) })
  }

  /// If a value is not allowed in a command, the command shows the value's name instead.
  private func mend(_ template: ShellTemplate, _ text: (Reference) -> String) -> String? {
    let programs = planner.system?.dataPrograms ?? []
    return (try? template.display(programs: programs, text)) ?? (try? template.display { _ in nil })
  }

  private func evidence(_ query: ScalarText, _ bindings: [String: Value]) -> [String] {
    do throws(QueryError) {
      let value = try Query.compile(query.text).firstValue(.null, bindings)
      let parts = value.arrayValue ?? [value]
      return parts.prefix(Self.limit).map { $0.asText ?? "null" }
    } catch {
      return ["cannot be shown: \(error.message)"]
    }
  }
}

extension NodeReport.Answer {
  fileprivate var text: String {
    switch self {
    case .view: "the node answers, but is not in that list"
    case .unreachable(let why, _): "the node cannot be reached: \(why)"
    case .noView(let why): "the node gives no view of the cluster: \(why)"
    }
  }
}
