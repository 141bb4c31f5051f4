import Glibc
import Synchronization

/// A real PostgreSQL server for tests. It ends with the fixture, or with the process of the tests.
package final class PostgresFixture: Sendable {
  private let directory: String
  private let port: Int
  private let databases = Mutex(0)

  private static let programs = "/usr/lib/postgresql/15/bin"

  /// Why the fixture cannot run here; nil if it can.
  package static var obstacle: String? {
    unsafe access("\(programs)/postgres", X_OK) == 0
      ? nil : "\(programs)/postgres is missing: apt-get install postgresql"
  }

  /// A standby is synchronous: the primary commits only what the standby has.
  package init(standbyOf primary: PostgresFixture? = nil) throws {
    directory = try FixtureFiles.makeDirectory()
    port = try FixtureFiles.freePort(at: "127.0.0.1")
    // PostgreSQL refuses to run as root.
    if geteuid() == 0 { try FixtureProcess.run(["/usr/bin/chown", "postgres", directory]) }
    let words =
      primary.map { ["pg_basebackup", "-d", $0.address(of: "postgres"), "-R", "-c", "fast"] }
      ?? ["initdb", "-U", "belay", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8"]
    try Self.run(words + ["-D", "\(directory)/data", "--no-sync"])
    try start()
    try endWithThisProcess()
    try primary?.run("ALTER SYSTEM SET synchronous_standby_names = '*'", in: "postgres")
    try primary?.run("SELECT pg_reload_conf()", in: "postgres")
  }

  package func promote() throws { try Self.run(["pg_ctl", "-D", "\(directory)/data", "-w", "promote"]) }

  /// The address of a database on the primary, with this standby as a second host.
  package func withFailover(_ database: String) -> String {
    database.replacing("@", with: "@127.0.0.1:\(port),") + "?target_session_attrs=read-write"
  }

  /// Swift does not deinitialize a fixture that all tests share. So a background process stops its server.
  private func endWithThisProcess() throws {
    let script = """
      (while kill -0 "$1" && [ -e "$2" ]; do sleep 1; done
      [ -e "$2" ] && kill -QUIT "$(head -n 1 "$2/data/postmaster.pid")" && sleep 1; rm -rf "$2") &
      """
    try FixtureProcess.run(["/bin/sh", "-c", script, "sh", "\(getpid())", directory])
  }

  deinit {
    try? stop()
    FixtureFiles.remove(directory)
  }

  package func start() throws {
    let settings = [
      "listen_addresses=127.0.0.1", "port=\(port)", "unix_socket_directories=\(directory)", "fsync=off",
      "shared_buffers=16MB",
    ]
    try Self.run([
      "pg_ctl", "-D", "\(directory)/data", "-l", "\(directory)/log", "-w", "-o",
      settings.map { "-c \($0)" }.joined(separator: " "), "start",
    ])
  }

  /// Stops the server as a crash does.
  package func stop() throws {
    try Self.run(["pg_ctl", "-D", "\(directory)/data", "-m", "immediate", "stop"])
  }

  /// The address of a new, empty database.
  package func newDatabase() throws -> String {
    let name = databases.withLock { count in
      count += 1
      return "test\(count)"
    }
    try run("CREATE DATABASE \(name)", in: "postgres")
    return address(of: name)
  }

  package func run(_ statement: String, in database: String) throws {
    let address = database.contains("/") ? database : address(of: database)
    try FixtureProcess.run([
      "\(Self.programs)/psql", "-q", "-v", "ON_ERROR_STOP=1", "-d", address, "-c", statement,
    ])
  }

  /// Cuts belay's connections to a database, at any moment of a transaction.
  package func cutConnections(to database: String) throws {
    let own = "datname = current_database() AND application_name = 'belay'"
    try run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE \(own)", in: database)
  }

  private func address(of database: String) -> String { "postgres://belay@127.0.0.1:\(port)/\(database)" }

  private static func run(_ words: [String]) throws {
    let user =
      geteuid() == 0 ? ["/usr/bin/setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"] : []
    try FixtureProcess.run(user + ["\(programs)/\(words[0])"] + words.dropFirst())
  }
}
