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
    let scope = scope
    let shared = scope.bindings
    return missingMembers
      + planner.runbook.findings.flatMap { finding -> [FoundProblem] in
        do throws(QueryError) {
          return try items(of: finding, shared).prefix(Self.limit).map { item in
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

  /// Reported for every system: queries over the members that exist cannot notice a missing one.
  private var missingMembers: [FoundProblem] {
    guard let membership = observation?.membership else { return [] }
    let listed = membership.members.map(\.label).joined(separator: ", ")
    return zip(membership.missing, membership.absenceTexts).map { node, text in
      FoundProblem(
        name: "missing_member", severity: membership.mayHaveLostAny ? .critical : .warning, means: text,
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

  private var scope: Scope {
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
    case .view: "the node answers, and says that it is not a member"
    case .unreachable(let why, _): "the node cannot be reached: \(why)"
    case .noView(let why): "the node gives no view of the cluster: \(why)"
    }
  }
}
