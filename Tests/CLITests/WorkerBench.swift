import Glibc
import Model
import Platform
import TestSupport
import Testing

/// A team with a real store, and clusters of one node each behind a real sshd. The runbook `solo/mark` writes two lines.
/// Between them it waits while the file `hold` exists.
final class WorkerBench {
  static let server = Result { try PostgresFixture() }
  static let isPossible = PostgresFixture.obstacle == nil && SSHDFixture.obstacle == nil

  let team: ApprovalBench
  let database: String
  let sshd: SSHDFixture
  private var processes: [String: pid_t] = [:]

  var scratch: ScratchDirectory { team.scratch }

  /// `settings`: lines for the top of the inventory.
  init(clusters: Int = 1, settings: String = "", store: String? = nil) throws {
    team = try ApprovalBench()
    database = try store ?? Self.server.get().newDatabase()
    let scratch = team.scratch
    let network = "127.\(Int.random(in: 16...250)).\(Int.random(in: 0...255))"
    let machines = (1...clusters).map {
      "Match LocalAddress \(network).\($0)\nSetEnv HOME=\(scratch.path) BELAY_LOCKS=\(scratch.path)/locks\($0)\n"
    }
    sshd = try SSHDFixture(
      addressCount: clusters, network: network,
      settings: ["Include \(try scratch.write(machines.joined(), to: "machines"))"])
    let nodes = (1...clusters).map { "  c\($0): { system: solo, nodes: { n\($0): \(network).\($0) } }\n" }
    let inventory = """
      \(settings)
      ssh: { port: \(sshd.port), user: \(sshd.user), identity: \(sshd.identityFile), known_hosts: \(sshd.knownHostsFile), config: none }
      clusters:
      \(nodes.joined())
      """
    for (name, text) in [
      ("belay.yaml", "store: \(database)\n"), ("inventory.yaml", inventory),
      ("runbooks/solo/system.yaml", Self.system),
      ("runbooks/solo/mark.yaml", Self.runbook),
    ] { _ = try scratch.write(text, to: name) }
  }

  deinit { for name in processes.keys { stop(name) } }

  private static let system = """
    system: solo
    summary: One node.
    observe:
      ask: { up: { run: echo up } }
      view: '{cluster: "solo", self: "1", leader: "1", term: 1, healthy: true, members: [{id: "1", name: "one"}]}'
      identify: $member.name == "one"
      lists_dead: true
    """

  static let runbook = """
    runbook: solo/mark
    summary: Write two lines.
    steps:
      first:
        act: Write the first line
        at: members
        run: echo ${run.id} first ${here.name} >> ~/marks
        rollback: { run: "echo ${run.id} undone >> ~/marks" }
      free:
        verify: The test lets it go on
        at: members
        run: test ! -e ~/hold
        within: 5m
        every: 100ms
      second:
        act: Write the second line
        at: members
        run: echo ${run.id} second ${here.name} >> ~/marks
        rollback: { covered-by: first }

    """

  func belay(as person: String = "alice", _ words: String...) async throws -> ApprovalBench.Ended {
    try await belay(as: person, words)
  }

  func belay(as person: String = "alice", _ words: [String], variables: [String: String] = [:]) async throws
    -> ApprovalBench.Ended
  {
    try await team.belay(words, variables: variables.merging(["BELAY_HOME": scratch.path(of: person)]) { $1 })
  }

  /// Returns the id of the run.
  func queue(_ more: String..., on cluster: String = "c1") async throws -> String {
    try await queue(["run", "solo/mark", "-l", cluster, "--yes"] + more)
  }

  func queue(_ words: [String], variables: [String: String] = [:]) async throws -> String {
    let queued = try await belay(words + ["--queue", "--json"], variables: variables)
    try #require(queued.exit == 0, "\(queued)")
    return try #require(try JSONReader.parse(queued.out)["run"]?.stringValue)
  }

  /// Lets a worker do all runs that are ready.
  func drain(as name: String = "w9", variables: [String: String] = [:]) async throws {
    let ended = try await belay(as: name, ["worker", "--drain"], variables: variables)
    try #require(ended.exit == 0, "\(ended)")
  }

  /// What `belay queue` says of the run.
  func standing(of run: String) async throws -> String {
    try await belay("queue", "--json").out.split(separator: "\n").map { try JSONReader.parse(String($0)) }
      .first { $0["run"]?.stringValue == run }?["text"]?.stringValue ?? ""
  }

  /// Starts belay in the background, with a `BELAY_HOME` of this name.
  func start(_ name: String, _ words: [String] = ["worker"], variables: [String] = []) throws {
    let variables =
      variables + ["PATH=/usr/bin:/bin", "HOME=\(scratch.path)", "BELAY_HOME=\(scratch.path(of: name))"]
    processes[name] = try FixtureProcess.spawn(
      ["/usr/bin/env", "-i", "-C", scratch.path] + variables + [MeasuredProgram.path] + words,
      output: scratch.path(of: "\(name).log"))
  }

  func send(_ signal: Int32, to name: String) { if let process = processes[name] { kill(process, signal) } }

  func isRunning(_ name: String) -> Bool { processes[name].map { Host.isRunning(Int($0)) } ?? false }

  /// As a crash does.
  func stop(_ name: String) {
    send(SIGKILL, to: name)
    if let process = processes.removeValue(forKey: name) { FixtureProcess.reap(process) }
  }

  func text(_ file: String) -> String { (try? FixtureFiles.read(scratch.path(of: file))) ?? "" }

  /// The second word of each line that the run wrote.
  func marks(of run: String) -> [String] {
    text("marks").split(separator: "\n").filter { $0.hasPrefix(run) }.map {
      String($0.split(separator: " ")[1])
    }
  }

  func release() throws { try removeFile(scratch.path(of: "hold")) }

  /// Returns when the worker `w1` is between the two acts of a new run.
  func heldRun() async throws -> String {
    _ = try scratch.write("", to: "hold")
    let run = try await queue()
    try start("w1")
    try await wait { text("w1.log").contains("wait   free") }
    return run
  }

  func sql(_ statement: String) throws { try Self.server.get().run(statement, in: database) }

  /// As if the heartbeats had been missing for long enough.
  func skipAhead() throws { try sql("UPDATE belay_queue SET due = now() WHERE state <> 'ended'") }

  func wait(
    seconds: Int = 120, sourceLocation: Testing.SourceLocation = #_sourceLocation,
    until holds: () async throws -> Bool
  ) async throws {
    let deadline = ContinuousClock.now + .seconds(seconds)
    while try await !holds() {
      try #require(
        ContinuousClock.now < deadline,
        "\(processes.keys.map { text("\($0).log").suffix(3000) }.joined(separator: "\n\n"))",
        sourceLocation: sourceLocation)
      try await Task.sleep(for: .milliseconds(100))
    }
  }
}
