import Expressions
import Model

/// Checks one dialect of a system after it was read.
struct SystemRules {
  let system: ClusterSystem
  let report: (Diagnostic) -> Void

  func check() {
    checkExpressions()
    checkView()
    checkDefaultCycles()
    checkGuards()
    system.beforeRunParts.forEach(checkBeforeRun)
  }

  private func refuse(_ code: String, _ message: String, at place: SourceLocation?, help: String) {
    report(Diagnostic(.error, code, message, at: place, help: help))
  }

  private func checkExpressions() {
    let fields = VisibleNames.builtInNodeFields.union(system.nodeDefaults.map(\.name)).sorted()
    /// `nodes`: the roots that are a node. `suggestsNode`: answer `${address}` with `${node.address}`.
    func expressions(_ roots: [String], nodes: [String], suggestsNode: Bool = true) -> ExpressionChecker {
      ExpressionChecker(report: report) { path, spelling in
        guard let root = path.first else { return nil }
        if nodes.contains(root) {
          return unknownField(path.dropFirst().first, of: system.name, among: fields, isSure: false)
        }
        guard !roots.contains(root) else { return nil }
        var problem = unknownName(root, spelling, among: roots)
        if suggestsNode, let node = nodes.first, fields.contains(root) {
          problem.help = "write \(spelling.write("\(node).\(root)"))"
        }
        return problem
      }
    }
    let defaults = ExpressionChecker(report: report) { path, _ in
      unknownField(path.first, of: system.name, among: fields, isSure: false)
    }
    for case .text(let text) in system.nodeDefaults.map(\.value) { defaults.checkText(text) }
    [system.observe.service, system.observe.port].forEach(defaults.checkText)

    let commands = expressions(["here", "node"], nodes: ["here", "node"])
    for part in system.beforeRunParts { commands.checkCommand(part) }
    let questions = expressions(["here", "node", "others"], nodes: ["here", "node"])
    for question in system.observe.questions { questions.checkCommand(question.run) }
    expressions(["member"], nodes: []).checkQuery(system.observe.compare)
    expressions(["node"], nodes: ["node"]).checkQuery(system.observe.view)
    expressions(["member", "node"], nodes: ["node"]).checkQuery(system.observe.identify)

    let guards = expressions(
      ["cluster", "after", "before", "target", "effect"], nodes: ["target"], suggestsNode: false)
    for feature in system.unsupported {
      expressions(["cluster"], nodes: []).checkQuery(feature.found)
      guards.checkText(feature.means)
    }
    for declared in system.guards {
      ([declared.require] + declared.evidence).forEach(guards.checkQuery)
      guards.checkText(declared.because)
    }
  }

  /// Checks the keys of the view, if they are literals. Without them belay cannot find the members.
  private func checkView() {
    let view = system.observe.view
    for keys in (try? Query.compile(view.text))?.writtenResults ?? [] {
      let names = keys.map(\.name)
      if names == ["down"] { continue }
      let open = ObserveRules.viewKeys.filter { !names.contains($0) }
      let unknown = keys.filter { !ObserveRules.viewKeys.contains($0.name) }
      for key in unknown {
        refuse(
          "unknown-key", "a view has no key \(quoted(key.name))",
          at: view.location(atByte: key.offset, length: key.length),
          help: didYouMean(key.name, among: open)
            ?? "a view has \(ObserveRules.viewKeys.joined(separator: ", ")); put more into \"own\"")
      }
      let meant = unknown.compactMap { suggestion(for: $0.name, among: open) }
      for key in ObserveRules.neededViewKeys(system.voting) where open.contains(key) && !meant.contains(key) {
        refuse(
          "missing-key", "the view has no \(quoted(key))",
          at: view.location(atByte: keys.first?.offset ?? 0, length: keys.first?.length ?? 1),
          help: "add \"\(key)\"; write null where the member cannot say it")
      }
    }
  }

  private func checkDefaultCycles() {
    var texts: [String: ScalarText] = [:]
    for entry in system.nodeDefaults {
      if case .text(let text) = entry.value { texts[entry.name] = text }
    }
    let needs = texts.mapValues { $0.referenceUses.compactMap(\.reference.path.first) }
    for cycle in cycles(among: system.nodeDefaults.map(\.name), needs) {
      refuse(
        "cycle", "these values need each other: \(cycle.text)", at: texts[cycle.start]?.location,
        help: "write one of them out")
    }
  }

  private func checkGuards() {
    let all =
      system.guards.map { ($0.name, $0.effects, $0.location) }
      + system.guardRunbooks.map { ($0.name, $0.effects, $0.use.location) }
    for (name, effects, place) in all where effects.isEmpty {
      refuse(
        "idle-guard", "the guard \"\(name)\" names no effect, so it never runs",
        at: place, help: "name effects, as in \"on: [stop, remove]\"")
    }
    // A system without votes has no quorum guard, so it needs declared guards.
    guard !system.voting.hasVotes else { return }
    for kind: Effect.Kind in [.stop, .remove, .wipe]
    where !system.guards.contains(where: { $0.isAsked(before: kind) && $0.severity == .error }) {
      report(
        Diagnostic(
          .warning, "unguarded-effect",
          "\(system.name) has no votes, and no guard of its own is asked before \"\(kind.rawValue)\"",
          at: system.location,
          help: "add one to \"guards:\", as in { on: [\(kind.rawValue)], require: …, because: … }"))
    }
  }

  /// belay lets some programs take any value, because they run none of it. A function of `before_run` with such a name
  /// replaces the program for all commands, and might run the value.
  private func checkBeforeRun(_ before: ScalarText) {
    for command in ShellScript.read(before.text).commands where command.definesFunction {
      guard let name = command.words.first, takesData(name.text), !system.dataPrograms.contains(name.text)
      else { continue }
      refuse(
        "reserved-name", "\"before_run\" replaces the program \(name.text)",
        at: before.location(atByte: name.range.lowerBound),
        help: "give the function another name; if it never runs its arguments as code, list that name in "
          + "\"data_programs\"")
    }
  }
}
