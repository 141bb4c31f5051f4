import Loading
import Model
import Platform
import Report

extension Command {
  static let check = Command(
    name: "check", usage: "[PATH|RUNBOOK…]",
    summary: "check runbooks, systems and inventories for mistakes",
    flags: [.inventory, .json, .sarif, .record]
  ) { arguments, session in
    guard !arguments.has(.sarif) || !arguments.has(.json) else {
      throw UsageError("give --json or --sarif, not both")
    }
    var arguments = arguments
    if let cluster = arguments.value(.record) {
      guard arguments.positionals.isEmpty else {
        throw UsageError("--record checks only the system of its cluster")
      }
      arguments.positionals = [try await session.recordSample(of: cluster, arguments)]
    }
    var check = Check()
    try await check.find(arguments, session)
    let diagnostics = check.diagnostics
    guard check.hasSubject || !diagnostics.isEmpty else { throw try nothingToCheck(session) }
    if arguments.has(.sarif) {
      session.print(sarif(diagnostics, version: Version.text, directory: try currentDirectory()).json())
    } else if arguments.has(.json) {
      for diagnostic in diagnostics { session.print(diagnostic.json.json()) }
    } else if diagnostics.isEmpty {
      session.print("\(check.summary) checked, nothing found")
    } else {
      session.show(diagnostics, check.sources)
      session.say("`belay explain \(diagnostics[0].code)` says more")
    }
    return diagnostics.hasErrors ? .invalid : .done
  }
}

/// The error when `belay check` without arguments finds no files.
private func nothingToCheck(_ session: Session) throws -> Stop {
  let directories = session.library.directories
  return Stop(
    .usage, "nothing was checked: there is nothing to check in \(try currentDirectory())",
    details: [
      "no runbook and no system in "
        + (directories.isEmpty ? "runbooks/, which is not there" : directories.commaList),
      "no inventory.yaml, and none was named with -i or BELAY_INVENTORY",
    ],
    help: "go to the directory that holds runbooks/, or name a file or a directory: belay check PATH")
}

/// The diagnostics so far, and the files that were checked.
private struct Check {
  private(set) var diagnostics: [Diagnostic] = []
  private(set) var sources: [SourceFile] = []
  private var seen: Set<Diagnostic> = []
  private var runbooks = 0
  private var systems = 0
  private var samples = 0
  private var inventories = 0

  var hasSubject: Bool { runbooks + systems + inventories > 0 }

  var summary: String {
    [
      counted(runbooks, "runbook"), counted(systems, "system"), counted(samples, "sample"),
      counted(inventories, "inventory", plural: "inventories"),
    ].filter { !$0.hasPrefix("0 ") }.commaList
  }

  mutating func find(_ arguments: Arguments, _ session: Session) async throws {
    let library = session.library
    let words = arguments.positionals
    if words.isEmpty { take(library.oversights, []) }
    let targets = words.isEmpty ? library.checkTargets : targets(at: words)
    let named = targets.compactMap { if case .inventory(let path) = $0 { path } else { nil } }
    // Check runbooks with the clusters of the inventory.
    let paths = named.isEmpty ? session.inventoryPaths(arguments) : arguments.values(.inventory) + named
    var clusters: [Cluster]?
    if !paths.isEmpty {
      let printed = try await session.printedInventories(paths)
      let inventory = loadInventory(paths: paths, printed: printed, home: session.home)
      take(inventory)
      clusters = inventory.value?.clusters
      inventories = inventory.sources.count
      // The system under check may be outside the library's directories.
      let near = targets.compactMap(\.libraryDirectory).filter { !library.directories.contains($0) }
      let everywhere = RunbookLibrary(directories: library.directories + Set(near).sorted())
      take(everywhere.checkSystems(of: clusters ?? []), inventory.sources)
    }
    let cache = LibraryCache()
    for target in targets {
      switch target {
      case .runbook(let text):
        runbooks += 1
        take(library.loadRunbook(text, clusters: clusters, cache: cache))
      case .system(let path):
        systems += 1
        let system = loadSystem(path: path, library: library.directories)
        take(system)
        guard let value = system.value else { continue }
        for sample in Sample.all(beside: path) {
          samples += 1
          let found = await sample.problems(with: value)
          take(found.diagnostics, system.sources + found.sources)
        }
      case .inventory: break
      }
    }
  }

  private mutating func targets(at paths: [String]) -> [CheckTarget] {
    var targets: [CheckTarget] = []
    for path in paths {
      do throws(FileProblem) {
        targets += try checkTargets(at: path)
      } catch {
        diagnostics.append(error.diagnostic())
      }
    }
    return targets
  }

  private mutating func take<T>(_ result: LoadResult<T>) { take(result.diagnostics, result.sources) }

  private mutating func take(_ found: [Diagnostic], _ texts: [SourceFile]) {
    let new = found.filter { seen.insert($0).inserted }
    diagnostics += new
    // Keep only the sources that will be shown: there may be hundreds of runbooks.
    let shown = Set(new.flatMap { [$0.location?.file] + $0.notes.map { $0.location?.file } })
    sources += texts.filter { source in
      shown.contains(source.path) && !sources.contains { $0.path == source.path }
    }
  }
}

extension CheckTarget {
  /// The library directory that contains the file's system.
  fileprivate var libraryDirectory: String? {
    switch self {
    case .runbook(let path), .system(let path):
      path.hasSuffix(".yaml") ? Path.parent(of: Path.parent(of: path)) : nil
    case .inventory: nil
    }
  }
}
