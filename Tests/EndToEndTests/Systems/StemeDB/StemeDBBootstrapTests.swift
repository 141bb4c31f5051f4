import Lab
import Testing

extension EndToEndTests {
  /// A standalone node, and two that do not run yet.
  @Suite(
    .enabled(if: StandInLab.isPossible, StandInLab.obstacle),
    StandInLab(system: "stemedb", members: 1, spares: 3))
  struct StemeDBBootstrapTests {
    @Test(.timeLimit(.minutes(10)), arguments: StemeDBEdgeTable.bootstrap)
    func endsAsTheTableSays(_ procedure: Procedure) async throws {
      let lab = try StandInLab.lab
      let found = try await lab.stemedb().run("diagnose", "lab")
      #expect(found.exit == 4 && found.says("belay bootstrap n1 n2 n3"), "\(found)")
      #expect(found.says("warning too_small: this much data needs 3 nodes and 2 copies"), "\(found)")
      #expect(found.says("there is no copy of its data") && found.says("belay backup n1"), "\(found)")

      try await ProcedureRehearsal(StemeDBEdgeTable.restore, on: .stemedb, isWhole: true)
      try await ProcedureRehearsal(procedure, on: .stemedb, isWhole: true)
      try await lab.waitForMembers("[\"node1 UP\",\"node2 UP\",\"node3 UP\"]")
      let listed = try await lab.stemedb().run("diagnose", "lab")
      #expect(listed.says("n1 has these backups") && listed.says("/var/backups/stemedb/data-"), "\(listed)")
    }
  }
}
