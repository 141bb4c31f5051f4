import Acts
import Lint
package import Model
import YAML

/// Finds the other files that a runbook may name.
struct RunbookSurroundings {
  let files: RunbookFiles
  let runbooks: RunbookSource
}

/// Loads and checks another runbook by its name.
package typealias RunbookSource = (String) -> LoadResult<LoadedRunbook>

/// Reads and checks a runbook. `name` is the name that its path implies, or nil.
package func loadRunbook(
  _ file: SourceFile, name: RunbookName?, templates: @escaping (String) throws(FileProblem) -> SourceFile,
  files: @escaping (String) throws(FileProblem) -> String = { $0 },
  runbooks: @escaping RunbookSource = noRunbooks,
  context: RunbookContext = RunbookContext()
) -> LoadResult<Runbook> {
  let problems = Problems()
  var sources = [file]
  func take(_ source: SourceFile) {
    if !sources.contains(where: { $0.path == source.path }) { sources.append(source) }
  }
  func template(_ name: String) throws(FileProblem) -> SourceFile {
    let source = try templates(name)
    take(source)
    return source
  }
  let surroundings = RunbookSurroundings(files: RunbookFiles(template: template, path: files)) { name in
    let loaded = runbooks(name)
    loaded.sources.forEach(take)
    return loaded
  }
  let reader = RunbookReader(problems: problems, expectedName: name, surroundings: surroundings)
  let runbook = YAMLReader.read(file, problems).flatMap { reader.read($0, context) }
  let warnings = runbook.map { lint($0, system: context.system, clusters: context.clusters, in: file) } ?? []
  let found = problems.diagnostics
  // An error may already report the same problem.
  for warning in warnings
  where !found.contains(where: { $0.code == warning.code && $0.location?.line == warning.location?.line }) {
    problems.report(warning)
  }
  return LoadResult(runbook, problems, sources: sources)
}

/// For callers without a library.
package func noRunbooks(_ name: String) -> LoadResult<LoadedRunbook> {
  LoadResult(FileProblem("no-such-runbook", "there is no runbook \(quoted(name))"))
}

struct RunbookReader {
  let problems: Problems
  let expectedName: RunbookName?
  let surroundings: RunbookSurroundings

  /// A larger runbook could not be reviewed, and some rules take quadratic time.
  fileprivate static let stepLimit = 500

  func read(_ root: YAMLNode, _ context: RunbookContext) -> Runbook? {
    guard var keys = MappingReader(root, "the runbook", problems) else { return nil }
    let name = keys.required("runbook", Shape<String>.runbookName.located())
    var runbook = Runbook(
      name: name.map { RunbookName($0.value) } ?? expectedName ?? RunbookName(""),
      summary: keys.required("summary", .string) ?? "", location: keys.location)
    runbook.verb = keys.optional("verb", .verb)
    runbook.covers = keys.optional("covers", .list(of: .string)) ?? []
    runbook.danger = keys.optional("danger", .text)
    let lost = keys.optional("lost", Shape<String>.string.located())
    let inputs = keys.entries(of: "inputs")
    runbook.inputs = inputs.compactMap(readInput)
    var steps = keys.node("steps").map { readSteps($0, problems, surroundings) } ?? []
    if let node = keys.node("rolling") {
      let reader = RollingReader(
        system: name.flatMap { RunbookName($0.value).system },
        hasAfterStart: context.system?.defines("after_start") == true, place: keys.location(of: "rolling"),
        problems: problems, surroundings: surroundings)
      if let loop = reader.read(node, after: steps) { steps.append(loop) }
    }
    keys.require(
      oneOf: ["steps", "rolling"], "has no \"steps\"", help: "add \"steps:\" with a mapping of names to steps"
    )
    runbook.steps = steps.compactMap(\.step)
    runbook.findings = keys.entries(of: "findings").compactMap(readFinding)
    keys.finish()
    checkName(name, of: "runbook", is: expectedName?.rawValue, problems)

    runbook.lost = lost?.value
    if let lost, runbook.danger == nil || runbook.input(lost.value)?.isNodes != true {
      problems.error(
        "bad-value", "\"lost\" must name an input of type nodes, and the runbook needs a \"danger\"",
        at: lost.location,
        help: "without these members the lock protects less, so the operator must confirm it")
    }
    let unreadable = Set(inputs.map(\.key.value)).subtracting(runbook.inputs.map(\.name))
    RunbookRules(runbook, context, problems, written: steps, unreadableInputs: unreadable).check()
    return runbook
  }

