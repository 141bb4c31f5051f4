import Lab
import TestSupport
import Testing

extension EndToEndTests.OnLedger {
  @Suite struct RecoveryTests {
    /// A complete run of LG10. The table covers the failures.
    @Test(.timeLimit(.minutes(10))) func aSplitClusterStartsAnewFromTheNodeWithMost() async throws {
      let ledger = try await LedgerLab()
      let phrase = "start anew from n1 and lose what only n2,n3 have"
      let whole = try await ledger.run("split-brain", "n1", "n2,n3")
      #expect(whole.exit == 4 && whole.says("the cluster is not split"), "\(whole)")

      let leader = try ledger.leader()
      let rivals = ["n1", "n2", "n3"].filter { $0 != leader }
      try await ledger.fault("two-leaders \(rivals.joined(separator: " "))")
      // The data has a disk of its own: the copy belongs into its mount point, and not into a directory there.
      let data = "/var/lib/ledger"
      _ = try await ledger.lab.output("n1", "echo kept > \(data)/blocks; mount --bind \(data) \(data)")
      let anew = try await ledger.run("split-brain", "n1", "n2,n3", "--approve", "sure", "--confirm", phrase)
      let blocks = try await ledger.lab.output("n1", "umount -l \(data); cat \(data)/blocks; true")
      #expect(anew.exit == 0 && blocks == "kept\n", "\(anew)")
      #expect(try await ledger.members() == ["n1"])
      let kept = try await ledger.lab.output("n2", "ls -d /var/lib/ledger*")
      #expect(kept.contains("/var/lib/ledger.set-aside-"), "\(kept)")
      // The next start does not force a new cluster again.
      #expect(try await !ledger.lab.output("n1", "systemctl cat ledger").contains("--single"))
    }

    /// A version that resumes the old cluster with `--single` needs a backup; then the others join again.
    @Test(.timeLimit(.minutes(10))) func aClusterStartsAnewFromABackup() async throws {
      let ledger = try await LedgerLab("actual")
      let saved = try await ledger.run("backup", "n1", "--set", "without=raft.json")
      #expect(saved.exit == 0, "\(saved)")
      let backup = try await ledger.lab.output("n1", "ls -t /var/backups/ledger/*.tar | head -n 1")
      let listed = try await ledger.belay.run("diagnose", "lab")
      #expect(listed.says("n1 has these backups"), "\(listed)")
      try await ledger.fault("two-leaders n1 n2 n3")
      let anew = try await ledger.run(
        "split-brain", "n1", "n2,n3", "--approve", "sure", "--confirm",
        "start anew from n1 and lose what only n2,n3 have", "--set", "backup=\(backup.dropLast())",
        "--confirm", "lose what n1 has written since the backup")
      #expect(anew.exit == 0 && anew.says("n1 serves again after"), "\(anew)")
      #expect(anew.says("belay scale-out n2,n3"), "\(anew)")
      #expect(try await ledger.members() == ["n1"])
      try await ledger.heal()
      let whole = try await ledger.run("scale-out", "n2,n3", "--set", "settle=0s")
      #expect(whole.exit == 0, "\(whole)")
      #expect(try await ledger.members() == ["n1", "n2", "n3"])
    }

    /// LG7: if the server has no transfer request, belay stops it until another member is the leader.
    @Test(.timeLimit(.minutes(10))) func leadershipMovesByAnElection() async throws {
      let ledger = try await LedgerLab("actual")
      let first = try ledger.leader()
      let moved = try await ledger.run("transfer-leadership", first)
      #expect(moved.exit == 0, "\(moved)")
      #expect(try ledger.leader() != first)
      #expect(try await ledger.isUnchanged())
      let log = try await ledger.lab.output(first, "journalctl -u ledger --no-pager --output=cat")
      #expect(log.contains("shut down"), "\(log)")
    }
  }
}
