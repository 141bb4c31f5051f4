package import Journal
package import Model
internal import Platform

/// A worker's side of the queue. A worker has one run at a time. It keeps the run as long as it sends heartbeats.
package struct WorkerLease: Sendable {
  /// A connection of its own: a slow statement of the run would delay the heartbeats.
  private let link: PostgresLink
  private let writer: String
  /// Machines from one disk image can have the same token. So the name has the host too.
  private var name: String { "\(Host.name)/\(writer)" }

  private static let length = "interval '30 seconds'"

  package init(_ store: PostgresStore) throws {
    link = PostgresLink(store.address)
    writer = try Writer.token(in: store.directory)
  }

  /// Takes the next run of one of these clusters: this worker's own after a restart or a lost answer, then one whose worker
  /// is gone, then by priority. If the run has no records yet, the store accepts them only from this worker.
  package func claim(among clusters: [ClusterName]) throws(JournalError) -> QueuedRun? {
    link.forgetVersion()
    do throws(StoreProblem) {
      let names = clusters.map(\.rawValue).joined(separator: " ")
      guard let run = try link.rows(Self.claim, [name, writer, names]).first?[0] else { return nil }
      // Only a new statement sees records that arrived during the claim.
      return try link.rows(Self.heartbeat, [run, name]).first.map(QueuedRun.init)
    } catch {
      // Another worker has just taken a run of the same cluster or site.
      if error.isDuplicate { return nil }
      throw .store(reason: "the store fails: \(error.message)")
    }
  }

  private static let claim = """
    WITH next AS (
      SELECT q.run, free.slot FROM belay_queue q, LATERAL (
        SELECT min(n) AS slot FROM generate_series(1, least(coalesce(q.site_limit, 0), 1000)) AS n
        WHERE NOT EXISTS (SELECT FROM belay_queue o WHERE o.state = 'running' AND o.site = q.site AND o.slot = n)) AS free
      WHERE q.cluster = ANY (string_to_array($3, ' ')) AND (
        q.state = 'running' AND (q.worker = $1 OR q.due <= now())
        OR q.state = 'waiting' AND q.due <= now() AND (q.site_limit IS NULL OR free.slot IS NOT NULL)
          AND NOT EXISTS (SELECT FROM belay_queue o WHERE o.state = 'running' AND o.cluster = q.cluster))
      ORDER BY q.worker = $1 DESC, q.state = 'running' DESC, q.priority DESC, q.starts, q.run
      LIMIT 1 FOR UPDATE OF q SKIP LOCKED
    ), taken AS (
      UPDATE belay_queue q SET state = 'running', worker = $1, due = now() + \(length), tries = q.tries + 1,
        slot = CASE q.state WHEN 'running' THEN q.slot ELSE next.slot END
      FROM next WHERE q.run = next.run RETURNING q.run
    ), fenced AS (
      INSERT INTO belay_runs AS r (run, writer, seq, head, has_ended) SELECT run, $2, -1, repeat('0', 64), false FROM taken
      ON CONFLICT (run) DO UPDATE SET writer = $2 WHERE r.seq < 0
    )
    SELECT run FROM taken
    """

  /// Ends the waiting runs that are too late, also on busy clusters. Returns them to one worker only.
  package func expire(among clusters: [ClusterName]) throws(JournalError) -> [QueuedRun] {
    try link.answer(
      """
      UPDATE belay_queue q SET state = 'ended', due = now(), note = $2 || coalesce(' (' || nullif(note, '') || ')', '')
      WHERE run IN (
        SELECT run FROM belay_queue WHERE state = 'waiting' AND expires <= now() AND cluster = ANY (string_to_array($1, ' '))
        FOR UPDATE SKIP LOCKED)
      RETURNING \(QueuedRun.columns)
      """, [clusters.map(\.rawValue).joined(separator: " "), QueuedRun.expiry]
    ).map(QueuedRun.init)
  }

  private static let heartbeat = """
    UPDATE belay_queue q SET due = now() + \(length) WHERE run = $1 AND worker = $2 RETURNING \(QueuedRun.columns)
    """

  /// Nil if the run belongs to another worker or an operator now.
  package func heartbeat(_ run: RunID) throws(JournalError) -> QueuedRun? {
    try link.answer(Self.heartbeat, [run.rawValue, name]).first.map(QueuedRun.init)
  }

  /// Any worker may try again in 10 seconds. A run that has begun keeps other runs off its cluster until then.
  package func retry(_ run: RunID, because note: String) throws(JournalError) {
    _ = try link.answer(
      """
      WITH unbegun AS (UPDATE belay_runs SET writer = '' WHERE run = $1 AND writer = $4 AND seq < 0 RETURNING run)
      UPDATE belay_queue SET worker = '', due = now() + interval '10 seconds', note = $3,
        state = CASE WHEN EXISTS (SELECT FROM unbegun) THEN 'waiting' ELSE state END,
        tries = CASE WHEN EXISTS (SELECT FROM unbegun) THEN 0 ELSE tries END
      WHERE run = $1 AND worker = $2
      """, [run.rawValue, name, note, writer])
  }

  /// False if the run belongs to another worker or an operator now.
  package func end(_ run: RunID, note: String) throws(JournalError) -> Bool {
    try !link.answer(
      "UPDATE belay_queue SET state = 'ended', worker = '', due = now(), note = $3 WHERE run = $1 AND worker = $2 RETURNING run",
      [run.rawValue, name, note]
    ).isEmpty
  }
}
