import Model
package import Planning

/// Compares two plans: the same differences that `apply` reports, with the changed lines of each.
package struct PlanComparison: Sendable {
  package struct Side: Sendable {
    package var file: String
    package var plan: Plan
    package var digest: String
    /// The texts of the source files by path, as far as they are known.
    package var texts: [String: String]

    package init(file: String, plan: Plan, digest: String, texts: [String: String] = [:]) {
      self.file = file
      self.plan = plan
      self.digest = digest
      self.texts = texts
    }
  }

  struct Entry: Sendable {
    /// The kind of difference, used as a heading.
    var group: String
    var difference: PlanDifference
    var lines: [DiffLine]
  }

  let old: Side
  let new: Side
  private(set) var entries: [Entry] = []

  package init(_ old: Side, _ new: Side) {
    self.old = old
    self.new = new
    let before = Pages(old)
    let after = Pages(new)
    var named: Set<String> = []
    for difference in old.plan.changes(to: new.plan) {
      var lines: [DiffLine] = []
      let key = "\(difference.subject) \(difference.name)"
      // Show the changed lines only once, with the first sentence about the same thing.
      if named.insert(key).inserted {
        switch difference.subject {
        case .step: lines = before.step(difference.name).changes(to: after.step(difference.name))
        case .node: lines = before.node(difference.name).changes(to: after.node(difference.name))
        case .source: lines = Self.lines(of: difference.name, old, new)
        case .part:
          let parts = [old, new].map { fields(of: $0.plan.reviewed)[difference.name] ?? .null }
          lines = Array(fieldChanges(parts[0], parts[1], at: difference.name).prefix(50))
        case .runbook, .input, .danger, .approval, .cluster, .member: break
        }
      }
      entries.append(Entry(group: difference.subject.rawValue, difference: difference, lines: lines))
    }
    entries += verdicts
  }

  private static func lines(of path: String, _ old: Side, _ new: Side) -> [DiffLine] {
    guard let before = old.texts[path], let after = new.texts[path] else { return [] }
    return SourceEdit.edits(from: before, to: after).flatMap { edit -> [DiffLine] in
      edit.removed.enumerated().map { .removed("\(edit.oldLine + $0.offset): \($0.element)") }
        + edit.added.enumerated().map { .added("\(edit.newLine + $0.offset): \($0.element)") }
    }
  }

  /// Refusals and warnings must be equal too: reviewers read them, but the digest does not cover them.
  package var areEqual: Bool { entries.isEmpty && old.digest == new.digest }

  /// Differences in refusals and warnings.
  private var verdicts: [Entry] {
    let sides = [old.plan, new.plan].map { plan in
      plan.refusals.map { "refused\($0.step.map { " at \($0)" } ?? ""): \($0.reason)" }
        + plan.warnings.map { "warning: \($0)" }
    }
    func entries(_ lines: [String], _ change: PlanDifference.Change) -> [Entry] {
      lines.map { line in
        Entry(group: "verdict", difference: PlanDifference(.runbook, "", change, line), lines: [])
      }
    }
    return entries(sides[0].filter { !sides[1].contains($0) }, .removed)
      + entries(sides[1].filter { !sides[0].contains($0) }, .added)
  }
}

/// The steps and nodes of a plan as lines to compare, without values that are only a preview.
private struct Pages {
  struct Lines {
    var shown: [String] = []
    /// All fields, for a change that no shown line contains.
    var fields: Value = .null

    func changes(to new: Lines) -> [DiffLine] {
      let lines = lineDiff(from: shown, to: new.shown).filter { $0.kind != .kept }
      return lines.isEmpty ? fieldChanges(fields, new.fields, at: "") : lines
    }
  }

  private var steps: [String: Lines] = [:]
  private var nodes: [String: Lines] = [:]

  init(_ side: PlanComparison.Side) {
    var plan = side.plan
    plan.steps = plan.steps.map(\.withoutPreviews)
    let page = PlanPage(plan, PlanReview(plan, digest: side.digest))
    for (part, step) in zip(page.steps, plan.steps) {
      steps[step.id.rawValue] = Lines(shown: part.lines, fields: fields(of: step))
    }
    for node in plan.nodes { nodes[node.name.rawValue] = Lines(fields: fields(of: node)) }
  }

  func step(_ name: String) -> Lines { steps[name] ?? Lines() }
  func node(_ name: String) -> Lines { nodes[name] ?? Lines() }
}

private func fields(of value: some Encodable) -> Value {
  (try? JSONReader.parse(try canonicalJSON(value))) ?? .null
}

/// Every differing value inside two JSON values, with its path.
private func fieldChanges(_ old: Value, _ new: Value, at path: String) -> [DiffLine] {
  if old == new { return [] }
  if let before = old.objectValue, let after = new.objectValue {
    return Set(before.keys).union(after.keys).sorted().flatMap { key in
      fieldChanges(before[key] ?? .null, after[key] ?? .null, at: path.isEmpty ? key : "\(path).\(key)")
    }
  }
  // If the value exists in only one plan, the sentence about it says enough.
  guard !path.isEmpty else { return [] }
  return [old == .null ? nil : .removed("\(path): \(old.json())")].compactMap(\.self)
    + [new == .null ? nil : .added("\(path): \(new.json())")].compactMap(\.self)
}

extension PlanPage.StepPart {
  /// Everything that the page shows of a step, line by line.
  fileprivate var lines: [String] {
    var lines = ["\(role.rawValue): \(title)"]
    if let skipped { lines.append("skipped, \(skipped)") }
    for detail in details {
      switch detail {
      case .fact(let fact): lines.append("\(fact.label): \(fact.text)")
      case .action(let action):
        lines += action.lines.map { "\(action.isUndo ? "undo " : "")@\(action.place) \($0)" }
        lines += action.input.map { "reads \($0)" }
        if let fact = action.before { lines.append("\(fact.label): \(fact.text)") }
        lines += (action.diff ?? []).filter { [.kept, .added].contains($0.kind) }.map {
          "content: \($0.text)"
        }
      }
    }
    return lines
  }
}
