import Execution
import Glibc
import Hashing
import Journal
import Model
import Planning
import Platform
import TestSupport
import Testing

/// A colleague goes on with a run that began on another machine.
@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct OtherMachineTests {
  private static let server = Result { try PostgresFixture() }

  /// Only that machine has the act's receipt, and what it changed.
  @Test(.enabled(if: geteuid() == 0, "needs root to give a process another host name"))
  func controllerActsAreUndoneOnTheirMachine() async throws {
    let bench = try ApprovalBench()
    let database = try Self.server.get().newDatabase()
    func belay(on host: String, _ words: String...) async throws -> ApprovalBench.Ended {
      try await bench.belay(
        words, variables: ["BELAY_HOME": bench.scratch.path(of: host), "BELAY_STORE": database],
        through: ["/usr/bin/unshare", "--uts", "/bin/sh", "-c", "hostname \(host) && exec \"$0\" \"$@\""])
    }
    #expect(try await belay(on: "alice", "run", "./mark.yaml", "--yes").exit == 0)
    let run = try #require(
      try await belay(on: "bob", "runs").out.split(separator: " ").first.map(String.init))
    let plan = try await belay(on: "bob", "rollback", run, "--plan")
    #expect(plan.out.contains("it ran on alice"), "\(plan)")
    let partly = try await belay(on: "bob", "rollback", run, "--yes")
    #expect(partly.exit == 6 && partly.err.contains("it ran on alice, and must be undone there"), "\(partly)")
    #expect(bench.marks == "one\n")
    let undone = try await belay(on: "alice", "rollback", run, "--yes")
    #expect(undone.exit == 5 || undone.exit == 0, "\(undone)")
    #expect(bench.marks == "one\nundone\n", "\(undone)")
  }

  /// Everyone who can write to the store can rewrite a whole journal, with correct hashes.
  @Test("guarantee 9: a run from the store counts as approved only if its plan is signed")
  func aForgedPlanIsRefused() async throws {
    let bench = try ApprovalBench()
    try await bench.plan()
    #expect(try await bench.approve(by: "bob").exit == 0)
    #expect(try await bench.belay("apply", "the.plan").exit == 0)
    let runs = bench.scratch.path(of: ".belay/runs")
    let name = try #require(try listDirectory(runs).first { $0.hasSuffix(".jsonl") })
    let sound = try RunLog.replay(try JournalReader.read(Path.join(runs, name)).records)

    /// Copies the journal to a colleague, as the store does.
    func copy(to person: String, _ change: (inout Plan) -> Void) throws -> [String: String] {
      let folder = bench.scratch.path(of: "\(person)/runs")
      try makeDirectory(bench.scratch.path(of: person))
      try makeDirectory(folder)
      var start = sound.start
      change(&start.plan)
      start.planDigest = try start.plan.digest().hex
      let journal = try RunLog.create(Path.join(folder, name), start)
      for (_, event) in sound.events {
        var event = event
        if case .signed(var signature) = event {
          signature.digest = start.planDigest
          event = .signed(signature: signature)
        }
        try journal.append([try RunLog.entry(event)])
      }
      try JournalMark.copy.set(on: Path.join(folder, name))
      return ["BELAY_HOME": bench.scratch.path(of: person)]
    }
    let run = String(name.dropLast(6))
    let forged = try await bench.belay(
      "rollback", run, "--yes", variables: try copy(to: "carol") { $0.summary = "Something else." })
    #expect(forged.exit == 4 && forged.err.contains("its plan is not approved"), "\(forged)")
    #expect(bench.marks == "one\n")
    let undone = try await bench.belay("rollback", run, "--yes", variables: try copy(to: "dave") { _ in })
    #expect(undone.exit == 0 && bench.marks == "one\nundone\n", "\(undone)")
  }
}
