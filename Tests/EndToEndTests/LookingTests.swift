import Glibc
import Model
import TestSupport
import Testing

extension EndToEndTests.OnOneLab {
  /// Read-only commands.
  @Suite struct LookingTests {
    @Test(.timeLimit(.minutes(5))) func aMemberThatIsDownIsSeenByAll() async throws {
      let lab = try EtcdLab.lab
      let belay = try lab.belay()
      let well = try await belay.run("status")
      #expect(well.exit == 0 && well.out.contains("healthy; 3 of 3 voters are healthy"), "\(well)")
      #expect(well.out.contains("lock: free"), "\(well)")
      let data = try JSONReader.parse(Array(try await belay.run("status", "--json").out.utf8))
      #expect(data["lock"] == "free" && data["observed"]?["healthy"] == true, "\(data)")
      let watching = try RunningBelay(belay, ["status", "--watch"])
      try await watching.waitToSay("3 of 3 voters are healthy")
      watching.signal(SIGINT)
      #expect(try await watching.end() == 130)
      let healthy = try await belay.run("doctor")
      #expect(healthy.exit == 0, "\(healthy)")

      try await lab.fault("n3", "stop-service")
      let ill = try await belay.run("status")
      #expect(ill.exit == 4 && ill.out.contains(/n3 +member +unhealthy/), "\(ill)")
      let told = try await belay.run("doctor", "lab")
      #expect(told.exit == 4 && told.out.contains("etcd does not answer"), "\(told)")
      try await lab.fault("n3", "start-service")
      try await lab.settle(members: ["n1", "n2", "n3"])

      let folded = try await belay.run(
        "exec", "lab", "--", "[ $(hostname) != n2 ] || { echo other; exit 3; }")
      #expect(folded.exit == 4 && folded.out.contains("n1,n3-n5 (4):"), "\(folded)")
      #expect(folded.out.contains("n2: exit status 3\n  other\n"), "\(folded)")
      let words = "echo same; [ $(hostname) != n2 ] || echo other"
      let differing = try await belay.run("exec", "lab", "--diff", "--", words)
      #expect(differing.exit == 0 && differing.out.contains("n2:\n  + other\n"), "\(differing)")
      let log = try FixtureFiles.read("\(belay.home)/exec.jsonl")
      #expect(log.contains(#""n2":3"#), "\(log)")
    }
  }
}
