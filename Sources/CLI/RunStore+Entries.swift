import Execution
import Journal
import Model
import Postgres
import Report

extension RunStore {
  /// One run of a list.
  struct Entry {
    let row: RunRow
    /// Nil if the store of the team has the row, so that belay read no journal.
    let replay: RunLog.Replay?
  }

  /// Oldest first. Reads a journal only if the store has no row for the run.
  func entries(_ filter: RunFilter, _ search: RunSearch = RunSearch(), _ session: Session? = nil) -> [Entry] {
    var search = search
    search.marks = filter.marks
    var found: [Entry] = []
    for (name, json) in journals.list(search).reversed() where found.count < search.limit {
      let entry =
        json.flatMap { RunRow(RunID(name), json: $0) }.map { Entry(row: $0, replay: nil) }
        ?? attempt(RunID(name), session).map { Entry(row: RunRow($0), replay: $0) }
      if let entry, filter.matches(entry.row) { found.append(entry) }
    }
    return found.reversed()
  }

  /// For screens that refresh. Without the store of a team, each run costs a journal to read, so this looks only at the
  /// last 50 runs.
  func latestEntries(_ filter: RunFilter) -> [Entry] {
    var search = RunSearch(limit: 50)
    if TeamStore.current?.queue == nil { search.since = Self.local.runs().suffix(search.limit).first ?? "" }
    return entries(filter, search)
  }

  /// Nil if the journal cannot be read. Says so.
  func replay(_ entry: Entry, _ session: Session? = nil) -> RunLog.Replay? {
    entry.replay ?? attempt(entry.row.run, session)
  }

  private func attempt(_ run: RunID, _ session: Session? = nil) -> RunLog.Replay? {
    do { return try replay(run) } catch {
      session?.say("\(run)  cannot be read: \(error)")
      return nil
    }
  }
}
