import Expressions
package import Model

/// The lint warnings for a runbook, without those that its author accepts.
package func lint(_ runbook: Runbook, system: ClusterSystem?, clusters: [Cluster]?, in file: SourceFile)
  -> [Diagnostic]
{
  let subject = LintRunbook(runbook, system: system, clusters: clusters)
  var found = lint(subject.scripts)
  for rule in LintRule.all {
    if case .runbook(let check) = rule.check { found += check(subject).diagnostics(rule) }
  }
  return allowed(found, in: file, starts: lines(of: runbook.steps), subject.scripts)
}

/// The first lines of all steps, including those in loops.
private func lines(of steps: [Step]) -> [Int] {
  steps.flatMap { step -> [Int] in
    if case .loop(let loop) = step.kind { return [step.location.line] + lines(of: loop.steps) }
    return [step.location.line]
  }
}

/// The lint warnings for a system's questions and values.
package func lint(_ system: ClusterSystem, in files: [SourceFile]) -> [Diagnostic] {
  let texts = system.beforeRunParts + system.observe.questions.map(\.run)
  let scripts = texts.map { text in
    LintScript(
      text, .question, step: nil, effect: nil, at: nil, system: system.name,
      nodeDefaults: system.nodeDefaults)
  }
  var found = lint(scripts)
  for rule in LintRule.all {
    if case .system(let check) = rule.check { found += check(system).diagnostics(rule) }
  }
  let places = scripts.map(\.text.location) + system.nodeDefaults.compactMap(\.location)
  return allowed(found, in: files, starts: places, scripts)
}

/// The lint warnings for the inventory in these files.
package func lint(_ inventory: Inventory, in files: [SourceFile]) -> [Diagnostic] {
  var found: [Diagnostic] = []
  for rule in LintRule.all {
    if case .inventory(let check) = rule.check { found += check(inventory).diagnostics(rule) }
  }
  let places = inventory.clusters.flatMap { [$0.location] + $0.nodes.map(\.location) }
  return allowed(found, in: files, starts: places, [])
}

private func lint(_ scripts: [LintScript]) -> [Diagnostic] {
  LintRule.all.flatMap { rule -> [Diagnostic] in
    var found: [LintFinding] = []
    for script in scripts where found.count < findingLimit {
      switch rule.check {
      case .command(let check):
        for command in script.commands where found.count < findingLimit { found += check(command, script) }
      case .script(let check): found += check(script)
      case .runbook, .system, .inventory: break
      }
    }
    return found.diagnostics(rule)
  }
}

/// More findings of one rule are not shown, and computing their positions takes time.
private let findingLimit = 100

extension [LintFinding] {
  fileprivate func diagnostics(_ rule: LintRule) -> [Diagnostic] {
    prefix(findingLimit).map { $0.diagnostic(rule) }
  }
}

private func allowed(
  _ found: [Diagnostic], in files: [SourceFile], starts: [SourceLocation], _ scripts: [LintScript]
) -> [Diagnostic] {
  files.flatMap { file in
    allowed(
      found.filter { ($0.location?.file ?? files[0].path) == file.path }, in: file,
      starts: starts.filter { $0.file == file.path }.map(\.line),
      scripts.filter { $0.text.location.file == file.path })
  }
}

private func allowed(
  _ found: [Diagnostic], in file: SourceFile, starts: [Int], _ scripts: [LintScript]
) -> [Diagnostic] {
  let comments = scripts.flatMap { script in
    script.parsed.comments.map { ($0.text, script.text.location(atByte: $0.offset)) }
  }
  var allowances = Allowances(in: file, starts: starts, shellComments: comments)
  let rest = found.filter { !allowances.allow($0) }
  return rest + allowances.problems + allowances.unused
}
