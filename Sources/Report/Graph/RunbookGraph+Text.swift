internal import Model

extension RunbookGraph {
  /// For a terminal. Arrows lead to the next step; other dependencies are named.
  package func text(paint: Paint) -> String {
    var text = paint(visible(name), .strong) + ": \(visible(summary))\n"
    for (index, node) in nodes.enumerated() {
      text += arrow(to: index, paint)
      let tone: Paint.Tone = node.role == .act ? .warning : .good
      text +=
        "  \(paint(node.role.look.mark, tone)) \(node.label) \(paint(visible(node.id.rawValue), .strong))"
      text += node.title.text.isEmpty ? "\n" : ": \(visible(node.title.text))\n"
      for remark in node.remarks { text += "      \(visible(remark))\n" }
    }
    return text
  }

  private func arrow(to index: Int, _ paint: Paint) -> String {
    let needs = edges.filter { !$0.isUndo && $0.to == index }.map(\.from)
    if needs.isEmpty { return index == 0 ? "\n" : "\n" + paint("  starts at once", .quiet) + "\n" }
    if needs == [index - 1] { return paint("  ↓", .quiet) + "\n" }
    let names = needs.map { visible(nodes[$0].id.rawValue) }.commaList
    return "\n" + paint("  after \(names) ↓", .quiet) + "\n"
  }
}
