import Model

extension PlanPage {
  struct List: Hashable, Sendable {
    var title: String
    var rows: [Fact]
  }

  /// Facts about the plan as a whole, shown after the steps and rollbacks.
  var lists: [List] {
    func rows(_ entries: [PlanReview.Restoring], _ tone: Paint.Tone?) -> [Fact] {
      entries.map { Fact(label: $0.step.rawValue, text: $0.what, tone: tone) }
    }
    return [
      List(
        title: "Looked up again right before use",
        rows: review.late.map { late in
          let users = late.steps.commaList
          return Fact(
            label: "${\(late.path)}",
            text: (late.now.map { "now \($0); " } ?? "not known yet; ") + "for \(users)")
        }),
      List(
        title: "Before every command on a node",
        rows: beforeRun.map { Fact(label: "run", text: $0, isCode: true) }),
      List(title: "A rollback restores", rows: rows(review.restores, nil)),
      List(title: "A rollback cannot restore", rows: rows(review.keeps, .error)),
    ].filter { !$0.rows.isEmpty }
  }
}

extension PlanPage.Note {
  var tone: Paint.Tone { kind == .warning ? .warning : .error }
}

extension PlanReview.Rollback {
  /// The text after the names of the failing steps.
  var opening: String {
    (nothing ?? membership.map { ": from \($0.names): \($0.numbers)" } ?? "") + pause
  }

  /// Says which nodes are finished and stay so.
  var pause: String {
    if let line { return "; the run pauses, and belay does not roll back across \(line)" }
    guard let finished else { return "" }
    return "; the run pauses, and what is finished stays: \(finished.commaList)"
  }

  var nothing: String? {
    guard undos.isEmpty else { return nil }
    return stays.isEmpty && finished == nil && line == nil
      ? ": nothing was changed yet" : ": nothing is undone"
  }

  var moreText: String { "and \(more) more, each the undo of an earlier act" }
  var staysText: String { stays.commaList }
}