  private func readInput(_ entry: YAMLEntry) -> InputDeclaration? {
    checkIdentifier(entry.key, "the input", problems)
    if VisibleNames.reservedNames.contains(entry.key.value) {
      problems.error(
        "reserved-name", "an input cannot be called \"\(entry.key.value)\": the name is reserved",
        at: entry.key.location)
    }
    return InputDeclaration.read(entry, problems)
  }

  /// `down: { severity: critical, when: …, means: …, evidence: […], mend: … }`
  private func readFinding(_ entry: YAMLEntry) -> Finding? {
    readDefinition(entry, "the finding", problems) { keys in
      let severity = keys.optional("severity", Shape<Finding.Severity>.choice)
      let when = keys.required("when", .text)
      let means = keys.required("means", .text)
      let evidence = keys.optional("evidence", .oneOrMore(of: Shape<ScalarText>.text))
      let mend = keys.optional("mend", .text)
      guard let when, let means else { return nil }
      return Finding(
        name: entry.key.value, severity: severity ?? .warning, when: when, means: means,
        evidence: evidence ?? [], mend: mend, location: entry.key.location)
    }
  }
}

/// The name in a runbook or system must be the one that its path implies.
func checkName(_ name: Located<String>?, of kind: String, is expected: String?, _ problems: Problems) {
  guard let name, let expected, name.value != expected else { return }
  problems.error(
    "wrong-name", "the file is the \(kind) \(expected) by its path, but its text says \(name.value)",
    at: name.location, help: "write \"\(kind): \(expected)\", or move the file")
}

/// Reads the steps of a runbook or of a loop.
func readSteps(
  _ node: YAMLNode, _ problems: Problems, _ surroundings: RunbookSurroundings, depth: Int = 0
) -> [WrittenStep] {
  let entries = readEntries(node, "\"steps\"", problems, atLeast: 1)
  if case .mapping = node.content, entries.isEmpty {
    problems.error("missing-key", "there are no steps here", at: node.location)
  }
  let limit = RunbookReader.stepLimit
  if entries.count > limit {
    problems.error("too-many-steps", "a runbook has at most \(limit) steps", at: node.location)
  }
  return entries.prefix(limit).map { entry in
    checkIdentifier(entry.key, "the step", problems)
    return StepReader(id: entry.key, problems: problems, surroundings: surroundings, depth: depth)
      .read(entry.value)
  }
}

extension Shape where Result == String {
  static var runbookName: Shape {
    matching(
      "a runbook's name such as etcd/add-node", schema: Names.schema(pattern: Names.runbookNamePattern)
    ) { text in
      let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      return (1...2).contains(parts.count) && parts.allSatisfy(Names.isKebab)
    }
  }

  fileprivate static var verb: Shape {
    var schema = Names.schema(pattern: Names.kebabPattern)
    schema["not"] = ["enum": .array(reservedVerbs.sorted().map { .string($0) })]
    return matching("a verb such as add-node that is not a built-in command", schema: schema) {
      Names.isKebab($0) && !reservedVerbs.contains($0)
    }
  }
}

/// A runbook cannot use belay's own commands as its verb.
private let reservedVerbs: Set<String> = [
  "run", "plan", "apply", "diagnose", "check", "graph", "runbooks", "inventory", "runs", "show", "resume",
  "rollback", "report", "approve", "journal", "quorum", "schema", "completions", "explain", "doctor",
  "version", "help", "lab", "diff", "locks", "unlock", "trust", "status", "exec", "init", "logs", "watch",
  "validate", "queue", "worker", "serve", "archive",
]
