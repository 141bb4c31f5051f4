import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real PostgreSQL under real Patroni, with its leader lock in a real etcd.
  @Suite(
    .enabled(if: StandInLab.isPossible && fileKind("/usr/bin/patroni") == .file, StandInLab.obstacle),
    .serialized, StandInLab(system: "patroni", settings: [:]))
  struct PatroniTests {
    private static let start = "systemctl show -P InvocationID patroni"
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "start", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "remove-node {follower}", act: "aside", leaves: ["{follower}"],
        revert: [.belay("add-node", "{follower}")]),
      OperationFaults(
        command: "replace-node {follower} --with n4", act: "leave.stop", joins: ["n4"],
        leaves: ["{follower}"], revert: [.belay("replace-node", "n4", "--with", "{follower}")]),
      OperationFaults(
        command: "move-leader {leader}", act: "transfer", movesLeader: true,
        changes: "runuser -u postgres -- psql -XAtc 'select pg_is_in_recovery()' || true"),
      // It uses restart-node.
      OperationFaults(command: "rolling-restart", act: "rolling.{follower}.one.restart", changes: start),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(15)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "patroni") }

    @Test(
      "two faults in an upgrade from Patroni 3 to 4, and its rollback",
      .enabled(
        if: fileKind("/opt/belay-lab/patroni") != nil,
        "needs Patroni 4: scripts/install-dependencies databases"),
      .timeLimit(.minutes(25)))
    func upgrade() async throws {
      func running(_ version: String) throws -> [Trouble] {
        try StandInLab.lab.members.map {
          .run(
            "curl -sS http://\($0.address):8008/patroni | jq -r .patroni.version | grep ^\(version)",
            on: $0.name)
        }
      }
      try await OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.{follower}.upgrade.install",
        package: "patroni",
        revert: running("4") + [.belay("rollback", "last")] + running("3")
      ).perform(unit: "patroni")
    }

    @Test("a member joins and leaves, under load", .timeLimit(.minutes(20)))
    func joinAndLeave() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let writes = try await lab.whileWriting {
        try await belay.run("add-node n4 --yes", exits: 0)
        try await belay.run("remove-node n4 --yes", exits: 0)
      }
      #expect(writes.pause < 15, "\(writes)")
      let left = try await lab.output("n4", "systemctl is-active patroni; ls /var/lib/postgresql/*/")
      #expect(left.hasPrefix("inactive\norders.set-aside-"), "\(left)")
      _ = try await lab.output("n4", "rm -r /var/lib/postgresql/*/*")
      try await belay.run("diagnose lab", exits: 0)
    }

    @Test("all members restart, and one is copied anew, under load", .timeLimit(.minutes(20)))
    func restartAndCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let writes = try await lab.whileWriting {
        let old = try await lab.leader(belay)
        try await belay.run("plan replace-node \(old) --with n4", exits: 0)
        let restarted = try await belay.run("rolling-restart --yes", exits: 0)
        #expect(
          restarted.says("done           7 acts"),
          "three logs kept, three restarts, one new leader: \(restarted)")
        try await belay.run("reinit-node \(old) --yes", exits: 4)
        let copied = try await belay.run(
          "reinit-node", old, "--yes", "--confirm", "discard the data on \(old)")
        #expect(copied.exit == 0, "\(copied)")
      }
      #expect(writes.pause < 15, "\(writes)")
    }

    @Test("a new replica that cannot copy the data leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotCopy() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      _ = try await lab.output("n4", "sed -i 's/password: lab/password: old/' /etc/patroni/config.yml")
      let refused = try await belay.run("add-node n4 --yes", exits: 4)
      #expect(refused.says("password authentication failed"), "\(refused)")
      // This fails when the copy begins, after all checks.
      let copier = "/usr/lib/postgresql/*/bin/pg_basebackup"
      _ = try await lab.output(
        "n4", "sed -i 's/password: old/password: lab/' /etc/patroni/config.yml; chmod a-x \(copier)")
      let result = try await belay.run("add-node n4 --yes --set patience=15s", exits: 5)
      #expect(result.says("FAILED copied"), "\(result)")
      let left = try await lab.output(
        "n4", "systemctl is-active patroni; systemctl is-enabled patroni; pgrep -c postgres || true")
      #expect(left == "inactive\ndisabled\n0\n")
      _ = try await lab.output(
        "n4", "chmod a+x \(copier); systemctl reset-failed patroni; rm -rf /var/lib/postgresql/*/*")
    }

    @Test("a node that cannot start leaves nothing behind", .timeLimit(.minutes(10)))
    func cannotStart() async throws {
      let lab = try StandInLab.lab
      try await lab.expectUndoneJoin(of: "n5", whenFailing: "patroni", try lab.belay())
    }

    @Test("an inventory that mixes up two members", .timeLimit(.minutes(5)))
    func mixedUp() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay(variables: ["n1": #"{"member_name":"n2"}"#, "n2": #"{"member_name":"n1"}"#])
      let refused = try await belay.run("restart-node n2 --yes", exits: 4)
      #expect(refused.says("has another name or number than the inventory"), "\(refused)")
    }

    @Test(
      "guarantee 2: a leader that died is replaced, and does not come back by itself",
      .timeLimit(.minutes(10)))
    func deadLeader() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let leader = try await lab.leader(belay)
      _ = try await lab.whileWriting {
        try await lab.fault(leader, "stop-host")
        try await lab.waitForLeader(other: leader, belay)
        let replaced = try await belay.run("replace-node \(leader) --with n4 --yes", exits: 7)
        #expect(replaced.says("belay resume"), "\(replaced)")
        try await lab.fault(leader, "start-host")
        try await lab.waitForService(on: leader)
        try await belay.run("resume last", exits: 0)
      }
      let left = try await lab.output(
        leader, "systemctl is-active patroni; systemctl is-enabled patroni || true")
      #expect(left == "inactive\ndisabled\n")
      _ = try await lab.output(leader, "rm -r /var/lib/postgresql/*/*")
      // Patroni lists a member that has stopped until its entry expires.
      try await lab.waitUntil(belay, "plan replace-node n4 --with \(leader)", says: "ready to apply")
      try await belay.run("replace-node n4 --with \(leader) --yes", exits: 0)
      _ = try await lab.output("n4", "rm -r /var/lib/postgresql/*/*")
    }

    @Test("a paused Patroni, and the last replica", .timeLimit(.minutes(10)))
    func guards() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      func pause(_ value: String) async throws {
        _ = try await lab.output(
          "n1",
          "curl -fsS -o /dev/null -X PATCH -d '{\"pause\": \(value)}' http://$(hostname -I | cut -d' ' -f1):8008/config"
        )
      }
      try await pause("true")
      try await lab.waitUntil(belay, "diagnose lab", says: "Patroni is paused")
      let refused = try await belay.run("restart-node n2 --yes", exits: 4)
      #expect(refused.says("refused") && refused.says("Patroni is paused"), "\(refused)")
      try await pause("null")
      try await lab.waitUntil(belay, "diagnose lab", says: "Nothing found")

      let rows = try await belay.run("status", exits: 0).out
      let replicas = rows.matches(of: /(n\d) +member/).map { String($0.1) }
      try await belay.run("remove-node \(replicas[0]) --yes", exits: 0)
      let last = try await belay.run("remove-node \(replicas[1]) --yes", exits: 4)
      #expect(last.says("no healthy replica would be left"), "\(last)")
      try await belay.run("restart-node \(replicas[1]) --yes", exits: 0)
      _ = try await lab.output(replicas[0], "rm -r /var/lib/postgresql/*/*")
      try await belay.run("add-node \(replicas[0]) --yes", exits: 0)
    }

    /// Only n4 is synchronous. When it is lost with the leader, Patroni elects none of the others.
    @Test(
      "guarantee 2: the newest survivor becomes the leader when Patroni elects none", .timeLimit(.minutes(15))
    )
    func recover() async throws {
      let lab = try StandInLab.lab
      var belay = try lab.belay()
      try await belay.run("add-node n4 --yes", exits: 0)
      let inventory = String(decoding: try readFile(lab.files.inventory, limit: 1 << 20), as: UTF8.self)
      belay.inventory = try belay.scratch.write(
        inventory.replacing("state: spare", with: "state: member", maxReplacements: 1), to: "four.yaml")
      let leader = try await lab.leader(belay)
      let left = ["n1", "n2", "n3"].filter { $0 != leader }
      func configure(_ json: String) async throws {
        let patch = "curl -fsS -o /dev/null -X PATCH -d '\(json)'"
        _ = try await lab.output(left[0], "\(patch) http://$(hostname -I | cut -d' ' -f1):8008/config")
      }
      for name in left {
        _ = try await lab.output(
          name, "printf 'tags:\\n  nosync: true\\n' >> /etc/patroni/config.yml; systemctl reload patroni")
      }
      try await configure(#"{"synchronous_mode": true}"#)
      let (survivors, lost) = (left.joined(separator: ","), "\(leader),n4")
      _ = try await lab.whileWriting {
        let second = try await belay.run("plan recover \(survivors) \(lost)", exits: 4)
        #expect(second.says("needs no recovery"), "\(second)")
        try await Task.sleep(for: .seconds(10))
        for name in [leader, "n4"] { try await lab.fault(name, "stop-host") }
        let phrase = "go on without \(lost) and lose what only they have"
        let recover = ["recover", survivors, lost, "--yes", "--confirm", phrase]
        try await belay.fail(recover, "promote:before")
        try await lab.kill(belay, recover, during: "promote", dead: [leader, "n4"])
        try await belay.run("resume last", exits: 0)
      }
      for name in [leader, "n4"] { try await lab.fault(name, "start-host") }
      try await lab.waitForService(on: "n4")
      try await configure(#"{"synchronous_mode": null}"#)
      for name in left {
        _ = try await lab.output(
          name, "sed -i '/^tags:/,$d' /etc/patroni/config.yml; systemctl reload patroni")
      }
      try await lab.waitUntil(belay, "status", says: ": healthy")
      try await belay.run("remove-node n4 --yes", exits: 0)
      _ = try await lab.output("n4", "rm -r /var/lib/postgresql/*/*")
    }
  }
}
