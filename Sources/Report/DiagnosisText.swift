package import Execution
import Model
import Planning

/// The findings of a diagnosis, as text or JSON.
extension Diagnosis.Report {
  package func text(paint: Paint) -> String {
    var text = paint("Diagnosis: \(runbook)", .strong)
    if let cluster { text += "  on cluster \(cluster)" }
    text += "\n" + observed + steps.map { line(for: $0, paint) }.joined()
    text += unchecked.map { paint("could not check ", .warning) + visibleLines($0, indent: 4) + "\n" }
      .joined()
    if findings.isEmpty {
      return text + (unchecked.isEmpty ? "Nothing found.\n" : "The diagnosis is not complete.\n")
    }
    text += paint("Findings", .strong) + "\n"
    for severity in Finding.Severity.allCases.reversed() {
      for finding in findings where finding.severity == severity { text += lines(of: finding, paint) }
    }
    return text
  }

  private var observed: String {
    guard let observation else { return "" }
    guard let membership = observation.membership else {
      return "  not agreed on: \(visible(observation.disagreements.joined(separator: "; ")))\n"
    }
    return "  observed: \(visible(membership.overview))\n"
      + observation.disagreements.map { "  problem: \(visible($0))\n" }.joined()
  }

  private func line(for step: Diagnosis.StepReport, _ paint: Paint) -> String {
    let head = "\(step.step.id): \(visible(step.step.title))\n"
    guard step.problem != nil else {
      // Only the findings judge such values. “ok” would confirm a title such as “There is room for the data”.
      let onlyCollects = step.step.expect == nil && !step.step.out.isEmpty
      return "  " + (onlyCollects ? paint("asked   ", .quiet) : paint("ok      ", .good)) + head
    }
    let problems = step.answers.compactMap { answer in
      answer.problem.map { problem in
        // Transport errors already start with the node's name.
        let node = answer.node.map { "\($0): " } ?? ""
        return "           \(problem.hasPrefix(node) ? "" : node)\(visibleLines(problem, indent: 13))\n"
      }
    }
    return "  " + paint(step.answers.contains(where: \.isUnchecked) ? "unknown " : "no      ", .warning)
      + head + problems.joined()
  }

  private func lines(of finding: FoundProblem, _ paint: Paint) -> String {
    let tone: Paint.Tone =
      switch finding.severity {
      case .critical: .error
      case .warning: .warning
      case .info: .quiet
      }
    var text =
      "  " + paint("\(finding.severity.rawValue) \(finding.name)", tone)
      + ": \(visibleLines(finding.means, indent: 4))\n"
    for evidence in finding.evidence { text += "    seen  \(visibleLines(evidence, indent: 10))\n" }
    if let mend = finding.mend { text += "    mend  " + paint(visible(shellLine(mend)), .strong) + "\n" }
    return text
  }

  package var json: String {
    let steps = steps.map {
      Value(fields: ["step": $0.step.id, "title": $0.step.title, "result": $0.value])
    }
    let findings = findings.map {
      Value(fields: [
        "name": $0.name, "severity": $0.severity.rawValue, "means": $0.means, "evidence": $0.evidence,
        "mend": $0.mend,
      ])
    }
    return jsonLine([
      "format": 1, "runbook": runbook, "cluster": cluster,
      "observed": observation.map(clusterValue), "steps": steps, "findings": findings, "unchecked": unchecked,
    ])
  }
}
