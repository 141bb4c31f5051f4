import Model

extension LoadResult<LoadedRunbook> {
  /// Adds the runbooks of the system's guards. They become sources of the plan, so its digest covers them.
  func withGuardRunbooks(from source: RunbookSource) -> Self {
    guard let value, var system = value.system, value.runbook.steps.contains(where: \.containsAnAct) else {
      return self
    }
    var (diagnostics, sources) = (diagnostics, sources)
    for (index, declared) in system.guardRunbooks.enumerated() {
      let loaded = source(declared.use.value)
      let place = declared.use.location
      system.guardRunbooks[index].runbook = loaded.value?.runbook
      sources += loaded.sources.filter { new in !sources.contains { $0.path == new.path } }
      diagnostics += loaded.diagnostics.filter { $0.severity == .error }.map {
        $0.location == nil ? $0.at(place) : $0
      }
      guard let problem = loaded.value?.runbook.problemAsAGuard else { continue }
      diagnostics.append(
        Diagnostic(
          .error, "bad-value", "\(declared.use.value) cannot be a guard: \(problem)", at: place,
          help:
            "a guard has only diagnose steps, and gets the inputs node (a node), to (nodes), effect, unit and port (strings)"
        ))
    }
    return Self(
      LoadedRunbook(runbook: value.runbook, system: system), diagnostics: diagnostics, sources: sources)
  }
}

extension Runbook {
  fileprivate var problemAsAGuard: String? {
    if let step = steps.first(where: { !$0.onlyDiagnoses }) { return "\(step.id) is not a diagnose step" }
    let unknown = inputs.first { input in
      switch (GuardRunbook.Input(rawValue: input.name), input.type) {
      case (.node, .node), (.to, .nodes), (.effect, .string), (.unit, .string), (.port, .string),
        (.served, .bool):
        false
      default: true
      }
    }
    return unknown.map { "belay has no value for its input \($0.name)" }
  }
}
