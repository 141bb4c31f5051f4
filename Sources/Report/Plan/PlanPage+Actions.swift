import Acts
import Model

extension PlanPage.Action {
  /// Nil for queries, which run on no node.
  init?(_ kind: TaskKind) {
    switch kind {
    case .command(let command):
      self.init(lines: command.shownLines, isScript: true, input: command.stdin?.shown.scriptLines ?? [])
    case .file(let file): self.init(file)
    default:
      guard let act = kind.act(undo: nil) else { return nil }
      self.init(lines: [act.display])
      before = act.before.map {
        PlanPage.Fact(
          label: $0.isForecast ? "by then" : "now",
          text: $0.text + ($0.isNothingToDo ? "; nothing to do" : ""))
      }
    }
  }

  init(_ undo: PlanReview.Action, isUndo: Bool = false) {
    self.init(place: undo.place, lines: undo.lines, isScript: undo.isScript, isUndo: isUndo)
  }

  /// One action for both places; nil if they differ in more than their place.
  func merged(with other: Self) -> Self? {
    var both = other
    both.place = place
    guard both == self else { return nil }
    if other.place != place { both.place += ", \(other.place)" }
    return both
  }

  private init(_ file: PlannedFile) {
    let details = [file.mode.map { "mode \($0)" }, file.owner].compactMap(\.self)
    lines = ["write \(file.path)" + (details.isEmpty ? "" : " (\(details.commaList))")]
    let now: String
    switch file.previous {
    case .absent:
      now = "no file"
      diff = lineDiff(from: "", to: file.content)
    case .present(let content, let mode, let owner):
      now = "a file, mode \(mode), \(owner)" + (content == file.content ? ", with the same content" : "")
      diff = withGaps(lineDiff(from: content, to: file.content))
    case .unknown:
      now = "unknown: it could not be read"
      diff = file.content.scriptLines.map { .added($0) }
    }
    before = PlanPage.Fact(label: "now", text: now)
  }
}
