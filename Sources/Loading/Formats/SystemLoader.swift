import Expressions
import Lint
package import Model
import YAML

/// Reads and checks a `system.yaml`. `name` is the name of its directory, or nil.
/// Included files are searched in the directory that holds this system's directory, then in `library`.
package func loadSystem(_ file: SourceFile, name: SystemName? = nil, library: [String] = []) -> LoadResult<
  ClusterSystem
> {
  let problems = Problems()
  let included = IncludedScripts(of: file, library: library)
  let reader = SystemReader(problems: problems, expectedName: name, included: included)
  let system = YAMLReader.read(file, problems).flatMap(reader.read)
  let sources = [file] + included.files
  if let system { lint(system, in: sources).forEach(problems.report) }
  return LoadResult(system, problems, sources: sources)
}

struct SystemReader {
  let problems: Problems
  let expectedName: SystemName?
  var included: IncludedScripts?

  func read(_ root: YAMLNode) -> ClusterSystem? {
    guard var keys = MappingReader(root, "the system", problems) else { return nil }
    let name = keys.required("system", Shape<String>.systemName.located())
    let summary = keys.required("summary", .string)
    let defaults = keys.entries(of: "node").compactMap(readNodeDefault)
    let observe = keys.required(
      "observe", .mapping("a mapping with \"ask\", \"view\" and \"identify\"", readObserve))
    let wipeable = keys.optional("wipe", .mapping("a mapping with \"allow\"", readWipe)) ?? []
    // `votes: false` is the old name of `quorum: external`.
    let hasVotes = keys.optional("votes", .flag) ?? true
    let quorum = keys.optional("quorum", Shape<Voting.Quorum>.choice) ?? (hasVotes ? .majority : .external)
    let leadership = keys.optional("leader", Shape<Voting.Leadership>.choice)
    let dataPrograms = keys.optional("data_programs", .list(of: .dataProgram)) ?? []
    let needsEffect = keys.entries(of: "needs_effect").compactMap { entry in
      entry.read(.list(of: .string), problems).map { (entry.key.value, $0.map { $0.lowercased() }) }
    }
    let scripts = keys.optional("include", .list(of: Shape<String>.string.located())) ?? []
    let beforeRun = keys.optional("before_run", .text)
    let standard = keys.optional("standard_guards", .list(of: Shape<StandardGuard>.choice.located())) ?? []
    let guards =
      standard.map { $0.value.declared(at: $0.location) } + keys.entries(of: "guards").compactMap(readGuard)
    let guardRunbooks = keys.entries(of: "guard_runbooks").compactMap(readGuardRunbook)
    let unsupported = keys.entries(of: "unsupported").compactMap(readFeature)
    let dialects = keys.node("dialects").flatMap { node in observe.map { readDialects(node, defaults, $0) } }
    keys.finish()
    checkName(name, of: "system", is: expectedName?.rawValue, problems)
    guard let name, let summary, let observe else { return nil }
    var written = ClusterSystem(
      name: SystemName(name.value), summary: summary, nodeDefaults: defaults, observe: observe,
      wipeable: wipeable,
      voting: Voting(quorum: quorum, leadership: leadership, trustsLeader: observe.agreement == .leader),
      guards: guards, dialects: dialects ?? [], location: keys.location)
    written.dataPrograms = dataPrograms
    written.needsEffect = Dictionary(needsEffect) { $0 + $1 }
    written.guardRunbooks = guardRunbooks
    written.unsupported = unsupported
    written.beforeRunParts = (scripts.map { included?.read($0, problems) } + [beforeRun]).compactMap { $0 }
    let system = written.speaking(dialects?.first?.name) ?? written
    check(system)
    return system
  }

  /// Checks every dialect, and reports a problem that they share only once.
  private func check(_ system: ClusterSystem) {
    var reported: Set<Diagnostic> = []
    for variant in [system] + system.dialects.dropFirst().compactMap({ system.speaking($0.name) }) {
      SystemRules(system: variant) { if reported.insert($0).inserted { problems.report($0) } }.check()
    }
  }

  /// `node: { client_port: 2379, client_url: "http://${address}:${client_port}" }`
  func readNodeDefault(_ entry: YAMLEntry) -> NodeDefault? {
    checkNodeVariable(entry.key, problems)
    return readDefaultValue(entry.value, quoted(entry.key.value))
      .map { NodeDefault(name: entry.key.value, value: $0, location: entry.key.location) }
  }

  private func readDefaultValue(_ node: YAMLNode, _ name: String) -> NodeDefaultValue? {
    if case .string = node.scalar?.coreValue, let text = node.text { return .text(text) }
    return node.plainValue(name, problems).map { .constant($0) }
  }

  /// `wipe: { allow: [/var/lib/etcd] }`
  private func readWipe(_ keys: inout MappingReader) -> [String]? {
    let path = Shape<String>.matching(
      "a directory such as /var/lib/etcd", schema: Names.schema(pattern: Names.pathPattern)
    ) { pathProblem($0) == nil }
    return keys.required("allow", .list(of: path))
  }

