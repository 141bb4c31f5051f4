import Acts
import Model

extension Plan {
  /// One sentence for each step that differs, with its place in the runbook.
  func stepChanges(to fresh: Plan) -> [PlanDifference] {
    var found: [PlanDifference] = []
    let mine = Dictionary(steps.map { ($0.id, $0) }) { first, _ in first }
    let new = Set(fresh.steps.map(\.id))
    func add(_ step: PlannedStep, _ change: PlanDifference.Change, _ text: String) {
      found.append(
        PlanDifference(.step, step.id.rawValue, change, "step \(step.id) (\(step.source)) \(text)"))
    }
    for step in steps where !new.contains(step.id) { add(step, .removed, "is gone") }
    for step in fresh.steps {
      switch mine[step.id] {
      case nil: add(step, .added, "is new")
      case let old? where old.condition != step.condition:
        add(step, .changed, "has another condition now: \(step.condition.text)")
      case let old? where old.withoutPreviews != step.withoutPreviews:
        found.append(PlanDifference(.step, step.id.rawValue, old.change(to: step)))
      default: break
      }
    }
    if found.isEmpty, steps.map(\.id) != fresh.steps.map(\.id) {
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
