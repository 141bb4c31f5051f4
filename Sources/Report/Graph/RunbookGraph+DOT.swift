internal import Model

extension RunbookGraph {
  /// For Graphviz. Nodes are numbered, so that the author's text appears only in quoted labels.
  package var dot: String {
    var lines = [
      "digraph runbook {",
      "  graph [rankdir=TB, labelloc=t, fontname=\"sans-serif\", label=\(dotString(["\(name): \(summary)"]))];",
      "  node [fontname=\"sans-serif\", fontsize=11, style=filled];", "  edge [color=\"#555555\"];",
    ]
    for (index, node) in nodes.enumerated() {
      let label = dotString(
        ["\(node.label) \(node.id)"] + ([node.title.text] + node.remarks).filter { !$0.isEmpty })
      let border =
        node.isIrreversible || node.isComposite ? ", peripheries=\(node.isIrreversible ? 2 : 3)" : ""
      let look = node.role.look
      let style = "shape=\(look.dot), fillcolor=\"\(look.fill)\", color=\"\(look.border)\""
      lines.append("  n\(index) [\(style)\(border), label=\(label)];")
    }
    for edge in edges {
      // Undo edges point upwards. They must not change the layout of the steps.
      let style = edge.isUndo ? " [style=dashed, constraint=false, label=\"undone with\", fontsize=9]" : ""
      lines.append("  n\(edge.from) -> n\(edge.to)\(style);")
    }
    return (lines + ["}"]).joined(separator: "\n") + "\n"
  }
}

/// Quotes lines and aligns them left. Escapes what Graphviz interprets in labels, such as `\N`, `\l` and `&amp;`.
private func dotString(_ lines: [String]) -> String {
  let escapes: [Unicode.Scalar: String] = ["\"": "\\\"", "\\": "\\\\", "&": "&amp;"]
  let text = lines.map { visible($0).unicodeScalars.map { escapes[$0] ?? String($0) }.joined() + "\\l" }
  return "\"\(text.joined())\""
}
