import Lab
import TestSupport
import Testing

extension EndToEndTests.OnLedger {
  /// LG1, LG4, LG11 to LG13: belay finds each problem, with evidence and the command that fixes it.
  @Suite struct DiagnosisTests {
    @Test(.timeLimit(.minutes(10))) func problemsAreFound() async throws {
      let ledger = try await LedgerLab()
      let well = try await ledger.belay.run("diagnose", "lab")
      #expect(well.exit == 0 && well.says("info too_small"), "\(well)")
      #expect(!well.says("warning ") && !well.says("critical "), "\(well)")
      // An open port does not prove that the member serves.
      try await ledger.fault("hang Check")
      let unserved = try await ledger.belay.run("diagnose", "lab")
      #expect(unserved.says("could not check entry") && !unserved.says("removal_blocked"), "\(unserved)")
      try await ledger.heal()

      let leader = try ledger.leader()
      let others = ["n1", "n2", "n3"].filter { $0 != leader }
      try await ledger.fault("errors \(leader)")
      try await ledger.fault("pending 80")
      try await ledger.fault("metrics-off \(others[0])")
      try await ledger.lab.fault(others[1], "stop-service")
      let id = try await ledger.lab.output(others[0], "cat /var/lib/ledger/node_id").filter(\.isNumber)
      let unit = "/etc/systemd/system/ledger.service"
      _ = try await ledger.lab.output(
        "n4",
        """
        mkdir -p /var/lib/ledger && echo \(id) > /var/lib/ledger/node_id
        printf '[Service]\\nExecStart=inferadb-ledger --listen 0.0.0.0:50051 --data /var/lib/ledger\\n' > \(unit)
        systemctl daemon-reload && systemctl start ledger
        """)
      _ = try await ledger.lab.output(
        "n5",
        "printf '[Service]\\nExecStart=inferadb-ledger\\n' > \(unit); systemctl daemon-reload; systemctl start ledger; sleep 1"
      )

      let ill = try await ledger.belay.run("diagnose", "lab")
      #expect(ill.exit == 4, "\(ill)")
      for text in [
        "critical member_down: \(others[1]) is a voter and does not serve",
        "mend  belay replace-node \(others[1]) --with n4",
        "critical same_id: more than one node has the identifier",
        "warning backlog: writes wait on \(leader)", "seen  80 proposals pending on \(leader)",
        "warning not_joined: n4 runs Ledger but is not a member", "seen  it has not looked for peers",
        "warning does_not_start: Ledger did not start on n5", "seen  no data directory is given",
        "warning removal_blocked:", "seen  2 of 3 voters serve",
        "warning errors: \(leader) has written errors", "append entries timed out",
        "info index_unknown: belay cannot read the commit index of \(others[0])",
      ] {
        #expect(ill.says(text), "\(text) is missing in \(ill)")
      }
      #expect(!ill.says("cut_off"), "\(ill)")
      // A diagnosis changes nothing.
      #expect(try ledger.changes() == [])
      #expect(ledger.belay.journalCount() == 0)
    }

    /// The finding for a partition names both nodes. belay does not act while the members disagree.
    @Test(.timeLimit(.minutes(10))) func partitionsAndRivals() async throws {
      let ledger = try await LedgerLab("actual")
      let leader = try ledger.leader()
      let others = ["n1", "n2", "n3"].filter { $0 != leader }
      try await ledger.lab.fault(others[0], "drop-from", others[1])
      let cut = try await ledger.belay.run("diagnose", "lab")
      try await ledger.lab.fault(others[0], "accept-all")
      #expect(cut.exit == 4, "\(cut)")
      #expect(cut.says("critical cut_off: \(others[1]) cannot reach \(others[0])"), "\(cut)")

      try await ledger.fault("two-leaders \(others[0]) \(others[1])")
      let split = try await ledger.belay.run("diagnose", "lab")
      #expect(split.exit == 4 && split.says("critical two_leaders:"), "\(split)")
      #expect(split.says("mend  belay split-brain "), "\(split)")
      let refused = try await ledger.run("add-node", "n4")
      #expect(refused.exit == 4 && refused.says("do not agree on"), "\(refused)")
      #expect(try await ledger.isUnchanged())
    }
  }
}
