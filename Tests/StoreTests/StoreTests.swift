import Journal
import Model
import Platform
import TestSupport
import Testing

/// The rules for every kind of store, tested from two machines.
@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct StoreTests {
  @Test(arguments: StoreKind.allCases) func everyMachineReadsTheSameBytes(kind: StoreKind) async throws {
    let team = try Team(kind)
    let (one, other) = (team.machine("one"), team.machine("other"))
    #expect(one.runs() == [])
    let writing = try await Writing(new: "r1", on: one)
    #expect(try await writing.add("s1", "zwei \"é\" 🧗 \\ \n\t", "s3") == .done)
    #expect(other.runs() == ["r1"])
    let copy = other.journal(of: "r1")
    #expect(try readFile(copy, limit: 1 << 20) == readFile(one.journal(of: "r1"), limit: 1 << 20))
    #expect(try JournalVerification.verify(copy, expecting: writing.journal.head).isSound)
    #expect(try await writing.add("s4") == .done)
    #expect(try other.steps(of: "r1").last == "s4", "a copy follows the run")
    #expect(await writing.end() == .done)
    #expect(team.warnings.all == [])
  }

  @Test(arguments: StoreKind.allCases) func listsRunsAndWhatIsUnfinished(kind: StoreKind) async throws {
    let team = try Team(kind)
    for run in ["r2", "r1", "r3"] {
      let writing = try await Writing(new: run, on: team.machine("one"))
      try await writing.add("s1")
      // The output of a step may look like the end of a run.
      try writing.journal.append([JournalEntry(kind: "finished", data: ["out": ["kind": "ended"]])])
      if run != "r1" { try await writing.add("s2", kind: "ended") }
      #expect(await writing.end() == .done)
    }
    #expect(team.machine("other").runs() == ["r1", "r2", "r3"])
    #expect(team.machine("other").unfinishedRuns() == ["r1"])
  }

  @Test(arguments: StoreKind.allCases) func anotherMachineGoesOn(kind: StoreKind) async throws {
    let team = try Team(kind)
    do {
      let writing = try await Writing(new: "r1", on: team.machine("one"))
      try await writing.add("s1")
      #expect(await writing.end() == .done)
    }
    try await team.machine("one").release("r1")
    do {
      let writing = try await Writing(goingOn: "r1", on: team.machine("other"))
      #expect(try await writing.add("s2") == .done)
      #expect(await writing.end() == .done)
    }
    try await team.machine("other").release("r1")
    let writing = try await Writing(goingOn: "r1", on: team.machine("one"))
    #expect(try await writing.add("s3") == .done)
    #expect(await writing.end() == .done)
    #expect(try team.machine("other").steps(of: "r1") == ["s1", "s2", "s3"])
  }

  /// With files the second writer fails at once; in the database the first one does, from then on.
  @Test(arguments: StoreKind.allCases) func oneOfTwoWritersFails(kind: StoreKind) async throws {
    let team = try Team(kind)
    let first = try await Writing(new: "r1", on: team.machine("one"))
    try await first.add("s1")
    let second = try? await Writing(goingOn: "r1", on: team.machine("other"))
    let isFirstStopped = if case .refused = try await first.add("by the first") { true } else { false }
    #expect(isFirstStopped == (second != nil))
    #expect(try await second?.add("by the second") ?? .done == .done)
    let steps = try team.machine("third").steps(of: "r1")
    #expect(steps == ["s1", second == nil ? "by the first" : "by the second"])
    _ = await first.end()
    _ = await second?.end()
  }

  @Test(arguments: StoreKind.allCases) func everyMachineHasThePlansAndTheirSignatures(kind: StoreKind) throws
  {
    let team = try Team(kind)
    let (one, other) = (team.machine("one"), team.machine("other"))
    let id = "orders/7f3a" + String(repeating: "0", count: 60)
    func put(_ text: String, at path: String) throws {
      try makeDirectory(Path.parent(of: path))
      try replaceFile(path, with: Array(text.utf8))
    }
    try put("the plan", at: one.file(ofPlan: id))
    try one.sharePlan(id)
    #expect(other.plans(beginningWith: "orders/7f3a") == [id])
    #expect(other.plans(beginningWith: "orders/7f3b") == [])
    let copy = other.file(ofPlan: id)
    #expect(try readFile(copy, limit: 99) == Array("the plan".utf8))
    for (store, person) in [(other, "bob"), (one, "carol")] {
      try put("by \(person)", at: store.file(ofPlan: id) + ".approvals/\(person).sig")
      try store.sharePlan(id)
    }
    let signatures = team.machine("third").file(ofPlan: id) + ".approvals"
    #expect(try listDirectory(signatures) == ["bob.sig", "carol.sig"])
    #expect(try readFile(Path.join(signatures, "bob.sig"), limit: 99) == Array("by bob".utf8))
    #expect(team.warnings.all == [])
  }
}
