import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real ZooKeeper with dynamic reconfiguration.
  @Suite(
    .enabled(
      if: StandInLab.isPossible && fileKind("/usr/share/java/zookeeper.jar") != nil, StandInLab.obstacle),
    .serialized, StandInLab(system: "zookeeper", settings: [:]))
  struct ZooKeeperTests {
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "enter.join", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "replace-node n3 --with n4", act: "join.join", killedIn: "leave.remove", joins: ["n4"],
        leaves: ["n3"],
        revert: [.belay("replace-node", "n4", "--with", "n3")]),
      OperationFaults(
        command: "rolling-restart", act: "rolling.{other}.stop",
        changes: "systemctl show -P InvocationID zookeeper"),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.{follower}.upgrade.install",
        package: "zookeeper", revert: [.belay("rollback", "last")]),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(15)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "zookeeper") }

    /// Before `deadMember`, which removes n1 or n2.
    @Test("an inventory that mixes up two servers", .timeLimit(.minutes(5)))
    func mixedUp() async throws {
      let lab = try StandInLab.lab
      try await lab.waitUntil(lab.belay(), "status", says: ": healthy")
      let belay = try lab.belay(variables: ["n1": #"{"server_id":2}"#, "n2": #"{"server_id":1}"#])
      let refused = try await belay.run("remove-node n2 --yes", exits: 4)
      #expect(refused.plain.contains("another name or number than the inventory"), "\(refused)")
      let found = try await belay.run("diagnose lab", exits: 4)
      #expect(found.says("`server_id` of n1"), "\(found)")
    }

    @Test(
      "guarantee 2: a dead member is replaced, and does not come back by itself", .timeLimit(.minutes(10)))
    func deadMember() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let leader = try await lab.leader(belay)
      let dead = try #require(["n1", "n2", "n3"].first { $0 != leader })
      let other = try #require(["n1", "n2", "n3"].first { $0 != leader && $0 != dead })
      try await lab.fault(dead, "stop-host")
      let refused = try await belay.run("restart-node \(other) --yes", exits: 4)
      #expect(refused.plain.contains("another member is not healthy"), "\(refused)")
      try await belay.run("replace-node \(dead) --with n5 --yes", exits: 7)
      try await lab.fault(dead, "start-host")
      try await lab.waitForService(on: dead)
      try await belay.run("resume last", exits: 0)
      #expect(try await lab.output(dead, "systemctl is-active zookeeper || true") == "inactive\n")
    }

    /// A server that has a vote must not stop. Here the client loses its connection each time that it removes one.
    @Test("a server that keeps its vote keeps running", .timeLimit(.minutes(10)))
    func connectionLoss() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      try await lab.waitUntil(belay, "status", says: ": healthy")
      let client = "/usr/share/zookeeper/bin/zkCli.sh"
      let wrapper = """
        #!/bin/sh
        said=$(cat)
        case $said in *"reconfig -remove"*) echo ConnectionLoss ;; *) echo "$said" | \(client).real "$@" ;; esac
        """
      let all = lab.nodes.map(\.name)
      for name in all {
        _ = try await lab.output(
          name, "mv \(client) \(client).real && echo '\(wrapper)' > \(client) && chmod +x \(client)")
      }
      try await belay.run("add-node n4 --yes --rehearse-failure enter.join:after", exits: 6)
      #expect(try await lab.output("n4", "systemctl is-active zookeeper") == "active\n")
      for name in all { _ = try await lab.output(name, "mv \(client).real \(client)") }
      try await belay.run("rollback last --yes", exits: 0)
      #expect(try await lab.output("n4", "systemctl is-active zookeeper || true") == "inactive\n")
    }

    /// Of four members one stops early, and two are lost for good. The last one has every acknowledged write.
    @Test("guarantee 2: an ensemble is rebuilt from the newest survivor", .timeLimit(.minutes(15)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      func refuses(_ words: String, _ why: String) async throws {
        let refused = try await belay.run("plan recover \(words)", exits: 4)
        #expect(refused.plain.contains(why), "\(refused)")
      }
      _ = try await lab.leader(belay)
      // The client runs on the last node, which must stay up.
      let members = try await belay.run("status", exits: 0).out.matches(of: /(n\d) +(?:member|leader)/).map {
        String($0.1)
      }.sorted(by: >)
      let spares = lab.nodes.map(\.name).filter { !members.contains($0) }
      try await belay.run("add-node \(spares[0]) --yes", exits: 0)
      let (old, keep, dead) = (members[0], members[1], [members[2], spares[0]])
      let others = dead.joined(separator: ",")
      var run = ""
      _ = try await lab.whileWriting {
        // A sentinel that is cut off sees no majority, although there is one.
        for name in dead + [keep] { try await lab.fault(old, "drop-from", name) }
        try await lab.waitUntil(belay, "status", says: "\(old)  member  un")
        try await refuses("\(old) \(keep),\(others)", "still serves")
        try await lab.fault(old, "accept-all")
        _ = try await lab.output(old, "systemctl stop zookeeper")
        try await lab.waitForWrites()
        for name in dead { try await lab.fault(name, "stop-host") }
        try await refuses("\(old) \(keep),\(others)", "\(keep) has newer data than \(old)")
        // After an earlier test, the inventory may call this member a spare. Then only the ensemble knows of it.
        let isSpare = try lab.node(old).role != .member
        let unnamed = isSpare ? "\(old) has the data of a member" : "name \(old) too, as left or as lost"
        try await refuses("\(keep) \(others)", unnamed)
        // The oldest log by its hexadecimal number, but the last one by its name.
        _ = try await lab.output(keep, "touch /var/lib/zookeeper/version-2/log.f")
        try await lab.waitUntil(belay, "plan recover \(keep) \(old),\(others)", says: "ready to apply")
        _ = try await lab.output(keep, "rm /var/lib/zookeeper/version-2/log.f")
        let phrase = "start anew from \(keep) and lose what only \(old),\(others) have"
        let words = ["recover", keep, "\(old),\(others)", "--yes", "--confirm", phrase]
        let failed = try await belay.run(words + ["--rehearse-failure", "alone:at"])
        #expect(failed.says("undone alone"), "\(failed)")
        try await lab.waitUntil(belay, "plan recover \(keep) \(old),\(others)", says: "ready to apply")
        try await lab.kill(belay, words, during: "alone", dead: dead)
        let result = try await belay.run("resume last", exits: 7)
        run = try #require(result.err.firstMatch(of: /belay resume ([\w-]+)/).map { String($0.1) })
        try await belay.run("add-node \(old) --yes", exits: 0)
      }
      for name in dead { try await lab.fault(name, "start-host") }
      for name in dead { try await lab.waitForService(on: name, inState: nil) }
      try await belay.run("resume \(run)", exits: 0)
      #expect(try await lab.output(dead[0], "systemctl is-active zookeeper || true") == "inactive\n")
      try await belay.run("add-node \(dead[0]) --yes", exits: 0)
      try await lab.waitUntil(belay, "status", says: ": healthy; 3 of 3 voters")
    }
  }
}
