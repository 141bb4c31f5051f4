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
    private static let start = "systemctl show -P InvocationID redis-server"
    static let table = [
      OperationFaults(
        command: "add-node n7", act: "copy", joins: ["n7"], revert: [.belay("remove-node", "n7")]),
      OperationFaults(
        command: "remove-node n1", act: "stop", killedIn: "forget", leaves: ["n1"],
        revert: [.belay("add-node", "n1")]),
      OperationFaults(
        command: "replace-node n2 --with n7", act: "leave.stop", joins: ["n7"], leaves: ["n2"],
        revert: [.belay("replace-node", "n7", "--with", "n2")]),
      OperationFaults(
        command: "move-leader n1", act: "transfer", movesLeader: true,
        changes: "REDISCLI_AUTH=lab redis-cli role | head -n 1", prepare: [.belay("restart-node", "n4")]),
      OperationFaults(command: "restart-node n3", act: "rolling.n3.start", changes: start),
      OperationFaults(
        command: "rolling-restart --set skip=n2,n3,n5,n6", act: "rolling.n4.stop", changes: start),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.n1.upgrade.install",
        package: "redis-server", revert: [.belay("rollback", "last")]),
    ]

    /// Earlier tests may have made it a master.
    private func makeReplica(_ name: String, _ lab: LabDescription, _ belay: BelayProgram) async throws {
      guard try await lab.output(name, "REDISCLI_AUTH=lab redis-cli role").hasPrefix("master") else { return }
      try await belay.run("move-leader \(name) --yes", exits: 0)
    }

    @Test("two faults in each operation, under load", .timeLimit(.minutes(25)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "redis-server") }

    @Test("a failed join leaves nothing behind", .timeLimit(.minutes(10)))
    func failedJoin() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await lab.expectUndoneJoin(of: "n7", whenFailing: "redis-server", belay)
    }

    @Test("a master moves back and forth faster than Redis allows elections", .timeLimit(.minutes(10)))
    func backAndForth() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await makeReplica("n5", lab, belay)
      let cli = "REDISCLI_AUTH=lab redis-cli -e"
      let follow =
        "timeout 30 sh -c 'until \(cli) info replication | grep -q link_status:up; do sleep 0.1; done'"
      _ = try await lab.whileWriting {
        for name in ["n2", "n5", "n2"] { try await belay.run("move-leader \(name) --yes", exits: 0) }
        // n5 ignores the request until gossip has told it that n2 is its replica.
        let takeOver = "until \(cli) role | grep -qx master; do \(cli) cluster failover; sleep 0.5; done"
        _ = try await lab.output("n2", "timeout 50 sh -c '\(takeOver)'")
        // After a restart, n5 has forgotten its election. The other masters still remember their votes.
        _ = try await lab.output("n5", "\(follow) && systemctl restart redis-server && \(follow)")
        try await belay.run("move-leader n2 --yes", exits: 0)
      }
    }

    @Test("a new master gets slots and gives them back, under load", .timeLimit(.minutes(20)))
    func reshard() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.whileWriting {
        try await belay.run("add-node n7 master --yes", exits: 0)
        try await belay.fail(["reshard", "n1", "n7", "--set", "slots=5", "--yes"], "move:at")
        try await lab.kill(belay, ["reshard", "n1", "n7", "--set", "slots=5", "--yes"], during: "move")
        try await belay.run("resume last", exits: 0)
        let last = try await belay.run("remove-node n7 --yes", exits: 4)
        #expect(last.says("n7 has no healthy replica"), "\(last)")
        try await belay.run("reshard n7 n1 --set slots=10 --yes", exits: 0)
        try await lab.waitUntil(belay, "status", says: ": healthy")
        try await belay.run("remove-node n7 --yes", exits: 0)
      }
      try await belay.run("diagnose lab", exits: 0)
    }

    @Test("guarantee 2: a cluster goes on without most of its masters", .timeLimit(.minutes(10)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let lost = ["n1", "n2"]
      for name in ["n4", "n5"] { try await makeReplica(name, lab, belay) }
      let alive = try await belay.run("plan recover n3,n4,n5,n6 n1,n2", exits: 4)
      #expect(alive.says("n1 still serves"), "\(alive)")
      _ = try await lab.whileWriting {
        // A paused master acknowledges no write that its replica may miss.
        let cli = "REDISCLI_AUTH=lab redis-cli -e"
        for name in lost { _ = try await lab.output(name, "\(cli) client pause 600000 write") }
        // On a slow machine, n2 could still vote for n4 after n1 is off.
        _ = try await lab.output("n4", "\(cli) config set cluster-replica-no-failover yes")
        for name in lost { try await lab.fault(name, "stop-host") }
        _ = try await lab.output("n4", "\(cli) config set cluster-replica-no-failover no")
        let phrase = "go on without n1,n2 and lose what only they have"
        let recover = ["recover", "n3,n4,n5,n6", "n1,n2", "--yes", "--confirm", phrase]
        let paused = try await belay.run(recover + ["--rehearse-failure", "promote:before"])
        try #require(paused.exit == 7 && paused.says("does not roll back across promote"), "\(paused)")
        try await lab.kill(belay, ["resume", "last"], during: "promote", dead: lost)
        try await belay.run("resume last", exits: 7)
        #expect(try await belay.run("status").says("healthy, 4 members"))
        for name in lost { try await lab.fault(name, "start-host") }
        for name in lost { try await lab.waitForService(on: name) }
        try await belay.run("resume last", exits: 0)
        try await belay.run("add-node n1 --set beside=n4 --yes", exits: 0)
        try await belay.run("add-node n2 --set beside=n5 --yes", exits: 0)
      }
      try await belay.run("diagnose lab", exits: 0)
    }

    @Test(
      "guarantee 8: the last copy of a shard stays, and a dead master is replaced", .timeLimit(.minutes(10)))
    func deadMaster() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await makeReplica("n6", lab, belay)
      try await lab.fault("n3", "stop-host")
      try await lab.waitUntil(belay, "plan remove-node n3", says: "ready to apply")
      let refused = try await belay.run("restart-node n6 --yes", exits: 4)
      #expect(refused.says("n6 has no healthy replica"), "\(refused)")
      try await belay.run("replace-node n3 --with n7 --yes", exits: 7)
      try await lab.fault("n3", "start-host")
      try await lab.waitForService(on: "n3")
      try await belay.run("resume last", exits: 0)
      #expect(try await lab.output("n3", "systemctl is-active redis-server || true") == "inactive\n")
      try await belay.run("replace-node n6 --with n3 --yes", exits: 0)
    }
  }
}
