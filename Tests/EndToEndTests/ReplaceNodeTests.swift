import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests {
  /// These steps change the cluster permanently, so they run in order in their own lab.
  @Suite(.enabled(if: EtcdLab.isPossible, EtcdLab.obstacle), EtcdLab())
  struct ReplaceNodeTests {
    @Test(.timeLimit(.minutes(10))) func membersAreReplacedAndRemoved() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      try await replaceTheLeader(lab, belay)
      let survivor = try await replaceADeadMember(lab, belay)
      try await removeTheLeaderOfThree(lab, belay, askedOf: survivor)
    }

    /// A running member leaves last. This one is the leader, so leadership moves first.
    private func replaceTheLeader(_ lab: LabDescription, _ belay: BelayProgram) async throws {
      let leader = try await lab.leader()
      let other = try #require(lab.members.first { $0.name != leader }).name
      let failed = try await belay.run(
        "replace-node", leader, "--with", "n4", "--yes", "--rehearse-failure", "join.promote:at")
      #expect(failed.exit == 5, "\(failed)")

      let replaced = try await belay.run("replace-node", leader, "--with", "n4", "--yes")
      #expect(replaced.exit == 0, "\(replaced)")
      #expect(
        replaced.err.contains("ok     living.transfer"))
      let members = try await lab.memberList(of: other)
      #expect(members.count == 3 && members.allSatisfy { $0.contains(", started, ") }, "\(members)")
      #expect(
        !members.contains { $0.contains(", \(leader), ") } && members.contains { $0.contains(", n4, ") })
      #expect(try await lab.output(leader, "systemctl is-active etcd; true") == "inactive\n")
      #expect(try await belay.run("journal", "verify", "last").exit == 0)
    }

    /// A dead member leaves first. Returns a running member.
    private func replaceADeadMember(_ lab: LabDescription, _ belay: BelayProgram) async throws -> String {
      let candidates = try await lab.memberNames(askedOf: "n4").filter { $0 != "n4" }
      let (dead, survivor) = (candidates[0], candidates[1])
      try await lab.fault(dead, "stop-host")
      let replaced = try await belay.run("replace-node", dead, "--with", "n5", "--yes")
      // The new node has joined. Stopping the old one is deferred.
      #expect(replaced.exit == 7 && replaced.err.contains("quiet on \(dead): "), "\(replaced)")
      #expect(try await lab.memberNames(askedOf: survivor) == [survivor, "n4", "n5"].sorted())
      #expect(try await belay.run("journal", "verify", "last").exit == 0)
      let next = try await belay.run("plan", "remove-node", survivor)
      #expect(next.out.contains("has not done dead.quiet on \(dead)"), "\(next)")
      // When the old machine returns, it must not disturb the cluster.
      try await lab.fault(dead, "start-host")
      try await lab.settle(members: [survivor, "n4", "n5"], askedOf: survivor)
      let caughtUp = try await belay.run("resume", "last")
      #expect(caughtUp.exit == 0, "\(caughtUp)")
      #expect(try await lab.output(dead, "systemctl is-enabled etcd; true") == "disabled\n")
      #expect(try await belay.run("runs", "--owed").out.isEmpty)
      return survivor
    }

    private func removeTheLeaderOfThree(
      _ lab: LabDescription, _ belay: BelayProgram, askedOf survivor: String
    ) async throws {
      let leader = try await lab.leader()
      let removed = try await belay.run("remove-node", leader, "--yes")
      #expect(removed.exit == 0, "\(removed)")
      #expect(removed.err.contains("act    transfer"), "\(removed)")
      let left = try await lab.memberNames(askedOf: leader == survivor ? "n4" : survivor)
      #expect(left.count == 2 && !left.contains(leader), "\(left)")
      #expect(try await belay.run("journal", "verify", "last").exit == 0)
    }
  }
}
