import Model

/// Reports steps that wait for themselves. Each cycle is reported once, at its first step.
func cycleRule(_ runbook: Runbook, _ context: RuleContext) -> [Diagnostic] {
  // The search for a shortest cycle takes quadratic time, so first check whether there is one.
  if context.graph.order != nil { return [] }
  var settled: Set<StepID> = []
  return runbook.steps.compactMap { step in
    guard !settled.contains(step.id), let circle = circle(through: step.id, context.graph.needs) else {
      return nil
    }
    settled.formUnion(circle)
    let path = (circle + [step.id]).map(\.rawValue).joined(separator: " -> ")
    return Diagnostic(
      .error, "cycle", "these steps wait for each other: \(path)", at: step.location,
      help: "change \"needs\" of one of them; a step without \"needs\" waits for the step above it")
  }
}

/// A shortest cycle along `needs`, starting with `start`; nil if there is none.
func circle<Name: Hashable>(through start: Name, _ needs: [Name: [Name]]) -> [Name]? {
  var cameFrom: [Name: Name] = [:]
  var pending = [start]
  var index = 0
  while index < pending.count {
    let current = pending[index]
    index += 1
    for need in needs[current] ?? [] {
      if need == start { return way(to: current, from: start, cameFrom) }
      guard cameFrom[need] == nil else { continue }
      cameFrom[need] = current
      pending.append(need)
    }
  }
  return nil
}

private func way<Name: Hashable>(to end: Name, from start: Name, _ cameFrom: [Name: Name]) -> [Name] {
  var way = [end]
  while let last = way.last, last != start, let previous = cameFrom[last] { way.append(previous) }
  return way.reversed()
}
