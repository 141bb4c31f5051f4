import Glibc
import Lab
import Model
import Platform
import TestSupport
import Testing

extension EndToEndTests.OnOneLab {
  /// Two operators who share only the nodes.
  @Suite struct FencingTests {
    @Test(
      "guarantee 8: a suspended belay that lost its lock does nothing after it wakes up",
      .timeLimit(.minutes(10)))
    func stoppedRobbedAndWoken() async throws {
      let lab = try EtcdLab.lab
      let (first, second) = (try lab.belay(), try lab.belay())
      #expect(first.home != second.home)
      let members = try await lab.memberList()
      let configuration = try await lab.configuration(of: "n4")
      let run = try RunningBelay(first, ["add-node", "n4", "--yes"])
      try await run.waitToSay("act    start")
      run.signal(SIGSTOP)
      let name = Path.name(of: try first.newestJournal()).replacing(".jsonl", with: "")

      let busy = try await second.run("add-node", "n5", "--yes")
      #expect(busy.exit == 8 && busy.err.contains("is held by run \(name)"), "\(busy)")
      #expect(busy.err.contains("process ") && busy.err.contains("token "), "\(busy)")
      let locks = try await second.run("locks")
      #expect(locks.exit == 0 && locks.out.contains("held by run \(name)"), "\(locks)")
      let looked = try await second.run("plan", "add-node", "n5")
      #expect(looked.exit == 0 || looked.exit == 4, "looking needs no lock: \(looked)")

      let early = try await second.run("unlock", "lab", "--because", "it hangs")
      #expect(early.exit == 4 && early.err.contains("take lab from run \(name)"), "\(early)")
      let robbed = try await second.run(
        "unlock", "lab", "--because", "it hangs", "--confirm", "take lab from run \(name)")
      #expect(robbed.exit == 0, "\(robbed)")
      #expect(try await second.run("locks").out.contains("it hangs"))
      let log = Path.join(second.home, "locks/lab.jsonl")
      #expect(try await second.run("journal", "verify", log).exit == 0)

      run.signal(SIGCONT)
      #expect(try await run.end() == 8, "\(run.output)")
      #expect(run.output.contains("TAKEN OVER") && run.output.contains("it hangs"), "\(run.output)")
      #expect(try first.records("taken-over").count == 1)
      let after = try await lab.memberList()
      #expect(
        after.count == members.count + 1 && after.contains { $0.hasSuffix(", true") },
        "no promotion: \(after)")

      let resumed = try await first.run("resume", "last")
      #expect(resumed.exit == 0, "\(resumed)")
      let tokens = try first.records("locked").compactMap { $0["data"]?["fence"]?["token"]?.intValue }
      #expect(tokens.count == 2 && tokens[1] == tokens[0] + 2, "\(tokens)")
      #expect(try await second.run("locks").out.contains("free"))
      try await lab.remove("n4", with: first, keeping: configuration)
      #expect(try await lab.memberList() == members)
    }

    @Test(
      "a belay whose machine loses its network in the middle of an act waits, and succeeds",
      .timeLimit(.minutes(10)))
    func offline() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      let members = try await lab.memberList()
      let configuration = try await lab.configuration(of: "n4")
      let run = try RunningBelay(
        belay, ["add-node", "n4", "--yes", "--set", "patience=30s", "--timeout", "3s"])
      try await run.waitToSay("act    start")
      // The nodes still reach each other.
      func uplink(_ state: String) async throws {
        #expect(try await Subprocess("ip", ["link", "set", "belay\(lab.id)", state]).run().isSuccess)
      }
      try await uplink("down")
      do {
        try await run.waitToSay("no node can be reached", seconds: 240)
      } catch {
        try await uplink("up")
        throw error
      }
      try await uplink("up")
      #expect(try await run.end() == 0, "\(run.output)")
      #expect(!run.output.contains("rolling back"), "\(run.output)")
      try await lab.remove("n4", with: belay, keeping: configuration)
      #expect(try await lab.memberList() == members)
    }
  }
}
