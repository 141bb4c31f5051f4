import Model
import Planning

extension PlanComparison {
  package func text(paint: Paint) -> String {
    var lines = TerminalLines(paint)
    guard !areEqual else {
      lines.prose([Span("The plans are the same. ", .good), Span("Digest \(old.digest.prefix(16)).")])
      return lines.text
    }
    lines.prose([Span("The plans differ", .strong)])
    for (label, tone, side) in [("- ", Paint.Tone.error, old), ("+ ", .good, new)] {
      let text = "\(side.file): \(side.plan.title), digest \(side.digest.prefix(16))"
      lines.item([Span(label, tone), Span(text)], indent: 2)
    }
    var group = ""
    for entry in entries {
      if entry.group != group {
        group = entry.group
        lines.heading(entry.heading)
      }
      lines.item([Span(entry.mark), Span(entry.difference.text)], indent: 2)
      for line in entry.lines { lines.exact([], Span(line.signed, line.style.tone), indent: 6) }
    }
    return lines.text
  }

  package var json: String {
    jsonLine([
      "format": 1, "equal": areEqual, "old": old.json, "new": new.json, "differences": entries.map(\.json),
    ])
  }
}

extension PlanComparison.Side {
  fileprivate var json: Value {
    Value(fields: [
      "file": file, "runbook": plan.runbook, "cluster": plan.cluster, "digest": digest,
      "applicable": plan.isApplicable,
    ])
  }
}

extension PlanComparison.Entry {
  fileprivate var heading: String {
    switch group {
    case "source": "Files"
    case "input": "Inputs"
    case "node": "Nodes and host keys"
    case "danger": "What will be lost"
    case "approval": "Who has to agree"
    case "part": "Other parts of the plan"
    case "cluster", "member": "Membership"
    case "step": "Steps"
    case "verdict": "Refusals and warnings"
    default: "Runbook"
    }
  }

  fileprivate var mark: String {
    switch difference.change {
    case .added: "+ "
    case .removed: "- "
    case .changed: "~ "
    }
  }

  fileprivate var json: Value {
    Value(fields: [
      "about": group, "name": difference.name, "change": difference.change.rawValue, "text": difference.text,
      "lines": lines.map { Value(fields: ["change": $0.kind.rawValue, "text": $0.text]) },
    ])
  }
}
