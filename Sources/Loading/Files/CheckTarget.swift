package import Model
import YAML

/// A file for `belay check`, with its format.
package enum CheckTarget: Hashable, Sendable {
  /// A path or a runbook name.
  case runbook(String)
  case system(String)
  case inventory(String)
}

extension RunbookLibrary {
  /// Everything in the library.
  package var checkTargets: [CheckTarget] {
    entries().map { .runbook($0.path) } + systemFiles.map { .system($0) }
  }

  /// The names of all systems in the library.
  package var systemNames: [String] {
    Set(systemFiles.compactMap { parent(of: $0).split(separator: "/").last.map(String.init) }).sorted()
  }

  /// Checks that every cluster has nodes, a known system and a known dialect.
  package func checkSystems(of clusters: [Cluster]) -> [Diagnostic] {
    let systems = LibraryCache()
    let empty = clusters.filter(\.nodes.isEmpty).map { cluster in
      Diagnostic(
        .error, "missing-key", "the cluster \(quoted(cluster.name.rawValue)) has no nodes",
        at: cluster.location, help: "add one under \"nodes:\", as in \"n1: { address: 192.0.2.1 }\"")
    }
    return empty
      + clusters.flatMap { cluster -> [Diagnostic] in
        let name = cluster.system.value
        let loaded = systems.system([name.rawValue]) { _ in loadSystem(name) }
        if let system = loaded.value { return dialectRule(system, [cluster]) + valueRule(system, [cluster]) }
        // Other errors of a system are reported when the system itself is checked.
        return loaded.diagnostics.filter { $0.code == "no-such-system" }.map {
          $0.at(cluster.system.location)
        }
      }
  }

  /// Folders and files that `belay check` would otherwise skip without a message.
  package var oversights: [Diagnostic] {
    let folders = directories.flatMap { directory in
      directoryEntries(directory).map { join(directory, $0) }.filter(isDirectory)
    }
    let absent = directories.filter { !isDirectory($0) }.map { directory in
      Diagnostic(
        .error, "no-such-file", "there is no directory \(directory) to look for runbooks in",
        help: "correct BELAY_RUNBOOKS")
    }
    let closed = (directories + folders).filter { !mayList($0) }.map { folder in
      Diagnostic(
        .error, "unreadable-file", "the directory \(folder) may not be read by this user",
        help: "check who owns it: ls -ld \(folder)")
    }
    let misnamed = folders.flatMap { folder in
      directoryEntries(folder).filter { $0.hasSuffix(".yml") }.map { join(folder, $0) }
    }.map { path in
      Diagnostic(
        .warning, "ignored-file", "\(path) is not a runbook: a runbook's file ends with .yaml",
        help: "rename it to \(path.dropLast(3))yaml")
    }
    return absent + closed + misnamed + sharedVerbs
  }

  private var systemFiles: [String] {
    directories.flatMap { directory in
      directoryEntries(directory).map { join(join(directory, $0), "system.yaml") }
    }.filter(isFile)
  }
}

/// The files behind an argument of `belay check`. A directory may contain runbooks, one system or inventories. An
/// argument that is not a path is a runbook's name.
package func checkTargets(at path: String) throws(FileProblem) -> [CheckTarget] {
  guard isDirectory(path) else { return [isFile(path) ? target(path) : .runbook(path)] }
  let library = RunbookLibrary(directories: [path]).checkTargets
  if !library.isEmpty { return library }
  let files = directoryEntries(path).filter { $0.hasSuffix(".yaml") || $0.hasSuffix(".yml") }
  guard !files.isEmpty else {
    throw FileProblem(
      "no-such-file", "the directory \(path) holds no runbook, system or inventory",
      help: "name a file, a system's directory, or the directory that holds those")
  }
  return files.map { target(join(path, $0)) }
}

/// Loads a system file. The system's name must match the directory of its `system.yaml`.
package func loadSystem(path: String, library: [String] = []) -> LoadResult<ClusterSystem> {
  do throws(FileProblem) {
    let parts = path.split(separator: "/")
    let directory = parts.last == "system.yaml" ? parts.dropLast().last : nil
    let name = directory.flatMap { $0.contains(".") ? nil : SystemName(String($0)) }
    return Loading.loadSystem(try readTextFile(path), name: name, library: library)
  } catch {
    return LoadResult(error)
  }
}

/// Recognises the format by keys that only one format has.
/// Otherwise the file is read as a runbook, whose reader reports what is missing.
private func target(_ path: String) -> CheckTarget {
  if path.split(separator: "/").last == "system.yaml" { return .system(path) }
  guard let file = try? readTextFile(path),
    case .mapping(let entries)? = YAMLReader.read(file, Problems())?.content
  else { return .runbook(path) }
  let keys = Set(entries.map(\.key.value))
  if keys.contains("runbook") || keys.contains("steps") { return .runbook(path) }
  if keys.contains("observe") { return .system(path) }
  return keys.contains("clusters") ? .inventory(path) : .runbook(path)
}
