import Acts
import Model
import Planning

extension PlannedStep {
  /// The nodes on which it runs; empty for a check without a command.
  var places: [String] { tasks.map(\.place).filter { $0 != .belay }.map(\.text).withoutRepetitions }

  /// The undo's commands and nodes. The same command on several nodes is listed once.
  var undoActions: [PlanReview.Action] {
    guard undo.acts else { return [] }
    var actions: [PlanReview.Action] = []
    for task in tasks {
      let lines: [String]
      var place = task.placeText
      if case .leader = task.place, placeOfUndo(of: task) == nil { place = "the same node" }
      if case .commands(_, let elsewhere) = undo {
        guard let command = task.undo else { continue }
        lines = command.shownLines
        if let elsewhere { place = elsewhere.text }
      } else {
        lines = [task.act?.undoDisplay ?? ""]
      }
      if let last = actions.last, last.lines == lines {
        if last.place != place { actions[actions.count - 1].place += ", \(place)" }
      } else {
        actions.append(PlanReview.Action(place: place, lines: lines, isScript: task.undo != nil))
      }
    }
    return actions
  }
}

extension PlannedCommand {
  var shownLines: [String] { (become.map { ["# as \($0)"] } ?? []) + asOfNow.scriptLines }

  /// The command with its late values as they were while planning, if known. Inserted values are not expanded again.
  var asOfNow: String {
    guard !late.isEmpty else { return display }
    var parts = display.split(separator: "${", omittingEmptySubsequences: false)
    let first = parts.isEmpty ? "" : parts.removeFirst()
    return parts.reduce(into: String(first)) { text, part in
      if let end = part.firstIndex(of: "}"), let value = late[String(part[..<end])] ?? nil {
        text += value + part[part.index(after: end)...]
      } else {
        text += "${" + part
      }
    }
  }
}

extension String {
  /// Without the empty lines at the end of a YAML block.
  var scriptLines: [String] {
    var lines = split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    while lines.last == "" { lines.removeLast() }
    return lines
  }
}
