import Loading
import Model
import Platform
import TestSupport
import Testing

@testable import CLI

/// Colleagues with a directory and a home of their own, who share a real PostgreSQL.
@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct TeamStoreTests {
  private static let server = Result { try PostgresFixture() }

  private let bench: ApprovalBench
  private let database: String

  init() throws {
    bench = try ApprovalBench()
    database = try Self.server.get().newDatabase()
    _ = try bench.scratch.write("store: \(database)\n", to: "belay.yaml")
  }

  private func belay(as person: String, _ words: String..., variables: [String: String] = [:]) async throws
    -> ApprovalBench.Ended
  {
    let home = ["BELAY_HOME": bench.scratch.path(of: person)]
    return try await bench.belay(words, variables: home.merging(variables) { $1 })
  }

  @Test("guarantee 9: colleagues approve and apply a plan by its name")
  func aPlanByItsName() async throws {
    let saved = try await belay(
      as: "alice", "plan", "./mark.yaml", "--save", "--require-approval", "1", "--allowed-signers", "signers",
      "--key",
      try bench.keyFile("alice"))
    let name = try #require(saved.err.firstMatch(of: /saved as (mark\/[0-9a-f]{4});/)?.1, "\(saved)")
    let plan = String(name)
    let early = try await belay(as: "carol", "apply", plan)
    #expect(early.exit == 4 && early.err.contains("belay approve \(plan)") && bench.marks.isEmpty, "\(early)")
    #expect(try await belay(as: "bob", "show", plan).out.contains("Plan: mark"))
    let check = try await belay(as: "bob", "approve", plan, "--check", "--json")
    let digest = try #require(try JSONReader.parse(check.out)["digest"]?.stringValue, "\(check)")
    let approved = try await belay(
      as: "bob", "approve", plan, "--key", try bench.keyFile("bob"), "--digest", digest)
    #expect(approved.exit == 0 && approved.err.contains("belay apply \(plan)"), "\(approved)")
    let applied = try await belay(as: "carol", "apply", plan)
    #expect(applied.exit == 0 && bench.marks == "one\n", "\(applied)")
    let other = try await belay(as: "carol", "apply", "mark/0000000")
    #expect(other.exit == 3 && other.err.contains("no saved plan mark/0000000"), "\(other)")
  }

  /// A list reads the rows that the runs left in the store, and no journal.
  @Test func allSeeTheRuns() async throws {
    let ran = try await belay(as: "alice", "run", "./mark.yaml", "--yes")
    #expect(ran.exit == 0, "\(ran)")
    let listed = try await belay(as: "bob", "runs")
    #expect(listed.out.contains("done") && listed.out.contains("mark"), "\(listed)")
    #expect(fileKind(bench.scratch.path(of: "bob/runs")) == nil)
    let run = try #require(listed.out.split(separator: " ").first.map(String.init))
    let undone = try await belay(as: "bob", "rollback", run, "--yes")
    #expect(undone.exit == 0 && bench.marks == "one\nundone\n", "\(undone)")
    #expect(try await belay(as: "alice", "runs", "--state", "rolled back").out.contains(run))
  }

  @Test func oldRunsMoveToAnArchive() async throws {
    let stuck = String(decoding: try readFile(bench.scratch.path(of: "mark.yaml"), limit: 999), as: UTF8.self)
    _ = try bench.scratch.write(
      stuck.replacing("echo undone >> marks", with: "exit 1"), to: "stuck/mark.yaml")
    #expect(
      try await belay(as: "alice", "run", "./stuck/mark.yaml", "--yes", "--rehearse-failure", "mark:at").exit
        == 6)
    for _ in 1...2 { #expect(try await belay(as: "alice", "run", "./mark.yaml", "--yes").exit == 0) }
    #expect(try await belay(as: "alice", "plan", "./mark.yaml", "--save").exit == 0)
    let runs = try await belay(as: "bob", "runs").out.split(separator: "\n").map {
      String($0.prefix { $0 != " " })
    }
    try #require(runs.count == 3)
    #expect(try await belay(as: "bob", "runs", "--state", "not rolled", "--last", "1").out.hasPrefix(runs[0]))
    #expect(
      try await belay(
        as: "alice", "journal", "seal", runs[1], "--key", bench.keyFile("alice"), "--out", "seal"
      ).exit == 0)
    #expect(try await belay(as: "dave", "journal", "verify", runs[1], "--head", "seal").exit == 0)
    #expect(
      try await belay(as: "dave", "journal", "export", runs[1], "--bundle", "--out", "all.tar").exit == 0)
    try Self.server.get().run("DELETE FROM belay_records WHERE run = '\(runs[2])' AND seq > 1", in: database)

    #expect(
      try await belay(as: "bob", "archive", "old", "--older-than", "1d").err.contains(
        "moved 0 runs and 0 plans"))
    let moved = try await belay(as: "bob", "archive", "old", "--older-than", "0s")
    #expect(moved.exit == 11 && moved.err.contains("moved 1 run and 1 plan"), "\(moved)")
    #expect(moved.err.contains("\(runs[0]) stays") && moved.err.contains("\(runs[2]) stays"), "\(moved)")
    let left = try await Subprocess(
      "psql", [database, "-Atc", "SELECT DISTINCT run FROM belay_records ORDER BY run"]
    ).run()
    #expect(left.stdout.text == "\(runs[0])\n\(runs[2])\n")
    #expect(try await belay(as: "carol", "runs").out.contains(runs[1]))
    #expect(try await belay(as: "carol", "show", runs[1]).err.contains("was moved to the archive"))
    #expect(try await belay(as: "old", "journal", "verify", runs[1], "--head", "seal").exit == 0)
    let undo = try await belay(as: "alice", "rollback", runs[1], "--yes")
    #expect(undo.err.contains("was moved to the archive") && !bench.marks.contains("undone"), "\(undo)")
  }

  @Test func aDamagedFileInTheArchiveDoesNotCostThePlan() async throws {
    #expect(try await belay(as: "alice", "plan", "./mark.yaml", "--save").exit == 0)
    let plans = Subprocess("psql", [database, "-Atc", "SELECT plan FROM belay_plan_files"])
    let id = try await plans.run().stdout.text
    _ = try bench.scratch.write("{", to: "old/plans/\(id.dropLast()).plan")
    let refused = try await belay(as: "bob", "archive", "old", "--older-than", "0s")
    #expect(refused.exit != 0 && refused.err.contains("move it away"), "\(refused)")
    #expect(try await plans.run().stdout.text == id)
  }

  @Test func offlineRunsFollowLater() async throws {
    #expect(try await belay(as: "alice", "run", "./mark.yaml", "--yes", "--offline").exit == 0)
    #expect(try await belay(as: "bob", "runs").out.isEmpty)
    #expect(try await belay(as: "alice", "runs").out.contains("done"))
    #expect(try await belay(as: "bob", "runs").out.contains("done"))
  }

  @Test func noRunBeginsWithoutTheStore() async throws {
    let variables = ["BELAY_STORE": "postgres://127.0.0.1:1/none"]
    let refused = try await belay(as: "alice", "run", "./mark.yaml", "--yes", variables: variables)
    #expect(refused.exit == 4 && refused.err.contains("add --offline"), "\(refused)")
    #expect(bench.marks.isEmpty && fileKind(bench.scratch.path(of: "alice/runs")) == nil)
    let ran = try await belay(as: "alice", "run", "./mark.yaml", "--yes", "--offline", variables: variables)
    #expect(ran.exit == 0 && bench.marks == "one\n" && !ran.err.contains("the store"), "\(ran)")
  }

  /// The variable may contain a password. It also overrides the file.
  @Test func programsDoNotGetTheAddress() async throws {
    _ = try bench.scratch.write(
      """
      runbook: look
      summary: Look at the environment.
      steps:
        look:
          act: Write the variable
          at: controller
          run: echo "<$(printenv BELAY_STORE)>" > seen
          rollback: { run: rm -f seen }
      """, to: "look.yaml")
    _ = try bench.scratch.write("store: postgres://127.0.0.1:1/none\n", to: "belay.yaml")
    let variables = ["BELAY_STORE": database]
    let ran = try await belay(as: "alice", "run", "./look.yaml", "--yes", variables: variables)
    #expect(ran.exit == 0 && !ran.err.contains("the store fails"), "\(ran)")
    #expect(try readFile(bench.scratch.path(of: "seen"), limit: 99) == Array("<>\n".utf8))
    #expect(try await belay(as: "bob", "runs", variables: variables).out.contains("look"))
    let without = try await belay(as: "bob", "runs", variables: ["BELAY_STORE": ""])
    #expect(without.exit == 0 && without.err.contains("no run is recorded"), "\(without)")
  }

  @Test func aWrongFileIsShown() async throws {
    _ = try bench.scratch.write("stores: x\n", to: "belay.yaml")
    let ended = try await belay(as: "alice", "runs")
    #expect(ended.exit == 3 && ended.err.contains("did you mean \"store\"?"), "\(ended)")
  }

  /// The store may be the database that a run repairs.
  @Test func warnsIfTheClusterHasTheStore() throws {
    let text = """
      clusters:
        orders:
          system: postgresql
          nodes:
            db1: { address: 192.0.2.1 }
            db2: { address: 192.0.2.2, ssh: { host: db2.example.org } }
      """
    let inventory = loadInventory([SourceFile(path: "inventory.yaml", text: text)], home: nil)
    let cluster = try #require(inventory.value?.clusters.first)
    for (hosts, node) in [(["192.0.2.1"], "db1"), (["db", "db2.example.org"], "db2"), (["db1"], "db1")] {
      #expect(TeamStore.danger(on: cluster, hosts: hosts)?.contains("is on \(node),") == true)
    }
    #expect(TeamStore.danger(on: cluster, hosts: ["192.0.2.3", "192.0.2.11"]) == nil)
    #expect(TeamStore.danger(on: cluster, hosts: nil) == nil)
  }
}
