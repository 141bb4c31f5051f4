import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests.ChainfireTests {
  /// CF10, CF12: recovery of data. belay always keeps a copy.
  @Suite struct DataTests {
    @Test(.timeLimit(.minutes(10))) func damagedDataIsRepairedOrRestoredOrFetchedAnew() async throws {
      let lab = try StandInLab.lab
      let belay = try await lab.chainfire()
      // The newest backup, which is restored below.
      let saved = try await belay.run("backup", "n2", "--yes")
      #expect(saved.exit == 0, "\(saved)")
      try await lab.standIn("n2", "fault corrupt minor")
      let found = try await belay.run("diagnose", "chainfire/inconsistent")
      #expect(found.exit == 4 && found.says("belay repair n2"), "\(found)")
      #expect(found.says("n2 has these backups"), "\(found)")
      let repaired = try await belay.run("repair", "n2", "--yes")
      #expect(repaired.exit == 0, "\(repaired)")

      try await lab.standIn("n2", "fault corrupt major")
      // While systemd starts it again and again, belay sees it as down or as unknown, by chance.
      _ = try await lab.output("n2", "systemctl stop chainfire")
      let hopeless = try await belay.run("repair", "n2", "--yes")
      #expect(hopeless.exit == 5 && hopeless.says("belay restore n2"), "\(hopeless)")
      let restored = try await belay.run("restore", "n2", "--yes")
      #expect(restored.exit == 0, "\(restored)")
      #expect(try await lab.output("n2", "stat -c %U /var/lib/chainfire/raft.json") == "chainfire\n")

      try await lab.standIn("n2", "fault corrupt major")
      _ = try await lab.output(
        "n2", "sed -i 's/^bootstrap = false/bootstrap = true/' /etc/centra-cloud/chainfire.toml")
      _ = try await lab.output("n2", "systemctl stop chainfire")
      let rejoined = try await belay.run("rejoin", "n2", "--set", "settle=0", "--yes")
      #expect(rejoined.exit == 0, "\(rejoined)")
      let changes = try lab.chainfireChanges().map(\.text)
      try #require(changes.count == 3, "\(changes)")
      #expect(changes[0].contains("member-remove") && changes[1].hasSuffix("--learner"), "\(changes)")
      #expect(try await lab.chainfireMembers(askedOf: "n1").filter { $0.hasSuffix("=false") }.count == 3)
    }

    @Test(.timeLimit(.minutes(10))) func aSplitBrainEndsWithTheMemberThatIsAhead() async throws {
      let lab = try StandInLab.lab
      let belay = try await lab.chainfire()
      try await lab.standIn("n3", "fault own-cluster")
      try await lab.settled("n3", leads: "3")
      for node in ["n1", "n2"] { try await lab.settled(node, leads: "[12]") }
      let found = try await belay.run("diagnose", "chainfire/diagnose")
      #expect(found.exit == 4 && found.says("belay split-brain n3 --set losers=n1,n2"), "\(found)")
      // No member may be added or removed meanwhile.
      let meanwhile = try await belay.run("remove-node", "n1", "--set", "settle=0", "--yes")
      #expect(meanwhile.exit == 4, "\(meanwhile)")

      let phrase = "discard what only n1,n2 have written and keep n3"
      let ended = try await belay.run(
        "split-brain", "n3", "--set", "losers=n1,n2", "--yes", "--confirm", phrase)
      #expect(ended.exit == 0, "\(ended)")
      for node in ["n1", "n2", "n3"] {
        #expect(try await lab.output(node, "ls /var/backups/chainfire").contains("split-brain-"), "\(node)")
      }
      let joined = try await belay.run("add-node", "n1", "--yes")
      #expect(joined.exit == 0, "\(joined)")
      #expect(try await lab.chainfireMembers(askedOf: "n1").count == 2)
    }

    /// The kept member lists the others, and one of three voters is not a majority.
    @Test(.timeLimit(.minutes(10))) func emptyMembersVoteForTheOneThatIsKept() async throws {
      let lab = try StandInLab.lab
      let belay = try await lab.chainfire()
      try await lab.standIn("n3", "fault own-cluster behind")
      try await lab.settled("n3", leads: "3")
      // n3 may have led all of them.
      try await lab.settled("n1", leads: "[12]")
      let keep = try await lab.chainfireLeader(askedOf: "n1")
      let losers = lab.members.map(\.name).filter { $0 != keep }.joined(separator: ",")
      let ended = try await belay.run(
        "split-brain", keep, "--set", "losers=\(losers)", "--yes", "--confirm",
        "discard what only \(losers) have written and keep \(keep)")
      #expect(ended.exit == 0, "\(ended)")
      #expect(try await lab.chainfireLeader(askedOf: "n3") == keep)
    }
  }
}

extension LabDescription {
  /// Waits until the node reports this leader. `leader` is a pattern for `grep`.
  func settled(_ node: String, leads leader: String) async throws {
    _ = try await output(
      node,
      "timeout 20 sh -c 'until chainfire-client --endpoint http://127.0.0.1:2379 status | grep -qx \"leader: \(leader)\"; do sleep 0.2; done'"
    )
  }
}
