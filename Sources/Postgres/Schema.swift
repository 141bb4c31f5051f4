/// The tables and statements of the store. Each statement is one transaction of its own, so any connection pooler will do.
enum Schema {
  /// A store gets those that it lacks, in this order. Its version is their number. Never change one that has been
  /// released. Each must do no harm when it runs twice, or while other machines use the store.
  static let changes = [
    """
    CREATE TABLE IF NOT EXISTS belay_schema (
      one boolean PRIMARY KEY DEFAULT true CHECK (one),
      version integer NOT NULL,
      oldest integer NOT NULL)
    """,
    """
    CREATE TABLE IF NOT EXISTS belay_runs (
      run text PRIMARY KEY,
      writer text NOT NULL,
      seq bigint NOT NULL,
      head text NOT NULL,
      has_ended boolean NOT NULL,
      listed text,
      changed timestamptz NOT NULL DEFAULT now())
    """,
    """
    CREATE TABLE IF NOT EXISTS belay_records (
      run text NOT NULL REFERENCES belay_runs,
      seq bigint NOT NULL,
      line text NOT NULL,
      PRIMARY KEY (run, seq))
    """,
    """
    CREATE TABLE IF NOT EXISTS belay_plan_files (
      plan text NOT NULL,
      name text NOT NULL,
      content text NOT NULL,
      added timestamptz NOT NULL DEFAULT now(),
      PRIMARY KEY (plan, name))
    """,
    "CREATE INDEX IF NOT EXISTS belay_runs_open ON belay_runs (run) WHERE listed IS NULL OR NOT has_ended",
    // `due`: no worker takes the run before this time. The heartbeat of its worker moves it ahead.
    // `slot`: a number up to `site_limit`.
    """
    CREATE TABLE IF NOT EXISTS belay_queue (
      run text PRIMARY KEY,
      plan text NOT NULL,
      cluster text NOT NULL,
      site text NOT NULL,
      site_limit integer,
      priority integer NOT NULL,
      starts timestamptz NOT NULL,
      expires timestamptz NOT NULL,
      request text NOT NULL,
      state text NOT NULL DEFAULT 'waiting',
      due timestamptz NOT NULL,
      worker text NOT NULL DEFAULT '',
      slot integer,
      tries integer NOT NULL DEFAULT 0,
      cancelled_by text NOT NULL DEFAULT '',
      note text NOT NULL DEFAULT '')
    """,
    // These two enforce the limits, also when workers claim runs at the same moment.
    "CREATE UNIQUE INDEX IF NOT EXISTS belay_queue_cluster ON belay_queue (cluster) WHERE state = 'running'",
    "CREATE UNIQUE INDEX IF NOT EXISTS belay_queue_site ON belay_queue (site, slot) WHERE state = 'running'",
    "CREATE INDEX IF NOT EXISTS belay_queue_due ON belay_queue (state, due)",
  ]

  /// A belay that knows fewer changes than this must not use the store. Raise it only if old statements would do harm.
  static let oldest = 4

  static let version = "SELECT version, oldest FROM belay_schema"

  /// Changes nothing, but needs a server and a user that can write.
  static let probe = "UPDATE belay_runs SET changed = changed WHERE false"

  static let setVersion = """
    INSERT INTO belay_schema (version, oldest) VALUES ($1::integer, $2::integer)
    ON CONFLICT (one) DO UPDATE SET version = excluded.version, oldest = excluded.oldest
    WHERE belay_schema.version < excluded.version
    """

  /// Does nothing if the run is there.
  static let begin = """
    INSERT INTO belay_runs (run, writer, seq, head, has_ended) VALUES ($1, $2, -1, repeat('0', 64), false)
    ON CONFLICT (run) DO NOTHING
    """

  static let run = "SELECT writer, seq, head FROM belay_runs WHERE run = $1"

  /// See `RunSearch`. A run without records has not begun.
  static let search = #"""
    WITH found AS NOT MATERIALIZED (
      SELECT run, listed FROM belay_runs
      WHERE seq >= 0 AND left(run, length($1::text)) = $1 AND run >= $2 AND ($3 = '' OR run < $3))
    (SELECT run, listed FROM found
      WHERE listed IS NOT NULL
        AND NOT EXISTS (SELECT FROM unnest(string_to_array($4, E'\n')) AS mark WHERE strpos(listed, mark) = 0)
      ORDER BY run DESC LIMIT $5::bigint)
    UNION ALL SELECT run, '' FROM found WHERE listed IS NULL
    """#

  static let unfinished = "SELECT run, '' FROM belay_runs WHERE NOT has_ended AND seq >= 0"

  static let unknown = #"""
    SELECT name, '' FROM unnest(string_to_array($1, E'\n')) AS name
    WHERE NOT EXISTS (SELECT FROM belay_runs WHERE run = name AND seq >= 0)
    """#

  /// Makes another machine the writer, if the last record is still the one that it knows. It may run twice.
  static let takeOver = """
    UPDATE belay_runs SET writer = $2, changed = now() WHERE run = $1 AND writer IN ($2, $3) AND head = $4 RETURNING run
    """

  /// Adds lines of a journal. All of them are refused if the writer is another one now, or if one line does not carry the
  /// hash of the line before it.
  static let add = #"""
    WITH lines AS (
      SELECT n, line, left(right(line, 140), 64) AS prev, left(right(line, 66), 64) AS hash
      FROM unnest(string_to_array($3, E'\n')) WITH ORDINALITY AS l(line, n)
    ), ending AS (SELECT n, hash, line FROM lines ORDER BY n DESC LIMIT 1
    ), moved AS (
      UPDATE belay_runs r
      SET seq = r.seq + ending.n, head = ending.hash, listed = NULL, changed = now(),
        has_ended = split_part(ending.line, ',"data":', 1) LIKE '%"kind":"ended"'
      FROM ending
      WHERE r.run = $1 AND r.writer = $2 AND r.head = (SELECT prev FROM lines WHERE n = 1)
        AND NOT EXISTS (SELECT FROM lines a JOIN lines b ON b.n = a.n + 1 WHERE b.prev <> a.hash)
      RETURNING r.run, r.seq - ending.n AS before
    )
    INSERT INTO belay_records (run, seq, line) SELECT run, before + n, line FROM moved, lines RETURNING seq
    """#

  static let lines = "SELECT line FROM belay_records WHERE run = $1 AND seq >= $2 ORDER BY seq LIMIT 200"

  static let keepRow = "UPDATE belay_runs SET listed = $4 WHERE run = $1 AND writer = $2 AND head = $3"

  /// $1 is the beginning of an id.
  static let plans = """
    SELECT DISTINCT plan FROM belay_plan_files WHERE left(plan, length($1::text)) = $1::text ORDER BY plan LIMIT 1000
    """

  /// Only a plan that needs approvals has the signature of its author.
  static let recentPlans = """
    SELECT plan FROM belay_plan_files
    WHERE name = 'plan' AND added > now() - interval '7 days' AND content LIKE '%END SSH SIGNATURE%'
    ORDER BY added DESC LIMIT 50
    """

  static let planFiles = """
    SELECT name, content FROM belay_plan_files WHERE plan = $1 ORDER BY added, name LIMIT 200
    """

  /// Returns nothing if another file has this name.
  static let addPlanFile = """
    INSERT INTO belay_plan_files (plan, name, content) VALUES ($1, $2, $3)
    ON CONFLICT (plan, name) DO UPDATE SET name = excluded.name WHERE belay_plan_files.content = excluded.content
    RETURNING name
    """
}
