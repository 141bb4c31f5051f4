import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.StemeDBTests {
  @Suite struct TableTests {
    @Test(.timeLimit(.minutes(10)), arguments: StemeDBTable.members + StemeDBTable.data + StemeDBTable.noisy)
    func endsAsTheTableSays(_ procedure: Procedure) async throws {
      try await ProcedureRehearsal(procedure, on: .stemedb)
    }

    @Test(.timeLimit(.minutes(10)), arguments: StemeDBEdgeTable.balancer + StemeDBEdgeTable.cloud)
    func theEdgeEndsAsTheTableSays(_ procedure: Procedure) async throws {
      try await ProcedureRehearsal(procedure, on: .stemedb)
    }

    @Test(.timeLimit(.minutes(10))) func everythingThatChangesSomethingIsInTheTable() async throws {
      try await expectComplete(
        StemeDBTable.members + StemeDBTable.data + StemeDBEdgeTable.balancer + StemeDBEdgeTable.cloud
          + StemeDBEdgeTable.bootstrap + [StemeDBEdgeTable.restore], of: "stemedb")
    }
  }
}

extension ProcedureStage {
  static let stemedb = ProcedureStage(
    begin: { lab in
      try await lab.reset()
      var belay = try await lab.stemedb()
      // The stand-in imitates `aws` on this machine too.
      let tools = belay.scratch.path(of: "tools")
      try makeDirectory(tools)
      let script = Path.join(BelayProgram.packageRoot, "lab/standins/stemedb.py")
      #expect(try await Subprocess("ln", ["-s", script, Path.join(tools, "aws")]).run().isSuccess)
      belay.variables["PATH"] = "\(tools):/usr/local/bin:/usr/bin:/bin"
      belay.variables["STANDIN_SHARED"] = lab.files.shared
      return belay
    },
    state: { try await $0.stemeDBState() })
}
