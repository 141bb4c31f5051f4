import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// A real Redis Cluster with the shards n1 and n4, n2 and n5, n3 and n6.
  @Suite(
    .enabled(if: StandInLab.isPossible && fileKind("/usr/bin/redis-server") != nil, StandInLab.obstacle),
    .serialized, StandInLab(system: "redis-cluster", members: 6, spares: 1, settings: [:]))
  struct RedisClusterTests {
    @Test("an upgrade and its rollback, under load", .timeLimit(.minutes(15)))
    func upgrade() async throws {
      try await StandInLab.lab.expectUpgrade(of: "redis-server")
    }

    @Test("a failed join leaves nothing behind", .timeLimit(.minutes(10)))
    func failedJoin() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await lab.expectUndoneJoin(of: "n7", whenFailing: "redis-server", belay)
      try await belay.run("add-node n7 --yes --rehearse-failure copy:after", exits: 5)
    }

    @Test("every operation on a healthy cluster, under load", .timeLimit(.minutes(10)))
    func operations() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.whileWriting {
        try await belay.run("rolling-restart --yes --set skip=n2,n3,n5,n6", exits: 0)
        try await belay.run("move-leader n5 --yes", exits: 0)
        try await belay.run("restart-node n2 --yes", exits: 0)
        try await belay.run("add-node n7 master --yes", exits: 0)
        try await belay.run("reshard n1 n7 --set slots=5 --yes", exits: 0)
        let last = try await belay.run("remove-node n7 --yes", exits: 4)
        #expect(last.says("a group would lose its quorum without n7"), "\(last)")
        try await belay.run("reshard n7 n1 --set slots=5 --yes", exits: 0)
        try await lab.waitUntil(belay, "status", says: ": healthy")
        try await belay.run("remove-node n7 --yes", exits: 0)
      }
      try await belay.run("diagnose lab", exits: 0)
    }

    @Test(
      "guarantee 8: the last copy of a shard stays, and a dead master is replaced", .timeLimit(.minutes(10)))
    func deadMaster() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await belay.run("move-leader n6 --yes", exits: 0)
      try await lab.fault("n3", "stop-host")
      try await lab.waitUntil(belay, "plan remove-node n3", says: "ready to apply")
      let refused = try await belay.run("restart-node n6 --yes", exits: 4)
      #expect(refused.says("a group would lose its quorum without n6"), "\(refused)")
      try await belay.run("replace-node n3 --with n7 --yes", exits: 7)
      try await lab.fault("n3", "start-host")
      try await lab.waitForService(on: "n3")
      try await belay.run("resume last", exits: 0)
      #expect(try await lab.output("n3", "systemctl is-active redis-server || true") == "inactive\n")
      try await belay.run("replace-node n6 --with n3 --yes", exits: 0)
    }
  }
}
