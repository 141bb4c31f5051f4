import Acts
import Expressions
import Model
import YAML

/// Values that must be known while planning.
extension RunbookRules {
  /// The plan shows the membership after each act. So `when:` of an act with an effect must be decided while planning.
  func checkLateWhen(_ step: Step) {
    guard step.effect != nil || step.isComposite else { return }
    let decision = step.isComposite ? "other steps run" : "an act with an effect runs"
    for variable in step.when?.lateVariables ?? [] {
      problems.error(
        "late-when", "$\(variable.name) cannot decide whether \(decision)",
        at: step.when?.location(atByte: variable.offset, length: variable.length),
        help: "use $before and $inputs: they are known when the plan is made")
    }
  }

  /// Nodes are selected while planning, and another node may lead after an act.
  func checkLateSelection(_ step: Step) {
    guard followsAnAct(step.id) else { return }
    // `at: leader` alone is looked up again when the step starts.
    for selector in step.loopSelectors + step.placeSelectors.filter({ $0.value != .leader })
    where selector.value.withParts.contains(where: { [.leader, .followers, .freshest].contains($0) }) {
      problems.error(
        "late-selection", "another node may be the leader when this step starts", at: selector.location,
        help: "select `members`, or put the step before the first act")
    }
  }

  /// Files and standard input are reviewed before the run, so they cannot use the output of steps after an act.
  func checkLateContent(_ step: Step) {
    let ofAct = step.kind.builtInAct.map { $0.texts + $0.textsWithSecrets } ?? []
    for text in [step.stdin].compactMap(\.self) + ofAct {
      for (reference, offset, length) in text.referenceUses where reference.path.first == "steps" {
        guard let source = reference.path.dropFirst().first.map({ StepID($0) }),
          actingSteps.contains(source) || graph.needs[source] != nil && followsAnAct(source)
        else { continue }
        problems.error(
          "late-content", "${\(reference.text)} is known only after an act, but the plan must show this",
          at: text.location(atByte: offset, length: length),
          help: "move its step before the first act, with `needs: []`")
      }
    }
  }

  func checkOwnDanger() {
    guard let danger = runbook.danger else { return }
    checkPhrase(danger)
    guard !runbook.steps.contains(where: { $0.role == .act }) else { return }
    problems.error(
      "wrong-role", "the runbook changes nothing, so nothing can be lost", at: danger.location,
      help: "remove \"danger\"")
  }

  func checkDanger(_ step: Step) {
    guard let danger = step.danger else { return }
    refuseKeys([("danger", step.role != .act)], in: step, "only acts change anything")
    checkPhrase(danger)
  }

  private func checkPhrase(_ danger: ScalarText) {
    let lines = danger.text.split(whereSeparator: \.isNewline)
    guard lines.count == 1, !lines[0].allSatisfy(\.isWhitespace) else {
      return problems.error(
        "bad-value", "\"danger\" must be one line, to be typed", at: danger.location,
        help: "name what will be lost, as in \"erase ${node.name}\"")
    }
    for (reference, offset, length) in danger.referenceUses
    where lateRoots.contains(reference.path.first ?? "") || reference.path.contains("member") {
      problems.error(
        "late-danger", "${\(reference.text)} may change before you have typed the phrase",
        at: danger.location(atByte: offset, length: length), help: "use inputs and the names of nodes")
    }
  }
}

/// References with these roots get their value during the run.
let lateRoots = ["leader", "cluster", "steps", "run"]

extension ScalarText {
  /// The variables of this query that an act can change.
  var lateVariables: [Query.VariableUse] {
    (try? Query.compile(text))?.variables.filter { $0.name != "before" && $0.name != "inputs" } ?? []
  }
}
