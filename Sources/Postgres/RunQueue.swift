package import Journal
package import Model
package import Platform

/// The runs that wait for a worker. The queue only decides which worker tries a run. If two workers believe that they have
/// it, the journal in the store and the lock on the nodes stop one of them.
package struct RunQueue: Sendable {
  let link: PostgresLink

  package func now() throws(JournalError) -> Timestamp {
    Timestamp(column: try link.answer("SELECT \(Timestamp.column("now()"))").first?[0] ?? "")
  }

  /// The first time that the window is open, from `time` on. PostgreSQL knows the time zones.
  package func opening(of window: MaintenanceWindow, from time: Timestamp) throws(JournalError) -> Range<
    Timestamp
  >? {
    try link.answer(
      """
      SELECT \(Timestamp.column("greatest(opens, $1::timestamptz)")), \(Timestamp.column("closes"))
      FROM generate_series(-1, 14) AS ahead,
        LATERAL (SELECT ($1::timestamptz AT TIME ZONE $2::text)::date + ahead AS day) AS d,
        LATERAL (SELECT (day + $3::integer * interval '1 minute') AT TIME ZONE $2::text AS opens,
          (day + $4::integer * interval '1 minute') AT TIME ZONE $2::text AS closes) AS w
      WHERE strpos($5, extract(isodow FROM day)::text) > 0 AND closes > greatest(opens, $1::timestamptz)
      ORDER BY ahead LIMIT 1
      """,
      [
        time.description, window.zone, "\(window.minutes.lowerBound)", "\(window.minutes.upperBound)",
        "\(window.days)",
      ]
    ).first.map { Timestamp(column: $0[0])..<Timestamp(column: $0[1]) }
  }

  package func add(_ entry: QueuedRun, _ settings: QueueSettings) throws(JournalError) {
    let rows = try link.answer(
      """
      INSERT INTO belay_queue AS q (run, plan, cluster, site, site_limit, priority, starts, due, expires, request)
      VALUES ($1, $2, $3, $4, nullif($5, '')::integer, $6, $7, $7, $8, $9)
      ON CONFLICT (run) DO UPDATE SET plan = q.plan WHERE q.plan = $2 AND q.request = $9
      RETURNING run
      """,
      [
        entry.run.rawValue, entry.plan, entry.cluster.rawValue, settings.site ?? "",
        settings.runsPerSite.map { "\($0)" } ?? "", "\(entry.priority)", entry.period.lowerBound.description,
        entry.period.upperBound.description, entry.request,
      ])
    if rows.isEmpty { throw .store(reason: "another run has the id \(entry.run); type the command again") }
  }

  /// The entries that ended in the last three days (at most 20), then those that run, then those that wait.
  package func entries() throws(JournalError) -> [QueuedRun] {
    try entries(
      where: """
        state IN ('waiting', 'running') OR run IN (
          SELECT run FROM belay_queue WHERE state = 'ended' AND due > now() - interval '3 days' ORDER BY due DESC LIMIT 20)
        """)
  }

  package func entries(beginningWith text: String) throws(JournalError) -> [QueuedRun] {
    try entries(where: "left(run, length($1::text)) = $1", [text])
  }

  func entries(where condition: String, _ values: [String] = []) throws(JournalError) -> [QueuedRun] {
    try link.answer(
      "SELECT \(QueuedRun.columns) FROM belay_queue q WHERE \(condition) ORDER BY state, starts, run", values
    ).map(QueuedRun.init)
  }

  /// Ends an entry that waits. The worker of a running one rolls it back. Returns the entry as it is afterwards, or nil
  /// if it had ended before.
  package func cancel(_ run: RunID, by name: String) throws(JournalError) -> QueuedRun? {
    try link.answer(
      """
      UPDATE belay_queue q SET cancelled_by = $2, note = 'cancelled by ' || $2,
        state = CASE state WHEN 'waiting' THEN 'ended' ELSE state END, due = CASE state WHEN 'waiting' THEN now() ELSE due END
      WHERE run = $1 AND state <> 'ended' RETURNING \(QueuedRun.columns)
      """, [run.rawValue, name]
    ).first.map(QueuedRun.init)
  }

  /// An operator continues the run, so workers must leave it alone.
  package func handOver(_ run: RunID, to name: String) throws(JournalError) {
    _ = try link.answer(
      """
      UPDATE belay_queue SET state = 'ended', worker = '', due = now(), note = 'taken over by ' || $2
      WHERE run = $1 AND state <> 'ended'
      """, [run.rawValue, name])
  }
}

extension PostgresStore {
  /// Nil with `--offline`.
  package var queue: RunQueue? { isOffline ? nil : RunQueue(link: link) }

  /// Empty if the store fails.
  package func waitingRuns(on cluster: ClusterName) -> [QueuedRun] {
    asking {
      try RunQueue(link: link).entries(
        where: "state = 'waiting' AND expires > now() AND cluster = $1", [cluster.rawValue])
    } ?? []
  }

  /// Nil if the run was not queued, or the store fails.
  package func queued(_ run: RunID) -> QueuedRun? {
    asking { try RunQueue(link: link).entries(where: "run = $1", [run.rawValue]) }?.first
  }
}
