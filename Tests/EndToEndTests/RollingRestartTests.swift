import Lab
import Model
import TestSupport
import Testing

/// A loop over the members of a real cluster, one at a time.
extension EndToEndTests.OnOneLab {
  @Suite struct RollingRestartTests {
    private func processes(_ lab: LabDescription) async throws -> [String: String] {
      var processes: [String: String] = [:]
      for node in lab.members {
        processes[node.name] = try await lab.output(node.name, "systemctl show -p MainPID --value etcd")
      }
      return processes
    }

    @Test(.timeLimit(.minutes(10))) func everyMemberIsRestartedOneAtATime() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      let members = try await lab.memberList()
      let before = try await processes(lab)

      let result = try await belay.run("rolling-restart", "--yes")
      #expect(result.exit == 0, "\(result)")
      #expect(try await lab.memberList() == members)
      for (name, process) in try await processes(lab) {
        #expect(process != before[name] && process != "0\n", "\(name): \(process)")
      }
      // Leadership moves away only from a member that leads when its turn comes.
      for name in before.keys {
        let isMoved = result.says("act    rolling.\(name).one.lead.transfer ")
        let isNeedless = result.says("not needed rolling.\(name).one.lead.transfer")
        #expect(isMoved != isNeedless, "\(name): \(result)")
        #expect(result.says("act    rolling.\(name).one.restart "), "\(name): \(result)")
      }
      #expect(result.says(".transfer @"), "some member led: \(result)")
      #expect(try await belay.run("journal", "verify", "last").exit == 0)
    }

    @Test("restart-node moves leadership away first, and restarts only this member", .timeLimit(.minutes(5)))
    func theLeaderAlone() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      let leader = try await lab.leader(belay)
      var expected = try await processes(lab)
      try await belay.run("restart-node \(leader) --yes", exits: 0)
      let after = try await processes(lab)
      #expect(after[leader] != expected[leader] && after[leader] != "0\n")
      expected[leader] = after[leader]
      #expect(after == expected)
      #expect(try await lab.leader(belay) != leader)
    }

    @Test(
      "guarantee 6: a failure keeps the restarted members, and the run goes on later",
      .timeLimit(.minutes(10)))
    func pausesAndGoesOn() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      let members = try await lab.memberList()
      let before = try await processes(lab)

      let result = try await belay.run(
        "rolling-restart", "--yes", "--rehearse-failure", "rolling.n2.one.restart:after")
      #expect(result.exit == 7, "\(result)")
      #expect(result.says("finished: n1; still to do: n2, n3"), "\(result)")
      #expect(try await lab.memberList() == members)
      let after = try await processes(lab)
      #expect(after["n1"] != before["n1"] && after["n2"] != before["n2"], "\(result)")
      #expect(after["n3"] == before["n3"], "the third was not touched")
      #expect(after["n2"] != "0\n")
      #expect(try await belay.run("locks").says("free"), "others may work on the cluster meanwhile")

      let resumed = try await belay.run(
        "resume", "last", "--skip", "n2", "--because", "it was restarted by hand")
      #expect(resumed.exit == 0, "\(resumed)")
      let end = try await processes(lab)
      #expect(end["n1"] == after["n1"] && end["n2"] == after["n2"] && end["n3"] != after["n3"], "\(resumed)")
    }
  }
}
