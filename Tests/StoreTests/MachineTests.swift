import Journal
import Model
import Platform
import TestSupport
import Testing

@testable import Postgres

/// The files that each machine keeps, and when belay asks the database.
@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct MachineTests {
  @Test func theFirstProcessesHaveOneToken() async throws {
    let scratch = ScratchDirectory()
    let tokens = try await withThrowingTaskGroup(of: String.self) { group in
      for _ in 0..<32 { group.addTask { try Writer.token(in: scratch.path(of: "home")) } }
      return try await group.reduce(into: Set<String>()) { $0.insert($1) }
    }
    #expect(tokens.count == 1)
    #expect(try listDirectory(scratch.path(of: "home")).sorted() == [".gitignore", "writer"])
  }

  /// A slow database must not block another belay of this machine from using the journal.
  @Test func aCopyIsNotLockedWhileTheStoreAnswers() throws {
    let scratch = ScratchDirectory()
    let source = scratch.path(of: "source.jsonl")
    let journal = try JournalWriter.create(source, binding: ["plan": "p1"])
    for _ in 0..<3 { try journal.append(JournalEntry(kind: "finished", data: ["step": "s"])) }
    let lines = String(decoding: try readFile(source, limit: 1 << 20), as: UTF8.self).split(separator: "\n")
    let copy = scratch.path(of: "copy.jsonl")
    var isFree: [Bool] = []
    let savedTo = try JournalCopy.update(copy) { first in
      if fileKind(copy) != nil { isFree.append((try? JournalWriter.open(copy)) != nil) }
      return lines.dropFirst(first).prefix(2).map(String.init)
    }
    #expect(savedTo == nil && isFree == [true, true])
    #expect(try readFile(copy, limit: 1 << 20) == readFile(source, limit: 1 << 20))
    #expect(JournalCopy.isOne(copy))
  }

  @Test func aListNeedsNoJournals() async throws {
    let team = try Team(.postgres)
    do {
      let writing = try await Writing(new: "r1", on: team.machine("one"))
      try await writing.add("s1")
      #expect(await writing.shared?.end(within: .seconds(20), row: "done by one") == .done)
    }
    let other = team.machine("other")
    #expect(other.runs() == ["r1"] && other.rows() == ["r1": "done by one"])
    #expect(fileKind(team.scratch.path(of: "other/runs")) == nil, "no journal was copied")
    try await team.machine("one").release("r1")
    let writing = try await Writing(goingOn: "r1", on: team.machine("one"))
    #expect(try await writing.add("s2") == .done)
    #expect(other.rows() == [:], "the run has changed since")
    #expect(await writing.end() == .done)
  }

  /// With `--offline`, and also when the server was down from the beginning to the end of a run.
  @Test(arguments: [true, false]) func aRunWithoutTheStoreIsSentLater(isOffline: Bool) async throws {
    let team = try Team(.postgres)
    let database = try #require(team.database)
    let directory = team.scratch.path(of: "one")
    let address = isOffline ? database : "postgres://belay@127.0.0.1:1/none"
    do {
      let store = PostgresStore(address, directory: directory, isOffline: isOffline) { _ in }
      let writing = try await Writing(new: "r1", on: store)
      #expect((writing.shared == nil) == isOffline)
      try await writing.add("s1", within: .zero)
      _ = await writing.shared?.end(within: .zero)
    }
    let local = JournalDirectory(Path.join(directory, "runs"))
    try await local.release("r1")
    // A run from before the team had a store stays here.
    _ = try JournalWriter.create(local.journal(of: "r0"), binding: ["plan": "p0"])
    #expect(team.machine("other").runs() == [])
    #expect(team.machine("one").runs() == ["r0", "r1"])
    #expect(team.machine("other").runs() == ["r1"])
    #expect(try team.machine("other").steps(of: "r1") == ["s1"])
    #expect(JournalMark.unsent.journals(in: local.path) == [])
    #expect(team.warnings.all == [])
  }

  @Test func offlineNoMachineGoesOnWithTheRunOfAnother() async throws {
    let team = try Team(.postgres)
    let writing = try await Writing(new: "r1", on: team.machine("one"))
    try await writing.add("s1")
    #expect(try team.machine("other").steps(of: "r1") == ["s1"])
    let offline = PostgresStore(
      try #require(team.database), directory: team.scratch.path(of: "other"), isOffline: true
    ) { _ in }
    let error = await #expect(throws: JournalError.self) { _ = try await Writing(goingOn: "r1", on: offline) }
    #expect(error?.description.contains("may lack its last records") == true)
    #expect(try await writing.add("s2") == .done)
    #expect(await writing.end() == .done)
  }

  @Test func findsTheMachineOfTheDatabase() throws {
    let team = try Team(.postgres)
    let address = try #require(team.database).replacing("127.0.0.1", with: "localhost")
    let store = PostgresStore(address, directory: team.scratch.path(of: "one")) { _ in }
    #expect(store.hosts.first == "localhost" && ["127.0.0.1", "::1"].contains(store.hosts.last))
    let several = "postgres://db1:5432,db2:5432/belay?connect_timeout=1"
    #expect(PostgresLink(several).hosts == ["db1", "db2"])
  }

  @Test func aStoreKnowsItsVersion() throws {
    let team = try Team(.postgres)
    let (server, database) = (try Team.server.get(), try #require(team.database))
    #expect(team.machine("one").runs() == [])
    // As an older belay has left it.
    try server.run(
      "DROP TABLE belay_plan_files; UPDATE belay_schema SET version = 3, oldest = 3", in: database)
    #expect(team.machine("one").plans(beginningWith: "orders/") == [])
    #expect(team.warnings.all == [])
    // One that added something, and one that changed what this belay relies on.
    try server.run("UPDATE belay_schema SET version = 99", in: database)
    #expect(team.machine("one").runs() == [] && team.warnings.all == [])
    try server.run("UPDATE belay_schema SET oldest = 99", in: database)
    #expect(team.machine("one").runs() == [])
    #expect(team.warnings.all.count == 1 && team.warnings.all[0].contains("upgrade belay"))
  }

  /// Names in the database become paths on each machine.
  @Test func aPlanCannotWriteElsewhere() throws {
    let team = try Team(.postgres)
    let (server, database) = (try Team.server.get(), try #require(team.database))
    let id = "orders/" + String(repeating: "7", count: 64)
    let one = team.machine("one")
    #expect(one.plans(beginningWith: "") == [])
    for (plan, name) in [
      (id, "../../x"), (id, "/tmp/x"), (id, ".x"), ("../" + id.suffix(64), "plan"), (id, "plan"),
    ] {
      try server.run("INSERT INTO belay_plan_files VALUES ('\(plan)', '\(name)', 'x')", in: database)
    }
    #expect(one.plans(beginningWith: "") == [id])
    _ = one.file(ofPlan: id)
    #expect(try listDirectory(team.scratch.path(of: "one/plans")) == ["orders"])
    #expect(try listDirectory(team.scratch.path(of: "one/plans/orders")) == ["\(id.suffix(64)).plan"])
  }
}
