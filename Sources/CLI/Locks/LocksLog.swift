import Journal
import Model
import Platform

/// A journal of every `belay unlock` from this machine, with a hash chain like a run's journal.
struct LocksLog {
  static let startKind = "locks-started"
  private let journal: JournalWriter

  init(_ cluster: ClusterName) throws {
    let path = Path.join(RunStore.directory, "locks/\(cluster).jsonl")
    if fileKind(path) == nil {
      journal = try JournalWriter.create(
        path, kind: Self.startKind, binding: ["cluster": cluster.asJSON, "belay": .string(Version.text)])
    } else {
      _ = try JournalRepair.repair(path)
      journal = try JournalWriter.open(path).writer
    }
  }

  func append(_ kind: String, _ fields: KeyValuePairs<String, (any JSONField)?> = [:]) throws {
    try journal.append(JournalEntry(kind: kind, data: Value(fields: fields)))
  }
}
