import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real MariaDB with real Galera.
  @Suite(
    .enabled(if: StandInLab.isPossible && fileKind("/usr/lib/galera") == .directory, StandInLab.obstacle),
    .serialized, StandInLab(system: "galera", settings: [:]))
  struct GaleraTests {
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "start", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "remove-node n3", act: "stop", leaves: ["n3"], revert: [.belay("add-node", "n3")]),
      OperationFaults(
        command: "replace-node n3 --with n4", act: "leave.stop", joins: ["n4"], leaves: ["n3"],
        revert: [.belay("replace-node", "n4", "--with", "n3")]),
      OperationFaults(
        command: "rolling-restart", act: "rolling.n2.one.restart",
        changes: "systemctl show -P InvocationID mariadb"),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.n1.upgrade.install",
        package: "mariadb-server", revert: [.belay("rollback", "last")]),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(15)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "mariadb") }

    @Test("a node that cannot copy the data leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let before = try await lab.output("n5", "ls /var/lib/mysql | sort")
      // It fails when the copy begins, after all checks.
      _ = try await lab.output("n5", "mv /usr/bin/rsync /root/ && cp /bin/false /usr/bin/rsync")
      try await belay.run("add-node n5 --yes", exits: 5)
      #expect(try await lab.output("n5", "systemctl is-active mariadb || true") != "active\n")
      #expect(try await lab.output("n5", "ls /var/lib/mysql | sort") == before)
      _ = try await lab.output("n5", "mv /root/rsync /usr/bin/; systemctl reset-failed mariadb || true")
    }

    @Test("a node that cannot start leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotStart() async throws {
      let lab = try StandInLab.lab
      try await lab.expectUndoneJoin(of: "n5", whenFailing: "mariadb", try lab.belay())
    }

    @Test("a data directory that is a mount point", .timeLimit(.minutes(10)))
    func mountPoint() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output(
        "n5", "mkdir /srv/disk && echo old > /srv/disk/old && mount --bind /srv/disk /var/lib/mysql")
      let result = try await belay.run("add-node n5 --yes --rehearse-failure start:after", exits: 5)
      #expect(result.says("undone start"), "\(result)")
      #expect(try await lab.output("n5", "cat /var/lib/mysql/old") == "old\n")
      #expect(try await lab.output("n5", "pgrep -x mariadbd || true") == "")
      _ = try await lab.output("n5", "umount --lazy /var/lib/mysql")
    }

    @Test("no second node stops while one is not synced", .timeLimit(.minutes(10)))
    func guards() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output("n2", "systemctl stop mariadb")
      let refused = try await belay.run("remove-node n3 --yes", exits: 4)
      #expect(refused.says("fewer than two healthy members would be left"), "\(refused)")
      let restart = try await belay.run("restart-node n3 --yes", exits: 4)
      #expect(restart.says("fewer than two healthy members would be left"), "\(restart)")
      _ = try await lab.output("n2", "systemctl start mariadb")
      try await lab.waitUntil(belay, "status", says: ": healthy")
      try await belay.run("restart-node n3 --yes", exits: 0)
    }

    /// Power fails everywhere at once, and no node may start by itself.
    @Test(
      "guarantee 2: a cluster that is down as a whole starts from the newest node", .timeLimit(.minutes(10)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      for name in ["n2", "n3"] { _ = try await lab.output(name, "systemctl stop mariadb") }
      let second = try await belay.run("plan recover n2,n3", exits: 4)
      #expect(second.says("name n1 too"), "\(second)")
      for name in ["n2", "n3"] { _ = try await lab.output(name, "systemctl start mariadb") }
      let writes = try await lab.whileWriting {
        try await Task.sleep(for: .seconds(3))
        for name in ["n3", "n2", "n1"] {
          _ = try await lab.output(name, "systemctl kill -s KILL mariadb; systemctl stop mariadb")
        }
        try await belay.run("diagnose lab", exits: 4)
        let phrase = "start from the newest of n1,n2,n3 and lose what only other nodes have"
        let words = ["recover", "n1,n2,n3", "--yes", "--confirm", phrase]
        let failed = try await belay.run(words + ["--rehearse-failure", "stop:at"])
        #expect(failed.says("a failure was rehearsed at stop"), "\(failed)")
        try await lab.kill(belay, words, during: "others")
        try await belay.run("resume last", exits: 0)
      }
      #expect(writes.failed > 0, "\(writes)")
      try await belay.run("diagnose lab", exits: 0)
    }
  }
}
