import Journal
import Model
import Platform
import Postgres
import TestSupport
import Testing

/// Which worker gets which run.
@Suite(.enabled(if: PostgresFixture.obstacle == nil)) struct QueueTests {
  private let team: Team
  private let clusters = (1...6).map { ClusterName("c\($0)") }

  init() throws { team = try Team(.postgres) }

  private func store(_ name: String) throws -> PostgresStore {
    try #require(team.machine(name) as? PostgresStore)
  }

  private func add(_ run: String, on cluster: Int, priority: Int = 0, site: (String, Int)? = nil) throws {
    var entry = QueuedRun(
      run: RunID(run), plan: "p", cluster: clusters[cluster], runbook: RunbookName("r"),
      operatorName: "alice",
      period: Timestamp(millisecondsSince1970: 0)..<Timestamp.now + .seconds(3600))
    var settings = QueueSettings()
    (entry.priority, settings.site, settings.runsPerSite) = (priority, site?.0, site?.1)
    try store("alice").queue?.add(entry, settings)
  }

  private func claim(as worker: String) throws -> String? {
    try WorkerLease(store(worker)).claim(among: clusters)?.run.rawValue
  }

  @Test func byPriorityAndOneForEachCluster() throws {
    try add("a", on: 0)
    try add("b", on: 1)
    try add("c", on: 1, priority: 5)
    #expect(
      try WorkerLease(store("w1")).claim(among: [clusters[2]]) == nil, "its inventory has other clusters")
    #expect(try ["w1", "w1", "w2", "w3"].map(claim) == ["c", "c", "a", nil])
    #expect(try !WorkerLease(store("w2")).end(RunID("c"), note: "done"))
    #expect(try WorkerLease(store("w1")).end(RunID("c"), note: "done"))
    #expect(try claim(as: "w3") == "b")
  }

  @Test func racingWorkersKeepTheLimitOfEachSite() async throws {
    for number in 0..<12 {
      try add("\(number % 2)-\(number)", on: number % 6, site: number % 2 == 0 ? ("fra", 2) : ("ams", 1))
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      for number in 1...8 {
        let lease = try WorkerLease(store("w\(number)"))
        group.addTask { [clusters] in for _ in 1...5 { _ = try lease.claim(among: clusters) } }
      }
      try await group.waitForAll()
    }
    // All workers may lose each race for a free place. They ask again, and each one that has a run gets that one.
    let taken = try (1...8).compactMap { try claim(as: "w\($0)") }
    #expect(taken.compactMap(\.first).sorted() == ["0", "0", "1"] && Set(taken).count == 3)
  }

  @Test func aWorkerThatLostItsRunCannotBeginIt() async throws {
    try add("a", on: 0)
    #expect(try claim(as: "w1") == "a")
    try Team.server.get().run("UPDATE belay_queue SET due = now()", in: try #require(team.database))
    #expect(try claim(as: "w2") == "a")
    #expect(try WorkerLease(store("w1")).heartbeat(RunID("a")) == nil)
    await #expect(throws: JournalError.self) { _ = try await Writing(new: "a", on: store("w1")) }
    #expect(try await Writing(new: "a", on: store("w2")).end() == .done)
  }

  @Test(arguments: [
    ("02:00-04:00 UTC", "2027-01-01 03:00", "2027-01-01 03:00", "2027-01-01 04:00"),
    ("02:00-04:00 UTC", "2027-01-01 04:00", "2027-01-02 02:00", "2027-01-02 04:00"),
    ("Sat-Mon,wed 00:00-24:00 UTC", "2027-01-05 03:00", "2027-01-06 00:00", "2027-01-07 00:00"),
    ("Sun 22:00-02:00 Asia/Tokyo", "2027-01-03 16:00", "2027-01-03 16:00", "2027-01-03 17:00"),
    // The clocks skip this hour on the first Sunday.
    ("Sun 02:00-03:00 Europe/Berlin", "2027-03-27 12:00", "2027-04-04 00:00", "2027-04-04 01:00"),
  ])
  func windows(text: String, from: String, opens: String, closes: String) throws {
    let (window, time) = (
      try #require(MaintenanceWindow(text)), try #require(Timestamp(typed: "\(from)Z", now: .now))
    )
    let found = try store("alice").queue?.opening(of: window, from: time)
    #expect(found?.lowerBound.minute == "\(opens) UTC" && found?.upperBound.minute == "\(closes) UTC")
  }

  @Test func wrongWindows() {
    for text in [
      "", "02:00-04:00", "02:00-02:00 UTC", "02:00-24:01 UTC", "Mo 02:00-04:00 UTC", "Mon, 02:00-04:00 UTC",
      "02:00-04:00 UTC+2",
    ] {
      #expect(MaintenanceWindow(text) == nil, "\(text)")
    }
  }

  @Test func aTimeWithoutADayIsTheNextOne() throws {
    let now = try #require(Timestamp("2027-12-31T02:00:30.000Z"))
    #expect(
      ["02:00Z", "02:01 UTC"].map { Timestamp(typed: $0, now: now)?.minute } == [
        "2028-01-01 02:00 UTC", "2027-12-31 02:01 UTC",
      ])
  }
}
