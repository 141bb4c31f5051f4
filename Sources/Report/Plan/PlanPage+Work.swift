import Acts
import Execution
import Model
import Planning
import Platform

extension PlanPage.Action.Work {
  /// Nil for queries, which run on no node.
  init?(_ work: TaskWork) {
    switch work {
    case .command(let command):
      self = .script(command.shownLines, input: command.stdin?.shown.scriptLines ?? [])
    case .file(let file): self = .file(PlanPage.FileChange(file))
    default:
      guard let act = work.act(undo: nil) else { return nil }
      let seen = act.before.map {
        PlanPage.Fact(
          label: $0.isForecast ? "by then" : "now",
          text: $0.text + ($0.isNothingToDo ? "; nothing to do" : ""))
      }
      self = .act(act.display, seen: seen)
    }
  }
}

extension PlanPage.FileChange {
  init(_ file: PlannedFile) {
    let details = [file.mode.map { "mode \($0)" }, file.owner].compactMap(\.self)
    title = "write \(file.path)" + (details.isEmpty ? "" : " (\(details.commaList))")
    switch file.previous {
    case .absent:
      now = "no file"
      lines = diff(from: "", to: file.content)
    case .present(let content, let mode, let owner):
      now = "a file, mode \(mode), \(owner)" + (content == file.content ? ", with the same content" : "")
      lines = diff(from: content, to: file.content)
    case .unknown:
      now = "unknown: it could not be read"
      lines = file.content.scriptLines.map { .added($0) }
    }
  }
}

/// The changed lines with some context.
private func diff(from old: String, to new: String) -> [PlanPage.FileChange.Line] {
  let lines = lineDiff(from: old, to: new)
  let isNear = nearChanges(lines)
  var shown: [PlanPage.FileChange.Line] = []
  for (line, isNear) in zip(lines, isNear) {
    switch line {
    case .kept where !isNear:
      if case .gap(let count)? = shown.last {
        shown[shown.count - 1] = .gap(count + 1)
      } else {
        shown.append(.gap(1))
      }
    case .kept(let text): shown.append(.kept(text))
    case .removed(let text): shown.append(.removed(text))
    case .added(let text): shown.append(.added(text))
    }
  }
  return shown
}

/// Marks the lines close to a change. Marks all lines if only a few would be left out.
private func nearChanges(_ lines: [DiffLine]) -> [Bool] {
  let context = 4
  var isNear = [Bool](repeating: false, count: lines.count)
  for (index, line) in lines.enumerated() {
    if case .kept = line { continue }
    for near in max(0, index - context)...min(lines.count - 1, index + context) { isNear[near] = true }
  }
  return isNear.count { !$0 } > 8 ? isNear : isNear.map { _ in true }
}
