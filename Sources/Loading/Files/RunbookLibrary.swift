package import Model
import YAML

/// Finds runbooks, systems and templates in `<directory>/<system>/<name>.yaml`. The first directory with a match wins.
package struct RunbookLibrary: Sendable {
  package let directories: [String]

  package init(directories: [String]) { self.directories = directories }

  package struct Entry: Hashable, Sendable {
    package let name: RunbookName
    package let path: String
  }

  /// Every runbook in the library, sorted by name.
  package func entries() -> [Entry] {
    var found: [RunbookName: String] = [:]
    for directory in directories {
      for system in directoryEntries(directory) where isDirectory(join(directory, system)) {
        for file in directoryEntries(join(directory, system)) {
          guard file.hasSuffix(".yaml"), file != "system.yaml" else { continue }
          let name = RunbookName("\(system)/\(file.dropLast(5))")
          let path = join(join(directory, system), file)
          if found[name] == nil { found[name] = path }
        }
      }
    }
    return found.map { Entry(name: $0.key, path: $0.value) }.sorted { $0.name < $1.name }
  }

  /// Loads a runbook with its templates and its system. `text` is a name such as `etcd/add-node`, or a path.
  /// `clusters`: the clusters it may run on, if known; their variables are checked too.
  /// `cache`: for a caller that loads many runbooks.
  package func loadRunbook(
    _ text: String, clusters: [Cluster]? = nil, cache: LibraryCache = LibraryCache()
  ) -> LoadResult<LoadedRunbook> {
    loadRunbook(clusters, CallTree(cache)) { () throws(FileProblem) in try locate(text) }
  }

  /// Loads a runbook for a run. If it names no system, it gets that of the cluster, so that the guards still apply.
  package func loadRunbook(_ text: String, toRunOn cluster: Cluster?) -> LoadResult<LoadedRunbook> {
    let system = cluster.map(\.system.value).flatMap { systemNames.contains($0.rawValue) ? $0 : nil }
    return loadRunbook(cluster.map { [$0] }, CallTree(LibraryCache(), systemOfCluster: system)) {
      () throws(FileProblem) in
      try locate(text)
    }
  }

  /// Loads one of `entries()` without searching for it again.
  package func loadRunbook(
    _ entry: Entry, clusters: [Cluster]? = nil, cache: LibraryCache = LibraryCache()
  ) -> LoadResult<LoadedRunbook> {
    loadRunbook(clusters, CallTree(cache)) { () throws(FileProblem) in
      Place(path: entry.path, name: entry.name)
    }
  }

  private func loadRunbook(
    _ clusters: [Cluster]?, _ calls: CallTree, isCalled: Bool = false,
    at find: () throws(FileProblem) -> Place
  ) -> LoadResult<LoadedRunbook> {
    do throws(FileProblem) {
      let place = try find()
      let call = calls.system?.sources.first.map {
        LibraryCache.Call(path: place.path, systemFile: $0.path, clusters: clusters?.map(\.system.location))
      }
      if let call, let known = calls.cache.called[call] { return known }
      let file = try readTextFile(place.path)
      let loaded = try calls.result(for: place.path) { load(file, place, clusters, calls) }
      // An error may depend on the callers, as a cycle does.
      if let call, loaded.value != nil { calls.cache.called[call] = loaded }
      return isCalled ? loaded : loaded.withGuardRunbooks(from: source(for: place, clusters, calls))
    } catch {
      return LoadResult(error)
    }
  }

  package func loadSystem(_ name: SystemName) -> LoadResult<ClusterSystem> {
    loadSystem(name, in: directories.map { join($0, name.rawValue) })
  }

  private func loadSystem(_ name: SystemName, in homes: [String]) -> LoadResult<ClusterSystem> {
    let paths = homes.map { join($0, "system.yaml") }
    do throws(FileProblem) {
      guard let path = paths.first(where: isFile) else {
        let known = systemNames
        let place =
          paths.isEmpty ? "there is no directory runbooks here" : "no file \(paths.joined(separator: " or "))"
        throw FileProblem(
          "no-such-system", "there is no system \(quoted(name.rawValue)): \(place)",
          help: didYouMean(name.rawValue, among: known)
            ?? (known.isEmpty ? nil : "there are: \(known.joined(separator: ", "))"))
      }
      return Loading.loadSystem(try readTextFile(path), name: name, library: directories)
    } catch {
      return LoadResult(error)
    }
  }

  private func load(
    _ file: SourceFile, _ place: Place, _ clusters: [Cluster]?, _ calls: CallTree
  ) -> LoadResult<LoadedRunbook> {
    let own = place.name?.system.map { name in
      calls.cache.system(homes(of: place)) { loadSystem(name, in: $0) }
    }
    calls.system = calls.system ?? own ?? calls.systemOfCluster.map(loadSystem)
    let system = own ?? calls.system
    let runbook = Loading.loadRunbook(
      file, name: place.name,
      templates: { name throws(FileProblem) in try template(name, place) },
      files: { name throws(FileProblem) in try shippedFile(name, place) },
      runbooks: source(for: place, clusters, calls),
      context: RunbookContext(system: system?.value, clusters: clusters))
    let known = system?.value
    // A run uses the dialect of its cluster. A check for several clusters uses the first dialect.
    let dialect = clusters.flatMap { $0.count == 1 ? $0[0].dialect?.value : nil }
    return LoadResult(
      runbook.value.map { LoadedRunbook(runbook: $0, system: known?.speaking(dialect) ?? known) },
      diagnostics: runbook.diagnostics + (system?.diagnostics ?? [])
        + (known.map { dialectRule($0, clusters ?? []) + valueRule($0, clusters ?? []) } ?? []),
      sources: runbook.sources
        + (system?.sources ?? []).filter { source in
          !runbook.sources.contains { $0.path == source.path }
        })
  }

  private func source(for caller: Place, _ clusters: [Cluster]?, _ calls: CallTree) -> RunbookSource {
    { name in
      loadRunbook(clusters, calls, isCalled: true) { () throws(FileProblem) in
        if let beside = neighbour(name, of: caller) { return beside }
        return try locate(name)
      }
    }
  }

  // MARK: Finding files

  private struct Place {
    var path: String
    /// Nil for a file outside of any system's directory.
    var name: RunbookName?
  }

  private func locate(_ text: String) throws(FileProblem) -> Place {
    if text.hasSuffix(".yaml") || text.hasSuffix(".yml") || text.hasPrefix("/") || text.hasPrefix(".") {
      return Place(path: text, name: nameFromPath(text) ?? declaredName(text))
    }
    // Each call of a runbook comes here, so belay lists all runbooks only for the error.
    let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if parts.count == 2, parts[1] != "system",
      let directory = directories.first(where: {
        directoryEntries(join($0, parts[0])).contains("\(parts[1]).yaml")
      })
    {
      return Place(path: join(directory, "\(text).yaml"), name: RunbookName(text))
    }
    let known = entries()
    let names = known.map(\.name.rawValue)
    let searched = directories.joined(separator: ", ")
    let sameName = names.first { $0.hasSuffix("/\(text)") }
    throw FileProblem(
      "no-such-runbook", "there is no runbook \(quoted(text)) in \(searched)",
      help: sameName.map { "did you mean \"\($0)\"?" } ?? didYouMean(
        text, among: names + known.map(\.name.last))
        ?? "`belay runbooks` lists them")
  }

  /// Called runbooks, like templates, are searched first in the caller's own directory.
  private func neighbour(_ text: String, of caller: Place) -> Place? {
    let name = RunbookName(text)
    guard let system = name.system, system == caller.name?.system, let last = text.split(separator: "/").last
    else { return nil }
    let path = join(parent(of: caller.path), "\(last).yaml")
    return isFile(path) ? Place(path: path, name: name) : nil
  }

  /// `x/etcd/add-node.yaml` is `etcd/add-node` if `x/etcd` contains a `system.yaml`.
  private func nameFromPath(_ path: String) -> RunbookName? {
    let directory = parent(of: path)
    guard isFile(join(directory, "system.yaml")), let system = directory.split(separator: "/").last,
      let file = path.split(separator: "/").last, let dot = file.lastIndex(of: ".")
    else { return nil }
    return RunbookName("\(system)/\(file[..<dot])")
  }

  /// A file elsewhere belongs to a system of the library if its `runbook:` says so.
  private func declaredName(_ path: String) -> RunbookName? {
    guard let text = try? YAMLReader.text(of: "runbook", in: readTextFile(path)) else { return nil }
    let name = RunbookName(text)
    return name.system.map { systemNames.contains($0.rawValue) } == true ? name : nil
  }

  /// The directories that may contain a runbook's system and templates, its own first.
  private func homes(of place: Place) -> [String] {
    let own = parent(of: place.path)
    guard let system = place.name?.system?.rawValue else { return [own] }
    return [own] + directories.map { join($0, system) }.filter { $0 != own }
  }

  /// The path of a file that `copy:` sends to nodes. It is next to the runbook or in a directory of its system.
  private func shippedFile(_ name: String, _ place: Place) throws(FileProblem) -> String {
    if name.hasPrefix("/") { return name }
    guard staysInside(name) else {
      throw FileProblem(
        "bad-path", "a file to copy is named by its path from the runbook's directory on, without . and ..")
    }
    let folders = homes(of: place)
    guard let path = folders.map({ join($0, name) }).first(where: isFile) else {
      let near = didYouMean(name, among: directoryEntries(join(folders[0], "files")).map { "files/\($0)" })
      throw FileProblem("no-such-file", "there is no file \(quoted(name)) in \(folders[0])", help: near)
    }
    return path
  }

  private func template(_ name: String, _ place: Place) throws(FileProblem) -> SourceFile {
    guard staysInside(name) else {
      throw FileProblem(
        "bad-template", "a template is named by its path inside templates/, without . and ..")
    }
    let folders = homes(of: place).map { join($0, "templates") }
    guard let path = folders.map({ join($0, name) }).first(where: isFile) else {
      throw FileProblem(
        "no-such-template", "there is no template \(quoted(name)) in \(folders[0])",
        help: didYouMean(name, among: folders.flatMap(directoryEntries)))
    }
    return try readTextFile(path)
  }
}

/// The runbooks that call each other during one load. Reads each file once, and refuses cycles.
private final class CallTree {
  typealias Loaded = LoadResult<LoadedRunbook>

  let cache: LibraryCache
  let systemOfCluster: SystemName?
  /// For runbooks that name none: that of the first runbook, or else that of the cluster.
  var system: LoadResult<ClusterSystem>?
  private var open: [String] = []
  private var done: [String: Loaded] = [:]

  init(_ cache: LibraryCache, systemOfCluster: SystemName? = nil) {
    (self.cache, self.systemOfCluster) = (cache, systemOfCluster)
  }

  func result(for path: String, _ load: () -> Loaded) throws(FileProblem) -> Loaded {
    if let result = done[path] { return result }
    guard !open.contains(path) else {
      throw FileProblem("cycle", "it uses itself, directly or through others")
    }
    guard open.count < 8 else { throw FileProblem("too-deep", "too many runbooks call each other") }
    open.append(path)
    let result = load()
    done[open.removeLast()] = result
    return result
  }
}

/// A runbook and its system.
package struct LoadedRunbook: Sendable {
  package let runbook: Runbook
  /// Nil for a runbook without a system.
  package let system: ClusterSystem?
}
