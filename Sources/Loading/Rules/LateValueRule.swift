import Acts
import Expressions
import Model

/// Reports selections by leadership after an act: nodes are selected while planning, and another node may lead by then.
func lateSelectionRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.filter { context.followsAnAct($0.id) }.flatMap { step -> [Diagnostic] in
    var selectors = [step.each?.over].compactMap(\.self)
    if case .loop(let loop) = step.body { selectors.append(loop.over) }
    // `at: leader` alone is looked up again when the step starts.
    var places = [step.at]
    if case .command(let undo)? = step.rollback { places.append(undo.at) }
    selectors += places.compactMap(\.self).filter { $0.value != .leader }
    return selectors.filter(\.value.dependsOnTheLeader).map { selector in
      Diagnostic(
        .error, "late-selection", "another node may be the leader when this step starts",
        at: selector.location,
        help: "select `members`, or put the step before the first act")
    }
  }
}

extension Selector {
  fileprivate var dependsOnTheLeader: Bool {
    switch self {
    case .leader, .followers, .freshest: true
    case .any(let inner): inner.dependsOnTheLeader
    case .minus(let a, let b), .both(let a, let b): a.dependsOnTheLeader || b.dependsOnTheLeader
    case .list(let parts): parts.contains(where: \.dependsOnTheLeader)
    case .members, .spares, .healthy, .controller, .name, .range, .reference: false
    }
  }
}

/// Files and standard input are reviewed before the run, so they cannot use the output of steps after an act.
func lateContentRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  runbook.steps.flatMap { step in
    step.reviewedTexts.flatMap { text in
      TextTemplate.parse(text.text).template.parts.compactMap { part -> Diagnostic? in
        guard case .reference(let reference, let offset, let length) = part,
          reference.path.first == "steps", let name = reference.path.dropFirst().first
        else { return nil }
        let source = StepID(name)
        guard context.acts(source) || context.graph.needs[source] != nil && context.followsAnAct(source)
        else { return nil }
        return Diagnostic(
          .error, "late-content",
          "${\(reference.text)} is known only after an act, but the plan must show this",
          at: text.location(atByte: offset, length: length),
          help: "move its step before the first act, with `needs: []`")
      }
    }
  }
}

extension Step {
  /// The texts that a plan shows in full.
  fileprivate var reviewedTexts: [ScalarText] {
    [stdin].compactMap(\.self) + (body.builtInAct.map { $0.texts + $0.textsWithSecrets } ?? [])
  }
}
