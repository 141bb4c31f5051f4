import Model

/// Draws which step waits for which. Each box links to its step in the page.
struct StepGraphSVG {
  struct Box {
    var id: StepID
    var number: Int
    var title: String
    var needs: [StepID]
    var isAct: Bool
    /// The CSS classes.
    var styles: String
    /// The second line in the box.
    var kind: String
  }

  private let boxes: [Box]
  private let layout: StepGraphLayout
  /// A larger drawing would be unreadable.
  private static let stepLimit = 150

  init?(_ boxes: [Box]) {
    guard boxes.count > 1, boxes.count <= Self.stepLimit else { return nil }
    self.boxes = boxes
    layout = StepGraphLayout(boxes.map { (id: $0.id, needs: $0.needs) })
  }

  /// The part of a page with the steps: the drawing, and `list` beside it if there is room.
  static func section(_ boxes: [Box], list: String) -> String {
    let graph = StepGraphSVG(boxes)
    let map = graph.map { "<nav class=\"map\">\n\($0.text)</nav>\n" } ?? ""
    let place = graph.map { $0.layout.width <= 440 } == true ? "beside" : "below"
    return "<h2>Steps</h2>\n<div class=\"\(place)\">\n\(map)<div>\n\(list)</div>\n</div>\n"
  }

  private var text: String {
    let arrow =
      "<marker id=\"arrow\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"7\" markerHeight=\"7\""
      + " orient=\"auto\"><path class=\"head\" d=\"M0 0.5L8 4L0 7.5z\"/></marker>"
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"\(layout.width)\" height=\"\(layout.height)\""
      + " viewBox=\"0 0 \(layout.width) \(layout.height)\" role=\"group\""
      + " aria-label=\"The steps and what they wait for\">\n<defs>\(arrow)</defs>\n"
      + layout.lines.map(line).joined() + boxes.map(text).joined() + "</svg>\n"
  }

  /// Straight within a layer, curved between layers.
  private func line(_ points: [StepGraphLayout.Point]) -> String {
    guard let first = points.first else { return "" }
    var path = "M\(first.x) \(first.y)"
    for (index, (from, to)) in zip(points, points.dropFirst()).enumerated() {
      let middle = (from.y + to.y) / 2
      path +=
        index.isMultiple(of: 2)
        ? "C\(from.x) \(middle) \(to.x) \(middle) \(to.x) \(to.y)" : "L\(to.x) \(to.y)"
    }
    return "<path class=\"edge\" d=\"\(path)\" marker-end=\"url(#arrow)\"/>\n"
  }

  private func text(_ step: Box) -> String {
    guard let centre = layout.centres[step.id] else { return "" }
    let size = StepGraphLayout.box
    let (left, top) = (centre.x - size.x / 2, centre.y - size.y / 2)
    let radius = step.isAct ? 4 : 14
    return "<a href=\"#s\(step.number)\"><g class=\"\(step.styles)\"><title>\(HTML.text(step.title))</title>"
      + "<rect class=\"box\" x=\"\(left)\" y=\"\(top)\" width=\"\(size.x)\" height=\"\(size.y)\" rx=\"\(radius)\"/>"
      + "<text class=\"name\" x=\"\(centre.x)\" y=\"\(centre.y - 2)\" text-anchor=\"middle\">"
      + "\(HTML.text(short(step.id.rawValue)))</text>"
      + "<text class=\"kind\" x=\"\(centre.x)\" y=\"\(centre.y + 13)\" text-anchor=\"middle\">"
      + "\(step.number) · \(HTML.text(step.kind))</text></g></a>\n"
  }

  private func short(_ name: String) -> String { name.count > 15 ? "…\(name.suffix(14))" : name }
}

extension PlanPage.StepPart {
  /// The CSS classes of a step in the page and in the drawing.
  var styles: String {
    [
      role == .act ? "act" : "check", skipped == nil ? nil : "skipped",
      isIrreversible ? "noreturn" : nil, isRefused ? "refused" : nil,
    ].compactMap(\.self).joined(separator: " ")
  }

  var kind: String {
    if skipped != nil { return "\(role.rawValue), skipped" }
    if isRefused { return "\(role.rawValue), refused" }
    return isIrreversible ? "\(role.rawValue), irreversible" : role.rawValue
  }
}
