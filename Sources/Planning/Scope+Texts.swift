import Expressions
import Model

extension Scope {
  /// Whether the value may change before the command runs. If so, belay looks it up again right before the command.
  /// `isAfterAct`: an act may run before the command.
  func isLate(_ path: [String], isAfterAct: Bool) -> Bool {
    switch path.first {
    case "run", "leader", "cluster": return true
    case "steps":
      // A diagnosis that failed has no values. Its own message says why, so do not report a missing value too.
      guard path.count > 1 else { return true }
      return value(at: Array(path.prefix(2))) == nil
    case "before": return false
    default:
      // The leader, or the node that `any` picks, is known only when the step starts.
      let isOpen = here == nil && value(at: Array(path.prefix(1))) == nil
      if isOpen, path.first == "here" || path.first == "node" { return true }
      return isAfterAct && path.dropFirst(Scope.depthOfRoot(path)).first == "member"
    }
  }

  /// The text with the values that are known. Other references stay as they are written.
  func preview(_ written: ScalarText) -> String {
    TextTemplate.parse(written.text).template.render { text(at: $0.path) ?? "${\($0.text)}" }
  }

  /// A confirmation phrase, as the operator must type it.
  func phrase(_ danger: ScalarText, _ problems: PlanProblems) -> String {
    for reference in TextTemplate.parse(danger.text).template.references where text(at: reference.path) == nil
    {
      problems.reportMissing(reference, in: self, at: danger)
    }
    return preview(danger).split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }
}

extension ScalarText {
  /// The path if the text is exactly one reference.
  var wholeReference: [String]? {
    let parts = TextTemplate.parse(text).template.parts
    guard parts.count == 1, case .reference(let reference, _, _) = parts[0] else { return nil }
    return reference.path
  }
}
