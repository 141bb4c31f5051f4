import Lab
import TestSupport
import Testing

extension EndToEndTests.OnLedger {
  @Suite struct KubernetesTests {
    /// LG3 and LG6: one pod at a time, each a member before the next starts, and gone from the cluster before it stops.
    @Test(.timeLimit(.minutes(10))) func podsFollowTheMembership() async throws {
      let ledger = try await LedgerLab(in: .pods)
      let out = try await ledger.run("scale-out", "n4,n5", "--set", "settle=0s")
      #expect(out.exit == 0, "\(out)")
      #expect(try await ledger.members() == ["n1", "n2", "n3", "n4", "n5"])
      let wrong = try await ledger.run("scale-in", "n4,n5", "--approve", "calm")
      #expect(wrong.exit == 4 && wrong.says("can only remove the last one"), "\(wrong)")

      let inward = try await ledger.run("scale-in", "n5,n4", "--approve", "calm", "--set", "settle=1s")
      #expect(inward.exit == 0, "\(inward)")
      #expect(try await ledger.members() == ["n1", "n2", "n3"])
      #expect(
        try orders(ledger) == [
          "scale statefulset ledger --replicas=4", chart(4), "JoinCluster 4",
          "label pod ledger-3 ledger.inferadb.com/ready=true --overwrite",
          "scale statefulset ledger --replicas=5", chart(5), "JoinCluster 5",
          "label pod ledger-4 ledger.inferadb.com/ready=true --overwrite",
          "label pod ledger-4 ledger.inferadb.com/ready=false --overwrite", "LeaveCluster 5",
          "scale statefulset ledger --replicas=4", chart(4),
          "label pod ledger-3 ledger.inferadb.com/ready=false --overwrite", "LeaveCluster 4",
          "scale statefulset ledger --replicas=3", chart(3),
        ])
    }

    @Test(.timeLimit(.minutes(10))) func aLateRollbackStopsNoOtherPod() async throws {
      let ledger = try await LedgerLab(in: .pods)
      let replaced = try await ledger.run("replace-node", "n3", "--with", "n4")
      #expect(replaced.exit == 4 && replaced.says("no pod can replace another one"), "\(replaced)")
      var runs: [String] = []
      for node in ["n4", "n5"] {
        let added = try await ledger.run("add-node", node, "--set", "settle=0s")
        runs.append(String(try #require("\(added)".firstMatch(of: /belay show (\S+)/)).1))
      }
      let undone = try await ledger.run("rollback", runs[0], "--confirm", "roll back behind \(runs[1])")
      #expect(undone.exit == 6 && undone.says("has been scaled since"), "\(undone)")
      #expect(try orders(ledger).last { $0.hasPrefix("scale") } == "scale statefulset ledger --replicas=5")
    }

    /// There is no unit on the machine that has kubectl, and pods know one another by names that it may not know.
    @Test(.timeLimit(.minutes(10))) func aDiagnosisAsksThePods() async throws {
      let ledger = try await LedgerLab(in: .pods)
      try await ledger.fault("errors n2")
      _ = try await ledger.lab.output("n2", "sleep 1")
      let found = try await ledger.belay.run("diagnose", "lab")
      #expect(found.exit == 4 && found.says("n2 has written errors"), "\(found)")
      #expect(!found.says("cut_off"), "\(found)")
      let calls = try ledger.lab.calls().map(\.text)
      #expect(calls.contains("kubectl logs --since 5m ledger-1"), "\(calls)")
      #expect(calls.contains { $0.hasPrefix("kubectl exec ledger-0 -- grpcurl") && $0.hasSuffix("/Check") })
    }

    private func chart(_ replicas: Int) -> String {
      "upgrade ledger ./deploy/helm/inferadb-ledger --reuse-values --set replicaCount=\(replicas)"
    }

    private func orders(_ ledger: LedgerLab) throws -> [String] {
      try ledger.lab.calls().compactMap { call in
        if let match = call.text.firstMatch(of: /"node_id": "(\d+)".* \S+\/(\w+)$/) {
          return "\(match.2) \(match.1)"
        }
        guard let match = call.text.firstMatch(of: /^(?:kubectl|helm) ((?:scale|label|upgrade) .*)$/) else {
          return nil
        }
        return String(match.1)
      }
    }
  }
}
