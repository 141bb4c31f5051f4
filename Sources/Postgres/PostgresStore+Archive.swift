internal import Journal
package import Platform

/// Moves old runs and plans from the database to files. The row of a run stays: lists still show it, and a machine with an
/// old copy of its journal cannot send it again.
extension PostgresStore {
  /// The runs that ended before this time, and whose records are still in the database.
  package func runs(endedBefore time: Timestamp) throws -> [String] {
    try link.answer(
      "SELECT run FROM belay_runs WHERE has_ended AND changed < $1 AND strpos(writer, $2) <> 1 ORDER BY run",
      [time.description, Writer.archiveMark]
    ).map { $0[0] }.filter { PlanDirectory.isFileName($0) }
  }

  /// Deletes the records only after they are verified and on the disk. `row` gets the path of the file. It returns the
  /// row for lists, or nil to keep the run in the database. Returns whether the run was moved.
  package func archive(_ run: String, in directory: String, row: (String) throws -> String?) throws -> Bool {
    guard let known = try link.answer(Schema.run, [run]).first, Writer.archive(of: known[0]) == nil else {
      return false
    }
    let path = Self.folder(directory).journal(of: run)
    _ = try copy(run, to: path)
    guard JournalCopy.ends(path, with: known[2]) else {
      throw JournalError.store(
        reason: "the store lacks the last records of run \(run), or the run has just changed")
    }
    guard let row = try row(path) else { return false }
    return try !link.answer(
      """
      WITH moved AS (
        UPDATE belay_runs SET writer = $2, listed = $3 WHERE run = $1 AND writer IN ($2, $4) AND head = $5 RETURNING run
      ), deleted AS (DELETE FROM belay_records WHERE run IN (SELECT run FROM moved))
      SELECT run FROM moved
      """, [run, Writer.ofArchive(directory), row, known[0], known[2]]
    ).isEmpty
  }

  /// Also deletes old entries of the queue. Keeps the plans that the queue needs. Returns how many plans were moved.
  package func archivePlans(before time: Timestamp, in directory: String) throws -> Int {
    _ = try link.answer("DELETE FROM belay_queue WHERE state = 'ended' AND due < $1", [time.description])
    let unused = "plan NOT IN (SELECT plan FROM belay_queue)"
    let plans = try link.answer(
      "SELECT plan FROM belay_plan_files WHERE \(unused) GROUP BY plan HAVING max(added) < $1",
      [time.description]
    ).map { $0[0] }.filter { PlanDirectory.isID($0) }
    for plan in plans {
      try copy(plan: plan, to: Self.folder(directory).plans, mustBeEqual: true)
      _ = try link.answer(
        "DELETE FROM belay_plan_files WHERE plan = $1 AND added < $2 AND \(unused)", [plan, time.description])
    }
    return plans.count
  }

  /// An archive has the layout of `BELAY_HOME`, so all commands can read it.
  private static func folder(_ directory: String) -> JournalDirectory {
    JournalDirectory(Path.join(directory, "runs"))
  }
}
