import Model

/// Places the steps of a plan in layers, each step below all steps that it needs. A line that crosses a layer gets its
/// own place there, so it never crosses a step. The same plan gives the same drawing on every machine.
struct StepGraphLayout {
  struct Point: Hashable {
    var x: Int
    var y: Int
  }

  /// The size of the whole drawing; `box` is the size of one step.
  private(set) var width = 0
  private(set) var height = 0
  static let box = Point(x: 132, y: 42)
  private static let gap = Point(x: 14, y: 30)
  private static let lane = 14
  private static let margin = 3

  private(set) var centres: [StepID: Point] = [:]
  /// The points of each line, from the lower edge of one box to the upper edge of another.
  private(set) var lines: [[Point]] = []

  /// A place in a layer, for a step or for a line that crosses the layer.
  private struct Cell {
    var layer: Int
    var width: Int
    /// The indices of the cells from which lines lead to this one.
    var above: [Int] = []
    var x = 0

    var top: Point { Point(x: x, y: margin + layer * (box.y + gap.y)) }
    var bottom: Point { Point(x: x, y: top.y + box.y) }
  }

  private var cells: [Cell] = []

  init(_ steps: [(id: StepID, needs: [StepID])]) {
    var index: [StepID: Int] = [:]
    // A plan lists every step after the steps that it needs.
    for step in steps {
      let layer = step.needs.compactMap { index[$0] }.map { cells[$0].layer + 1 }.max() ?? 0
      index[step.id] = cells.count
      cells.append(Cell(layer: layer, width: Self.box.x))
    }
    var paths: [[Int]] = []
    for (own, step) in steps.enumerated() {
      for need in Set(step.needs).sorted().compactMap({ index[$0] }) where need != own {
        paths.append(connect(need, to: own))
      }
    }
    placeCells()
    centres = index.mapValues { Point(x: cells[$0].x, y: cells[$0].top.y + Self.box.y / 2) }
    lines = paths.map { $0.flatMap { [cells[$0].top, cells[$0].bottom] }.dropFirst().dropLast() }
  }

  /// Adds a cell to each layer between the two. Returns all cells of the line.
  private mutating func connect(_ first: Int, to last: Int) -> [Int] {
    var path = [first]
    for layer in stride(from: cells[first].layer + 1, to: cells[last].layer, by: 1) {
      cells.append(Cell(layer: layer, width: Self.lane, above: path.suffix(1)))
      path.append(cells.count - 1)
    }
    cells[last].above += path.suffix(1)
    return path + [last]
  }

  /// Sorts each layer by the position of its neighbours above, and centres it.
  private mutating func placeCells() {
    let layers = Dictionary(grouping: cells.indices) { cells[$0].layer }.sorted { $0.key < $1.key }
      .map(\.value)
    let widths = layers.map { $0.reduce(-Self.gap.x) { $0 + cells[$1].width + Self.gap.x } }
    width = (widths.max() ?? 0) + 2 * Self.margin
    height = cells.map { $0.bottom.y + Self.margin }.max() ?? 0
    for (layer, used) in zip(layers, widths) {
      var x = (width - used) / 2
      for cell in layer.sorted(by: { middle(of: cells[$0].above) < middle(of: cells[$1].above) }) {
        cells[cell].x = x + cells[cell].width / 2
        x += cells[cell].width + Self.gap.x
      }
    }
  }

  private func middle(of indices: [Int]) -> Double {
    Double(indices.reduce(0) { $0 + cells[$1].x }) / Double(max(1, indices.count))
  }
}
