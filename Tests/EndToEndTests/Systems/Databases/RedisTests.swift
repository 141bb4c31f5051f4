import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real Redis with real Sentinels.
  @Suite(
    .enabled(if: StandInLab.isPossible && fileKind("/usr/bin/redis-sentinel") != nil, StandInLab.obstacle),
    .serialized, StandInLab(system: "redis", settings: [:]))
  struct RedisTests {
    private static let start = "systemctl show -P InvocationID redis-server"
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "start", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "remove-node {follower}", act: "sentinel", leaves: ["{follower}"],
        revert: [.belay("add-node", "{follower}")]),
      OperationFaults(
        command: "replace-node {follower} --with n4", act: "leave.stop", joins: ["n4"],
        leaves: ["{follower}"], revert: [.belay("replace-node", "n4", "--with", "{follower}")]),
      OperationFaults(
        command: "move-leader {leader}", act: "transfer", movesLeader: true,
        changes: "REDISCLI_AUTH=lab redis-cli role | head -n 1"),
      OperationFaults(command: "restart-node {follower}", act: "restart", changes: start),
      OperationFaults(command: "rolling-restart", act: "rolling.{follower}.stop", changes: start),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.{follower}.upgrade.install",
        package: "redis-server", revert: [.belay("rollback", "last")]),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(25)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "redis-server") }

    @Test(
      "guarantee 2: a master that died is replaced, and does not come back by itself",
      .timeLimit(.minutes(10)))
    func deadMaster() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let master = try await lab.leader(belay)
      try await lab.fault(master, "stop-host")
      try await lab.waitForLeader(other: master, belay)
      try await belay.run("replace-node \(master) --with n4 --yes", exits: 7)
      try await lab.fault(master, "start-host")
      try await lab.waitForService(on: master)
      try await belay.run("resume last", exits: 0)
      #expect(
        try await lab.output(master, "systemctl is-active redis-server redis-sentinel || true")
          == "inactive\ninactive\n")
      try await belay.run("replace-node n4 --with \(master) --yes", exits: 0)
    }

    @Test("a replica with an old password leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output("n5", "sed -i 's/masterauth lab/masterauth old/' /etc/redis/redis.conf")
      let refused = try await belay.run("add-node n5 --yes", exits: 4)
      #expect(refused.says("could not follow"), "\(refused)")
      // Now the password changes at the start, after all checks.
      _ = try await lab.output(
        "n5",
        """
        sed -i 's/masterauth old/masterauth lab/' /etc/redis/redis.conf
        cd /etc/systemd/system && mkdir -p redis-server.service.d
        printf '[Service]\\nExecStartPre=+/bin/sed -i /^masterauth/s/lab/old/ /etc/redis/redis.conf\\n' \
          > redis-server.service.d/old.conf && systemctl daemon-reload
        """)
      let result = try await belay.run("add-node n5 --yes --set patience=10s", exits: 5)
      #expect(result.says("If it gets none, check masterauth"), "\(result)")
      #expect(
        try await lab.output("n5", "systemctl is-active redis-server redis-sentinel || true")
          == "inactive\ninactive\n")
    }

    @Test("a node that cannot start leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotStart() async throws {
      let lab = try StandInLab.lab
      try await lab.expectUndoneJoin(of: "n4", whenFailing: "redis-server", try lab.belay())
    }

    @Test("a refused change of the master does not hold back writes", .timeLimit(.minutes(10)))
    func noHeir() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let master = try await lab.leader(belay)
      func redis(_ name: String, _ words: String) async throws -> String {
        try await lab.output(name, "REDISCLI_AUTH=lab timeout 3 redis-cli -e \(words)")
      }
      func set(priority: Int) async throws {
        for name in ["n1", "n2", "n3"] {
          _ = try await redis(name, "config set replica-priority \(priority)")
        }
      }
      try await set(priority: 0)
      let failed = try await belay.run("move-leader \(master) --yes", exits: 4)
      #expect(failed.says("replica-priority above 0"), "\(failed)")
      #expect(try await redis(master, "set written yes") == "OK\n")
      try await set(priority: 100)
    }

    @Test("the sentinels are asked too", .timeLimit(.minutes(10)))
    func sentinelsRefuse() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let master = try await lab.leader(belay)
      let others = ["n1", "n2", "n3"].filter { $0 != master }
      for name in others { _ = try await lab.output(name, "systemctl stop redis-sentinel") }
      try await lab.waitUntil(belay, "diagnose lab", says: "cannot agree on a new master")
      let refused = try await belay.run("restart-node \(others[0]) --yes", exits: 4)
      #expect(refused.says("the sentinels cannot agree"), "\(refused)")
      // A master that is cut off would give old data to a new replica.
      let alone = try await belay.run("plan add-node n4", exits: 4)
      #expect(alone.says("the sentinels cannot agree"), "\(alone)")
      for name in others { _ = try await lab.output(name, "systemctl start redis-sentinel") }
      try await lab.waitUntil(belay, "diagnose lab", says: "Nothing found")
    }

    /// The only survivor was a replica. The new master stays the master when the lost ones return.
    @Test("guarantee 2: a cluster goes on without most of its sentinels", .timeLimit(.minutes(10)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let master = try await lab.leader(belay)
      let others = ["n1", "n2", "n3"].filter { $0 != master }
      let (left, lost) = (others[0], [others[1], master])
      let names = lost.joined(separator: ",")
      func redis(_ name: String, _ words: String) async throws -> String {
        try await lab.output(name, "REDISCLI_AUTH=lab timeout 3 redis-cli -e \(words)")
      }
      // A sentinel that is cut off sees no majority, although there is one.
      for name in lost { try await lab.fault(left, "drop-from", name) }
      try await Task.sleep(for: .seconds(8))
      let second = try await belay.run("plan recover \(left) \(names)", exits: 4)
      #expect(second.says("still serves"), "\(second)")
      try await lab.fault(left, "accept-all")
      try await lab.waitUntil(belay, "status", says: ": healthy")

      // The replica that was cut off needs a moment to connect again.
      let copies = try await lab.output(
        master,
        """
        export REDISCLI_AUTH=lab
        timeout 60 sh -c 'until [ "$(redis-cli wait 2 1000)" = 2 ]; do sleep 0.5; done'
        printf 'set survives yes\\nwait 2 10000\\n' | redis-cli
        """)
      #expect(copies == "OK\n2\n")
      for name in lost { try await lab.fault(name, "stop-host") }
      let phrase = "go on without \(names) and lose what only they have"
      let recover = ["recover", left, names, "--yes", "--confirm", phrase]
      let paused = try await belay.run(recover + ["--rehearse-failure", "promote:before"])
      try #require(paused.exit == 7 && paused.says("does not roll back across promote"), "\(paused)")
      try await lab.kill(belay, ["resume", "last"], during: "promote", dead: lost)
      let waiting = try await belay.run("resume last", exits: 7)
      #expect(waiting.tells("waiting until belay can reach"), "\(waiting)")
      #expect(try await redis(left, "get survives") == "yes\n")

      for name in lost { try await lab.fault(name, "start-host") }
      for name in lost { try await lab.waitForService(on: name) }
      #expect(try await lab.leader(belay) == left)
      try await belay.run("resume last", exits: 0)
      for name in others + [master] {
        _ = try await lab.output(name, "redis-cli -p 26379 sentinel set orders quorum 2")
      }
    }
  }
}
