import Lab
import Testing

extension EndToEndTests.FlareDB {
  /// Stores are added, replaced and removed (FD1, and the removal of FD3).
  @Suite struct MembershipTests {
    @Test(.timeLimit(.minutes(10))) func aStoreJoinsIsReplacedAndLeaves() async throws {
      let (lab, belay) = try await flareDB()
      let added = try await belay.run("add-node", "n4", "--set", "consistency=strong", "--yes")
      #expect(added.exit == 0, "\(added)")
      #expect(
        try await lab.output("n4", "grep default /etc/centra-cloud/flaredb.toml").contains("\"strong\""))
      let calls = try lab.calls().map { "\($0.node): \($0.text)" }
      let started = try #require(calls.firstIndex { $0.hasPrefix("n4: flaredb-server") })
      let put = try #require(
        calls.firstIndex { $0.contains("flaredb-client") && $0.contains(" put belay-probe") })
      let get = try #require(calls.firstIndex { !$0.hasPrefix("n4") && $0.contains(" get belay-probe") })
      #expect([started, put, get] == [started, put, get].sorted(), "\(calls)")
      #expect(!calls.contains { $0.contains("DELETE ") }, "belay sent no removal: \(calls)")

      let weaker = try await belay.run("plan", "replace-node", "n4", "--with", "n5")
      #expect(weaker.exit == 4 && weaker.tells("--set consistency=strong"), "\(weaker)")
      let replaced = try await belay.run(
        "replace-node", "n4", "--with", "n5", "--set", "consistency=strong", "--yes")
      #expect(replaced.exit == 0, "\(replaced)")
      let changes = try lab.flareDBChanges()
      let came = try #require(changes.firstIndex { $0.hasPrefix("n5: flaredb-server") })
      let went = try #require(changes.firstIndex { $0.contains("DELETE /pd/api/v1/store/4") })
      #expect(came < went, "the new store comes first: \(changes)")
      #expect(changes.count { $0.contains("DELETE ") } == 1, "\(changes)")
      #expect(try await lab.output("n4", "systemctl is-active flaredb; ls /var/lib").hasPrefix("inactive\n"))
      let stores = try await lab.output("n1", "standin snapshot | grep ^store")
      #expect(stores.contains("store 5 ") && !stores.contains("store 4 "), "\(stores)")

      let removed = try await belay.run("remove-node", "n5", "--yes")
      #expect(removed.exit == 0, "\(removed)")
      #expect(try await lab.output("n5", "systemctl is-active flaredb; true") == "inactive\n")
      #expect(try await belay.run("journal", "verify", "last").exit == 0)
    }

    @Test(.timeLimit(.minutes(10))) func dataLossIsRefusedBeforePDIsAsked() async throws {
      let (lab, belay) = try await flareDB()
      let tooFew = try await belay.run("remove-node", "n3", "--yes")
      #expect(tooFew.exit == 4, "\(tooFew)")
      #expect(tooFew.tells("enough_stores") && tooFew.tells("2 up without it, 3 replicas"), "\(tooFew)")

      // The restart of one store is allowed: two of three copies stay.
      try await lab.break_("pending n2 7")
      _ = try await lab.output(  // PD tells the store with one of its next heartbeats
        "n2",
        "timeout 10 sh -c 'until curl -s http://$(hostname -I | cut -d\" \" -f1):2480/metrics | grep -q \"pending_peers.* 7\"; do sleep 0.1; done'"
      )
      let unsettled = try await belay.run("plan", "restart-node", "n1")
      #expect(unsettled.exit == 4 && unsettled.tells("n2: 7 pending"), "\(unsettled)")
      try await lab.break_("metrics n2 refused")
      let asPDSays = try await belay.run("plan", "restart-node", "n1")
      #expect(asPDSays.exit == 4 && asPDSays.tells("n2: 7 pending"), "\(asPDSays)")
      try await lab.heal()

      let restarted = try await belay.run("restart-node", "n1", "--yes")
      #expect(restarted.exit == 0, "\(restarted)")
      // The stores that the reset started come first.
      #expect(
        try lab.flareDBChanges().dropFirst(3) == [
          "n1: flaredb-server --config /etc/centra-cloud/flaredb.toml"
        ])
    }

    @Test(.timeLimit(.minutes(10))) func aDeadStoreIsReplaced() async throws {
      let (lab, belay) = try await flareDB()
      try await lab.fault("n3", "stop-host")
      let replaced = try await belay.run("replace-node", "n3", "--with", "n4", "--yes")
      #expect(replaced.exit == 7 && replaced.tells("leave.quiet on n3"), "\(replaced)")
      let stores = try await lab.output("n1", "standin snapshot | grep ^store")
      #expect(stores.contains("store 4 ") && !stores.contains("store 3 "), "\(stores)")
      // The machine starts its store again at boot, so belay must stop it.
      try await lab.fault("n3", "start-host")
      let resumed = try await belay.run("resume", "last")
      #expect(resumed.exit == 0, "\(resumed)")
      let unit = try await lab.output(
        "n3", "systemctl is-active flaredb; systemctl is-enabled flaredb; ls /var/lib/flaredb; true")
      #expect(unit.hasPrefix("inactive\ndisabled\n"), "\(unit)")
    }
  }
}
