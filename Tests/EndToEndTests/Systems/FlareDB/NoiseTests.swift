import Lab
import Testing

extension EndToEndTests.FlareDB {
  /// Output has lines, fields and labels that no document shows, and each answer takes 200 ms longer.
  @Suite struct NoiseTests {
    @Test(.timeLimit(.minutes(10))) func aRollbackAndTwoFaultsEndAsWithoutNoise() async throws {
      var adding = try #require(FlareDBTable.stores.first)
      adding.command = ["add-node", "n4"]
      adding.prepare = [.standIn("noisy")]
      adding.faults = [try #require(adding.faults.first), try #require(adding.faults.last)]
      try await ProcedureRehearsal(adding, on: .flareDB)
    }

    @Test(.timeLimit(.minutes(10))) func aStoreJoinsAndIsDiagnosed() async throws {
      let (lab, belay) = try await flareDB()
      try await lab.break_("noisy")
      let added = try await belay.run("add-node", "n4", "--yes")
      #expect(added.exit == 0, "\(added)")
      try await lab.break_("say n2 ERROR flaredb_raft: Failed to replicate log, peer=store2")
      try await Task.sleep(for: .seconds(2))
      let logs = try await belay.run("diagnose", "flaredb/logs")
      #expect(logs.tells("n2 logged errors in the last hour") && logs.tells("could not replicate"), "\(logs)")
      let found = try await belay.run("diagnose", "flaredb/diagnose")
      #expect(found.exit == 0, "\(found)")
    }
  }
}
