import Journal
import Platform
import TestSupport
import Testing

@testable import Postgres

/// Failures that only a database can have.
@Suite(.enabled(if: PostgresFixture.obstacle == nil), .serialized) struct PostgresStoreTests {
  @Test func recordsFollowWhenTheServerIsBack() async throws {
    let server = try PostgresFixture()
    let scratch = ScratchDirectory()
    let address = try server.newDatabase()
    func machine(_ name: String) -> PostgresStore {
      PostgresStore(address, directory: scratch.path(of: name)) { _ in }
    }
    do {
      let writing = try await Writing(new: "r1", on: machine("one"))
      try await writing.add("s1")
      #expect(try machine("other").steps(of: "r1") == ["s1"])
      try server.stop()
      let late = try await writing.add("s2", within: .milliseconds(500))
      #expect(late != .done)
      #expect(try machine("one").steps(of: "r1") == ["s1", "s2"], "the local journal has it")
      #expect(try machine("other").steps(of: "r1") == ["s1"], "the copy can still be read")
      await #expect(throws: JournalError.self, "the copy may lack records") {
        _ = try await Writing(goingOn: "r1", on: machine("other"))
      }
      try server.start()
      #expect(await writing.shared?.deliver(within: .seconds(20)) == .done)
      try server.stop()
      try await writing.add("s3", within: .zero)
      _ = await writing.shared?.end(within: .zero)
    }
    // The run's process has ended. The next one on its machine sends the rest.
    try await machine("one").release("r1")
    try server.start()
    #expect(try machine("other").steps(of: "r1") == ["s1", "s2"])
    _ = machine("one").journal(of: "r1")
    #expect(try machine("other").steps(of: "r1") == ["s1", "s2", "s3"])
  }

  /// A server that waits for a missing standby has committed, but does not answer.
  @Test func aCommitWithoutAnAnswerIsNotRepeated() async throws {
    let (server, scratch) = (try PostgresFixture(), ScratchDirectory())
    let address = try server.newDatabase()
    func waitFor(standbys: String) throws {
      try server.run("ALTER SYSTEM SET synchronous_standby_names = '\(standbys)'", in: address)
      try server.stop()
      try server.start()
    }
    let writing = try await Writing(
      new: "r1", on: PostgresStore(address, directory: scratch.path(of: "one")) { _ in })
    try waitFor(standbys: "*")
    #expect(try await writing.add("s1", within: .seconds(1)) != .done)
    try waitFor(standbys: "")
    #expect(try await writing.add("s2") == .done)
    #expect(await writing.end() == .done)
    #expect(
      try PostgresStore(address, directory: scratch.path(of: "other")) { _ in }.steps(of: "r1") == [
        "s1", "s2",
      ])
  }

  @Test func eachRecordArrivesOnceWhateverBreaks() async throws {
    let team = try Team(.postgres)
    let server = try Team.server.get()
    let database = try #require(team.database)
    let cutter = Task.detached {
      while !Task.isCancelled {
        try server.cutConnections(to: database)
        try await Task.sleep(for: .milliseconds(Int.random(in: 0...20)))
      }
    }
    let writing = try await Writing(new: "r1", on: team.machine("one"))
    for number in 1...200 {
      try await writing.add("s\(number)", within: .milliseconds(Int.random(in: 0...40)))
    }
    cutter.cancel()
    _ = await cutter.result
    #expect(await writing.end() == .done)
    #expect(try team.machine("other").steps(of: "r1") == (1...200).map { "s\($0)" })
  }

  @Test(
    "a changed database cannot put a record into a journal",
    arguments: [
      "UPDATE belay_records SET line = replace(line, 's2', 's9') WHERE seq = 2",
      "DELETE FROM belay_records WHERE seq = 2",
      "UPDATE belay_records SET line = (SELECT line FROM belay_records WHERE seq = 1) WHERE seq = 2",
    ])
  func tampering(statement: String) async throws {
    let team = try Team(.postgres)
    let writing = try await Writing(new: "r1", on: team.machine("one"))
    try await writing.add("s1", "s2", "s3")
    #expect(await writing.end() == .done)
    try Team.server.get().run(statement, in: try #require(team.database))
    let path = team.machine("other").journal(of: "r1")
    #expect(try JournalReader.read(path).records.count < 3)
    #expect(team.warnings.all.joined().contains("does not follow from the one before"))
  }

  /// While a machine was cut off, another one took its run over.
  @Test func recordsThatOnlyOneMachineHasAreSaved() async throws {
    let team = try Team(.postgres)
    do {
      let cutOff = try await Writing(new: "r1", on: team.machine("one"))
      try await cutOff.add("s1")
      let other = try await Writing(goingOn: "r1", on: team.machine("other"))
      #expect(try await other.add("theirs") == .done)
      _ = try await cutOff.add("ours")
      _ = await (cutOff.end(), other.end())
    }
    try await team.machine("one").release("r1")
    #expect(try team.machine("one").steps(of: "r1") == ["s1", "theirs"])
    let saved = team.scratch.path(of: "one/runs/r1.jsonl.parted-1")
    #expect(String(decoding: try readFile(saved, limit: 1 << 20), as: UTF8.self).contains("ours"))
    #expect(team.warnings.all.contains { $0.contains(saved) })
  }

  /// Everyone who can write to the store can choose the name of a run.
  @Test func aNameIsNoPath() async throws {
    let team = try Team(.postgres)
    let writing = try await Writing(new: "r1", on: team.machine("one"))
    try await writing.add("s1")
    #expect(await writing.end() == .done)
    try makeDirectory(team.scratch.path(of: "elsewhere"))
    let precious = try team.scratch.write("precious", to: "elsewhere/data.jsonl")
    let database = try #require(team.database)
    for table in ["belay_runs", "belay_records"] {
      try Team.server.get().run(
        "ALTER TABLE belay_records DROP CONSTRAINT IF EXISTS belay_records_run_fkey; "
          + "UPDATE \(table) SET run = '../../elsewhere/data'", in: database)
    }
    #expect(team.machine("other").runs().isEmpty)
    _ = team.machine("other").journal(of: "../../elsewhere/data")
    #expect(try readFile(precious, limit: 99) == Array("precious".utf8))
  }

  @Test func aStoreThatCannotBeWrittenFails() throws {
    let team = try Team(.postgres)
    #expect(team.machine("one").outage() == nil)
    let database = try #require(team.database)
    let name = try #require(database.split(separator: "/").last)
    try Team.server.get().run("ALTER DATABASE \(name) SET default_transaction_read_only = on", in: database)
    #expect(team.machine("other").outage()?.contains("read-only") == true)
  }

  /// libpq takes the rest of such a password for a port, and shows it.
  @Test func aPasswordIsNeverShown() {
    let scratch = ScratchDirectory()
    for address in ["postgres://me:hunter2/x@127.0.0.1/db", "postgres://me:1@hunter2@127.0.0.1:1/db"] {
      let outage = PostgresStore(address, directory: scratch.path) { _ in }.outage()
      #expect(outage?.contains("hunter2") == false, "\(outage ?? "")")
    }
  }
}
