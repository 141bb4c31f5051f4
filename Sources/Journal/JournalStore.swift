import Model
internal import Platform

/// Keeps the journals of all runs. belay always reads and writes a file on its own machine. A store that several
/// machines share also has each record, and brings the files up to date.
package protocol JournalStore: PlanStore {
  /// Oldest first: a run id starts with its time.
  func list(_ search: RunSearch) -> [ListedRun]
  /// The runs whose last record does not end them, oldest first.
  func unfinishedRuns() -> [String]
  /// The file of the run's journal, with all records that are available now. There may be none.
  func journal(of run: String) -> String
  /// Why the store takes no records now; nil if it does. Ask before a new run, which needs the store for its first act.
  func outage() -> String?
  /// Call this when the run has its locks, before its first act or undo. From then on, others get all records of the
  /// journal. Nil if the file itself is all that others read.
  func share(_ journal: JournalWriter, of run: String) async throws(JournalError) -> (any SharedJournal)?
}

/// Which runs a list has. `marks` and `limit` apply only to runs with a row: the caller reads the journals of the others.
package struct RunSearch: Sendable {
  /// The beginning of the id.
  package var prefix = ""
  /// The lowest id, and the first one that is too high.
  package var since = ""
  package var before: String?
  /// Texts that the row must contain.
  package var marks: [String] = []
  /// How many of the newest.
  package var limit = Int.max

  package init(prefix: String = "", limit: Int = .max) { (self.prefix, self.limit) = (prefix, limit) }
}

/// `row`: what `SharedJournal.end` kept for lists. It is nil if the journal has changed since.
package typealias ListedRun = (run: String, row: String?)

/// A journal whose records go to a store, too: first to the disk, then there.
package protocol SharedJournal: Sendable {
  /// Returns when the store has all records that are on the disk now, or after `limit`.
  func deliver(within limit: Duration) async -> Delivery
  /// Call this after the last record. Otherwise like `deliver`. `row`: describes the run in lists.
  func end(within limit: Duration, row: String?) async -> Delivery
}

extension SharedJournal {
  package func end(within limit: Duration) async -> Delivery { await end(within: limit, row: nil) }
}

package enum Delivery: Hashable, Sendable {
  case done
  /// The store cannot be reached. belay keeps trying.
  case late(reason: String)
  /// The store accepts no more records from this machine, because another one has the run now.
  case refused(reason: String)
}

/// The store of a single machine: a directory of files.
package struct JournalDirectory: JournalStore {
  package let path: String

  package init(_ path: String) { self.path = path }

  package func runs() -> [String] {
    ((try? listDirectory(path)) ?? []).filter { $0.hasSuffix(".jsonl") }.sorted().map {
      String($0.dropLast(6))
    }
  }

  package func unfinishedRuns() -> [String] { runs().filter { !hasEnded($0) } }

  /// Reads only the end of the journal, because most runs have ended.
  private func hasEnded(_ run: String) -> Bool {
    guard let tail = try? readTail(journal(of: run), limit: 64 << 10) else { return false }
    let last = tail.split(separator: UInt8(ascii: "\n")).last ?? []
    return (try? JSONReader.parse(Array(last)))?["kind"] == "ended"
  }

  package func list(_ search: RunSearch) -> [ListedRun] {
    runs().filter { run in
      run.hasPrefix(search.prefix) && run >= search.since && search.before.map { run < $0 } ?? true
    }.map { ($0, nil) }
  }

  package func journal(of run: String) -> String { Path.join(path, "\(run).jsonl") }

  package func outage() -> String? { nil }

  package func share(_ journal: JournalWriter, of run: String) -> (any SharedJournal)? { nil }

  package var plans: PlanDirectory { PlanDirectory(Path.join(Path.parent(of: path), "plans")) }
  package func plans(beginningWith text: String) -> [String] { plans.all.filter { $0.hasPrefix(text) } }
  package func file(ofPlan id: String) -> String { plans.file(of: id) }
  package func recentPlans() -> [String] { plans.all }
  package func sharePlan(_ id: String) {}
}
