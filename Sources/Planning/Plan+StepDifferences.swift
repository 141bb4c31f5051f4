import Acts
import Model

extension Plan {
  /// One sentence for each step that differs, with its place in the runbook.
  func stepChanges(to fresh: Plan) -> [PlanDifference] {
    var found: [PlanDifference] = []
    let mine = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    let new = Set(fresh.steps.map(\.id))
    for step in steps where !new.contains(step.id) {
      found.append(
        PlanDifference(.step, step.id.rawValue, .removed, "step \(step.id) (\(step.source)) is gone"))
    }
    for step in fresh.steps {
      let text: String
      guard let old = mine[step.id] else {
        found.append(
          PlanDifference(.step, step.id.rawValue, .added, "step \(step.id) (\(step.source)) is new"))
        continue
      }
      if old.condition != step.condition {
        text = "step \(step.id) (\(step.source)) has another condition now: \(step.condition.text)"
      } else if old.withoutPreviews != step.withoutPreviews {
        text = old.change(to: step)
      } else {
        continue
      }
      found.append(PlanDifference(.step, step.id.rawValue, text))
    }
    let common = Set(mine.keys).intersection(new)
    if found.isEmpty, steps.map(\.id).filter(common.contains) != fresh.steps.map(\.id).filter(common.contains)
    {
      found.append(PlanDifference(.step, "the steps would run in another order"))
    }
    return found
  }
}

extension PlannedStep {
  fileprivate func change(to fresh: PlannedStep) -> String {
    let changed = zip(tasks, fresh.tasks).filter { $0.place.name == $1.place.name }.compactMap { old, new in
      old.act?.difference(toAny: new.act, in: id).map { (text: $0, node: new.place.name) }
    }
    if let text = changed.first?.text {
      let nodes = changed.filter { $0.text == text }.compactMap(\.node?.rawValue).withoutRepetitions
      return "\(text) (\((nodes + [fresh.source]).joined(separator: ", ")))"
    }
    let (nodes, now) = (placeNames, fresh.placeNames)
    // The same nodes, each for another number of peers.
    if Set(nodes) == Set(now), nodes.count != now.count {
      return "step \(id) would run \(now.count) times instead of \(nodes.count) (\(fresh.source))"
    }
    if nodes != now {
      return "step \(id) would run on other nodes: \(now.joined(separator: ", ")) instead of "
        + "\(nodes.joined(separator: ", ")) (\(fresh.source))"
    }
    if needs != fresh.needs {
      let after = fresh.needs.map(\.rawValue).joined(separator: ", ")
      return "step \(id) would wait for \(after.isEmpty ? "nothing" : after) (\(fresh.source))"
    }
    let changes = (fields.map { $0.changes(to: fresh.fields ?? [:]) } ?? []).joined(separator: "; ")
    return "step \(id) has changed: \(changes) (\(fresh.source))"
  }

  private var placeNames: [String] { withoutPreviews.tasks.map(\.place.text) }

  /// The step's fields by their JSON names.
  private var fields: Value.Object? {
    try? JSONReader.parse(canonicalJSON(withoutPreviews)).objectValue
  }
}

extension PlannedStep.Condition {
  fileprivate var text: String {
    switch self {
    case .always: "it runs"
    case .skipped(let because): "it is skipped (\(because))"
    case .when(let query): "it depends on \(query)"
    }
  }
}
