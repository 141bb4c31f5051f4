import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// The runbooks of Redis on real Valkey. These nodes have no program, unit or user with the name of Redis.
  @Suite(
    .enabled(if: StandInLab.isPossible, StandInLab.obstacle),
    .enabled(
      if: fileKind("/opt/belay-lab/valkey/bin/valkey-server") != nil,
      "needs Valkey: install micromamba, then run scripts/install-dependencies databases"),
    .serialized)
  struct ValkeyTests {
    @Suite(StandInLab(system: "redis", spares: 1, settings: ["profile": "valkey"]))
    struct WithSentinel {
      @Test("the master is replaced, and the cluster recovers from its last node", .timeLimit(.minutes(10)))
      func operations() async throws {
        let lab = try StandInLab.lab
        var belay = try lab.belay()
        try await belay.run("diagnose lab", exits: 0)
        _ = try await lab.whileWriting {
          try await belay.run("rolling-restart --set skip=n1,n3 --yes", exits: 0)
          try await belay.run("replace-node n1 --with n4 --yes", exits: 0)
        }
        try belay.noteReplacement(of: "n1", with: "n4", in: lab)
        let status = try await belay.run("status").out
        let master = String(try #require(status.firstMatch(of: /(n\d) +leader/), "\(status)").1)
        let others = ["n2", "n3", "n4"].filter { $0 != master }
        for name in others {
          let linked = try await lab.output(
            name, "valkey-cli -p 26379 sentinel replicas orders | grep -cx ok || true")
          #expect(linked != "0\n", "the sentinel on \(name) knows no replica for a failover")
        }
        for name in [others[1], master] { try await lab.fault(name, "stop-host") }
        let lost = "\(others[1]),\(master)"
        let phrase = "go on without \(lost) and lose what only they have"
        let result = try await belay.run(["recover", others[0], lost, "--yes", "--confirm", phrase])
        #expect(result.exit == 7 && result.tells("waiting until belay can reach"), "\(result)")
      }
    }

    /// The shards are n1 and n4, n2, and n3.
    @Suite(StandInLab(system: "redis-cluster", members: 4, spares: 1, settings: ["profile": "valkey"]))
    struct AsCluster {
      @Test("a node is replaced, and a lost shard starts empty only on request", .timeLimit(.minutes(10)))
      func operations() async throws {
        let lab = try StandInLab.lab
        var belay = try lab.belay()
        _ = try await lab.whileWriting {
          try await belay.run("restart-node n1 --yes", exits: 0)
          try await belay.run("reshard n1 n2 --set slots=5 --yes", exits: 0)
          // n2 and n3 have never had a replica. After its restart, n1 may move to one of them all the same.
          let moving = try await belay.run("replace-node n1 --with n5 --yes", exits: 4)
          #expect(moving.says("may move one there"), "\(moving)")
          let setting = "cluster-allow-replica-migration no"
          _ = try await lab.output("n1", "REDISCLI_AUTH=lab valkey-cli config set \(setting)")
          for name in ["n1", "n5"] {
            _ = try await lab.output(name, "echo \(setting) >> /etc/valkey/valkey.conf")
          }
          try await belay.run("replace-node n1 --with n5 --yes", exits: 0)
        }
        try belay.noteReplacement(of: "n1", with: "n5", in: lab)
        for name in ["n2", "n4"] { try await lab.fault(name, "stop-host") }
        let unnamed = try await belay.run("plan recover n3,n5 n2", exits: 4)
        #expect(unnamed.says("as left or as lost"), "\(unnamed)")
        let phrase = "go on without n2,n4 and lose what only they have"
        let recover = ["recover", "n3,n5", "n2,n4", "--yes", "--confirm", phrase]
        let refused = try await belay.run(recover)
        #expect(refused.exit == 4 && refused.says("empty_slots=5467"), "\(refused)")
        let result = try await belay.run(recover + ["--set", "empty_slots=5467"])
        #expect(result.exit == 7, "\(result)")
        // The key b was in the shard of n4, and c in that of n2.
        let cli = "REDISCLI_AUTH=lab valkey-cli -c"
        #expect(
          try await lab.output("n5", "\(cli) exists b; \(cli) exists c; \(cli) set c new") == "1\n0\nOK\n")
      }
    }
  }
}

extension BelayProgram {
  /// Changes a copy of the inventory, as the operator does after `replace-node`.
  fileprivate mutating func noteReplacement(of old: String, with new: String, in lab: LabDescription) throws {
    let text = String(decoding: try readFile(lab.files.inventory, limit: 1 << 20), as: UTF8.self)
    let lines = text.split(separator: "\n").map { line -> String in
      if line.contains(" \(old): {") { return String(line).replacing("state: member", with: "state: spare") }
      if line.contains(" \(new): {") { return String(line).replacing("state: spare", with: "state: member") }
      return String(line)
    }
    inventory = try scratch.write(lines.joined(separator: "\n") + "\n", to: "replaced.yaml")
  }
}
