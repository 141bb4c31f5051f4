package import Model
import YAML

extension RunbookLibrary {
  package var verbs: [String] { Set(entries().compactMap(verb)).sorted() }

  /// A name or path with a slash is no verb. Finding that out by a search would read every runbook.
  package func knows(verb wanted: String) -> Bool { !wanted.contains("/") && entry(giving: wanted) != nil }

  /// The runbook with this verb. Runbooks named like the verb are tried first, which usually saves reading the others.
  package func entry(giving wanted: String, of system: SystemName? = nil) -> Entry? {
    let candidates = entries().filter { system == nil || $0.name.system == system }
    return (candidates.filter { $0.name.last == wanted } + candidates).first { verb($0) == wanted }
  }

  /// The runbook with this verb for the cluster's system. It usually has the name of the verb, and is then read only once.
  package func loadRunbook(giving verb: String, for cluster: Cluster) -> LoadResult<LoadedRunbook>? {
    let named = loadRunbook("\(cluster.system.value)/\(verb)", clusters: [cluster])
    if named.value?.runbook.verb == verb { return named }
    return entry(giving: verb, of: cluster.system.value).map { loadRunbook($0, clusters: [cluster]) }
  }

  /// Reports verbs that two runbooks of one system share, because only the first could run.
  var sharedVerbs: [Diagnostic] {
    var first: [String: Entry] = [:]
    return entries().compactMap { entry -> Diagnostic? in
      // The verb of an unreadable file is only a guess.
      guard let verb = verb(entry), (try? readTextFile(entry.path)) != nil else { return nil }
      let key = "\(entry.name.system?.rawValue ?? "")/\(verb)"
      guard let other = first[key] else {
        first[key] = entry
        return nil
      }
      return Diagnostic(
        .error, "shared-verb", "\(other.name) and \(entry.name) both have the verb \(quoted(verb))",
        at: SourceLocation(file: entry.path, line: 1, column: 1), help: "give one of them another verb")
    }
  }

  /// For an unreadable file it is the file's name, so that using the verb shows the error.
  private func verb(_ entry: Entry) -> String? {
    do { return try YAMLReader.text(of: "verb", in: readTextFile(entry.path)) } catch {
      return entry.name.last
    }
  }
}
