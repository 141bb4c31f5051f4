internal import Model

extension RunbookGraph {
  /// For Markdown with Mermaid. Nodes are numbered, so that the author's text appears only in quoted labels.
  package var mermaid: String {
    var lines = ["flowchart TD"]
    for (index, node) in nodes.enumerated() {
      let (open, close) = node.isComposite ? ("[[", "]]") : node.role.look.mermaid
      lines.append("  n\(index)\(open)\"\(mermaidLabel(node))\"\(close):::\(node.role.rawValue)")
    }
    for edge in edges {
      let arrow = edge.isUndo ? "-. \"undone with\" .->" : "-->"
      lines.append("  n\(edge.from) \(arrow) n\(edge.to)")
    }
    for role in [Step.Role.act, .diagnose, .verify, .approve] {
      lines.append("  classDef \(role.rawValue) fill:\(role.look.fill),stroke:\(role.look.border),color:#000")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func mermaidLabel(_ node: Step) -> String {
    let head = "<b>\(mermaidText("\(node.label) \(node.id)"))</b>"
    let lines = [head, mermaidText(node.title.text)] + node.remarks.map { "<i>\(mermaidText($0))</i>" }
    return lines.filter { !$0.isEmpty }.joined(separator: "<br/>")
  }
}

/// Encodes all unusual characters as numbers, so that the author's text contains no Mermaid syntax.
private func mermaidText(_ text: String) -> String {
  visible(text).unicodeScalars.map { scalar in
    let isPlain =
      switch scalar.properties.generalCategory {
      case .uppercaseLetter, .lowercaseLetter, .otherLetter, .decimalNumber: true
      default: " .,-_/".unicodeScalars.contains(scalar)
      }
    return isPlain ? String(scalar) : "#\(scalar.value);"
  }.joined()
}