  private func readObserve(_ keys: inout MappingReader) -> ObserveRules? {
    let timeout = keys.optional("timeout", .duration)
    let questions = keys.required("ask", questions)
    let view = keys.required("view", .text)
    let identify = keys.required("identify", .text)
    let agreement = keys.optional("agreement", Shape<ObserveRules.Agreement>.choice)
    let listsDead = keys.optional("lists_dead", .flag)
    let compare = keys.optional("compare", .text)
    let service = keys.optional("service", .text)
    let port = keys.optional("port", .text)
    guard let questions, let view, let identify else { return nil }
    var rules = ObserveRules(
      questions: questions, view: view, identify: identify, timeout: timeout ?? .seconds(10))
    rules.agreement = agreement ?? .majority
    rules.listsDead = listsDead ?? false
    rules.compare = compare
    (rules.service, rules.port) = (service, port)
    return rules
  }

  var questions: Shape<[ObserveRules.Question]> {
    .entries("a mapping of names to commands") { entry in
      readDefinition(entry, "the question", problems) { keys in
        let run = keys.required("run", .text)
        let parse = keys.optional("parse", .outputFormat)
        let isOptional = keys.optional("optional", .flag) ?? false
        return run.map {
          .init(name: entry.key.value, run: $0, parse: parse ?? .text, isOptional: isOptional)
        }
      }
    }
  }

  /// `tls: { found: .tls, means: …, on: [join] }`
  private func readFeature(_ entry: YAMLEntry) -> UnsupportedFeature? {
    readDefinition(entry, "the feature", problems) { keys in
      let found = keys.required("found", .text)
      let means = keys.required("means", .text)
      let effects = keys.optional("on", .oneOrMore(of: Shape<Effect.Kind>.choice))
      guard let found, let means else { return nil }
      // A start only brings a member back, and undos need it.
      return UnsupportedFeature(
        name: entry.key.value, found: found, means: means,
        effects: effects ?? Effect.Kind.allCases.filter { $0 != .start })
    }
  }

  /// `next_start: { on: start, use: etcd/check-start }`
  private func readGuardRunbook(_ entry: YAMLEntry) -> GuardRunbook? {
    readDefinition(entry, "the guard", problems) { keys in
      let effects = keys.required("on", .oneOrMore(of: Shape<Effect.Kind>.choice))
      let use = keys.required("use", Shape<String>.runbookName.located())
      let isOverridable = keys.optional("overridable", .flag) ?? true
      let exceptions = keys.optional("except", .oneOrMore(of: Shape<String>.runbookName)) ?? []
      guard let effects, let use else { return nil }
      return GuardRunbook(
        name: entry.key.value, effects: effects, use: use, isOverridable: isOverridable,
        exceptions: exceptions)
    }
  }

  /// `copies: { on: [stop, remove], require: …, because: …, evidence: …, severity: warning }`
  private func readGuard(_ entry: YAMLEntry) -> SystemGuard? {
    readDefinition(entry, "the guard", problems) { keys in
      let effects = keys.required("on", .oneOrMore(of: Shape<Effect.Kind>.choice))
      let require = keys.required("require", .text)
      let because = keys.required("because", .text)
      let evidence = keys.optional("evidence", .oneOrMore(of: Shape<ScalarText>.text))
      let severity = keys.optional("severity", Shape<SystemGuard.Severity>.choice)
      let isOverridable = keys.optional("overridable", .flag) ?? true
      guard let effects, let require, let because else { return nil }
      return SystemGuard(
        name: entry.key.value, effects: effects, require: require, because: because,
        evidence: evidence ?? [], severity: severity ?? .error, isOverridable: isOverridable,
        location: entry.key.location)
    }
  }
}

/// Reports names of node values that `${node.…}` cannot use or that belay sets itself.
func checkNodeVariable(_ name: Located<String>, _ problems: Problems) {
  checkIdentifier(name, "the value", problems)
  guard VisibleNames.builtInNodeFields.contains(name.value) else { return }
  problems.error(
    "reserved-name", "\"\(name.value)\" is set by belay for every node", at: name.location,
    help: "choose another name")
}

extension Shape where Result == String {
  /// `data_programs: [patronictl]`
  fileprivate static var dataProgram: Shape {
    matching(
      "a program such as patronictl that never runs its arguments as code",
      schema: Names.schema(pattern: "^[A-Za-z0-9_./+-]+$")
    ) { name in
      let isName =
        !name.isEmpty && specialCharacter(in: name) == nil && !name.utf8.contains { "@%:,".utf8.contains($0) }
      return isName && !isInterpreter(name.split(separator: "/").last.map(String.init) ?? name)
    }
  }

  static var systemName: Shape {
    matching(
      "a system's name such as etcd", schema: Names.schema(pattern: Names.kebabPattern), Names.isKebab)
  }
}
