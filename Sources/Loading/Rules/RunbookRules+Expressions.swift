import Acts
import Model
import YAML

/// Every query and reference, with the names that are available when belay evaluates it.
extension RunbookRules {
  func checkExpressions(_ step: Step) {
    let whole = expressions(VisibleNames(rules: self, moment: .step, step: step))
    whole.checkText(step.title)
    whole.checkQuery(step.when)
    whole.checkText(step.effect?.other)
    for argument in step.call?.arguments ?? [] { whole.checkText(argument.value) }

    let task = expressions(VisibleNames(rules: self, moment: .task, step: step))
    let act = step.kind.builtInAct
    task.checkCommand(step.command)
    act?.texts.forEach(task.checkText)
    task.checkText(step.danger)
    [step.poll?.progress?.left, step.expect, step.otherwise, step.landed].forEach(task.checkQuery)
    let output = step.call.map(outputExpressions) ?? task
    for value in step.out { output.checkQuery(value.query) }

    // Secrets are allowed here, because these texts are neither commands nor shown.
    let hidden = expressions(VisibleNames(rules: self, moment: .task, step: step, allowsSecrets: true))
    act?.textsWithSecrets.forEach(hidden.checkText)
    hidden.checkText(step.stdin)

    let undo = expressions(VisibleNames(rules: self, moment: .undo, step: step))
    undo.checkCommand(step.undoCommand?.run)
    undo.checkQuery(step.undoCommand?.verify)
  }

  /// The expressions outside of steps: the runbook's own `danger:`, and its findings.
  func checkOwnExpressions() {
    expressions(VisibleNames(rules: self, moment: .start)).checkText(runbook.danger)
    let end = expressions(VisibleNames(rules: self, moment: .findings))
    for finding in runbook.findings {
      end.checkQuery(finding.when)
      end.checkText(finding.means)
      finding.evidence.forEach(end.checkQuery)
      end.checkCommand(finding.mend)
    }
  }

  private func expressions(_ scope: VisibleNames) -> ExpressionChecker {
    ExpressionChecker(report: problems.report, judge: scope.problem)
  }

  /// In a call, `out:` uses the outputs of the called runbook's steps.
  private func outputExpressions(of call: RunbookCall) -> ExpressionChecker {
    let outputs = call.runbook.outputs
    let roots = ["steps", "cluster", "before"]
    return ExpressionChecker(report: problems.report) { path, spelling in
      guard let root = path.first else { return nil }
      guard roots.contains(root) else { return unknownName(root, spelling, among: roots) }
      guard root == "steps", let step = path.dropFirst().first else { return nil }
      guard let known = outputs[StepID(step)] else {
        return Diagnostic(
          .error, "unknown-step", "\(call.name.value) has no step \(quoted(step))",
          help: didYouMean(step, among: outputs.keys.map(\.rawValue)))
      }
      return unknownOutput(path.dropFirst(2).first, of: "\(quoted(step)) of \(call.name.value)", among: known)
    }
  }
}
